package io.leasehold.raft.directory;

import io.leasehold.net.PeerAddress;

/**
 * Reports how far this member's log reaches. Any thread; no method waits for a lock of JRaft, so
 * network threads may call them.
 */
public interface LogProgress {
  /** Returns whether the log has been opened. Until then, the indexes may be too low. */
  boolean isOpen();

  /** Returns the last index that this member has on disk or has applied. */
  long heldIndex();

  /** Returns the index up to which the log is both committed and synced. */
  long durableIndex();

  long appliedIndex();

  /** Returns whether a write of the log or the vote waits for the disk. */
  boolean isWriting();

  /** Returns how long a sync takes; 0 before the first. */
  long syncMicros();

  /** Returns whether everything is applied that the log held when it was opened. */
  boolean isReplayed();

  /** Returns the last committed index that a follower acknowledged when this member last led. */
  long acknowledgedBy(PeerAddress follower);
}
