package io.leasehold.client.internal.keepalive;

import io.leasehold.client.KeptLease;
import io.leasehold.client.LeaseEvent;
import io.leasehold.client.LeaseEvent.Lost;
import io.leasehold.client.LeaseEvent.Renewed;
import io.leasehold.client.LeaseListener;
import io.leasehold.client.LeaseState;
import io.leasehold.client.LossReason;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Represents one caller's handle on a kept lease, and delivers events to its listener.
 *
 * <p>Events wait in a short queue for an executor. For a slow listener, renewals are dropped and
 * the newest state changes are kept; no thread waits for it.
 */
final class Subscription implements KeptLease {
  private static final Logger LOG = LoggerFactory.getLogger(Subscription.class);

  /** Beyond this many waiting events the listener is slow, and receives no renewal events. */
  static final int RENEWALS_WAITING_MAX = 8;

  /** A listener that falls behind by many state changes receives only the latest ones. */
  static final int EVENTS_WAITING_MAX = 16;

  private final KeepAliveState kept;
  private final KeptLeases leases;
  private final LeaseListener listener;
  private final MonotonicClock clock;
  private final Executor executor;

  private @Nullable ArrayDeque<LeaseEvent> waiting;
  private boolean isDelivering;
  private boolean isOver;
  private volatile boolean isClosed;

  /** Guarded by {@link #leases}. */
  boolean outlastsClient;

  Subscription(
      KeepAliveState kept,
      KeptLeases leases,
      LeaseListener listener,
      MonotonicClock clock,
      Executor executor) {
    this.kept = kept;
    this.leases = leases;
    this.listener = listener;
    this.clock = clock;
    this.executor = executor;
  }

  KeepAliveState kept() {
    return kept;
  }

  @Override
  public long id() {
    return kept.id();
  }

  @Override
  public LeaseState state() {
    return isClosed ? LeaseState.LOST : kept.state(clock.nanoTime());
  }

  @Override
  public Duration remaining() {
    return isClosed ? Duration.ZERO : Duration.ofNanos(kept.remainingNanos(clock.nanoTime()));
  }

  @Override
  public Optional<LossReason> lossReason() {
    LossReason reason = kept.lossReason(clock.nanoTime());
    return reason == null && isClosed
        ? Optional.of(LossReason.CLOSED)
        : Optional.ofNullable(reason);
  }

  @Override
  public void close() {
    if (leases.unsubscribe(this)) {
      isClosed = true;
      tell(new Lost(kept.id(), LossReason.CLOSED));
    }
  }

  /** Queues an event for the listener. Never blocks for long. */
  void tell(LeaseEvent event) {
    synchronized (this) {
      if (isOver) {
        return;
      }
      isOver = event instanceof Lost;
      ArrayDeque<LeaseEvent> queue = waiting;
      if (queue == null) {
        queue = new ArrayDeque<>(2);
        waiting = queue;
      }
      if (event instanceof Renewed && queue.size() >= RENEWALS_WAITING_MAX) {
        return;
      }
      if (queue.size() >= EVENTS_WAITING_MAX) {
        queue.remove();
      }
      queue.add(event);
      if (isDelivering) {
        return;
      }
      isDelivering = true;
    }
    executor.execute(this::deliver);
  }

  private void deliver() {
    for (LeaseEvent event; (event = next()) != null; ) {
      try {
        listener.on(event);
      } catch (RuntimeException | Error e) {
        // Even an Error must not stop the delivery of later events.
        LOG.warn("a listener of lease {} failed", Long.toHexString(kept.id()), e);
      }
    }
  }

  private synchronized @Nullable LeaseEvent next() {
    LeaseEvent event = waiting == null ? null : waiting.poll();
    if (event == null) {
      isDelivering = false;
      // Most leases have no events most of the time.
      waiting = null;
    }
    return event;
  }
}
