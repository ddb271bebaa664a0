package io.leasehold.client.internal.grpc;

import io.grpc.EquivalentAddressGroup;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.leasehold.client.internal.Owner;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks one host name up in the background, for all endpoints behind it. A late answer counts, and
 * a failed lookup keeps the known addresses.
 *
 * <p>Any thread. At most one lookup runs at a time.
 */
final class NameLookup {
  private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /** Without a failure, a name that is in use is looked up again after this time. */
  private static final long FRESH_NANOS = Duration.ofSeconds(30).toNanos();

  /** Holds a blocking query for the name's addresses, and an executor with a thread for it. */
  record Source(Executor executor, Supplier<StatusOr<List<EquivalentAddressGroup>>> query) {}

  private final MonotonicClock clock;
  private final Owner owner;
  private final IntConsumer counted;
  private final MemberAddresses addresses;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  /** Null until an endpoint of this name is used. */
  private @Nullable Source source;

  private @Nullable Status failure;
  private long begunNanos;
  private boolean isUnderWay;

  /**
   * Creates it without a lookup.
   *
   * @param firstMember the index of the member that endpoint 0 gets
   * @param counted receives the number of endpoints after each lookup, before the listeners run
   */
  NameLookup(MonotonicClock clock, Owner owner, int firstMember, IntConsumer counted) {
    this.clock = clock;
    this.owner = owner;
    this.counted = counted;
    this.addresses = new MemberAddresses(firstMember);
    this.begunNanos = clock.nanoTime() - PAUSE_NANOS;
  }

  /** Adds a listener that runs after each lookup. */
  synchronized void subscribe(Runnable listener, Source from) {
    listeners.add(listener);
    source = from;
    refreshIfOld();
  }

  void unsubscribe(Runnable listener) {
    listeners.remove(listener);
  }

  /**
   * Returns an endpoint's addresses, or why none is known; null before the first lookup has ended.
   */
  synchronized @Nullable StatusOr<List<EquivalentAddressGroup>> result(int endpoint) {
    if (addresses.endpoints() > 0) {
      return StatusOr.fromValue(addresses.of(endpoint));
    }
    return failure == null ? null : StatusOr.fromStatus(failure);
  }

  synchronized void refreshIfOld() {
    if (addresses.endpoints() == 0 || clock.nanoTime() - begunNanos >= FRESH_NANOS) {
      refresh();
    }
  }

  /** Looks the name up again, a second after the last lookup began at the earliest. */
  synchronized void refresh() {
    Source from = source;
    if (from != null && !isUnderWay) {
      isUnderWay = true;
      owner.executeAt(begunNanos + PAUSE_NANOS, () -> begin(from));
    }
  }

  private synchronized void begin(Source from) {
    begunNanos = clock.nanoTime();
    from.executor()
        .execute(
            () -> {
              counted.accept(store(from.query().get()));
              listeners.forEach(Runnable::run);
            });
  }

  private synchronized int store(StatusOr<List<EquivalentAddressGroup>> answer) {
    isUnderWay = false;
    if (answer.hasValue()) {
      addresses.update(answer.getValue());
    } else {
      failure = answer.getStatus();
    }
    return addresses.endpoints();
  }
}
