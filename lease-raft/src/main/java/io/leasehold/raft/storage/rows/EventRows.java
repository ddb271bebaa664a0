package io.leasehold.raft.storage.rows;

import io.leasehold.core.event.StoredEvents;
import io.leasehold.core.key.ByteArray;
import io.leasehold.raft.storage.db.Database;
import io.leasehold.raft.storage.db.RocksSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;

/**
 * Reads and writes the RocksDB rows of the event log of leases, keys and members. The apply thread
 * also reads what is not committed yet; other threads only read committed rows.
 */
public final class EventRows {
  /**
   * A write since the last commit.
   *
   * @param record null for a deletion
   */
  private record Change(long fromIndex, long beforeIndex, @Nullable ByteArray record) {}

  private final Database database;

  /** Confined to the apply thread. */
  private final List<Change> uncommitted = new ArrayList<>();

  public EventRows(Database database) {
    this.database = database;
  }

  public void put(long index, ByteArray record) {
    database.batch().put(StateCodec.eventsKey(index), record.array());
    uncommitted.add(new Change(index, index + 1, record));
  }

  /** Deletes the events of the entries in a half-open index range. */
  public void delete(long fromIndex, long beforeIndex) {
    byte[] from = StateCodec.eventsKey(fromIndex);
    if (beforeIndex == fromIndex + 1) {
      database.batch().delete(from);
    } else {
      database.batch().deleteRange(from, StateCodec.eventsKey(beforeIndex));
    }
    uncommitted.add(new Change(fromIndex, beforeIndex, null));
  }

  /** Clears the uncommitted writes, which are now committed or discarded. */
  public void committed() {
    uncommitted.clear();
  }

  /** Returns the events of the entries in a half-open index range, committed or not. */
  public List<StoredEvents> between(long fromIndex, long beforeIndex) {
    TreeMap<Long, ByteArray> rows = new TreeMap<>();
    database.use(
        "cannot read the events",
        db -> {
          try (ReadOptions reads = RocksSettings.scan();
              RocksIterator iterator = db.newIterator(reads)) {
            for (iterator.seek(StateCodec.eventsKey(fromIndex));
                iterator.isValid();
                iterator.next()) {
              byte[] key = iterator.key();
              if (key[0] != StateCodec.KIND_EVENTS
                  || StateCodec.indexOfEvents(key) >= beforeIndex) {
                break;
              }
              rows.put(StateCodec.indexOfEvents(key), ByteArray.wrap(iterator.value()));
            }
            iterator.status();
          }
        });
    for (Change change : uncommitted) {
      long from = Math.max(fromIndex, change.fromIndex());
      long before = Math.min(beforeIndex, change.beforeIndex());
      if (from < before) {
        rows.subMap(from, before).clear();
        if (change.record() != null) {
          rows.put(from, change.record());
        }
      }
    }
    return rows.entrySet().stream()
        .map(row -> new StoredEvents(row.getKey(), row.getValue()))
        .toList();
  }

  /**
   * Returns committed records, newest first. Any thread.
   *
   * @param beforeIndex exclusive upper bound on the entry index
   * @param bytesMax the size limit, unless a single record exceeds it
   */
  public List<StoredEvents> before(long beforeIndex, int bytesMax) {
    List<StoredEvents> found = new ArrayList<>();
    database.use(
        "cannot read the events",
        db -> {
          try (ReadOptions reads = RocksSettings.scan();
              RocksIterator iterator = db.newIterator(reads)) {
            int bytes = 0;
            for (iterator.seekForPrev(StateCodec.eventsKey(beforeIndex - 1));
                iterator.isValid() && bytes < bytesMax;
                iterator.prev()) {
              byte[] key = iterator.key();
              if (key[0] != StateCodec.KIND_EVENTS) {
                break;
              }
              byte[] value = iterator.value();
              found.add(new StoredEvents(StateCodec.indexOfEvents(key), ByteArray.wrap(value)));
              bytes += value.length;
            }
            iterator.status();
          }
        });
    return found;
  }
}
