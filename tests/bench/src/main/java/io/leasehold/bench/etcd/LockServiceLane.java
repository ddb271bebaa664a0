package io.leasehold.bench.etcd;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.v3lockpb.LockRequest;
import io.leasehold.api.v3lockpb.LockResponse;
import io.leasehold.api.v3lockpb.UnlockRequest;
import io.leasehold.bench.wire.ReconnectingLink;
import java.util.function.LongConsumer;

/** Takes a lock with etcd's lock service, as jetcd does. */
public final class LockServiceLane extends LockLane {
  private static final byte[] GRANT =
      LeaseGrantRequest.newBuilder().setTTL(OWN_LEASE_TTL_SECONDS).build().toByteArray();

  private final ReconnectingLink link;
  private final ByteString name;
  private final boolean hasOwnLease;
  private long leaseId;
  private ByteString key = ByteString.EMPTY;

  public LockServiceLane(ReconnectingLink link, Contention contention, long leaseId) {
    super(link, contention);
    this.link = link;
    this.name = contention.name;
    this.hasOwnLease = leaseId == OWN_LEASE;
    this.leaseId = leaseId;
  }

  @Override
  void acquire(LongConsumer held) {
    if (!hasOwnLease) {
      lock(held);
      return;
    }
    call(
        link,
        EtcdMethods.GRANT,
        GRANT,
        (answer, atNanos) -> {
          leaseId = EtcdMethods.parse(LeaseGrantResponse.parser(), answer).getID();
          lock(held);
        });
  }

  private void lock(LongConsumer held) {
    byte[] request = LockRequest.newBuilder().setName(name).setLease(leaseId).build().toByteArray();
    call(
        link,
        EtcdMethods.LOCK,
        request,
        (answer, atNanos) -> {
          key = EtcdMethods.parse(LockResponse.parser(), answer).getKey();
          held.accept(atNanos);
        });
  }

  @Override
  void release(LongConsumer released) {
    byte[] request = UnlockRequest.newBuilder().setKey(key).build().toByteArray();
    call(
        link,
        EtcdMethods.UNLOCK,
        request,
        (any, atNanos) -> {
          if (hasOwnLease) {
            revoke(released);
          } else {
            released.accept(atNanos);
          }
        });
  }

  private void revoke(LongConsumer revoked) {
    byte[] request = LeaseRevokeRequest.newBuilder().setID(leaseId).build().toByteArray();
    call(link, EtcdMethods.REVOKE, request, (any, atNanos) -> revoked.accept(atNanos));
  }
}
