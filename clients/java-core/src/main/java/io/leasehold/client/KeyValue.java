package io.leasehold.client;

import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import java.time.Duration;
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
  /** Reads one key. The result is empty if the key does not exist. */
  CompletableFuture<Optional<KeyEntry>> getAsync(Bytes key);

  /** Reads one key. The result is empty if the key does not exist. */
  Optional<KeyEntry> get(Bytes key);

  /** Returns the value of a key as UTF-8 text; empty if the key does not exist. */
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

  /**
   * Writes a key and completes with the new revision. The key is deleted when the given lease ends;
   * pass 0 for no lease.
   */
  CompletableFuture<Long> putAsync(Bytes key, Bytes value, long leaseId);

  /**
   * Writes a key and returns the new revision. The key is deleted when the given lease ends; pass 0
   * for no lease.
   *
   * @throws LeaseNotFoundException if the lease does not exist
   * @throws OutcomeUnknownException if the response was lost, so the key may have been written
   */
  long put(Bytes key, Bytes value, long leaseId);

  /** Writes a key without a lease; returns the revision. */
  default long put(Bytes key, Bytes value) {
    return put(key, value, 0);
  }

  /**
   * Writes a key and returns the new revision. The key is deleted when the given lease ends; pass 0
   * for no lease.
   *
   * @throws LeaseNotFoundException if the lease does not exist
   * @throws OutcomeUnknownException if the response was lost, so the key may have been written
   */
  default long put(String key, String value, long leaseId) {
    return put(Bytes.of(key), Bytes.of(value), leaseId);
  }

  /** Writes text to a key without a lease; returns the revision. */
  default long put(String key, String value) {
    return put(key, value, 0);
  }

  /** Writes a key as {@link #put(Bytes, Bytes, Duration)} does; completes with the revision. */
  CompletableFuture<Long> putAsync(Bytes key, Bytes value, Duration ttl);

  /**
   * Writes a key that expires after a TTL, and returns the new revision. The key outlasts this
   * client and its process. Writing it again with a TTL starts that TTL, and writing it without one
   * makes it permanent.
   *
   * @param ttl rounded up to seconds, and raised to the cluster's minimum
   * @throws IllegalArgumentException if the TTL is not positive, or this client keeps the key
   * @throws OutcomeUnknownException if the response was lost, so the key may have been written
   */
  long put(Bytes key, Bytes value, Duration ttl);

  /** Writes text to a key as {@link #put(Bytes, Bytes, Duration)} does; returns the revision. */
  default long put(String key, String value, Duration ttl) {
    return put(Bytes.of(key), Bytes.of(value), ttl);
  }

  /** Deletes a range of keys, and completes with the number of keys deleted. */
  CompletableFuture<Long> deleteAsync(KeyRange range);

  /** Deletes a range of keys, and returns the number of keys deleted. */
  long delete(KeyRange range);

  /** Deletes one key; returns whether it existed. */
  default boolean delete(String key) {
    return delete(KeyRange.of(key)) > 0;
  }

  /**
   * Executes a transaction atomically. A false condition is not an error: check {@link
   * TxnResult#succeeded()}.
   */
  CompletableFuture<TxnResult> commitAsync(Txn txn);

  /**
   * Executes a transaction atomically. A false condition is not an error: check {@link
   * TxnResult#succeeded()}.
   */
  TxnResult commit(Txn txn);
}
