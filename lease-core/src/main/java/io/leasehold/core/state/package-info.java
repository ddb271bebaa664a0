/**
 * Contains the deterministic state machine and its storage interface. Confined to the apply thread.
 */
@NullMarked
package io.leasehold.core.state;

import org.jspecify.annotations.NullMarked;
