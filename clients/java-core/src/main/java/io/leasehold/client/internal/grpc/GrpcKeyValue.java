package io.leasehold.client.internal.grpc;

import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.client.Bytes;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.KeyValue;
import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.Txn;
import io.leasehold.client.TxnResult;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.KeptKeys;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.grpc.Calls.Lane;
import io.leasehold.client.internal.grpc.Calls.Repeat;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Implements {@link KeyValue} over gRPC, within a {@link Namespace}. */
public final class GrpcKeyValue implements KeyValue {
  private final Calls calls;
  private final Namespace namespace;
  private final Executor callbacks;
  private final Lane lane;
  private final KeptKeys keptKeys;
  private final LongSupplier leaseIds;

  /** {@code leaseIds} supplies random numbers for the leases of keys with a TTL. */
  public GrpcKeyValue(Calls calls, Namespace namespace, Executor callbacks, LongSupplier leaseIds) {
    this.calls = calls;
    this.namespace = namespace;
    this.callbacks = callbacks;
    this.leaseIds = leaseIds;
    this.keptKeys = new KeptKeys();
    this.lane = Lane.QUEUED;
  }

  private GrpcKeyValue(GrpcKeyValue keys, Lane lane) {
    this.calls = keys.calls;
    this.namespace = keys.namespace;
    this.callbacks = keys.callbacks;
    this.leaseIds = keys.leaseIds;
    this.keptKeys = keys.keptKeys;
    this.lane = lane;
  }

  /** Returns the same keys for the requests of locks, which wait behind no other calls. */
  public GrpcKeyValue forLocks() {
    return new GrpcKeyValue(this, Lane.IMMEDIATE);
  }

  /** As {@link #forLocks}, for requests that go on while a closed client's work stops. */
  public GrpcKeyValue forHolders() {
    return new GrpcKeyValue(this, Lane.UNTIL_DISCONNECT);
  }

  /**
   * Returns how many of the client's attempts to write had no response, and so may take effect
   * later.
   */
  public long writesInDoubt() {
    return calls.writesInDoubt();
  }

  public KeptKeys keptKeys() {
    return keptKeys;
  }

  /** Returns a direct future. */
  public CompletableFuture<Found> found(Read read) {
    return calls
        .call(
            KVGrpc.getRangeMethod(),
            ClientMessages.range(namespace.inside(read)),
            Repeat.READ,
            lane,
            null)
        .thenApply(a -> ClientMessages.found(a.answer(), a.answer().getHeader().getRevision()))
        .thenApply(namespace::outside);
  }

  private CompletableFuture<Optional<KeyEntry>> entry(Bytes key) {
    return found(Read.of(KeyRange.of(key))).thenApply(read -> read.entries().stream().findFirst());
  }

  private CompletableFuture<Long> written(Bytes key, Bytes value, long leaseId) {
    keptKeys.requireNotKept(key);
    Put put = new Put(namespace.inside(key), value, leaseId);
    return calls
        .call(KVGrpc.getPutMethod(), ClientMessages.put(put), Repeat.NEVER, lane, null)
        .thenApply(a -> a.answer().getHeader().getRevision());
  }

  private CompletableFuture<Long> written(Bytes key, Bytes value, Duration ttl) {
    keptKeys.requireNotKept(key);
    PutRequest put = ClientMessages.put(new Put(namespace.inside(key), value, 0));
    return new ExpiringPut(calls, put, ttl, leaseIds, Failures::exception)
        .start()
        .thenApply(response -> response.getHeader().getRevision());
  }

  private CompletableFuture<Long> deleted(KeyRange range) {
    Delete delete = new Delete(namespace.inside(range));
    return calls
        .call(
            KVGrpc.getDeleteRangeMethod(), ClientMessages.delete(delete), Repeat.NEVER, lane, null)
        .thenApply(a -> a.answer().getDeleted());
  }

  /** Returns a direct future. */
  public CompletableFuture<TxnResult> committed(Txn txn) {
    return calls
        .call(
            KVGrpc.getTxnMethod(),
            ClientMessages.txn(namespace.inside(txn)),
            txn.isRepeatable() ? Repeat.SAFE : Repeat.NEVER,
            lane,
            null)
        .thenApply(a -> namespace.outside(ClientMessages.result(a.answer())));
  }

  @Override
  public CompletableFuture<Optional<KeyEntry>> getAsync(Bytes key) {
    return CallFutures.on(callbacks, entry(key));
  }

  @Override
  public Optional<KeyEntry> get(Bytes key) {
    return CallFutures.await(entry(key));
  }

  @Override
  public CompletableFuture<Found> readAsync(Read read) {
    return CallFutures.on(callbacks, found(read));
  }

  @Override
  public Found read(Read read) {
    return CallFutures.await(found(read));
  }

  @Override
  public CompletableFuture<Long> putAsync(Bytes key, Bytes value, long leaseId) {
    return CallFutures.on(callbacks, written(key, value, leaseId));
  }

  @Override
  public long put(Bytes key, Bytes value, long leaseId) {
    return CallFutures.await(written(key, value, leaseId));
  }

  @Override
  public CompletableFuture<Long> putAsync(Bytes key, Bytes value, Duration ttl) {
    return CallFutures.on(callbacks, written(key, value, ttl));
  }

  @Override
  public long put(Bytes key, Bytes value, Duration ttl) {
    return CallFutures.await(written(key, value, ttl));
  }

  @Override
  public CompletableFuture<Long> deleteAsync(KeyRange range) {
    return CallFutures.on(callbacks, deleted(range));
  }

  @Override
  public long delete(KeyRange range) {
    return CallFutures.await(deleted(range));
  }

  @Override
  public CompletableFuture<TxnResult> commitAsync(Txn txn) {
    return CallFutures.on(callbacks, committed(checked(txn)));
  }

  @Override
  public TxnResult commit(Txn txn) {
    return CallFutures.await(committed(checked(txn)));
  }

  private Txn checked(Txn txn) {
    Stream.concat(txn.then().stream(), txn.otherwise().stream())
        .forEach(
            operation -> {
              if (operation instanceof Put put) {
                keptKeys.requireNotKept(put.key());
              }
            });
    return txn;
  }
}
