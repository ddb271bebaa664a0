package io.leasehold.client.internal.grpc;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.api.etcdserverpb.LeaseStatus;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.client.Bytes;
import io.leasehold.client.GrantedLease;
import io.leasehold.client.KeptLease;
import io.leasehold.client.LeaseListener;
import io.leasehold.client.LeaseNotFoundException;
import io.leasehold.client.Leases;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.grpc.Calls.Answered;
import io.leasehold.client.internal.grpc.Calls.Lane;
import io.leasehold.client.internal.grpc.Calls.Repeat;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.client.internal.keepalive.KeptLeases;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/** Implements {@link Leases} over gRPC. */
public final class GrpcLeases implements Leases {
  private final Calls calls;
  private final Namespace namespace;
  private final Executor callbacks;
  private final DeadlineRule rule;
  private final KeptLeases kept;
  private final LongConsumer revoked;

  /** {@code revoked} is notified, on any thread, of leases that this client has revoked. */
  public GrpcLeases(
      Calls calls,
      Namespace namespace,
      Executor callbacks,
      DeadlineRule rule,
      KeptLeases kept,
      LongConsumer revoked) {
    this.calls = calls;
    this.namespace = namespace;
    this.callbacks = callbacks;
    this.rule = rule;
    this.kept = kept;
    this.revoked = revoked;
  }

  private CompletableFuture<GrantedLease> granted(Duration ttl, long id, Repeat repeat) {
    return granted(ttl, id, repeat, Lane.QUEUED, calls.holder);
  }

  private CompletableFuture<GrantedLease> granted(
      Duration ttl, long id, Repeat repeat, Lane lane, HolderHeaders holder) {
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setTTL(secondsUp(ttl)).setID(id).build();
    return new Attempts<>(
            calls, LeaseGrpc.getLeaseGrantMethod(), request, repeat, null, Failures::exception)
        .describedAs(holder)
        .start(lane)
        .thenApply(a -> granted(a.answer().getID(), a.answer().getTTL(), a.sentNanos(), rule));
  }

  static GrantedLease granted(long id, long ttlSeconds, long sentNanos, DeadlineRule rule) {
    return new GrantedLease(
        id,
        Duration.ofSeconds(ttlSeconds),
        sentNanos + rule.validNanos(DeadlineRule.ttlNanos(ttlSeconds)));
  }

  static long secondsUp(Duration ttl) {
    DeadlineRule.requireTtl(ttl);
    return ttl.toNanosPart() == 0 ? ttl.toSeconds() : Math.addExact(ttl.toSeconds(), 1);
  }

  private static long requireId(long id) {
    if (id == 0) {
      throw new IllegalArgumentException("no lease has the ID 0");
    }
    return id;
  }

  private CompletableFuture<GrantedLease> granted(Duration ttl, Lane lane) {
    return granted(ttl, 0, Repeat.SAFE, lane, calls.holder);
  }

  /** Implements {@link #grantFromReserve}; a direct future. */
  public CompletableFuture<GrantedLease> grantedFromReserve(Duration ttl) {
    return granted(ttl, 0, Repeat.SAFE, Lane.IMMEDIATE, calls.holder.withReserve());
  }

  @Override
  public GrantedLease grantFromReserve(Duration ttl) {
    return CallFutures.await(grantedFromReserve(ttl));
  }

  /**
   * Grants a lease that the client will keep alive; a direct future. The TTL counts from the
   * request, which in a new process first waits for classes and a connection. A lease that arrives
   * after its first renewal was due is therefore left to expire, and asked for once more; it serves
   * only if that fails.
   */
  public CompletableFuture<GrantedLease> grantedToKeep(Duration ttl) {
    return grantedToKeep(ttl, Lane.QUEUED);
  }

  /** As {@link #grantedToKeep(Duration)}, for a lock, which waits behind no other calls. */
  public CompletableFuture<GrantedLease> grantedForLock(Duration ttl) {
    return grantedToKeep(ttl, Lane.IMMEDIATE);
  }

  private CompletableFuture<GrantedLease> grantedToKeep(Duration ttl, Lane lane) {
    return granted(ttl, lane)
        .thenCompose(
            first -> {
              long leftNanos = first.validUntilNanos() - calls.platform.clock().nanoTime();
              return leftNanos < DeadlineRule.ttlNanos(first.ttl().toSeconds()) / 3 * 2
                  ? granted(ttl, Lane.IMMEDIATE).exceptionally(failure -> first)
                  : CompletableFuture.completedFuture(first);
            });
  }

  @Override
  public CompletableFuture<GrantedLease> grantAsync(Duration ttl) {
    return CallFutures.on(callbacks, granted(ttl, 0, Repeat.SAFE));
  }

  @Override
  public GrantedLease grant(Duration ttl) {
    return CallFutures.await(granted(ttl, 0, Repeat.SAFE));
  }

  @Override
  public CompletableFuture<GrantedLease> grantAsync(Duration ttl, long id) {
    return CallFutures.on(callbacks, granted(ttl, requireId(id), Repeat.NEVER));
  }

  @Override
  public GrantedLease grant(Duration ttl, long id) {
    return CallFutures.await(granted(ttl, requireId(id), Repeat.NEVER));
  }

  /** Returns a direct future. */
  @CanIgnoreReturnValue
  public CompletableFuture<Void> revoked(long id) {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(id).build();
    return calls
        .call(
            LeaseGrpc.getLeaseRevokeMethod(),
            request,
            Repeat.SAFE,
            Lane.UNTIL_DISCONNECT,
            LeaseRevokeResponse.getDefaultInstance())
        .thenAccept(answer -> revoked.accept(id));
  }

  @Override
  public CompletableFuture<Void> revokeAsync(long id) {
    return CallFutures.on(callbacks, revoked(id));
  }

  @Override
  public void revoke(long id) {
    Void unused = CallFutures.await(revoked(id));
  }

  /**
   * Returns a lease's keys in the client's namespace, none if it does not exist; a direct future.
   */
  public CompletableFuture<List<Bytes>> attachedKeys(long id) {
    return status(id, true, Lane.IMMEDIATE)
        .thenApply(status -> namespace.outside(status.map(one -> one.keys()).orElse(List.of())));
  }

  private CompletableFuture<Optional<io.leasehold.client.LeaseStatus>> status(
      long id, boolean withKeys, Lane lane) {
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(withKeys).build();
    return calls
        .call(LeaseGrpc.getLeaseTimeToLiveMethod(), request, Repeat.READ, lane, null)
        .thenApply(answered -> status(answered.answer()));
  }

  private static Optional<io.leasehold.client.LeaseStatus> status(LeaseTimeToLiveResponse answer) {
    if (answer.getTTL() < 0) {
      return Optional.empty();
    }
    List<Bytes> keys = answer.getKeysList().stream().map(ClientMessages::bytes).sorted().toList();
    return Optional.of(
        new io.leasehold.client.LeaseStatus(
            answer.getID(),
            Duration.ofSeconds(answer.getGrantedTTL()),
            Duration.ofSeconds(answer.getTTL()),
            keys));
  }

  @Override
  public CompletableFuture<Optional<io.leasehold.client.LeaseStatus>> timeToLiveAsync(
      long id, boolean withKeys) {
    return CallFutures.on(callbacks, status(id, withKeys, Lane.QUEUED));
  }

  @Override
  public Optional<io.leasehold.client.LeaseStatus> timeToLive(long id, boolean withKeys) {
    return CallFutures.await(status(id, withKeys, Lane.QUEUED));
  }

  private CompletableFuture<List<Long>> listed() {
    return calls
        .call(
            LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance(), Repeat.READ)
        .thenApply(a -> a.answer().getLeasesList().stream().map(LeaseStatus::getID).toList());
  }

  @Override
  public CompletableFuture<List<Long>> listAsync() {
    return CallFutures.on(callbacks, listed());
  }

  @Override
  public List<Long> list() {
    return CallFutures.await(listed());
  }

  private CompletableFuture<GrantedLease> renewed(long id) {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    return calls
        .call(LeaseGrpc.getLeaseKeepAliveMethod(), request, Repeat.SAFE, Lane.IMMEDIATE, null)
        .thenApply(answered -> renewed(id, answered.answer().getTTL(), answered));
  }

  private GrantedLease renewed(long id, long ttlSeconds, Answered<?> answered) {
    if (ttlSeconds <= 0) {
      throw new LeaseNotFoundException("there is no lease " + Long.toHexString(id), null);
    }
    return granted(id, ttlSeconds, answered.sentNanos(), rule);
  }

  @Override
  public CompletableFuture<GrantedLease> keepAliveOnceAsync(long id) {
    return CallFutures.on(callbacks, renewed(id));
  }

  @Override
  public GrantedLease keepAliveOnce(long id) {
    return CallFutures.await(renewed(id));
  }

  @Override
  public KeptLease keepAlive(GrantedLease lease, LeaseListener listener) {
    return kept.keep(lease, listener);
  }

  @Override
  public KeptLease keepAlive(long id, LeaseListener listener) {
    return kept.keep(requireId(id), listener);
  }
}
