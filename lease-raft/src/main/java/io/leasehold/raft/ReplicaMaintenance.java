package io.leasehold.raft;

import io.leasehold.raft.state.StateCopy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports the progress and health of this member's replica, defragments it and copies it. Any
 * thread.
 */
public interface ReplicaMaintenance {
  /**
   * Returns why this member makes no progress, in a few words; null if it does. Call at least twice
   * per election timeout, since only the calls measure how long a stall has lasted.
   */
  default @Nullable String stall() {
    return null;
  }

  /**
   * Returns whether Raft has this member as its leader. Unlike {@link ReplicatedLog#leadership},
   * this does not wait for the apply thread, which may hang.
   */
  boolean leadsInRaft();

  /**
   * Returns whether the leader in {@link ReplicatedLog#leadership} still sends heartbeats to this
   * member.
   */
  boolean followsLeader();

  /** Returns why this member withholds its vote; null if it does not. */
  default @Nullable String withheldVote() {
    return null;
  }

  /**
   * Returns the entry that a candidate needs for this member's vote, if this member's own log ends
   * before that entry; otherwise null. Also null if no candidate would get the vote. Reads the
   * disk.
   */
  default @Nullable LogPosition missingEntry() {
    return null;
  }

  /** Returns the current refusals between this member and other processes, one line each. */
  default List<String> refusals() {
    return List.of();
  }

  /** Returns how many entries this member knows to be committed, and has not applied yet. */
  default long backlog() {
    return 0;
  }

  /**
   * Returns whether the state still lacks entries that the log had at the start, as after a crash.
   */
  default boolean isReplaying() {
    return false;
  }

  /** Returns a point-in-time status, for status calls, metrics and tests. */
  Status status();

  /** Returns the last entry that this member holds, committed or not. Reads the disk. */
  LogPosition lastEntry();

  /** Returns the current value of a metric; 0 once the replica is closed, for those of RocksDB. */
  long metric(EngineMetric metric);

  /**
   * Rewrites this member's state to reclaim the space of deleted data. Blocks until done; commits
   * and reads continue. Ends early when the state is replaced or closed. Fails with a {@link
   * io.leasehold.core.state.StateStoreException} when the disk has no room for a second copy of the
   * state.
   */
  void defragment();

  /**
   * Returns whether a new snapshot would free disk space, but cannot be taken before another entry
   * is applied: Raft has at most one snapshot for each index.
   */
  default boolean snapshotAwaitsEntry() {
    return false;
  }

  /** Returns the size of this member's disk. */
  default long diskBytes() {
    return Long.MAX_VALUE;
  }

  /** Returns whether this member lacks disk space for commands that grow the state. */
  default boolean lacksDiskSpace() {
    return false;
  }

  /** Starts to write the memtables that hold much memory to disk, without waiting for it. */
  default void flushLargeMemtables() {}

  /**
   * Copies the state as applied by this member, for a backup; to be closed by the caller. Blocks
   * until done; commits and reads continue. Fails with a {@link
   * io.leasehold.core.state.StateStoreException} when the disk has no room for a second copy of the
   * state.
   */
  StateCopy copyState();

  /**
   * The position of an entry in the log. Of two logs, the one whose last entry has the higher term,
   * or in the same term the higher index, holds all that was committed in either.
   */
  record LogPosition(long term, long index) {
    /** Precedes every entry. */
    public static final LogPosition NONE = new LogPosition(0, 0);

    /** Returns the later of two positions. */
    public LogPosition max(LogPosition other) {
      return isBefore(other) ? other : this;
    }

    @Override
    public String toString() {
      return "entry " + index + " of term " + term;
    }

    public boolean isBefore(LogPosition other) {
      return term < other.term || (term == other.term && index < other.index);
    }
  }

  /**
   * A point-in-time status.
   *
   * @param stateHash hash of the replicated state at {@code appliedIndex}
   * @param revision revision of the key space at {@code appliedIndex}
   * @param stateBytes size of the state on disk
   */
  record Status(
      long term,
      long lastLogIndex,
      long committedIndex,
      long appliedIndex,
      long snapshotIndex,
      long stateHash,
      long revision,
      long stateBytes) {}
}
