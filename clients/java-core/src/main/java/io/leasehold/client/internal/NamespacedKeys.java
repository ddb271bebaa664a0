package io.leasehold.client.internal;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.Txn;
import io.leasehold.client.TxnResult;
import io.leasehold.client.internal.ClientContext.DirectKeys;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads and changes the keys of a {@link Namespace}. Any thread. */
public final class NamespacedKeys implements DirectKeys {
  private final Namespace namespace;
  private final DirectKeys keys;

  public NamespacedKeys(Namespace namespace, DirectKeys keys) {
    this.namespace = namespace;
    this.keys = keys;
  }

  @Override
  public CompletableFuture<Found> found(Read read) {
    return keys.found(namespace.inside(read)).thenApply(namespace::outside);
  }

  @Override
  public CompletableFuture<TxnResult> committed(Txn txn) {
    return keys.committed(namespace.inside(txn)).thenApply(namespace::outside);
  }

  @Override
  public CompletableFuture<Optional<KeyEntry>> getAsync(Bytes key) {
    return keys.getAsync(namespace.inside(key)).thenApply(found -> found.map(namespace::outside));
  }

  @Override
  public Optional<KeyEntry> get(Bytes key) {
    return keys.get(namespace.inside(key)).map(namespace::outside);
  }

  @Override
  public CompletableFuture<Found> readAsync(Read read) {
    return keys.readAsync(namespace.inside(read)).thenApply(namespace::outside);
  }

  @Override
  public Found read(Read read) {
    return namespace.outside(keys.read(namespace.inside(read)));
  }

  @Override
  public CompletableFuture<Long> putAsync(Bytes key, Bytes value, long leaseId) {
    return keys.putAsync(namespace.inside(key), value, leaseId);
  }

  @Override
  public long put(Bytes key, Bytes value, long leaseId) {
    return keys.put(namespace.inside(key), value, leaseId);
  }

  @Override
  public CompletableFuture<Long> deleteAsync(KeyRange range) {
    return keys.deleteAsync(namespace.inside(range));
  }

  @Override
  public long delete(KeyRange range) {
    return keys.delete(namespace.inside(range));
  }

  @Override
  public CompletableFuture<TxnResult> commitAsync(Txn txn) {
    return keys.commitAsync(namespace.inside(txn)).thenApply(namespace::outside);
  }

  @Override
  public TxnResult commit(Txn txn) {
    return namespace.outside(keys.commit(namespace.inside(txn)));
  }
}
