/** Starts a member's engine, and creates its data from a backup or a stopped member. */
@NullMarked
package io.leasehold.raft.start;

import org.jspecify.annotations.NullMarked;
