package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyStore;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.storage.db.Database;
import io.leasehold.raft.storage.db.RowBatch;
import io.leasehold.raft.storage.keys.ApplyCache.CachedKey;
import io.leasehold.raft.storage.keys.ApplyCache.CachedLease;
import io.leasehold.raft.storage.keys.DeletedRanges.DeletedRange;
import io.leasehold.raft.storage.keys.KeyCodec.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes keys to RocksDB, in the same batch as the rest of the state. Apply thread.
 *
 * <p>What is not committed yet is in the batch, for the disk, and in {@link KeyChanges}, for
 * reading. {@link ApplyCache} answers reads of hot keys and leases.
 */
public final class RocksKeyStore implements KeyStore {
  /**
   * Attachments that are deleted one by one. More are removed with one range deletion. That slows
   * later reads slightly until it is compacted, so it is too costly for every lease.
   */
  static final int DETACHED_ONE_BY_ONE_MAX = 1024;

  /** The size, in cleanup batches, from which a range's keys are removed with a single deletion. */
  private static final int RANGE_BATCHES_MIN = 4;

  private final Database database;
  private final StoredKeys stored;
  private final KeyChanges changes = new KeyChanges();
  private final ApplyCache cache;
  private final KeyView rows = new PendingRows();
  private final KeyView pending = new LiveKeys(rows, this::ended, this::deletedRanges);
  private final RevokedKeyCleaner cleaner;
  private final KeyCounter counter;
  private final ReadAhead readAhead;
  private final CurrentRows currentRows;
  private final int rangeKeysMin;
  private Numbers committed = Numbers.FIRST;
  private Numbers numbers = Numbers.FIRST;
  private DeletedRanges deletedRanges = DeletedRanges.NONE;

  /**
   * @param batchKeys keys per cleanup batch
   * @param cacheBytes the size of the {@link ApplyCache}
   */
  public RocksKeyStore(
      Database database,
      RevokedKeyCleaner cleaner,
      KeyCounter counter,
      ReadAhead readAhead,
      CurrentRows currentRows,
      int batchKeys,
      int cacheBytes) {
    this.cache = new ApplyCache(cacheBytes);
    this.database = database;
    this.cleaner = cleaner;
    this.counter = counter;
    this.readAhead = readAhead;
    this.currentRows = currentRows;
    this.rangeKeysMin = RANGE_BATCHES_MIN * batchKeys;
    this.stored = new StoredKeys(database);
  }

  /** Reloads the key space metadata and discards uncommitted changes. */
  public void reload() {
    changes.clear();
    cache.clear();
    committed = stored.numbers();
    cleaner.named(committed.ended());
    numbers = committed;
    deletedRanges = stored.deletedRanges(committed.ended());
  }

  /**
   * Adds the changed keys to the batch, and the metadata if it changed.
   *
   * <p>Rows are written by kind and in key order. RocksDB keeps its memtable position while keys
   * ascend, which halves the cost of revoking a lease with many keys. A key that changed several
   * times since the last commit needs only one current row.
   */
  public void prepareCommit() {
    RowBatch batch = database.batch();
    for (DeletedRange deleted : changes.deletedRanges()) {
      // Before the rows of keys that were put since.
      batch.deleteRange(
          KeyCodec.currentKey(deleted.range().first()), StoredKeys.currentEnd(deleted.range()));
    }
    changes.forEachNewest(event -> writeCurrent(batch, event));
    changes.forEachChange(event -> writeVersion(batch, event));
    numbers = numbers.without(cleaner.cleaned());
    if (!numbers.equals(committed)) {
      batch.put(KeyCodec.numbersKey(), KeyCodec.numbers(numbers));
    }
  }

  /** The batch was written, and nothing was committed since. */
  public void written() {
    counter.committed(changes, numbers);
  }

  /** The batch was committed; returns whether there is background work. */
  public boolean committed() {
    changes.clear();
    boolean leavesWork =
        numbers.compactedRevision() > committed.compactedRevision()
            || (!numbers.ended().isEmpty() && !numbers.ended().equals(committed.ended()))
            || counter.isWanted();
    cleaner.named(numbers.ended());
    committed = numbers;
    deletedRanges = deletedRanges.namedIn(numbers.ended());
    return leavesWork;
  }

  @Override
  public KeyView pending() {
    return pending;
  }

  @Override
  public void write(long revision, List<KeyEvent> events) {
    requireNext(revision);
    if (events.isEmpty()) {
      throw new IllegalArgumentException("a revision without changes: " + revision);
    }
    writeHistory(revision, events);
    changes.write(revision, List.copyOf(events));
    cache.written(events);
    numbers = numbers.withRevision(revision);
  }

  /**
   * For a large range, only history is written per key. One range deletion removes the current
   * rows, and the cleaner writes the tombstones.
   */
  @Override
  public void deleteRange(long revision, KeyBounds range, List<KeyEvent> deletions) {
    if (deletions.size() < rangeKeysMin || numbers.ended().size() >= EndedLeases.PENDING_MAX) {
      write(revision, deletions);
      return;
    }
    requireNext(revision);
    DeletedRange deleted = new DeletedRange(range, revision);
    database.batch().put(KeyCodec.deletedRangeKey(revision), KeyCodec.deletedRange(range));
    writeHistory(revision, deletions);
    changes.deleteRange(deleted, List.copyOf(deletions));
    cache.written(deletions);
    deletedRanges = deletedRanges.with(deleted);
    numbers = numbers.withRevision(revision).with(EndedLease.ofRange(revision));
  }

  private EndedLeases ended() {
    return numbers.ended();
  }

  private DeletedRanges deletedRanges() {
    return deletedRanges;
  }

  private void requireNext(long revision) {
    if (revision != numbers.revision() + 1) {
      throw new IllegalArgumentException("revision " + revision + " after " + numbers.revision());
    }
  }

  /** Writes the history of key changes; the keys' rows are written with the commit. */
  private void writeHistory(long revision, List<KeyEvent> events) {
    RowBatch batch = database.batch();
    int parts = 0;
    for (int from = 0; from < events.size(); from += KeyCodec.CHANGES_PER_ROW_MAX) {
      int to = Math.min(events.size(), from + KeyCodec.CHANGES_PER_ROW_MAX);
      batch.put(KeyCodec.historyKey(revision, parts++), KeyCodec.history(events.subList(from, to)));
    }
  }

  @Override
  public void deleteAttached(long revision, long leaseId) {
    requireNext(revision);
    EndedLease lease = new EndedLease(leaseId, revision);
    cache.deletedAttached(leaseId);
    numbers = numbers.withRevision(revision);
    if (numbers.ended().size() < EndedLeases.PENDING_MAX) {
      numbers = numbers.with(lease);
    } else {
      deleteNow(lease);
    }
  }

  private void writeCurrent(RowBatch batch, KeyEvent event) {
    byte[] row = KeyCodec.currentKey(event.key());
    if (event instanceof KeyEvent.Put put) {
      batch.put(row, currentRows.encode(put.keyValue()));
    } else {
      batch.delete(row);
    }
  }

  private static void writeVersion(RowBatch batch, KeyEvent event) {
    batch.put(
        KeyCodec.versionKey(event.key(), event.revision()),
        event instanceof KeyEvent.Put put ? KeyCodec.record(put.keyValue()) : KeyCodec.deletion());
  }

  @Override
  public void willDelete(KeyBounds range, boolean wantsValues) {
    readAhead.begin(range, wantsValues);
  }

  @Override
  public void recreated(ByteArray key) {
    changes.recreated(key);
  }

  @Override
  public void willAttachFirst(long leaseId) {
    completeEnd(leaseId);
    cache.putLease(leaseId, List.of());
  }

  @Override
  public void attach(long leaseId, ByteArray key) {
    attach(leaseId, Attachment.of(key));
  }

  @Override
  public void attach(long leaseId, Attachment attachment) {
    completeEnd(leaseId);
    database
        .batch()
        .put(KeyCodec.attachedKey(leaseId, attachment.key()), KeyCodec.attachment(attachment));
    changes.attach(leaseId, attachment);
    cache.attached(leaseId, attachment.key(), attachment);
  }

  @Override
  public Attachment attachment(long leaseId, ByteArray key) {
    CachedLease cached = cache.lease(leaseId);
    Map<ByteArray, Attachment> all = cached == null ? null : cached.all();
    if (all != null) {
      return all.getOrDefault(key, Attachment.of(key));
    }
    Attachment changed = changes.attachment(leaseId, key);
    return changed == null ? stored.attachment(leaseId, key) : changed;
  }

  /**
   * Finishes the cleanup of an earlier lease with the same ID, whose keys would be
   * indistinguishable from this lease's. A client that reuses an ID immediately waits for this, as
   * do all other writers.
   */
  private void completeEnd(long leaseId) {
    EndedLease lease = numbers.ended().find(leaseId);
    if (lease == null) {
      return;
    }
    if (lease.revision() <= committed.revision()) {
      cleaner.clean(lease);
    } else {
      deleteNow(lease);
    }
    numbers = numbers.without(Set.of(lease));
  }

  /** Writes what {@link #deleteAttached} may leave out, in the batch that it belongs to. */
  private void deleteNow(EndedLease lease) {
    List<KeyEvent> events = new ArrayList<>();
    rows.forEachAttached(
        lease.leaseId(), key -> events.add(new KeyEvent.Deleted(key, lease.revision())));
    writeHistory(lease.revision(), events);
    changes.write(lease.revision(), List.copyOf(events));
    detachAll(lease.leaseId());
  }

  @Override
  public void detach(long leaseId, ByteArray key) {
    database.batch().delete(KeyCodec.attachedKey(leaseId, key));
    changes.detach(leaseId, key);
    cache.attached(leaseId, key, null);
  }

  @Override
  public void detachAll(long leaseId) {
    List<ByteArray> keys = new ArrayList<>();
    rows.forEachAttached(
        leaseId,
        key -> {
          keys.add(key);
          return keys.size() <= DETACHED_ONE_BY_ONE_MAX;
        });
    RowBatch batch = database.batch();
    if (keys.size() > DETACHED_ONE_BY_ONE_MAX) {
      batch.deleteRange(KeyCodec.attachedStart(leaseId), KeyCodec.attachedEnd(leaseId));
    } else {
      for (ByteArray key : keys) {
        batch.delete(KeyCodec.attachedKey(leaseId, key));
      }
    }
    changes.detachAll(leaseId);
    cache.detachedAll(leaseId);
  }

  @Override
  public void forEachStoredAttachment(BiConsumer<Long, Attachment> visitor) {
    stored.forEachAttachment(
        (leaseId, attachment) -> {
          visitor.accept(leaseId, attachment);
          return true;
        });
  }

  @Override
  public void forEachLeasedKey(BiConsumer<Long, ByteArray> visitor) {
    forEachStoredAttachment((leaseId, attachment) -> visitor.accept(leaseId, attachment.key()));
    changes.forEachChangedAttachment(visitor);
  }

  @Override
  public long keysHash() {
    return numbers.hash();
  }

  @Override
  public void putKeysHash(long hash) {
    numbers = numbers.withHash(hash);
  }

  @Override
  public void compact(long revision) {
    if (revision <= numbers.compactedRevision() || revision > numbers.revision()) {
      throw new IllegalArgumentException(
          "compaction at "
              + revision
              + " of keys from "
              + numbers.compactedRevision()
              + " to "
              + numbers.revision());
    }
    numbers = numbers.withCompactedRevision(revision);
  }

  @Override
  public void skipTo(long revision) {
    if (revision <= numbers.revision()) {
      throw new IllegalArgumentException("revision " + revision + " after " + numbers.revision());
    }
    numbers = numbers.withRevision(revision).withCompactedRevision(revision);
  }

  /** A view of the rows, including uncommitted ones. */
  private final class PendingRows implements KeyView {
    @Override
    public long revision() {
      return numbers.revision();
    }

    @Override
    public long compactedRevision() {
      return numbers.compactedRevision();
    }

    @Override
    public @Nullable VersionedKeyValue get(ByteArray key, long revision) {
      return find(key, revision, true);
    }

    @Override
    public @Nullable VersionedKeyValue getWithoutValue(ByteArray key, long revision) {
      return find(key, revision, false);
    }

    private @Nullable VersionedKeyValue find(ByteArray key, long revision, boolean wantsValue) {
      if (revision < numbers.revision()) {
        return read(key, revision, wantsValue);
      }
      CachedKey cached = cache.key(key);
      if (cached != null && (cached.hasValue() || !wantsValue)) {
        return cached.keyValue();
      }
      VersionedKeyValue found = read(key, revision, wantsValue);
      if (found == null || numbers.ended().leaseOf(found.leaseId()) == null) {
        cache.putKey(key, found, wantsValue);
      }
      return found;
    }

    private @Nullable VersionedKeyValue read(ByteArray key, long revision, boolean wantsValue) {
      KeyEvent change = changes.newest(key, revision);
      if (change != null) {
        return change instanceof KeyEvent.Put put ? put.keyValue() : null;
      }
      return revision >= committed.revision()
          ? stored.current(key, wantsValue)
          : stored.at(key, revision);
    }

    @Override
    public void forEach(KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
      visit(range, revision, true, visitor);
    }

    @Override
    public void forEachWithoutValue(
        KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
      visit(range, revision, false, visitor);
    }

    private void visit(
        KeyBounds range, long revision, boolean wantsValues, Visitor<VersionedKeyValue> visitor) {
      KeyBounds rest =
          revision < numbers.revision()
              ? range
              : readAhead.visit(range, wantsValues, this, numbers.ended(), visitor);
      if (rest != null) {
        visitRows(rest, revision, wantsValues, visitor);
      }
    }

    private void visitRows(
        KeyBounds range, long revision, boolean wantsValues, Visitor<VersionedKeyValue> visitor) {
      changes.forEach(
          range,
          revision,
          below -> {
            if (revision >= committed.revision()) {
              stored.forEachCurrent(range, wantsValues, below);
            } else {
              stored.forEachAt(range, revision, wantsValues, below);
            }
          },
          visitor);
    }

    @Override
    public long count(KeyBounds range, long revision) {
      if (revision >= numbers.revision()) {
        return counter.count(range) + changes.difference(range);
      }
      if (changes.touch(range)) {
        long[] count = {0};
        forEach(
            range,
            revision,
            keyValue -> {
              count[0]++;
              return true;
            });
        return count[0];
      }
      return revision >= committed.revision()
          ? stored.countCurrent(range)
          : stored.countAt(range, revision);
    }

    @Override
    public void forEachEvent(long first, long last, Visitor<KeyEvent> visitor) {
      boolean[] isOver = {false};
      stored.forEachEvent(
          first,
          Math.min(last, committed.revision()),
          event -> {
            isOver[0] = !visitor.visit(event);
            return !isOver[0];
          });
      if (!isOver[0]) {
        changes.forEachEvent(first, last, visitor);
      }
    }

    @Override
    public void forEachAttached(long leaseId, Visitor<ByteArray> visitor) {
      if (fewAttachments(leaseId) == null) {
        changes.forEachAttached(leaseId, below -> stored.forEachAttached(leaseId, below), visitor);
      } else {
        forEachAttachment(leaseId, attachment -> visitor.visit(attachment.key()));
      }
    }

    @Override
    public void forEachAttachment(long leaseId, Visitor<Attachment> visitor) {
      NavigableMap<ByteArray, Attachment> few = fewAttachments(leaseId);
      if (few == null) {
        readAttachments(leaseId, visitor);
        return;
      }
      Map.Entry<ByteArray, Attachment> next = few.firstEntry();
      while (next != null && visitor.visit(next.getValue())) {
        next = few.higherEntry(next.getKey());
      }
    }

    private void readAttachments(long leaseId, Visitor<Attachment> visitor) {
      changes.forEachAttachment(
          leaseId, below -> stored.forEachAttachment(leaseId, below), visitor);
    }

    /** Returns a lease's attachments from the cache, loading one chunk at most; else null. */
    private @Nullable NavigableMap<ByteArray, Attachment> fewAttachments(long leaseId) {
      CachedLease cached = cache.lease(leaseId);
      if (cached == null && numbers.ended().find(leaseId) == null) {
        List<Attachment> first = new ArrayList<>();
        readAttachments(
            leaseId, each -> first.add(each) && first.size() < StoredKeys.FIRST_CHUNK_ROWS);
        cached = cache.putLease(leaseId, first.size() < StoredKeys.FIRST_CHUNK_ROWS ? first : null);
      }
      return cached == null ? null : cached.all();
    }

    @Override
    public @Nullable ByteArray nextAttached(long leaseId, ByteArray from) {
      NavigableMap<ByteArray, Attachment> few = fewAttachments(leaseId);
      return few == null
          ? changes.nextAttached(leaseId, from, key -> stored.nextAttached(leaseId, key))
          : few.ceilingKey(from);
    }
  }
}
