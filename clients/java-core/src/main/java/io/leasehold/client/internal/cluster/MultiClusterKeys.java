package io.leasehold.client.internal.cluster;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.KeyValue;
import io.leasehold.client.Operation;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.Txn;
import io.leasehold.client.TxnResult;
import io.leasehold.client.internal.CallFutures;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Routes reads and writes to the cluster that owns each key. A key written with a session's lease
 * is attached to that session's lease in the key's cluster. Any thread.
 */
final class MultiClusterKeys implements KeyValue {
  private final KeyClusters clusters;

  MultiClusterKeys(KeyClusters clusters) {
    this.clusters = clusters;
  }

  /** Returns the corresponding lease in a given cluster. */
  private CompletableFuture<Long> leaseAt(LockContext cluster, long leaseId) {
    LockContext main = clusters.main();
    return leaseId == 0 || cluster.equals(main)
        ? CompletableFuture.completedFuture(leaseId)
        : main.leasing().sessions().leaseAt(cluster, leaseId);
  }

  /** Returns a transaction whose keys are attached to leases of their cluster. */
  private CompletableFuture<Txn> leasedAt(LockContext cluster, Txn txn) {
    Map<Long, CompletableFuture<Long>> leases = new HashMap<>();
    Stream.concat(txn.then().stream(), txn.otherwise().stream())
        .forEach(
            operation -> {
              if (operation instanceof Put put) {
                leases.computeIfAbsent(put.leaseId(), id -> leaseAt(cluster, id));
              }
            });
    return CompletableFuture.allOf(leases.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(
            all ->
                new Txn(
                    txn.conditions(),
                    leased(txn.then(), leases),
                    leased(txn.otherwise(), leases),
                    txn.isRepeatable()));
  }

  private static List<Operation> leased(
      List<Operation> operations, Map<Long, CompletableFuture<Long>> leases) {
    return operations.stream().map(operation -> leased(operation, leases)).toList();
  }

  private static Operation leased(Operation operation, Map<Long, CompletableFuture<Long>> leases) {
    if (!(operation instanceof Put put)) {
      return operation;
    }
    CompletableFuture<Long> lease = leases.get(put.leaseId());
    return new Put(put.key(), put.value(), lease == null ? put.leaseId() : lease.join());
  }

  /** Sends a request once its arguments are resolved. */
  private <P, A> CompletableFuture<A> then(
      CompletableFuture<P> prepared, Function<P, CompletableFuture<A>> request) {
    return CallFutures.on(clusters.main().executors().callbacks(), prepared.thenCompose(request));
  }

  @Override
  public CompletableFuture<Optional<KeyEntry>> getAsync(Bytes key) {
    return clusters.of(key).keys().getAsync(key);
  }

  @Override
  public Optional<KeyEntry> get(Bytes key) {
    return clusters.of(key).keys().get(key);
  }

  @Override
  public CompletableFuture<Found> readAsync(Read read) {
    return clusters.of(read.range()).keys().readAsync(read);
  }

  @Override
  public Found read(Read read) {
    return clusters.of(read.range()).keys().read(read);
  }

  @Override
  public CompletableFuture<Long> putAsync(Bytes key, Bytes value, long leaseId) {
    LockContext cluster = clusters.of(key);
    return then(leaseAt(cluster, leaseId), lease -> cluster.keys().putAsync(key, value, lease));
  }

  @Override
  public long put(Bytes key, Bytes value, long leaseId) {
    LockContext cluster = clusters.of(key);
    return cluster.keys().put(key, value, CallFutures.await(leaseAt(cluster, leaseId)));
  }

  @Override
  public CompletableFuture<Long> putAsync(Bytes key, Bytes value, Duration ttl) {
    return clusters.of(key).keys().putAsync(key, value, ttl);
  }

  @Override
  public long put(Bytes key, Bytes value, Duration ttl) {
    return clusters.of(key).keys().put(key, value, ttl);
  }

  @Override
  public CompletableFuture<Long> deleteAsync(KeyRange range) {
    return clusters.of(range).keys().deleteAsync(range);
  }

  @Override
  public long delete(KeyRange range) {
    return clusters.of(range).keys().delete(range);
  }

  @Override
  public CompletableFuture<TxnResult> commitAsync(Txn txn) {
    LockContext cluster = clusters.of(txn);
    return then(leasedAt(cluster, txn), leased -> cluster.keys().commitAsync(leased));
  }

  @Override
  public TxnResult commit(Txn txn) {
    LockContext cluster = clusters.of(txn);
    return cluster.keys().commit(CallFutures.await(leasedAt(cluster, txn)));
  }
}
