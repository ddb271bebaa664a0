package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyReadTransaction.AttachmentVisitor;
import io.leasehold.core.key.KeyView.Visitor;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.storage.db.DamagedValueException;
import io.leasehold.raft.storage.db.DatabaseView;
import io.leasehold.raft.storage.db.RowIterator;
import io.leasehold.raft.storage.keys.DeletedRanges.DeletedRange;
import io.leasehold.raft.storage.keys.KeyCodec.Change;
import io.leasehold.raft.storage.keys.KeyCodec.Numbers;
import io.leasehold.raft.storage.keys.KeyCodec.Purged;
import io.leasehold.raft.storage.rows.StateCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Reads keys and their history from the RocksDB rows that {@link KeyCodec} describes, as of one
 * point in time.
 *
 * <p>A visit reads in chunks, and neither holds the database open nor native memory while it calls
 * the visitor, so the visitor may be slow.
 */
public final class StoredKeys {
  /** Rows of the first chunk: most visits want no more. */
  static final int FIRST_CHUNK_ROWS = 16;

  private static final int CHUNK_GROWTH = 4;

  /** Rows of a chunk, including skipped ones: a few milliseconds from the disk. */
  private static final int CHUNK_ROWS_MAX = 2048;

  /** Bytes of a chunk, unless a single row has more. */
  private static final int CHUNK_BYTES_MAX = 512 * 1024;

  private static final byte[] NO_BYTES = {};

  private final DatabaseView reads;

  public StoredKeys(DatabaseView reads) {
    this.reads = reads;
  }

  /** A raw row. */
  public static final class Row {
    private final byte[] key;
    private final byte[] value;

    Row(byte[] key, byte[] value) {
      this.key = key;
      this.value = value;
    }

    public byte[] key() {
      return key;
    }

    public byte[] value() {
      return value;
    }
  }

  /** The items of one chunk of a scan. */
  private static final class Chunk<T> {
    private final List<T> items;

    /** Where the next part begins, null after the last. */
    private final byte @Nullable [] next;

    Chunk(List<T> items, byte @Nullable [] next) {
      this.items = items;
      this.next = next;
    }
  }

  /** Reads one part, from the row that {@code rows} is at. */
  private interface ChunkReader<T> {
    Chunk<T> read(Source source, int rowsMax) throws RocksDBException;
  }

  private record Source(RocksDB db, ReadOptions readOptions, RowIterator rows) {}

  public Numbers numbers() {
    return reads.read(
        (db, readOptions) -> {
          byte[] value = db.get(readOptions, KeyCodec.numbersKey());
          return value == null ? Numbers.FIRST : KeyCodec.numbers(value);
        });
  }

  Purged purged() {
    return reads.read(
        (db, readOptions) -> {
          byte[] value = db.get(readOptions, KeyCodec.purgedKey());
          return value == null ? Purged.NOTHING : KeyCodec.purged(value);
        });
  }

  /** Returns the pending range deletions whose tombstones are not all written. */
  DeletedRanges deletedRanges(EndedLeases ended) {
    if (ended.isEmpty()) {
      return DeletedRanges.NONE;
    }
    return reads.read(
        (db, readOptions) -> {
          List<DeletedRange> ranges = new ArrayList<>();
          for (EndedLease lease : ended.inOrder()) {
            byte[] range =
                lease.isRange()
                    ? db.get(readOptions, KeyCodec.deletedRangeKey(lease.revision()))
                    : null;
            if (range != null) {
              ranges.add(new DeletedRange(KeyCodec.deletedRange(range), lease.revision()));
            }
          }
          return DeletedRanges.of(ranges);
        });
  }

  // ---------------------------------------------------------------- newest revision

  /**
   * Returns a key.
   *
   * @param wantsValue false for a key without its value, which is not fetched then
   */
  @Nullable VersionedKeyValue current(ByteArray key, boolean wantsValue) {
    return reads.find(
        (db, readOptions) ->
            wantsValue
                ? CurrentRows.get(db, readOptions, key, Long.MAX_VALUE)
                : CurrentRows.getWithoutValue(db, readOptions, key));
  }

  public void forEachCurrent(KeyBounds range, Visitor<VersionedKeyValue> visitor) {
    forEachCurrent(range, true, visitor);
  }

  /**
   * Visits the newest keys.
   *
   * @param wantsValues false for keys without their values, which are not fetched then
   */
  void forEachCurrent(KeyBounds range, boolean wantsValues, Visitor<VersionedKeyValue> visitor) {
    if (range.isEmpty()) {
      return;
    }
    if (range.isSingle()) {
      VersionedKeyValue found = current(range.first(), wantsValues);
      if (found != null) {
        visitor.visit(found);
      }
      return;
    }
    byte[] begin = wantsValues ? NO_BYTES : new byte[KeyCodec.RECORD_BYTES];
    byte[] behind = versionsEnd(range);
    visit(
        KeyCodec.currentKey(range.first()),
        currentEnd(range),
        (source, rowsMax) -> {
          RowIterator rows = source.rows();
          List<VersionedKeyValue> items = new ArrayList<>();
          int bytes = 0;
          try (LargeValueReader values =
              new LargeValueReader(source.db(), source.readOptions(), behind)) {
            for (; rows.isAtRow(); rows.next()) {
              byte[] row = rows.key();
              if (items.size() >= rowsMax || bytes >= CHUNK_BYTES_MAX) {
                return new Chunk<>(items, row);
              }
              ByteArray key = KeyCodec.keyOfCurrent(row);
              VersionedKeyValue keyValue =
                  wantsValues
                      ? values.get(key, rows.value())
                      : CurrentRows.decode(key, rows.valueBegin(begin));
              if (keyValue != null) {
                items.add(keyValue);
                bytes += KeyCodec.RECORD_BYTES + keyValue.value().length();
              }
            }
          }
          return new Chunk<>(items, null);
        },
        visitor);
  }

  long countCurrent(KeyBounds range) {
    if (range.isEmpty()) {
      return 0;
    }
    long[] count = {0};
    visit(
        KeyCodec.currentKey(range.first()),
        currentEnd(range),
        (source, rowsMax) -> {
          RowIterator rows = source.rows();
          for (int left = CHUNK_ROWS_MAX; rows.isAtRow(); rows.next()) {
            if (left-- == 0) {
              return new Chunk<>(List.of(), rows.key());
            }
            count[0]++;
          }
          return new Chunk<>(List.of(), null);
        },
        item -> true);
    return count[0];
  }

  /** Returns the first row after the current versions of a range. */
  static byte[] currentEnd(KeyBounds range) {
    ByteArray end = range.end();
    return end == null ? KeyCodec.afterKind(StateCodec.KIND_CURRENT) : KeyCodec.currentKey(end);
  }

  // ---------------------------------------------------------------- earlier revisions

  @Nullable VersionedKeyValue at(ByteArray key, long revision) {
    return reads.find(
        (db, readOptions) -> {
          VersionedKeyValue newest = CurrentRows.get(db, readOptions, key, revision);
          if (newest != null) {
            return newest;
          }
          byte[] from = KeyCodec.versionKey(key, revision);
          try (RowIterator rows =
              new RowIterator(db, readOptions, from, KeyCodec.versionsEnd(key))) {
            return rows.isAtRow() && !KeyCodec.isDeletion(rows.valueBytes())
                ? KeyCodec.keyValue(key, rows.value())
                : null;
          }
        });
  }

  void forEachAt(KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
    forEachAt(range, revision, true, visitor);
  }

  /** As {@link #forEachCurrent(KeyBounds, boolean, Visitor)}, at an earlier revision. */
  void forEachAt(
      KeyBounds range, long revision, boolean wantsValues, Visitor<VersionedKeyValue> visitor) {
    if (range.isSingle()) {
      VersionedKeyValue found = at(range.first(), revision);
      if (found != null) {
        visitor.visit(found);
      }
      return;
    }
    byte[] begin = wantsValues ? NO_BYTES : new byte[KeyCodec.RECORD_BYTES];
    forEachVersionAt(
        range,
        revision,
        (key, rows) ->
            KeyCodec.keyValue(
                KeyCodec.keyOfVersion(key), wantsValues ? rows.value() : rows.valueBegin(begin)),
        visitor);
  }

  long countAt(KeyBounds range, long revision) {
    long[] count = {0};
    forEachVersionAt(
        range,
        revision,
        (key, rows) -> Boolean.TRUE,
        counted -> {
          count[0]++;
          return true;
        });
    return count[0];
  }

  private interface RowReader<T> {
    T read(byte[] key, RowIterator rows);
  }

  /** Visits the version of each key that was its newest at a revision, deletions left out. */
  private <T> void forEachVersionAt(
      KeyBounds range, long revision, RowReader<T> reader, Visitor<T> visitor) {
    if (range.isEmpty()) {
      return;
    }
    visit(
        KeyCodec.versionsStart(range.first()),
        versionsEnd(range),
        (source, rowsMax) -> {
          RowIterator rows = source.rows();
          List<T> items = new ArrayList<>();
          int bytes = 0;
          for (int left = rowsMax; rows.isAtRow(); left--) {
            byte[] row = rows.key();
            if (left <= 0 || bytes >= CHUNK_BYTES_MAX) {
              return new Chunk<>(items, row);
            }
            if (KeyCodec.revisionOfVersion(row) > revision) {
              rows.seek(KeyCodec.versionKey(KeyCodec.keyOfVersion(row), revision));
              continue;
            }
            int valueBytes = rows.valueBytes();
            if (!KeyCodec.isDeletion(valueBytes)) {
              items.add(reader.read(row, rows));
              bytes += valueBytes;
            }
            passOlder(rows, row);
          }
          return new Chunk<>(items, null);
        },
        visitor);
  }

  /** Returns the first row after all versions of the keys of a range. */
  private static byte[] versionsEnd(KeyBounds range) {
    ByteArray end = range.end();
    return end == null ? KeyCodec.afterKind(StateCodec.KIND_VERSION) : KeyCodec.versionsStart(end);
  }

  /** Goes to the next key; most have one version, and stepping is cheaper than seeking. */
  private static void passOlder(RowIterator rows, byte[] row) throws RocksDBException {
    rows.next();
    if (rows.isAtRow() && KeyCodec.isSameKey(rows.key(), row)) {
      rows.seek(KeyCodec.versionsEnd(row));
    }
  }

  /** Visits the rows of all versions of all keys: in key order, the newest first. */
  void forEachVersion(Visitor<Row> visitor) {
    forEachRow(
        new byte[] {StateCodec.KIND_VERSION}, KeyCodec.afterKind(StateCodec.KIND_VERSION), visitor);
  }

  /** Visits all raw rows in a half-open key range. */
  public void forEachRow(byte[] from, byte[] before, Visitor<Row> visitor) {
    visit(
        from,
        before,
        (source, rowsMax) -> {
          RowIterator rows = source.rows();
          List<Row> items = new ArrayList<>();
          int bytes = 0;
          for (; rows.isAtRow(); rows.next()) {
            byte[] row = rows.key();
            if (items.size() >= rowsMax || bytes >= CHUNK_BYTES_MAX) {
              return new Chunk<>(items, row);
            }
            byte[] value = rows.value();
            items.add(new Row(row, value));
            bytes += row.length + value.length;
          }
          return new Chunk<>(items, null);
        },
        visitor);
  }

  // ---------------------------------------------------------------- history, attachments

  /** Visits the changes of some revisions, in order. */
  void forEachEvent(long first, long last, Visitor<KeyEvent> visitor) {
    if (last < first) {
      return;
    }
    visit(
        KeyCodec.historyKey(first, 0),
        KeyCodec.historyKey(last, Integer.MAX_VALUE),
        (source, rowsMax) -> {
          RowIterator rows = source.rows();
          List<KeyEvent> items = new ArrayList<>();
          int bytes = 0;
          for (; rows.isAtRow(); rows.next()) {
            byte[] row = rows.key();
            if (items.size() >= rowsMax || bytes >= CHUNK_BYTES_MAX) {
              return new Chunk<>(items, row);
            }
            bytes += readEvents(source, row, items);
          }
          return new Chunk<>(items, null);
        },
        visitor);
  }

  /** Adds the changes in a row of history; returns how many bytes their values have. */
  private static int readEvents(Source source, byte[] row, List<KeyEvent> events)
      throws RocksDBException {
    long revision = KeyCodec.revisionOfHistory(row);
    int bytes = 0;
    for (Change change : KeyCodec.changes(source.rows().value())) {
      if (!change.isPut()) {
        events.add(new KeyEvent.Deleted(change.key(), revision));
        continue;
      }
      byte[] version = KeyCodec.versionKey(change.key(), revision);
      byte[] record = source.db().get(source.readOptions(), version);
      if (record == null) {
        throw new DamagedValueException(
            "a change at revision " + revision + " whose key version is missing");
      }
      events.add(new KeyEvent.Put(KeyCodec.keyValue(change.key(), record)));
      bytes += record.length;
    }
    return bytes;
  }

  void forEachAttached(long leaseId, Visitor<ByteArray> visitor) {
    forEachAttached(leaseId, (key, rows) -> key, visitor);
  }

  /** As {@link #forEachAttached(long, Visitor)}, with each key's attachment record. */
  void forEachAttachment(long leaseId, Visitor<Attachment> visitor) {
    forEachAttached(leaseId, (key, rows) -> KeyCodec.attachment(key, rows.value()), visitor);
  }

  private interface AttachedReader<T> {
    T read(ByteArray key, RowIterator rows);
  }

  private <T> void forEachAttached(long leaseId, AttachedReader<T> reader, Visitor<T> visitor) {
    visit(
        KeyCodec.attachedStart(leaseId),
        KeyCodec.attachedEnd(leaseId),
        (source, rowsMax) -> {
          RowIterator rows = source.rows();
          List<T> items = new ArrayList<>();
          for (; rows.isAtRow(); rows.next()) {
            if (items.size() >= rowsMax) {
              return new Chunk<>(items, rows.key());
            }
            ByteArray key = ByteArray.wrap(rows.keyFrom(KeyCodec.ATTACHED_PREFIX_BYTES));
            items.add(reader.read(key, rows));
          }
          return new Chunk<>(items, null);
        },
        visitor);
  }

  /** Returns the attachment record of a key attached to a lease. */
  Attachment attachment(long leaseId, ByteArray key) {
    byte @Nullable [] value =
        reads.find((db, readOptions) -> db.get(readOptions, KeyCodec.attachedKey(leaseId, key)));
    return value == null ? Attachment.of(key) : KeyCodec.attachment(key, value);
  }

  /** Visits the keys that are attached to any lease, in order of leases. */
  void forEachAttachment(AttachmentVisitor visitor) {
    visit(
        KeyCodec.attachedStart(Long.MIN_VALUE),
        KeyCodec.afterKind(StateCodec.KIND_ATTACHED),
        (source, rowsMax) -> {
          RowIterator rows = source.rows();
          List<Row> items = new ArrayList<>();
          for (; rows.isAtRow(); rows.next()) {
            byte[] row = rows.key();
            if (items.size() >= rowsMax) {
              return new Chunk<>(items, row);
            }
            items.add(new Row(row, rows.value()));
          }
          return new Chunk<>(items, null);
        },
        row -> {
          byte[] key = row.key();
          ByteArray name =
              ByteArray.wrap(Arrays.copyOfRange(key, KeyCodec.ATTACHED_PREFIX_BYTES, key.length));
          return visitor.visit(
              KeyCodec.leaseIdOfAttached(key), KeyCodec.attachment(name, row.value()));
        });
  }

  /** Returns a lease's first attached key at or after a given key, or null. */
  @Nullable ByteArray nextAttached(long leaseId, ByteArray from) {
    return reads.find(
        (db, readOptions) -> {
          try (RowIterator rows =
              new RowIterator(
                  db,
                  readOptions,
                  KeyCodec.attachedKey(leaseId, from),
                  KeyCodec.attachedEnd(leaseId))) {
            return rows.isAtRow()
                ? ByteArray.wrap(rows.keyFrom(KeyCodec.ATTACHED_PREFIX_BYTES))
                : null;
          }
        });
  }

  private <T> void visit(byte[] from, byte[] before, ChunkReader<T> reader, Visitor<T> visitor) {
    byte[] at = from;
    int rowsMax = FIRST_CHUNK_ROWS;
    while (at != null) {
      byte[] start = at;
      int rowsNow = rowsMax;
      Chunk<T> chunk =
          reads.read(
              (db, readOptions) -> {
                try (RowIterator rows = new RowIterator(db, readOptions, start, before)) {
                  return reader.read(new Source(db, readOptions, rows), rowsNow);
                }
              });
      for (T item : chunk.items) {
        if (!visitor.visit(item)) {
          return;
        }
      }
      at = chunk.next;
      rowsMax = Math.min(rowsMax * CHUNK_GROWTH, CHUNK_ROWS_MAX);
    }
  }
}
