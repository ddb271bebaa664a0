package io.leasehold.jepsen.workload;

import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.client.RecordedWatch;
import io.leasehold.jepsen.client.WatchPlan;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Watches all keys on each member for the whole run, resuming watches that end. All members must
 * report the same events. Uses one dedicated thread.
 */
public final class CanonicalWatches implements AutoCloseable {
  private static final long LOOK_MILLIS = 200;
  private static final long END_MILLIS_MAX = 5000;

  private final WorkloadContext stage;
  private final Map<String, RecordedWatch> streams = new LinkedHashMap<>();
  private final Thread thread = new Thread(this::tend, "canonical-watches");
  private boolean isClosed;

  public CanonicalWatches(WorkloadContext stage) {
    this.stage = stage;
    for (String member : stage.members()) {
      streams.put(member, stage.watch(member, WatchPlan.everything()));
    }
    thread.setDaemon(true);
    thread.start();
  }

  private void tend() {
    try {
      while (true) {
        resumeEnded();
        Thread.sleep(LOOK_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void resumeEnded() {
    if (isClosed) {
      return;
    }
    streams.replaceAll(
        (member, stream) -> {
          if (!stream.ended().isDone()) {
            return stream;
          }
          WatchPlan plan = WatchPlan.everything();
          return stage.watch(
              member, stream.nextRevision() > 0 ? plan.from(stream.nextRevision()) : plan);
        });
  }

  /** Waits until each member has delivered all events up to a revision; returns whether all did. */
  public boolean awaitRevision(long revision, Duration max) {
    return Conditions.until(max, () -> haveReached(revision));
  }

  private synchronized boolean haveReached(long revision) {
    return streams.values().stream().allMatch(stream -> stream.nextRevision() > revision);
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      streams.values().forEach(RecordedWatch::close);
    }
    thread.interrupt();
    try {
      thread.join(END_MILLIS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
