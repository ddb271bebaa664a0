package io.leasehold.backup;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Applies requests from etcd's write-ahead log by etcd's rules, and records the changes of keys.
 * Holds only the keys that those requests concern. Used by one thread.
 */
final class EtcdState {
  private static final long TTL_MAX_SECONDS = 9_000_000_000L;

  /** A range end that stands for all keys from the first one on. */
  private static final ByteArray OPEN_END = ByteArray.wrap(new byte[1]);

  private static final VersionedKeyValue MISSING =
      new VersionedKeyValue(ByteArray.EMPTY, ByteArray.EMPTY, 0, 0, 0, 0);

  private record Range(ByteArray first, ByteArray end) {
    boolean contains(ByteArray key) {
      return key.compareTo(first) >= 0 && (end.equals(OPEN_END) || key.compareTo(end) < 0);
    }
  }

  private final Set<ByteArray> neededKeys = new HashSet<>();
  private final Set<Range> neededRanges = new HashSet<>();
  private final Set<Long> neededLeases = new HashSet<>();

  private final NavigableMap<ByteArray, VersionedKeyValue> keys = new TreeMap<>();
  private final SortedMap<Long, Long> ttlSeconds;
  private final List<KeyEvent> changes = new ArrayList<>();
  private long revision;
  private long compactedRevision;

  /**
   * @param ttlSeconds the TTL of each lease, by its ID
   */
  EtcdState(long revision, long compactedRevision, SortedMap<Long, Long> ttlSeconds) {
    this.revision = revision;
    this.compactedRevision = compactedRevision;
    this.ttlSeconds = ttlSeconds;
  }

  long revision() {
    return revision;
  }

  long compactedRevision() {
    return compactedRevision;
  }

  SortedMap<Long, Long> ttlSeconds() {
    return ttlSeconds;
  }

  /** Returns what the requests have changed, in order. */
  List<KeyEvent> changes() {
    return changes;
  }

  void needsKeysOf(long lease) {
    neededLeases.add(lease);
  }

  void needsKeysOf(RequestOp operation) {
    if (operation.hasRequestPut()) {
      needs(operation.getRequestPut().getKey(), ByteString.EMPTY);
    } else if (operation.hasRequestDeleteRange()) {
      var delete = operation.getRequestDeleteRange();
      needs(delete.getKey(), delete.getRangeEnd());
    } else if (operation.hasRequestTxn()) {
      TxnRequest txn = operation.getRequestTxn();
      txn.getCompareList().forEach(compare -> needs(compare.getKey(), compare.getRangeEnd()));
      txn.getSuccessList().forEach(this::needsKeysOf);
      txn.getFailureList().forEach(this::needsKeysOf);
    }
  }

  private void needs(ByteString key, ByteString end) {
    if (end.isEmpty()) {
      neededKeys.add(bytes(key));
    } else {
      neededRanges.add(new Range(bytes(key), bytes(end)));
    }
  }

  /** Takes over a change from the database. Call for all of them, once the needs are known. */
  void load(KeyEvent event) {
    if (event instanceof KeyEvent.Put put
        && (neededKeys.contains(put.key())
            || neededLeases.contains(put.keyValue().leaseId())
            || neededRanges.stream().anyMatch(range -> range.contains(put.key())))) {
      keys.put(put.key(), put.keyValue());
    } else {
      keys.remove(event.key());
    }
  }

  void compact(long upTo) {
    if (upTo <= revision) {
      compactedRevision = Math.max(compactedRevision, upTo);
    }
  }

  void grant(long lease, long seconds) {
    if (lease != 0 && seconds <= TTL_MAX_SECONDS) {
      // etcd raises a TTL to its minimum, which is 2 s by default.
      ttlSeconds.putIfAbsent(lease, Math.max(2, seconds));
    }
  }

  void revoke(long lease) {
    if (ttlSeconds.remove(lease) != null) {
      int before = changes.size();
      delete(keys.values().stream().filter(key -> key.leaseId() == lease).toList());
      revision += changes.size() > before ? 1 : 0;
    }
  }

  /** Executes a put, a delete or a transaction, which has no effect if a part of it is refused. */
  void execute(RequestOp request) {
    List<RequestOp> operations = chosen(request).toList();
    if (!operations.stream().allMatch(this::isAccepted)) {
      return;
    }
    int before = changes.size();
    for (RequestOp operation : operations) {
      if (operation.hasRequestPut()) {
        put(operation.getRequestPut());
      } else if (operation.hasRequestDeleteRange()) {
        var delete = operation.getRequestDeleteRange();
        delete(List.copyOf(range(delete.getKey(), delete.getRangeEnd())));
      }
    }
    revision += changes.size() > before ? 1 : 0;
  }

  /** All comparisons, also those of nested transactions, see the state before the request. */
  private Stream<RequestOp> chosen(RequestOp operation) {
    if (!operation.hasRequestTxn()) {
      return Stream.of(operation);
    }
    TxnRequest txn = operation.getRequestTxn();
    boolean succeeds = txn.getCompareList().stream().allMatch(this::holds);
    return (succeeds ? txn.getSuccessList() : txn.getFailureList()).stream().flatMap(this::chosen);
  }

  private boolean holds(Compare compare) {
    Collection<VersionedKeyValue> found = range(compare.getKey(), compare.getRangeEnd());
    if (found.isEmpty()) {
      return compare.getTarget() != Compare.CompareTarget.VALUE && holds(compare, MISSING);
    }
    return found.stream().allMatch(key -> holds(compare, key));
  }

  private static boolean holds(Compare compare, VersionedKeyValue key) {
    int order =
        switch (compare.getTarget()) {
          case VALUE -> key.value().compareTo(bytes(compare.getValue()));
          case CREATE -> Long.compare(key.createRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(key.modRevision(), compare.getModRevision());
          case VERSION -> Long.compare(key.version(), compare.getVersion());
          case LEASE -> Long.compare(key.leaseId(), compare.getLease());
          case UNRECOGNIZED -> 0;
        };
    return switch (compare.getResult()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case UNRECOGNIZED -> true;
    };
  }

  private boolean isAccepted(RequestOp operation) {
    if (operation.hasRequestPut()) {
      PutRequest put = operation.getRequestPut();
      boolean needsKey = put.getIgnoreValue() || put.getIgnoreLease();
      return (put.getLease() == 0 || ttlSeconds.containsKey(put.getLease()))
          && (!needsKey || keys.containsKey(bytes(put.getKey())));
    }
    long asked = operation.getRequestRange().getRevision();
    return asked == 0 || (asked <= revision && asked >= compactedRevision);
  }

  private void put(PutRequest put) {
    ByteArray key = bytes(put.getKey());
    VersionedKeyValue old = keys.getOrDefault(key, MISSING);
    VersionedKeyValue written =
        new VersionedKeyValue(
            key,
            put.getIgnoreValue() ? old.value() : bytes(put.getValue()),
            old.version() == 0 ? revision + 1 : old.createRevision(),
            revision + 1,
            old.version() + 1,
            put.getIgnoreLease() ? old.leaseId() : put.getLease());
    keys.put(key, written);
    changes.add(new KeyEvent.Put(written));
  }

  private void delete(List<VersionedKeyValue> found) {
    for (VersionedKeyValue key : found) {
      keys.remove(key.key());
      changes.add(new KeyEvent.Deleted(key.key(), revision + 1));
    }
  }

  private Collection<VersionedKeyValue> range(ByteString key, ByteString rangeEnd) {
    ByteArray first = bytes(key);
    ByteArray end = rangeEnd.isEmpty() ? first.successor() : bytes(rangeEnd);
    if (end.equals(OPEN_END)) {
      return keys.tailMap(first).values();
    }
    return first.compareTo(end) < 0 ? keys.subMap(first, end).values() : List.of();
  }

  private static ByteArray bytes(ByteString bytes) {
    return ByteArray.wrap(bytes.toByteArray());
  }
}
