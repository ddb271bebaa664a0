package io.leasehold.client;

import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and changes keys.
 *
 * <p>Reads are linearizable by default, and retried until they get a response. Writes are applied
 * at most once: if the response is lost, the write fails with an {@link OutcomeUnknownException}.
 *
 * <p>Each request has an asynchronous and a blocking form. On failure, the future completes with a
 * {@link LeaseholdException} and the blocking form throws it.
 *
 * <p>Only the client implements this: methods will be added.
 */
public interface KeyValue {
  /** Reads one key. */
  CompletableFuture<Optional<KeyEntry>> getAsync(Bytes key);

  /** Reads one key. */
  Optional<KeyEntry> get(Bytes key);

  /** Returns the value of a key as text. */
  default Optional<String> get(String key) {
    return get(Bytes.of(key)).map(entry -> entry.value().text());
  }

  /** Returns the keys that begin with a prefix, in their order, with their values as text. */
  default Map<String, String> getPrefix(String prefix) {
    Map<String, String> values = new LinkedHashMap<>();
    read(Read.of(KeyRange.prefix(prefix)))
        .entries()
        .forEach(entry -> values.put(entry.key().text(), entry.value().text()));
    return Collections.unmodifiableMap(values);
  }

  /** Reads keys. */
  CompletableFuture<Found> readAsync(Read read);

  /** Reads keys. */
  Found read(Read read);

  /** Writes a key attached to a lease, or to none if that is 0; completes with the revision. */
  CompletableFuture<Long> putAsync(Bytes key, Bytes value, long leaseId);

  /** Writes a key attached to a lease, or to none if that is 0; returns the revision. */
  long put(Bytes key, Bytes value, long leaseId);

  /** Writes a key without a lease; returns the revision. */
  default long put(Bytes key, Bytes value) {
    return put(key, value, 0);
  }

  /** Writes text to a key attached to a lease, or to none if that is 0; returns the revision. */
  default long put(String key, String value, long leaseId) {
    return put(Bytes.of(key), Bytes.of(value), leaseId);
  }

  /** Writes text to a key without a lease; returns the revision. */
  default long put(String key, String value) {
    return put(key, value, 0);
  }

  /** Deletes keys; answers how many there were. */
  CompletableFuture<Long> deleteAsync(KeyRange range);

  /** Deletes keys; returns how many there were. */
  long delete(KeyRange range);

  /** Deletes one key; returns whether it existed. */
  default boolean delete(String key) {
    return delete(KeyRange.of(key)) > 0;
  }

  /** Makes a transaction. */
  CompletableFuture<TxnResult> commitAsync(Txn txn);

  /** Makes a transaction. */
  TxnResult commit(Txn txn);
}
