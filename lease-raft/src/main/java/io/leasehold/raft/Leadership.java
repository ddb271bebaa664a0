package io.leasehold.raft;

import org.jspecify.annotations.Nullable;

/**
 * Describes the leadership as one member sees it.
 *
 * @param term the current Raft term
 * @param leader name of the leader, or null when none is known
 * @param isLeader whether this member leads; may be stale
 */
public record Leadership(long term, @Nullable String leader, boolean isLeader) {}
