package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds what the clients of a fault run observed of one lease. Filled by {@link LeaseLives}, then
 * only read.
 */
final class LeaseLife {
  private static final long LOCK_MARGIN_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final long leaseId;
  private final List<Promise> promises = new ArrayList<>();
  private final List<Op> unknownRenewals = new ArrayList<>();
  private final List<Op> renewalAttempts = new ArrayList<>();
  private @Nullable Op grant;
  private @Nullable Op revoke;
  private @Nullable Sighting firstAlive;
  private @Nullable Sighting lastAlive;
  private @Nullable Sighting dead;
  private long ttlSeconds;
  private boolean mayHaveLock;

  LeaseLife(long leaseId) {
    this.leaseId = leaseId;
  }

  /** An acknowledged grant or renewal: the lease lives for this TTL from the send time. */
  record Promise(Op op, long ttlSeconds) {}

  /** An observation that the lease was alive, or gone, at some point in this interval. */
  record Sighting(Entry entry, long fromNanos, long toNanos) {
    static Sighting of(Op op) {
      return new Sighting(op, op.invokedNanos(), op.returnedNanos());
    }
  }

  void granted(Op op, long grantedTtlSeconds) {
    grant = op;
    ttlSeconds = grantedTtlSeconds;
    promises.add(new Promise(op, grantedTtlSeconds));
    alive(Sighting.of(op));
  }

  void renewalTried(Op op) {
    renewalAttempts.add(op);
    if (op.answer() == null && op.mayHaveHappened()) {
      unknownRenewals.add(op);
    }
    Answer.Renewed renewed = op.answered(Answer.Renewed.class);
    if (renewed != null && renewed.isAlive()) {
      promises.add(new Promise(op, renewed.ttlSeconds()));
      alive(Sighting.of(op));
    }
  }

  /** Records a request for a lock under this lease, with etcd's calls. */
  void lockTried(Op op) {
    mayHaveLock |= op.mayHaveHappened();
  }

  /** Returns the expiry margin of rule S2, which each leader adds anew. */
  long marginNanos(long leaderChanges) {
    return mayHaveLock ? (1 + leaderChanges) * LOCK_MARGIN_NANOS : 0;
  }

  void revokeTried(Op op) {
    if (op.mayHaveHappened() && (revoke == null || op.invokedNanos() < revoke.invokedNanos())) {
      revoke = op;
    }
  }

  void alive(Sighting seen) {
    if (firstAlive == null || seen.toNanos() < firstAlive.toNanos()) {
      firstAlive = seen;
    }
    if (lastAlive == null || seen.fromNanos() > lastAlive.fromNanos()) {
      lastAlive = seen;
    }
  }

  void dead(Sighting seen) {
    if (dead == null || seen.toNanos() < dead.toNanos()) {
      dead = seen;
    }
  }

  long leaseId() {
    return leaseId;
  }

  /** The acknowledged grant; absent if there was none, as after a timeout. */
  @Nullable Op grant() {
    return grant;
  }

  /** The first revoke that was or may have been executed. */
  @Nullable Op revoke() {
    return revoke;
  }

  /** As granted, 0 if that is not known. */
  long ttlSeconds() {
    return ttlSeconds;
  }

  /** The acknowledged grant and renewals, in the order in which they were sent. */
  List<Promise> promises() {
    return promises;
  }

  /** Renewals of unknown outcome. */
  List<Op> unknownRenewals() {
    return unknownRenewals;
  }

  /** All renewals, regardless of outcome, in send order. */
  List<Op> renewalAttempts() {
    return renewalAttempts;
  }

  /** The sighting that was over first. */
  @Nullable Sighting firstAlive() {
    return firstAlive;
  }

  /** The sighting that began last. */
  @Nullable Sighting lastAlive() {
    return lastAlive;
  }

  /** The first completed observation that the lease was gone. */
  @Nullable Sighting dead() {
    return dead;
  }

  /** Whether a client revoked the lease, or may have. */
  boolean mayHaveBeenRevokedBy(long nanos) {
    return revoke != null && revoke.invokedNanos() <= nanos;
  }

  /** Whether the operation began after the grant was acknowledged. */
  boolean isKnownGrantedBefore(Op op) {
    return grant != null && op.invokedNanos() >= grant.returnedNanos();
  }
}
