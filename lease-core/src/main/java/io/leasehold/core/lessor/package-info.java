/** Manages the leader's volatile state: deadlines, expiry and checkpoints of one term. */
@NullMarked
package io.leasehold.core.lessor;

import org.jspecify.annotations.NullMarked;
