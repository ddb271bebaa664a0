/** Detects a member that is alive but stalled, unreachable or short of disk space. */
@NullMarked
package io.leasehold.raft.jraft.health;

import org.jspecify.annotations.NullMarked;
