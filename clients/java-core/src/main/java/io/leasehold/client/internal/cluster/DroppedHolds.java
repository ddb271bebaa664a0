package io.leasehold.client.internal.cluster;

import io.leasehold.client.Bytes;
import io.leasehold.client.internal.Scheduler;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of open holds that no code refers to any more. They stay held, since their work may still
 * run. Any thread.
 *
 * <p>It polls on the owner thread, because a cleaner's thread would outlive the client.
 */
public final class DroppedHolds {
  private static final Logger LOG = LoggerFactory.getLogger("io.leasehold.client.Hold");
  private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();

  private final Scheduler scheduler;
  private final ReferenceQueue<Object> dropped = new ReferenceQueue<>();
  private final Map<Reference<?>, Bytes> open = new ConcurrentHashMap<>();
  private final AtomicBoolean isPollPlanned = new AtomicBoolean();

  DroppedHolds(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Tracks the hold of a key until a future completes. */
  public void track(Object hold, Bytes key, CompletableFuture<?> end) {
    Reference<?> reference = new PhantomReference<>(hold, dropped);
    open.put(reference, key);
    var unused = end.thenRun(() -> open.remove(reference));
    planPoll();
  }

  private void planPoll() {
    if (!open.isEmpty() && isPollPlanned.compareAndSet(false, true)) {
      scheduler.after(POLL_NANOS, this::poll);
    }
  }

  private void poll() {
    for (Reference<?> hold = dropped.poll(); hold != null; hold = dropped.poll()) {
      Bytes key = open.remove(hold);
      if (key != null) {
        LOG.warn(
            "the Hold of {} was dropped without close(), so it stays held until the client is closed;"
                + " withLock and withLockAsync always release their lock",
            key);
      }
    }
    isPollPlanned.set(false);
    planPoll();
  }
}
