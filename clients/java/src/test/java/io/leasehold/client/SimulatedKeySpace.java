package io.leasehold.client;

import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Deleted;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.OperationResult.Written;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Holds the keys of a {@link SimulatedCluster} and their history. Guarded by the cluster's lock.
 */
final class SimulatedKeySpace {
  private final TreeMap<Bytes, KeyEntry> entries = new TreeMap<>();
  private final List<KeyChange> history = new ArrayList<>();
  private long revision = 1;
  private long compactedAt;

  long revision() {
    return revision;
  }

  long compactedAt() {
    return compactedAt;
  }

  Optional<KeyEntry> entry(Bytes key) {
    return Optional.ofNullable(entries.get(key));
  }

  void put(Bytes key, Bytes value) {
    revision++;
    write(new Put(key, value, 0));
  }

  void delete(Bytes key) {
    revision++;
    long unused = remove(KeyRange.of(key));
  }

  void deleteKeysOf(long leaseId) {
    List<Bytes> keys =
        entries.values().stream()
            .filter(one -> one.leaseId() == leaseId)
            .map(KeyEntry::key)
            .toList();
    if (!keys.isEmpty()) {
      revision++;
      keys.forEach(key -> remove(KeyRange.of(key)));
    }
  }

  List<KeyEntry> all() {
    return List.copyOf(entries.values());
  }

  /** Replaces all keys, and continues without history at a revision. */
  void replace(List<KeyEntry> restored, long atRevision) {
    entries.clear();
    restored.forEach(entry -> entries.put(entry.key(), entry));
    history.clear();
    revision = atRevision;
    compactedAt = atRevision;
  }

  void compact() {
    compactedAt = revision;
    history.removeIf(change -> change.entry().modRevision() < compactedAt);
  }

  /** Returns the changes in a range from a revision on, one list for each revision. */
  List<List<KeyChange>> changes(KeyRange range, long fromRevision) {
    Map<Long, List<KeyChange>> byRevision = new TreeMap<>();
    for (KeyChange change : history) {
      long at = change.entry().modRevision();
      if (at >= fromRevision && isIn(change.entry().key(), range)) {
        byRevision.computeIfAbsent(at, any -> new ArrayList<>()).add(change);
      }
    }
    return List.copyOf(byRevision.values());
  }

  private static boolean isIn(Bytes key, KeyRange range) {
    if (range.end().size() == 0) {
      return key.equals(range.from());
    }
    boolean hasEnd = !range.end().equals(Bytes.copyOf(new byte[1]));
    return key.compareTo(range.from()) >= 0 && (!hasEnd || key.compareTo(range.end()) < 0);
  }

  Found select(Read read) {
    Comparator<KeyEntry> sorting =
        switch (read.order()) {
          case KEY -> Comparator.comparing(KeyEntry::key);
          case OLDEST_FIRST -> Comparator.comparingLong(KeyEntry::createRevision);
          case NEWEST_FIRST -> Comparator.comparingLong(KeyEntry::createRevision).reversed();
        };
    List<KeyEntry> all =
        entries.values().stream()
            .filter(one -> isIn(one.key(), read.range()))
            .filter(one -> read.createdBefore() == 0 || one.createRevision() < read.createdBefore())
            .sorted(sorting)
            .toList();
    long most = read.limit() == 0 ? all.size() : read.limit();
    return new Found(all.stream().limit(most).toList(), all.size(), revision);
  }

  private void write(Put put) {
    KeyEntry old = entries.get(put.key());
    KeyEntry entry =
        new KeyEntry(
            put.key(),
            put.value(),
            old == null ? revision : old.createRevision(),
            revision,
            old == null ? 1 : old.version() + 1,
            put.leaseId());
    entries.put(put.key(), entry);
    history.add(new KeyChange(KeyChange.Kind.PUT, entry));
  }

  private long remove(KeyRange range) {
    List<Bytes> keys = entries.keySet().stream().filter(key -> isIn(key, range)).toList();
    for (Bytes key : keys) {
      entries.remove(key);
      history.add(
          new KeyChange(
              KeyChange.Kind.DELETE, new KeyEntry(key, Bytes.empty(), 0, revision, 0, 0)));
    }
    return keys.size();
  }

  private boolean holds(Condition condition) {
    KeyEntry entry = entries.get(condition.key());
    if (condition.target() == Condition.Target.VALUE) {
      return entry != null && entry.value().equals(condition.value());
    }
    long number =
        entry == null
            ? 0
            : switch (condition.target()) {
              case CREATE_REVISION -> entry.createRevision();
              case MOD_REVISION -> entry.modRevision();
              case VERSION -> entry.version();
              case LEASE -> entry.leaseId();
              case VALUE -> throw new AssertionError();
            };
    int order = Long.compare(number, condition.number());
    return switch (condition.relation()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
    };
  }

  TxnResult commit(Txn txn, LongPredicate hasLease) {
    boolean succeeded = txn.conditions().stream().allMatch(this::holds);
    List<Operation> operations = succeeded ? txn.then() : txn.otherwise();
    for (Operation one : operations) {
      if (one instanceof Put put && put.leaseId() != 0 && !hasLease.test(put.leaseId())) {
        throw new LeaseNotFoundException("no such lease", null);
      }
    }
    boolean changes =
        operations.stream()
            .anyMatch(
                one ->
                    one instanceof Put
                        || (one instanceof Delete delete
                            && entries.keySet().stream()
                                .anyMatch(key -> isIn(key, delete.range()))));
    if (changes) {
      revision++;
    }
    List<OperationResult> results = new ArrayList<>();
    for (Operation one : operations) {
      if (one instanceof Put put) {
        write(put);
        results.add(new Written());
      } else if (one instanceof Delete delete) {
        results.add(new Deleted(remove(delete.range())));
      } else if (one instanceof Read read) {
        results.add(select(read));
      }
    }
    return new TxnResult(succeeded, revision, results);
  }
}
