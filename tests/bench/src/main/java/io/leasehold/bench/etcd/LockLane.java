package io.leasehold.bench.etcd;

import com.google.protobuf.ByteString;
import io.leasehold.api.v3lockpb.LockRequest;
import io.leasehold.api.v3lockpb.LockResponse;
import io.leasehold.api.v3lockpb.UnlockRequest;
import io.leasehold.bench.load.Lane;
import io.leasehold.bench.wire.ReconnectingLink;

/** Generates benchmark load by acquiring and releasing a lock repeatedly, using one lease. */
public final class LockLane extends Lane {
  /** How long it took to get the lock, in nanoseconds. */
  public static final String LOCK = "lock";

  /** How long it took to release the lock. */
  public static final String UNLOCK = "unlock";

  /** Time from a holder's release request until the next client holds the lock. */
  public static final String HAND_OVER = "handOver";

  private final ReconnectingLink link;
  private final Contention contention;
  private final byte[] lockRequest;

  /** State shared by the clients that contend for one lock. Thread-safe. */
  public static final class Contention {
    private volatile long releasedNanos;
    private volatile boolean wasReleased;
  }

  public LockLane(ReconnectingLink link, ByteString name, long leaseId, Contention contention) {
    super(link.eventLoop());
    this.link = link;
    this.contention = contention;
    this.lockRequest =
        LockRequest.newBuilder().setName(name).setLease(leaseId).build().toByteArray();
  }

  @Override
  protected boolean begin(long nowNanos) {
    call(
        link,
        EtcdMethods.LOCK,
        lockRequest,
        (answer, atNanos) -> locked(answer, nowNanos, atNanos));
    return true;
  }

  private void locked(byte[] answer, long askedNanos, long nowNanos) {
    record(LOCK, nowNanos - askedNanos);
    // A client that requested the lock before the release was a waiter.
    if (contention.wasReleased && contention.releasedNanos - askedNanos > 0) {
      record(HAND_OVER, nowNanos - contention.releasedNanos);
    }
    contention.releasedNanos = nowNanos;
    contention.wasReleased = true;
    ByteString key = EtcdMethods.parse(LockResponse.parser(), answer).getKey();
    call(
        link,
        EtcdMethods.UNLOCK,
        UnlockRequest.newBuilder().setKey(key).build().toByteArray(),
        (any, atNanos) -> {
          record(UNLOCK, atNanos - nowNanos);
          done(atNanos);
        });
  }
}
