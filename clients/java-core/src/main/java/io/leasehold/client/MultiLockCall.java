package io.leasehold.client;

import io.leasehold.client.internal.Waits;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.EnclosingWork;
import io.leasehold.client.internal.lock.GuardedWork;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.PendingLock;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.lock.WorkScope;
import io.leasehold.client.internal.time.MonotonicClock;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Takes several locks in the order that all clients share, runs work under them, and releases them.
 * Serves one call, on the caller's thread.
 */
final class MultiLockCall {
  /** The same in all clients. Each check of a hold reads all holds of its call. */
  static final int LOCKS_MAX = 256;

  /** Takes one lock of a call, with {@link #await}. */
  @FunctionalInterface
  interface Acquirer {
    Hold acquire(MultiLockCall call, String name) throws InterruptedException;
  }

  final LockOptions options;
  final WaitTimeout timeout;
  private final List<String> names;
  private final Acquirer acquirer;

  /** Completes with the first lock of the current attempt that is lost. */
  private CompletableFuture<HeldKey> lost = new CompletableFuture<>();

  private boolean hasWorkBegun;

  /** Creates a call that takes each lock with a lease of its own. */
  MultiLockCall(
      Function<String, LockContext> clusters, Collection<String> names, LockOptions options) {
    this(
        clusters.apply(sorted(names).get(0)).clock(),
        names,
        options,
        (call, name) -> {
          LockContext context = clusters.apply(name);
          return Hold.withOwnLease(call.await(context, name, options.ownLease(context.leasing())));
        });
  }

  MultiLockCall(
      MonotonicClock clock, Collection<String> names, LockOptions options, Acquirer acquirer) {
    this.names = sorted(names);
    this.options = options;
    this.acquirer = acquirer;
    this.timeout = options.beginWait(clock);
  }

  /** Returns the distinct names, in the order in which they are taken. */
  static List<String> sorted(Collection<String> names) {
    SortedMap<Bytes, String> sorted = new TreeMap<>();
    names.forEach(
        name -> sorted.put(Bytes.of(Objects.requireNonNull(name, "a lock's name")), name));
    if (sorted.isEmpty() || sorted.size() > LOCKS_MAX) {
      throw new IllegalArgumentException(
          "withLocks needs 1 to " + LOCKS_MAX + " lock names, but got " + sorted.size());
    }
    return List.copyOf(sorted.values());
  }

  @SuppressWarnings("unchecked") // any other checked exception is the work's
  <T, E extends Exception> T run(HoldsCall<T, E> work) throws E, InterruptedException {
    while (true) {
      try {
        return attempt(work);
      } catch (LeaseLostException e) {
        if (hasWorkBegun) {
          throw e;
        }
        EnclosingWork.ofThisThread().requireNoStop();
        if (timeout.leftNanos() == 0) {
          throw new UnavailableException(
              "a lock was lost before the work began, and the wait is over", e);
        }
      } catch (InterruptedException | RuntimeException e) {
        throw e;
      } catch (Exception e) {
        throw (E) e;
      }
    }
  }

  private <T> T attempt(HoldsCall<T, ?> work) throws Exception {
    Map<String, Hold> taken = new HashMap<>();
    CompletableFuture<HeldKey> firstLost = new CompletableFuture<>();
    lost = firstLost;
    try {
      for (String name : names) {
        Hold hold = acquirer.acquire(this, name);
        taken.put(name, hold);
        var unused = hold.held().ended().thenRun(() -> firstLost.complete(hold.held()));
      }
      return runUnder(new Holds(taken), work);
    } finally {
      if (!hasWorkBegun) {
        abandon(taken.values());
      }
    }
  }

  /** Waits for a lock. Throws {@link LeaseLostException} as soon as an earlier one is lost. */
  HeldKey await(LockContext context, String name, LeaseSource leases) throws InterruptedException {
    PendingLock pending =
        Acquisition.startBlocking(context, options.lock(context.identity(), name), leases, timeout);
    var unused = lost.thenRun(pending::stop);
    return pending.await().orElseThrow(() -> lost.isDone() ? lost.join().lost() : pending.whyNot());
  }

  private <T> T runUnder(Holds holds, HoldsCall<T, ?> work) throws Exception {
    List<HeldKey> keys = holds.all().stream().map(Hold::held).toList();
    try {
      return GuardedWork.runUnderAll(
          keys,
          () -> {
            hasWorkBegun = true;
            holds.forEach(options::limit);
            keys.get(0).refreshCachedData();
            return FinishedWork.require(work.call(holds));
          });
    } finally {
      if (hasWorkBegun) {
        WorkScope.runShielded(holds.leave()::join);
      }
    }
  }

  /** Releases locks, but does not wait through an outage, which could outlast the maximum wait. */
  private static void abandon(Collection<Hold> holds) {
    holds.forEach(Hold::abandon);
    CompletableFuture<?>[] releases =
        holds.stream().map(hold -> hold.held().released()).toArray(CompletableFuture<?>[]::new);
    WorkScope.runShielded(
        () -> Waits.await(CompletableFuture.allOf(releases), PendingLock.REMOVAL_MAX));
  }
}
