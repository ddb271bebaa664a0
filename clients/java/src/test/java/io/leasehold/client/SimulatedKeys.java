package io.leasehold.client;

import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.internal.ClientContext.DirectKeys;
import io.leasehold.client.internal.grpc.CallFutures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends the client's key requests to a {@link SimulatedCluster}. */
final class SimulatedKeys implements DirectKeys {
  private final SimulatedCluster cluster;

  SimulatedKeys(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public CompletableFuture<TxnResult> committed(Txn txn) {
    return cluster.ask(SimulatedCluster.Kind.COMMIT, () -> cluster.commitNow(txn));
  }

  @Override
  public CompletableFuture<Found> found(Read read) {
    return cluster.ask(SimulatedCluster.Kind.READ, () -> cluster.select(read));
  }

  @Override
  public CompletableFuture<Optional<KeyEntry>> getAsync(Bytes key) {
    return cluster.later(
        found(Read.of(KeyRange.of(key))).thenApply(all -> all.entries().stream().findFirst()));
  }

  @Override
  public Optional<KeyEntry> get(Bytes key) {
    return read(Read.of(KeyRange.of(key))).entries().stream().findFirst();
  }

  @Override
  public CompletableFuture<Found> readAsync(Read read) {
    return cluster.later(found(read));
  }

  @Override
  public Found read(Read read) {
    return CallFutures.await(found(read));
  }

  @Override
  public CompletableFuture<Long> putAsync(Bytes key, Bytes value, long leaseId) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long put(Bytes key, Bytes value, long leaseId) {
    return commit(Txn.when().then(new Put(key, value, leaseId))).revision();
  }

  @Override
  public CompletableFuture<Long> deleteAsync(KeyRange range) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long delete(KeyRange range) {
    return commit(Txn.when().then(new Delete(range))).revision();
  }

  @Override
  public CompletableFuture<TxnResult> commitAsync(Txn txn) {
    return cluster.later(committed(txn));
  }

  @Override
  public TxnResult commit(Txn txn) {
    return CallFutures.await(committed(txn));
  }
}
