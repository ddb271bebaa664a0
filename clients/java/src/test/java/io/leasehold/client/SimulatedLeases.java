package io.leasehold.client;

import io.leasehold.client.internal.ClientContext.DirectLeases;
import io.leasehold.client.internal.grpc.CallFutures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends the client's lease requests to a {@link SimulatedCluster}. */
final class SimulatedLeases implements DirectLeases {
  private final SimulatedCluster cluster;

  SimulatedLeases(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public CompletableFuture<GrantedLease> granted(Duration ttl) {
    return cluster.ask(SimulatedCluster.Kind.GRANT, () -> cluster.grantNow(ttl));
  }

  @Override
  public CompletableFuture<Void> revoked(long id) {
    return cluster
        .ask(SimulatedCluster.Kind.REVOKE, () -> cluster.revokeNow(id))
        .thenAccept(ended -> {});
  }

  @Override
  public CompletableFuture<GrantedLease> grantAsync(Duration ttl) {
    return cluster.later(granted(ttl));
  }

  @Override
  public GrantedLease grant(Duration ttl) {
    return CallFutures.await(granted(ttl));
  }

  @Override
  public CompletableFuture<GrantedLease> grantAsync(Duration ttl, long id) {
    throw new UnsupportedOperationException();
  }

  @Override
  public GrantedLease grant(Duration ttl, long id) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<Void> revokeAsync(long id) {
    return cluster.later(revoked(id));
  }

  @Override
  public void revoke(long id) {
    Void unused = CallFutures.await(revoked(id));
  }

  @Override
  public CompletableFuture<Optional<LeaseStatus>> timeToLiveAsync(long id, boolean withKeys) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Optional<LeaseStatus> timeToLive(long id, boolean withKeys) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<List<Long>> listAsync() {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<Long> list() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<GrantedLease> keepAliveOnceAsync(long id) {
    throw new UnsupportedOperationException();
  }

  @Override
  public GrantedLease keepAliveOnce(long id) {
    throw new UnsupportedOperationException();
  }

  @Override
  public KeptLease keepAlive(GrantedLease lease, LeaseListener listener) {
    return cluster.kept().keep(lease, listener);
  }

  @Override
  public KeptLease keepAlive(long id, LeaseListener listener) {
    return cluster.kept().keep(id, listener);
  }
}
