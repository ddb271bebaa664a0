package io.leasehold.jepsen.workload;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseholdException;
import io.leasehold.harness.Background;
import io.leasehold.jepsen.trace.Entry.Counter;
import io.leasehold.jepsen.trace.Entry.Held;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs Java clients that take so many locks that they follow each new leader. Meanwhile each client
 * holds or awaits one shared lock, which a move must neither lose nor give to a second client.
 */
final class LockBusy implements Workload {
  private static final String SHARED = RecordedKeyRange.UNRECORDED.key() + "shared";
  private static final int CLIENTS = 3;
  private static final Duration TTL = Duration.ofSeconds(6);
  private static final Duration WAIT_MAX = Duration.ofSeconds(20);
  private static final long STEP_MILLIS = 20;
  private static final int STEPS_HELD_MAX = 40;

  @Override
  public void begin(WorkloadContext context) {
    for (int i = 0; i < CLIENTS; i++) {
      String name = "busy-" + i;
      context.startClient(name, i, client -> run(client, name));
    }
  }

  private static void run(WorkloadClient client, String name) throws InterruptedException {
    WorkloadContext context = client.context();
    try (LeaseClient java = context.javaClient(context.members())) {
      while (!context.isOver()) {
        // Shows that the cluster serves.
        client.put(name, 0);
        CompletableFuture<Optional<Hold>> turn =
            Background.call(() -> java.tryHold(SHARED, WAIT_MAX, TTL));
        while (!turn.isDone()) {
          takeOwnLock(client, java, name);
        }
        Optional<Hold> shared = turn.exceptionally(unavailable -> Optional.empty()).join();
        if (shared.isPresent()) {
          keep(client, java, name, shared.get());
        }
      }
    }
  }

  /** Stays busy while it holds the shared lock, and records for how long it held that lock. */
  private static void keep(WorkloadClient client, LeaseClient java, String name, Hold shared)
      throws InterruptedException {
    WorkloadContext context = client.context();
    long fromNanos = context.clock().nowNanos();
    long heldNanos = -1;
    try {
      for (int left = 1 + client.random().nextInt(STEPS_HELD_MAX); left > 0; left--) {
        // The time is read first: the lock was held at that time or later.
        long now = context.clock().nowNanos();
        if (!shared.isHeld()) {
          break;
        }
        heldNanos = now;
        takeOwnLock(client, java, name);
      }
    } finally {
      // A fault may have ended the hold, for which close() would throw.
      shared.release();
      if (heldNanos >= 0) {
        context.record(new Held(SHARED, name, shared.fencingToken(), fromNanos, heldNanos));
        context.record(new Counter("shared locks", "", 1));
      }
    }
  }

  private static void takeOwnLock(WorkloadClient client, LeaseClient java, String name)
      throws InterruptedException {
    client.sleepAbout(STEP_MILLIS);
    try {
      Optional<Hold> own = java.tryHold(RecordedKeyRange.UNRECORDED.key() + name, WAIT_MAX, TTL);
      if (own.isPresent()) {
        own.get().close();
        client.context().record(new Counter("own locks", "", 1));
      }
    } catch (LeaseholdException e) {
      // The cluster is unavailable.
    }
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 0.1, "counter shared locks", 0.1, "counter own locks", 10.0 * CLIENTS);
  }
}
