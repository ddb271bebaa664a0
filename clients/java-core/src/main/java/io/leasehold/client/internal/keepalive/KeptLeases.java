package io.leasehold.client.internal.keepalive;

import io.leasehold.client.GrantedLease;
import io.leasehold.client.KeptLease;
import io.leasehold.client.LeaseEvent;
import io.leasehold.client.LeaseEvent.Lost;
import io.leasehold.client.LeaseListener;
import io.leasehold.client.LossReason;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Tracks the subscribers of each kept lease, so that it is renewed once for all of them. Any
 * thread; changes pass to the engine on the owner thread.
 */
public final class KeptLeases implements KeepAliveEngine.Audience {
  /** Timeout of the first renewal of an unconfirmed lease. */
  static final Duration FIRST_ANSWER_MAX = Duration.ofSeconds(5);

  private final MonotonicClock clock;
  private final DeadlineRule rule;
  private final Executor callbacks;
  private final Consumer<KeepAliveState> start;
  private final Consumer<KeepAliveState> stop;
  private final Consumer<KeepAliveState> replan;
  private final Map<Long, KeepAliveState> leases = new HashMap<>();

  /** The consumers are called on any thread and must not block. */
  public KeptLeases(
      MonotonicClock clock,
      DeadlineRule rule,
      Executor callbacks,
      Consumer<KeepAliveState> start,
      Consumer<KeepAliveState> stop,
      Consumer<KeepAliveState> replan) {
    this.replan = replan;
    this.clock = clock;
    this.rule = rule;
    this.callbacks = callbacks;
    this.start = start;
    this.stop = stop;
  }

  /** Keeps a lease that was granted or renewed. */
  public KeptLease keep(GrantedLease lease, LeaseListener listener) {
    return keep(lease, listener, callbacks);
  }

  /** Keeps a lease whose listener runs on an executor. */
  public KeptLease keep(GrantedLease lease, LeaseListener listener, Executor executor) {
    long ttl = DeadlineRule.ttlNanos(lease.ttl().toSeconds());
    long sent = lease.validUntilNanos() - rule.validNanos(ttl);
    return subscribe(KeepAliveState.confirmed(lease.id(), ttl, sent, rule), listener, executor);
  }

  /** Keeps a lease alive, given only its ID. */
  public KeptLease keep(long id, LeaseListener listener) {
    long now = clock.nanoTime();
    return subscribe(
        KeepAliveState.unconfirmed(id, now, now + FIRST_ANSWER_MAX.toNanos()), listener, callbacks);
  }

  private KeptLease subscribe(KeepAliveState fresh, LeaseListener listener, Executor executor) {
    Subscription subscription;
    synchronized (this) {
      KeepAliveState kept = leases.get(fresh.id());
      boolean isNew = kept == null || kept.isLost(clock.nanoTime());
      if (kept == null || isNew) {
        kept = fresh;
        leases.put(kept.id(), kept);
      }
      subscription = addSubscription(kept, listener, executor);
      if (isNew) {
        start.accept(kept);
      }
    }
    return subscription;
  }

  /**
   * Keeps a lease alive beyond the close of its subscription and of the client; empty if it is
   * lost.
   *
   * @param onEnd runs when the result is lost or closed, and must not block
   */
  public synchronized Optional<KeptLease> extend(KeptLease lease, Runnable onEnd) {
    KeepAliveState kept = ((Subscription) lease).kept();
    if (lease.lossReason().isPresent() || !kept.equals(leases.get(kept.id()))) {
      return Optional.empty();
    }
    LeaseListener listener =
        event -> {
          if (event instanceof Lost) {
            onEnd.run();
          }
        };
    Subscription extension = addSubscription(kept, listener, Runnable::run);
    extension.outlastsClient = true;
    return Optional.of(extension);
  }

  /** Closes all subscriptions except those of {@link #extend}. */
  public void closeAllButExtensions() {
    List<Subscription> all;
    synchronized (this) {
      all =
          leases.values().stream()
              .flatMap(kept -> Arrays.stream(kept.subscriptions()))
              .filter(one -> !one.outlastsClient)
              .toList();
    }
    all.forEach(Subscription::close);
  }

  private Subscription addSubscription(
      KeepAliveState kept, LeaseListener listener, Executor executor) {
    Subscription[] before = kept.subscriptions();
    Subscription[] all = Arrays.copyOf(before, before.length + 1);
    all[before.length] = new Subscription(kept, this, listener, clock, executor);
    kept.subscriptions(all);
    return all[before.length];
  }

  /** Times the renewals of a lease so that it ends at an instant, which a later call may move. */
  public void endAt(KeptLease lease, long nanos) {
    KeepAliveState kept = ((Subscription) lease).kept();
    kept.endNanos = nanos;
    replan.accept(kept);
  }

  /** Notes that the holder has missed the deadline of a hand-over, so that renewals will fail. */
  public void markOverdue(KeptLease lease) {
    ((Subscription) lease).kept().overdueNanos = clock.nanoTime();
  }

  /**
   * Notes that a release is ending the lease, which a renewal may notice first. That is no loss.
   */
  public void expectEnd(KeptLease lease) {
    ((Subscription) lease).kept().isEndExpected = true;
  }

  public boolean isEndExpected(KeptLease lease) {
    return ((Subscription) lease).kept().isEndExpected;
  }

  public boolean isOverdue(KeptLease lease) {
    return ((Subscription) lease).kept().areRenewalsStopped();
  }

  /** Returns the TTL that the cluster has last confirmed. */
  public Duration ttl(KeptLease lease) {
    return Duration.ofNanos(((Subscription) lease).kept().ttlNanos);
  }

  /** Removes a subscription; false if it was already removed. */
  synchronized boolean unsubscribe(Subscription subscription) {
    KeepAliveState kept = subscription.kept();
    Subscription[] before = kept.subscriptions();
    Subscription[] rest =
        Arrays.stream(before).filter(one -> one != subscription).toArray(Subscription[]::new);
    if (rest.length == before.length) {
      return false;
    }
    kept.subscriptions(rest);
    if (rest.length == 0) {
      leases.remove(kept.id(), kept);
      stop.accept(kept);
    }
    return true;
  }

  /** Gives up a lease that nothing renews, because the client is closed. */
  public void refuse(KeepAliveState kept) {
    kept.lost(LossReason.CLOSED);
    tell(kept, new Lost(kept.id(), LossReason.CLOSED));
  }

  @Override
  public void tell(KeepAliveState kept, LeaseEvent event) {
    Subscription[] all = kept.subscriptions();
    if (event instanceof Lost) {
      synchronized (this) {
        leases.remove(kept.id(), kept);
        all = kept.subscriptions();
      }
    }
    for (Subscription subscription : all) {
      subscription.tell(event);
    }
  }
}
