package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.raft.storage.db.Database;
import io.leasehold.raft.storage.db.RowBatch;
import io.leasehold.raft.storage.db.RowIterator;
import io.leasehold.raft.storage.keys.KeyCodec.Change;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Deletes the keys of revoked leases on disk, when there are too many to delete at once. For each
 * key it writes the tombstone at the revoke's revision and the history record, and removes the
 * attachment. The final rows are the same as if the revoke had written them.
 *
 * <p>It also completes large range deletions, which leave less unwritten.
 *
 * <p>It works in small batches in key order, each between two commits, so a key cannot be put again
 * between the check and the deletion. History records the progress, so work resumes after a restart
 * or a replacement of the state.
 *
 * <p>Any thread: usually in the background, but on the apply thread when a lease ID is reused.
 */
public final class RevokedKeyCleaner {
  /** Keys per batch: a millisecond or two, for which a commit may have to wait. */
  public static final int BATCH_KEYS = KeyCodec.CHANGES_PER_ROW_MAX / 4;

  /** The byte limit for the values in one batch, unless a single value exceeds it. */
  private static final int PIECE_BYTES_MAX = 1 << 20;

  private final Database database;
  private final StoredKeys stored;
  private final KeyCounter counter;
  private final RangeTombstoneWriter deletions = new RangeTombstoneWriter();
  private final int batchKeys;

  /** Cleaned-up leases that the key space metadata may still list. */
  private final Set<EndedLease> cleaned = ConcurrentHashMap.newKeySet();

  /** For metrics only: the cleanup itself reads the metadata on disk. */
  private volatile EndedLeases named = EndedLeases.NONE;

  private final AtomicLong cleanedKeys = new AtomicLong();

  /** The lease whose cleanup the apply thread waits for. */
  private volatile @Nullable EndedLease urgent;

  /** Where to resume; used between commits only. */
  private @Nullable Progress progress;

  /**
   * @param counter notified of each deleted key
   * @param batchKeys keys per batch; {@link #BATCH_KEYS} except in tests
   */
  public RevokedKeyCleaner(Database database, KeyCounter counter, int batchKeys) {
    this.database = database;
    this.stored = new StoredKeys(database);
    this.counter = counter;
    this.batchKeys = batchKeys;
  }

  /**
   * The cleanup progress of one lease.
   *
   * @param generation the database generation
   * @param part the next history part to write
   * @param last the last key cleaned up; null for none
   */
  private record Progress(EndedLease lease, int generation, int part, @Nullable ByteArray last) {}

  /** Resets its state before any thread sees a new database. Apply thread. */
  public void forget() {
    cleaned.clear();
  }

  /** Returns the cleaned-up leases, which the metadata need no longer list. Any thread. */
  Set<EndedLease> cleaned() {
    return cleaned;
  }

  /** Records that the metadata on disk lists exactly these leases. Apply thread. */
  void named(EndedLeases leases) {
    if (!cleaned.isEmpty()) {
      cleaned.retainAll(Set.copyOf(leases.inOrder()));
    }
    named = leases;
  }

  /** Returns how many leases await cleanup. Any thread. */
  public long pendingLeases() {
    return named.without(cleaned).size();
  }

  /** Returns whether the backlog of leases is near its limit. Any thread. */
  boolean isCrowded() {
    return named.size() > EndedLeases.PENDING_MAX / 2;
  }

  /** Returns how many keys were cleaned up since startup. Any thread. */
  public long cleanedKeys() {
    return cleanedKeys.get();
  }

  /**
   * Cleans up one batch of the earliest ended lease; returns false if there is none. Any thread.
   */
  boolean cleanBatch() {
    Batch piece = new Batch(null);
    database.changeBetweenCommits(piece);
    return piece.isCleaned();
  }

  /** Cleans up all remaining keys of a lease listed in the committed metadata. Apply thread. */
  void clean(EndedLease lease) {
    urgent = lease;
    while (!cleaned.contains(lease)) {
      database.changeBetweenCommits(new Batch(lease));
    }
    urgent = null;
  }

  /** One cleanup batch. Runs between commits, since a commit may reuse the lease's ID. */
  private final class Batch implements Database.Change {
    private final @Nullable EndedLease asked;
    private @Nullable EndedLease lease;
    private List<ByteArray> deletedKeys = List.of();
    private boolean isLast;

    /**
     * @param asked the lease, or null for whichever is next
     */
    Batch(@Nullable EndedLease asked) {
      this.asked = asked;
    }

    boolean isCleaned() {
      return lease != null;
    }

    @Override
    public void on(RocksDB db, RowBatch rows) throws RocksDBException {
      EndedLease next = next();
      lease = next;
      if (next == null) {
        return;
      }
      int generation = database.generation();
      if (next.isRange()) {
        isLast = deletions.writePart(db, rows, generation, next.revision());
        return;
      }
      Progress now = progress;
      if (now == null || !now.lease().equals(next) || now.generation() != generation) {
        now = progressInHistory(db, next, generation);
      }
      List<ByteArray> keys = attachedAfter(db, next.leaseId(), now.last());
      int deleted = delete(db, rows, next, keys, now.part());
      deletedKeys = keys.subList(0, deleted);
      int part = deleted > 0 ? now.part() + 1 : now.part();
      isLast = deleted == keys.size() && keys.size() < batchKeys;
      if (isLast) {
        detachAll(db, rows, next.leaseId(), part);
        progress = null;
      } else {
        progress = new Progress(next, generation, part, keys.get(deleted - 1));
      }
      cleanedKeys.addAndGet(deleted);
    }

    @Override
    public void written() {
      counter.deleted(deletedKeys);
      if (isLast && lease != null) {
        cleaned.add(lease);
      }
    }

    private @Nullable EndedLease next() {
      List<EndedLease> open = stored.numbers().ended().without(cleaned).inOrder();
      EndedLease wanted = asked == null ? urgent : asked;
      if (wanted != null && open.contains(wanted)) {
        return wanted;
      }
      return asked != null || open.isEmpty() ? null : open.get(0);
    }
  }

  private static Progress progressInHistory(RocksDB db, EndedLease lease, int generation)
      throws RocksDBException {
    int part = 0;
    ByteArray last = null;
    try (RowIterator history =
        new RowIterator(
            db,
            KeyCodec.historyKey(lease.revision(), 0),
            KeyCodec.historyKey(lease.revision() + 1, 0))) {
      for (; history.isAtRow(); history.next()) {
        List<Change> changes = KeyCodec.changes(history.value());
        last = changes.get(changes.size() - 1).key();
        part = KeyCodec.partOfHistory(history.key()) + 1;
      }
    }
    return new Progress(lease, generation, part, last);
  }

  private List<ByteArray> attachedAfter(RocksDB db, long leaseId, @Nullable ByteArray last)
      throws RocksDBException {
    byte[] from = KeyCodec.attachedStart(leaseId);
    if (last != null) {
      byte[] row = KeyCodec.attachedKey(leaseId, last);
      from = Arrays.copyOf(row, row.length + 1); // the least key after it
    }
    List<ByteArray> keys = new ArrayList<>(batchKeys);
    try (RowIterator rows = new RowIterator(db, from, KeyCodec.attachedEnd(leaseId))) {
      for (; rows.isAtRow() && keys.size() < batchKeys; rows.next()) {
        keys.add(ByteArray.wrap(rows.keyFrom(KeyCodec.ATTACHED_PREFIX_BYTES)));
      }
    }
    return keys;
  }

  /**
   * Deletes keys, one row kind at a time as {@link RocksKeyStore#write} does, until their values
   * reach the byte limit: RocksDB reads whole values, though only their headers are needed.
   *
   * @return how many were deleted, at least one if there are any
   */
  private static int delete(
      RocksDB db, RowBatch rows, EndedLease lease, List<ByteArray> keys, int part)
      throws RocksDBException {
    byte[] record = new byte[KeyCodec.RECORD_BYTES];
    List<KeyEvent> events = new ArrayList<>(keys.size());
    long bytes = 0;
    for (ByteArray key : keys) {
      if (bytes > PIECE_BYTES_MAX) {
        break;
      }
      byte[] current = KeyCodec.currentKey(key);
      int found = db.get(current, record);
      if (found != RocksDB.NOT_FOUND) {
        bytes += found;
        if (lease.took(KeyCodec.leaseId(record), KeyCodec.modRevision(record), Long.MAX_VALUE)) {
          rows.delete(current);
        }
      }
      events.add(new KeyEvent.Deleted(key, lease.revision()));
    }
    for (KeyEvent event : events) {
      rows.put(KeyCodec.versionKey(event.key(), lease.revision()), KeyCodec.deletion());
    }
    if (!events.isEmpty()) {
      rows.put(KeyCodec.historyKey(lease.revision(), part), KeyCodec.history(events));
    }
    return events.size();
  }

  private void detachAll(RocksDB db, RowBatch rows, long leaseId, int parts)
      throws RocksDBException {
    if (parts * batchKeys > RocksKeyStore.DETACHED_ONE_BY_ONE_MAX) {
      rows.deleteRange(KeyCodec.attachedStart(leaseId), KeyCodec.attachedEnd(leaseId));
      return;
    }
    try (RowIterator attached =
        new RowIterator(db, KeyCodec.attachedStart(leaseId), KeyCodec.attachedEnd(leaseId))) {
      for (; attached.isAtRow(); attached.next()) {
        rows.delete(attached.key());
      }
    }
  }
}
