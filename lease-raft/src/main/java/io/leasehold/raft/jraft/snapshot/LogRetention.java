package io.leasehold.raft.jraft.snapshot;

import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * Chooses where the Raft log is cut. It keeps one snapshot interval for a member that returns, and
 * more for a connected follower that is catching up. One thread at a time.
 */
public final class LogRetention {
  /**
   * Describes the log at one moment.
   *
   * @param cutIndex the index before the first entry
   * @param possibleCuts the indexes of snapshots within the log, in ascending order
   * @param bytesAfter gives the size of the entries after an index
   */
  public record Log(
      long cutIndex, List<Long> possibleCuts, long appliedIndex, LongUnaryOperator bytesAfter) {}

  /** The state may shrink while a follower copies it, or works off the writes of that time. */
  private long largestSnapshotBytes;

  /**
   * Returns the last index to delete; the log's {@code cutIndex} if there is nothing to delete.
   *
   * @param followers for each connected follower, the index after which it needs the log
   * @param snapshotBytes the size of the newest snapshot
   */
  public long cut(Log log, LogLimits limits, List<Long> followers, long snapshotBytes) {
    long newest = log.possibleCuts().stream().max(Long::compare).orElse(log.cutIndex());
    largestSnapshotBytes =
        isNeeded(followers, log.cutIndex(), newest)
            ? Math.max(largestSnapshotBytes, snapshotBytes)
            : snapshotBytes;
    long cut = log.cutIndex();
    for (long next : log.possibleCuts()) {
      long bytes = log.bytesAfter().applyAsLong(cut);
      boolean isKept =
          isNeeded(followers, cut, next)
              ? bytes <= limits.catchUpBytes(largestSnapshotBytes)
              : bytes <= limits.logBytes() && !hasIntervalAfter(next, log, limits);
      if (isKept) {
        break;
      }
      cut = next;
    }
    return cut;
  }

  /** A follower that is behind {@code from} needs a snapshot in any case. */
  private static boolean isNeeded(List<Long> followers, long from, long to) {
    return followers.stream().anyMatch(index -> from <= index && index < to);
  }

  private static boolean hasIntervalAfter(long index, Log log, LogLimits limits) {
    return log.appliedIndex() - index >= limits.snapshotEntries()
        || log.bytesAfter().applyAsLong(index) >= limits.snapshotBytes();
  }
}
