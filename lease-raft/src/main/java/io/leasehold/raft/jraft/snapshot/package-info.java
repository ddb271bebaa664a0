/** Takes and loads snapshots, and transfers them from a leader to a follower. */
@NullMarked
package io.leasehold.raft.jraft.snapshot;

import org.jspecify.annotations.NullMarked;
