package io.leasehold.server.history;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks the newest revision that has left a sliding retention window, measured in time or bytes
 * written, as the target for compaction.
 *
 * <p>Takes a sample for each tenth of the window, so it may name an older revision, never a newer
 * one. Not thread-safe.
 */
final class RevisionWindow {
  private static final int SAMPLES = 10;

  private record Sample(long position, long revision) {}

  private final long length;

  /** Within the window, oldest first: at most {@link #SAMPLES} and one more. */
  private final Deque<Sample> samples = new ArrayDeque<>(SAMPLES + 1);

  private long passedRevision;

  /**
   * @param length on the scale of the positions
   */
  RevisionWindow(long length) {
    this.length = length;
  }

  /**
   * Moves the window so that it ends at a position, which is not before the last one.
   *
   * @param revision the newest by now
   * @return the newest revision known to be older than the window; 0 when none is
   */
  long moveTo(long position, long revision) {
    Sample newest = samples.peekLast();
    if (newest == null || position - newest.position() >= length / SAMPLES) {
      samples.addLast(new Sample(position, revision));
    }
    for (Sample oldest = samples.peekFirst();
        oldest != null && position - oldest.position() >= length;
        oldest = samples.peekFirst()) {
      passedRevision = oldest.revision();
      samples.removeFirst();
    }
    return passedRevision;
  }
}
