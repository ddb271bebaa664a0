/**
 * Transfers snapshots from a leader to a follower. They are fetched in chunks, resumed after an
 * interruption, and verified before they replace anything.
 */
@NullMarked
package io.leasehold.raft.jraft.snapshot;

import org.jspecify.annotations.NullMarked;
