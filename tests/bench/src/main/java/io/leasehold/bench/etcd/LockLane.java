package io.leasehold.bench.etcd;

import com.google.protobuf.ByteString;
import io.leasehold.bench.load.Lane;
import io.leasehold.bench.wire.ReconnectingLink;
import java.util.function.LongConsumer;

/** Generates benchmark load by acquiring and releasing a lock repeatedly. */
public abstract class LockLane extends Lane {
  /** In place of a session's lease: each acquisition has a lease of its own. */
  public static final long OWN_LEASE = 0;

  /** Leases that a scenario leaves behind must not expire during a later one. */
  static final long OWN_LEASE_TTL_SECONDS = 3600;

  /** How long it took to get the lock, in nanoseconds. */
  public static final String LOCK = "lock";

  /** How long it took to release the lock. */
  public static final String UNLOCK = "unlock";

  /** Time from a holder's release request until the next client holds the lock. */
  public static final String HAND_OVER = "handOver";

  private final Contention contention;

  /** Names a lock, and holds the state that its clients share. Thread-safe. */
  public static final class Contention {
    final ByteString name;
    private volatile long releasedNanos;
    private volatile boolean wasReleased;

    public Contention(String name) {
      this.name = ByteString.copyFromUtf8(name);
    }
  }

  LockLane(ReconnectingLink link, Contention contention) {
    super(link.eventLoop());
    this.contention = contention;
  }

  /** Acquires the lock and calls back with the time, unless the operation fails. */
  abstract void acquire(LongConsumer held);

  /** Releases the lock and calls back with the time, unless the operation fails. */
  abstract void release(LongConsumer released);

  @Override
  protected final boolean begin(long nowNanos) {
    acquire(atNanos -> locked(nowNanos, atNanos));
    return true;
  }

  private void locked(long askedNanos, long nowNanos) {
    record(LOCK, nowNanos - askedNanos);
    // A client that requested the lock before the release was a waiter.
    if (contention.wasReleased && contention.releasedNanos - askedNanos > 0) {
      record(HAND_OVER, nowNanos - contention.releasedNanos);
    }
    contention.releasedNanos = nowNanos;
    contention.wasReleased = true;
    release(
        atNanos -> {
          record(UNLOCK, atNanos - nowNanos);
          done(atNanos);
        });
  }
}
