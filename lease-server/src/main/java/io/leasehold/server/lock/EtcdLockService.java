package io.leasehold.server.lock;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.v3lockpb.LockGrpc;
import io.leasehold.api.v3lockpb.LockRequest;
import io.leasehold.api.v3lockpb.LockResponse;
import io.leasehold.api.v3lockpb.UnlockRequest;
import io.leasehold.api.v3lockpb.UnlockResponse;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.PendingCall;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.keys.KeyMessages;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Serves etcd's Lock service, where the first in a queue holds the lock. A call stays queued as
 * long as its client waits; a client that cancels leaves the queue. Any thread, nothing blocks.
 */
public final class EtcdLockService extends LockGrpc.LockImplBase {
  /** TTL of the lease granted to a caller that supplies none. It is never renewed, as in etcd. */
  private static final long OWN_LEASE_TTL_SECONDS = 60;

  private static final Status EXPIRED = Status.UNKNOWN.withDescription("mutex: session is expired");

  private final Function<Caller, KeyAccess> keysOf;
  private final ResponseHeaders headers;
  private final OpenStreams openCalls;

  /**
   * @param keysOf gives the key space with a caller's permissions
   */
  public EtcdLockService(
      Function<Caller, KeyAccess> keysOf, ResponseHeaders headers, OpenStreams openCalls) {
    this.keysOf = keysOf;
    this.headers = headers;
    this.openCalls = openCalls;
  }

  @Override
  public void lock(LockRequest request, StreamObserver<LockResponse> observer) {
    PendingCall<LockResponse> call =
        new PendingCall<>((ServerCallStreamObserver<LockResponse>) observer, openCalls);
    KeyAccess keys = keysOf.apply(Caller.current());
    if (request.getLease() != 0) {
      lock(keys, request, request.getLease(), call);
    } else {
      CompletableFuture<Void> unused =
          keys.grant(OWN_LEASE_TTL_SECONDS)
              .thenAccept(leaseId -> lock(keys, request, leaseId, call))
              .whenComplete(call::failedIfNotNull);
    }
  }

  private void lock(
      KeyAccess keys, LockRequest request, long leaseId, PendingCall<LockResponse> call) {
    ByteArray name = KeyMessages.bytes(request.getName());
    LockWaiter waiter = new LockWaiter(keys, name, leaseId, ByteArray.EMPTY, EXPIRED);
    call.onGivenUp(waiter::leave);
    CompletableFuture<Void> unused =
        waiter
            .enter()
            .thenAccept(
                head ->
                    call.send(
                        LockResponse.newBuilder()
                            .setHeader(headers.at(head.revision()))
                            .setKey(KeyMessages.field(head.key()))
                            .build(),
                        waiter::release))
            .whenComplete(call::failedIfNotNull);
  }

  @Override
  public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> observer) {
    PendingCall<UnlockResponse> call =
        new PendingCall<>((ServerCallStreamObserver<UnlockResponse>) observer, openCalls);
    if (request.getKey().isEmpty()) {
      call.fail(EtcdError.EMPTY_KEY.status());
      return;
    }
    KeyBounds key = KeyBounds.single(KeyMessages.bytes(request.getKey()));
    CompletableFuture<Outcome.Transacted> deleted =
        keysOf.apply(Caller.current()).transact(Transaction.of(new TxnOp.DeleteRange(key, false)));
    CompletableFuture<Void> unused =
        deleted
            .thenAccept(
                outcome ->
                    call.send(
                        UnlockResponse.newBuilder()
                            .setHeader(headers.at(outcome.revision()))
                            .build()))
            .whenComplete(call::failedIfNotNull);
  }
}
