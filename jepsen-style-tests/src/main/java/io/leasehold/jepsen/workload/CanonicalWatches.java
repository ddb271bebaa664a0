package io.leasehold.jepsen.workload;

import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.client.RecordedWatch;
import io.leasehold.jepsen.client.RepeatingTask;
import io.leasehold.jepsen.client.WatchPlan;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Watches all keys on members, resuming watches that end. All members must report the same events.
 * Uses one dedicated thread.
 */
public final class CanonicalWatches implements AutoCloseable {
  private static final long LOOK_MILLIS = 200;

  private final WorkloadContext context;
  private final WatchPlan plan;
  private final Map<String, RecordedWatch> streams = new LinkedHashMap<>();
  private final RepeatingTask task;
  private boolean isClosed;

  public CanonicalWatches(WorkloadContext context, WatchPlan plan, List<String> members) {
    this.context = context;
    this.plan = plan;
    for (String member : members) {
      streams.put(member, context.watch(member, plan));
    }
    task =
        new RepeatingTask(
            "canonical-watches",
            round -> {
              resumeEnded();
              Thread.sleep(LOOK_MILLIS);
            });
  }

  /** Watches the remaining members too, from the same first revision, and returns them. */
  public synchronized List<String> watchRemainingMembers() {
    List<String> remaining =
        context.members().stream().filter(member -> !streams.containsKey(member)).toList();
    remaining.forEach(member -> streams.put(member, context.watch(member, plan)));
    return remaining;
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

          return context.watch(
              member, stream.nextRevision() > 0 ? plan.from(stream.nextRevision()) : plan);
        });
  }

  /**
   * Waits until these members have delivered all events up to a revision; returns whether all did.
   */
  public boolean awaitRevision(List<String> members, long revision, Duration max) {
    return Conditions.until(max, () -> haveReached(members, revision));
  }

  /** Returns whether any member has delivered a revision. */
  synchronized boolean hasSeen(long revision) {
    return streams.values().stream().anyMatch(stream -> stream.nextRevision() > revision);
  }

  private synchronized boolean haveReached(List<String> members, long revision) {
    return streams.values().stream()
        .filter(stream -> members.contains(stream.member()))
        .allMatch(stream -> stream.nextRevision() > revision);
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      streams.values().forEach(RecordedWatch::close);
    }
    task.close();
  }
}
