package io.leasehold.jepsen.client;

import io.leasehold.jepsen.trace.RecordedKeyRange;

/**
 * Specifies a watch that a fault run's client opens.
 *
 * @param startRevision 0 for what comes after its creation
 * @param previous whether each event includes the previous key-value
 * @param canonical whether it records all changes
 */
public record WatchPlan(
    RecordedKeyRange range,
    long startRevision,
    boolean previous,
    boolean noPuts,
    boolean noDeletes,
    boolean canonical) {
  /** An empty cluster has revision 1; the next one is the first that changes anything. */
  private static final long FIRST_REVISION = 2;

  /** Everything that ever happens. */
  public static WatchPlan everything() {
    return new WatchPlan(RecordedKeyRange.all(), FIRST_REVISION, true, false, false, true);
  }

  public static WatchPlan of(RecordedKeyRange range, long startRevision) {
    return new WatchPlan(range, startRevision, false, false, false, false);
  }

  public WatchPlan from(long revision) {
    return new WatchPlan(range, revision, previous, noPuts, noDeletes, canonical);
  }
}
