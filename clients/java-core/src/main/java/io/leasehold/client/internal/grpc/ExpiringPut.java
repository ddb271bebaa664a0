package io.leasehold.client.internal.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.grpc.MethodDescriptor;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.grpc.Calls.Lane;
import io.leasehold.client.internal.grpc.Calls.Repeat;
import io.leasehold.client.internal.protocol.LockKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a key on a new lease that is never renewed, and revokes the lease of the key's previous
 * such write. Serves one call, on any thread.
 *
 * <p>The upper half of the lease's ID is a fixed mark. All clients thus recognize a lease that was
 * granted for one key alone, and never revoke a lease that the user has attached.
 */
public final class ExpiringPut {
  /** A lease is replaced if its ID is taken, or if it expires before the put arrives. */
  private static final int LEASES_MAX = 3;

  private static final long RANDOM_BITS = 0xffff_ffffL;

  private final Calls calls;
  private final PutRequest put;
  private final long ttlSeconds;
  private final LongSupplier random;
  private final Function<CallFailure, RuntimeException> exception;

  private final CompletableFuture<PutResponse> result = new CompletableFuture<>();
  private volatile long firstTimeoutNanos;
  private volatile CallQueue.@Nullable Call latestRequest;

  /** The failure of the latest grant or put; null if the client itself has ended that call. */
  private final AtomicReference<@Nullable CallFailure> lastFailure = new AtomicReference<>();

  /**
   * @param put has the full key, and no lease
   * @throws IllegalArgumentException if the TTL is not positive
   */
  public ExpiringPut(
      Calls calls,
      PutRequest put,
      Duration ttl,
      LongSupplier random,
      Function<CallFailure, RuntimeException> exception) {
    this.calls = calls;
    this.put = put;
    this.ttlSeconds = GrpcLeases.secondsUp(ttl);
    this.random = random;
    this.exception = exception;
  }

  /**
   * Returns a direct future of the response, which has the previous entry if the put asks for it.
   */
  public CompletableFuture<PutResponse> start() {
    calls.queue.add(new Turn());
    return result;
  }

  /** Takes one turn for all requests, since the TTL runs from the grant on. */
  private final class Turn implements CallQueue.Call {
    @Override
    public CompletableFuture<?> result() {
      return result;
    }

    @Override
    public int requestBytes() {
      // The response has the previous value, which is likely to be as large.
      return 2 * put.getSerializedSize();
    }

    @Override
    public void send(long timeoutNanos) {
      firstTimeoutNanos = timeoutNanos;
      var unused =
          write(LEASES_MAX)
              .thenCompose(ExpiringPut.this::revokeReplacedLease)
              .whenComplete(
                  (response, failure) -> {
                    if (failure == null) {
                      result.complete(response);
                    } else {
                      result.completeExceptionally(CallFutures.unwrapped(failure));
                    }
                  });
    }

    @Override
    public void leaveSilentMember() {
      CallQueue.Call request = latestRequest;
      if (request != null) {
        request.leaveSilentMember();
      }
    }
  }

  private CompletableFuture<PutResponse> revokeReplacedLease(PutResponse response) {
    return revokeIfUnused(response.getPrevKv().getLease())
        .thenApply(done -> put.getPrevKv() ? response : response.toBuilder().clearPrevKv().build());
  }

  private CompletableFuture<PutResponse> write(int leasesLeft) {
    long leaseId = (LockKey.TTL_MARK << Integer.SIZE) | (random.getAsLong() & RANDOM_BITS);
    LeaseGrantRequest grant =
        LeaseGrantRequest.newBuilder().setID(leaseId).setTTL(ttlSeconds).build();
    PutRequest leased = put.toBuilder().setLease(leaseId).setPrevKv(true).build();
    // A lost grant leaves no doubt about the key, so it is repeated and reported like a read.
    return send(LeaseGrpc.getLeaseGrantMethod(), grant, Repeat.READ)
        .thenCompose(granted -> send(KVGrpc.getPutMethod(), leased, Repeat.NEVER))
        .exceptionallyCompose(failure -> recover(failure, leaseId, leasesLeft - 1));
  }

  private CompletableFuture<PutResponse> recover(Throwable thrown, long leaseId, int leasesLeft) {
    CallFailure failure = lastFailure.getAndSet(null);
    if (failure == null || failure.kind() != CallFailure.Kind.REFUSED) {
      return failedFuture(thrown);
    }
    boolean needsNewLease =
        Failures.isLeaseNotFound(failure.status()) || Failures.isLeaseIdTaken(failure.status());
    return revokeIfUnused(leaseId)
        .thenCompose(
            done -> needsNewLease && leasesLeft > 0 ? write(leasesLeft) : failedFuture(thrown));
  }

  /** Never fails, because a lease that stays ends with its TTL. */
  private CompletableFuture<?> revokeIfUnused(long leaseId) {
    if (leaseId >>> Integer.SIZE != LockKey.TTL_MARK) {
      return completedFuture(null);
    }
    LeaseTimeToLiveRequest query =
        LeaseTimeToLiveRequest.newBuilder().setID(leaseId).setKeys(true).build();
    LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(leaseId).build();
    return calls
        .send(LeaseGrpc.getLeaseTimeToLiveMethod(), query, Repeat.READ, exception)
        .thenCompose(
            lease ->
                lease.getTTL() >= 0 && lease.getKeysCount() == 0
                    ? calls.send(LeaseGrpc.getLeaseRevokeMethod(), revoke, Repeat.SAFE, exception)
                    : completedFuture(null))
        .handle((revoked, failure) -> true);
  }

  private <Q, A> CompletableFuture<A> send(
      MethodDescriptor<Q, A> method, Q request, Repeat repeat) {
    Function<CallFailure, RuntimeException> recorded =
        failure -> {
          lastFailure.set(failure);
          return exception.apply(failure);
        };
    Attempts<Q, A> attempts = new Attempts<>(calls, method, request, repeat, null, recorded);
    // The grant gets what the queue has left of the timeout.
    long timeoutNanos =
        latestRequest == null ? firstTimeoutNanos : calls.settings.requestTimeout().toNanos();
    latestRequest = attempts;
    return attempts.start(Lane.IMMEDIATE, timeoutNanos).thenApply(Calls.Answered::answer);
  }
}
