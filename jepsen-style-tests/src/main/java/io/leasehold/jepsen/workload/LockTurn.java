package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.client.LeaseKeeper;
import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.Request;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Acquires and releases a lock once, with a new lease and calls that are chosen at random.
 *
 * <p>The choices are etcd's Lock, etcd's recipe, and {@code leasehold.v1.Locks} with a session or
 * with a lease that comes with the lock. Calls of the latter are repeated through the next member
 * while their outcome is unknown. Only they take modes other than exclusive.
 */
final class LockTurn {
  private static final int TTL_SECONDS = 4;
  private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(1200);
  private static final Duration WAIT_MAX = Duration.ofSeconds(10);

  /** In milliseconds: no wait, one that often runs out, and no limit. */
  private static final List<Long> WAITS = List.of(0L, 300L, -1L, -1L, -1L);

  private static final int RELEASES_MAX = 3;
  private static final long POLL_MILLIS = 100;

  private final WorkloadClient client;
  private final LeaseKeeper keeper;
  private final String lock;
  private final Request.Mode mode;
  private final long endNanos;

  /** 0 while there is none. */
  private long leaseId;

  /** The last one sent to {@code leasehold.v1.Locks}; null with etcd's calls. */
  private Request.@Nullable Attempt attempt;

  LockTurn(WorkloadClient client, LeaseKeeper keeper, String lock, Request.Mode mode) {
    this.mode = mode;
    this.client = client;
    this.keeper = keeper;
    this.lock = lock;
    this.endNanos = client.context().clock().nowNanos() + WAIT_MAX.toNanos();
  }

  /** Returns null unless the lock is known to be held. */
  Answer.@Nullable Acquired acquire() throws InterruptedException {
    int choice = client.between(mode == Request.Mode.EXCLUSIVE ? 1 : 3, 6);
    if (choice > 2) {
      boolean hasOwnLease = choice > 4;
      if (!hasOwnLease && !grant()) {
        return null;
      }
      Op last = acquireRepeatedly(hasOwnLease);
      if (!last.error().startsWith("UNIMPLEMENTED")) {
        return last.answered(Answer.Acquired.class);
      }
      attempt = null;
      if (hasOwnLease) {
        stopRenewing();
        leaseId = 0;
      }
      if (mode != Request.Mode.EXCLUSIVE) {
        client.sleep(WAIT_MAX.toMillis());
        return null;
      }
    }
    if (leaseId == 0 && !grant()) {
      return null;
    }
    return choice % 2 == 0
        ? acquireByRecipe()
        : client.call(new Request.Acquire(lock, leaseId), WAIT_MAX).answered(Answer.Acquired.class);
  }

  private boolean grant() throws InterruptedException {
    Long granted = client.grant(TTL_SECONDS);
    if (granted == null) {
      client.sleep(POLL_MILLIS);
      return false;
    }
    leaseId = granted;
    keeper.keep(leaseId, TTL_SECONDS, RENEWAL_INTERVAL, RENEWAL_INTERVAL);
    return true;
  }

  /** Short deadlines make waiters repeat their request also in a run without faults. */
  private Op acquireRepeatedly(boolean hasOwnLease) throws InterruptedException {
    if (hasOwnLease) {
      // The name differs between the traces of a life-cycle run, whose leases may be restored.
      leaseId = (client.random().nextLong() + lock.hashCode()) >>> 1;
    }
    long waitMillis = WAITS.get(client.random().nextInt(WAITS.size()));
    while (true) {
      // The keeper drops a lease that is not granted yet.
      keeper.keep(leaseId, TTL_SECONDS, RENEWAL_INTERVAL, RENEWAL_INTERVAL);
      long number = client.context().next();
      attempt =
          hasOwnLease
              ? new Request.Attempt(number, mode, leaseId, TTL_SECONDS, waitMillis)
              : new Request.Attempt(number, mode, 0, 0, waitMillis);
      Duration deadline = Duration.ofMillis(client.between(200, 3000));
      Op op = client.call(new Request.Acquire(lock, leaseId, attempt), deadline);
      if (op.result() != Op.Result.INFO || isOver()) {
        return op;
      }
      client.sleepAbout(POLL_MILLIS / 4);
    }
  }

  /** Polls where the recipe watches. Records the acquisition beside the requests that made it. */
  private Answer.@Nullable Acquired acquireByRecipe() throws InterruptedException {
    Request.Acquire acquire = new Request.Acquire(lock, leaseId);
    String key = acquire.lockKey();
    Request.Range oldest =
        new Request.Range(
            RecordedKeyRange.prefix(lock + "/"),
            0,
            false,
            1,
            false,
            Request.Order.CREATE_ASCENDING);
    Op queued =
        client.call(
            new Request.Txn(
                List.of(Request.Guard.created(key, Request.Relation.EQUAL, 0)),
                List.of(client.newPut(key, leaseId), oldest),
                List.of(Request.Range.of(key), oldest)));
    if (!(queued.answer() instanceof Answer.Decided decided)) {
      return null;
    }
    Op read = queued;
    Answer answer = decided.parts().get(1);
    while (!(answer instanceof Answer.Ranged first
        && first.found().stream().anyMatch(found -> found.key().equals(key)))) {
      if (isOver() || !keeper.kept().contains(leaseId)) {
        return null;
      }
      client.sleepAbout(POLL_MILLIS);
      read = client.call(oldest);
      answer = read.answer();
    }
    // An earlier attempt of unknown outcome may have created the key.
    long token =
        decided.parts().get(0) instanceof Answer.Ranged own
            ? own.found().get(0).createRevision()
            : queued.revision();
    Answer.Acquired acquired = new Answer.Acquired(key, token, read.revision());
    client
        .context()
        .record(
            read.with()
                .request(acquire)
                .answer(acquired)
                .invokedNanos(queued.invokedNanos())
                .build());
    return acquired;
  }

  private boolean isOver() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return client.context().clock().nowNanos() > endNanos;
  }

  void stopRenewing() {
    keeper.forget(leaseId);
  }

  /** Releases the lock or leaves its queue, and ends the lease. */
  void end(Answer.@Nullable Acquired acquired) {
    Request.Attempt last = attempt;
    if (last != null) {
      releaseRepeatedly(last, acquired == null ? 0 : acquired.token());
    } else if (acquired != null) {
      client.call(new Request.Release(lock, acquired.lockKey(), acquired.token()));
    }
    stopRenewing();
    if (leaseId != 0) {
      // A lease that came with the lock has ended with its release (rule S3).
      boolean hasOwnLease = last != null && last.ownLeaseId() != 0;
      client.call(
          hasOwnLease ? new Request.TimeToLive(leaseId, false) : new Request.Revoke(leaseId));
    }
  }

  private void releaseRepeatedly(Request.Attempt last, long token) {
    Request.Acquire acquire = new Request.Acquire(lock, leaseId, last);
    Request.Release release = new Request.Release(lock, acquire.lockKey(), token, last);
    Op op = client.call(release);
    for (int sent = 1; sent < RELEASES_MAX && op.result() == Op.Result.INFO; sent++) {
      op = client.call(release);
    }
    if (op.answer() instanceof Answer.Released && client.chance(0.4)) {
      // As a request that was still on its way.
      client.call(client.chance(0.5) ? acquire : release);
    }
  }
}
