package io.leasehold.raft.jraft.snapshot;

/**
 * Derives the limits of the Raft log from the settings and from the space on the disk.
 *
 * @param snapshotEntries the most entries between two snapshots
 * @param roomBytes the size of the log plus the free space on the disk
 */
public record LogLimits(long snapshotEntries, long quotaBytes, long roomBytes) {
  private static final int SNAPSHOT_PART = 16;
  private static final long SNAPSHOT_BYTES_MIN = 4L << 20;
  private static final long SNAPSHOT_BYTES_MAX = 128L << 20;

  /** The log since the last snapshot, the log before it, and the writes during the next one. */
  private static final int INTERVALS_MAX = 3;

  /** Returns how many bytes of entries cause a snapshot. */
  long snapshotBytes() {
    long share = Math.min(quotaBytes, roomBytes) / SNAPSHOT_PART;
    return Math.max(SNAPSHOT_BYTES_MIN, Math.min(SNAPSHOT_BYTES_MAX, share));
  }

  /** Returns the size beyond which the log is cut, unless a follower needs it. */
  long logBytes() {
    return INTERVALS_MAX * snapshotBytes();
  }

  /**
   * Returns the size beyond which the log is cut although a follower needs it. If the follower's
   * link outruns the writes, then less than the size of the state is written while it copies the
   * state. The disk keeps room for rewriting the state.
   */
  long catchUpBytes(long stateBytes) {
    long wanted = logBytes() + Math.min(quotaBytes, stateBytes);
    return Math.max(logBytes(), Math.min(wanted, (roomBytes - stateBytes) / 2));
  }
}
