package io.leasehold.client;

import io.leasehold.client.internal.Waits;
import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.EnclosingWork;
import io.leasehold.client.internal.lock.GuardedWork;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.PendingLock;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.lock.WorkScope;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Takes several locks in the order that all clients share, runs work under them, and releases them.
 * Serves one call, on the caller's thread.
 */
final class MultiLockCall {
  /** The same in all clients. Each check of a hold reads all holds of its call. */
  static final int LOCKS_MAX = 256;

  private record Lock(ClientContext core, String name) {}

  private final List<Lock> locks;
  private final LockOptions options;
  private final WaitTimeout timeout;
  private boolean hasWorkBegun;

  MultiLockCall(
      Function<String, ClientContext> clusters, Collection<String> names, LockOptions options) {
    SortedMap<Bytes, Lock> sorted = new TreeMap<>();
    for (String name : names) {
      sorted.put(
          Bytes.of(Objects.requireNonNull(name, "a lock's name")),
          new Lock(clusters.apply(name), name));
    }
    if (sorted.isEmpty() || sorted.size() > LOCKS_MAX) {
      throw new IllegalArgumentException(
          "withLocks needs 1 to " + LOCKS_MAX + " lock names, but got " + sorted.size());
    }
    this.locks = List.copyOf(sorted.values());
    this.options = options;
    this.timeout = options.beginWait(locks.get(0).core.clock());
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
    List<HeldKey> taken = new ArrayList<>();
    try {
      takeAll(taken);
      return runUnder(taken, work);
    } finally {
      if (!hasWorkBegun) {
        abandon(taken);
      }
    }
  }

  /** Adds each lock to a list. Throws {@link LeaseLostException} as soon as one of them is lost. */
  private void takeAll(List<HeldKey> taken) throws InterruptedException {
    CompletableFuture<HeldKey> lost = new CompletableFuture<>();
    for (Lock lock : locks) {
      ClientContext core = lock.core;
      PendingLock pending =
          Acquisition.startBlocking(
              core,
              core.lockSpec(WaitQueue.of(lock.name), 0),
              LeaseSource.own(core, options.ttl),
              timeout);
      var unusedStop = lost.thenRun(pending::stop);
      HeldKey held =
          pending.await().orElseThrow(() -> lost.isDone() ? lost.join().lost() : pending.whyNot());
      taken.add(held);
      var unused = held.ended().thenRun(() -> lost.complete(held));
    }
  }

  private <T> T runUnder(List<HeldKey> keys, HoldsCall<T, ?> work) throws Exception {
    Holds holds = new Holds(keys);
    try {
      return GuardedWork.runUnderAll(
          keys,
          () -> {
            hasWorkBegun = true;
            holds.forEach(options::limit);
            return work.call(holds);
          });
    } finally {
      if (hasWorkBegun) {
        WorkScope.runShielded(allOf(holds.all().stream().map(Hold::closeAsync))::join);
      }
    }
  }

  /** Releases locks, but does not wait through an outage, which could outlast the maximum wait. */
  private static void abandon(List<HeldKey> keys) {
    keys.forEach(HeldKey::releaseInBackground);
    WorkScope.runShielded(
        () -> Waits.await(allOf(keys.stream().map(HeldKey::released)), PendingLock.REMOVAL_MAX));
  }

  private static CompletableFuture<Void> allOf(Stream<CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }
}
