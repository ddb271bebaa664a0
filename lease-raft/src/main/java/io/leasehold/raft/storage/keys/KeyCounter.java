package io.leasehold.raft.storage.keys;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.raft.storage.db.Database;
import io.leasehold.raft.storage.db.RowBatch;
import io.leasehold.raft.storage.db.RowIterator;
import io.leasehold.raft.storage.keys.KeyCodec.Numbers;
import io.leasehold.raft.storage.keys.KeyIntervals.Whole;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains in-memory counts of committed keys per interval ({@link KeyIntervals}), so that
 * counting a range need not scan it.
 *
 * <p>After a start it reads all keys once, in the background and in small batches, each between two
 * commits. From then on it follows the commits.
 *
 * <p>Invariant: the count of an interval is the number of its live keys, plus the number of keys of
 * ended leases that the {@link RevokedKeyCleaner} has not deleted yet. A key that was put again
 * after its lease ended counts twice until then. Three rules keep the invariant:
 *
 * <ul>
 *   <li>A commit adds the change in the number of live keys. The end of a lease whose keys are left
 *       to the cleaner adds nothing.
 *   <li>The cleaner subtracts one for each key of the lease, even if that key was put again.
 *   <li>Rows are counted, and counts are used, only while no ended lease awaits cleanup. The counts
 *       are then those of the live keys.
 * </ul>
 *
 * <p>All changes are made between two commits or with one, by any thread. Readers are given copies,
 * each of one revision.
 */
public final class KeyCounter {
  private static final Logger LOG = LoggerFactory.getLogger(KeyCounter.class);

  /** Intervals that are read in one batch, for which a commit may have to wait. */
  private static final int BATCH_INTERVALS = 2;

  /**
   * The total value size at which an interval ends early: RocksDB reads values with the keys, while
   * commits wait.
   */
  private static final int INTERVAL_BYTES_MAX = 512 << 10;

  /**
   * Changes after which a new copy is published. Each reader must scan the changes since its copy.
   */
  static final int CHANGES_BETWEEN_COPIES = 64;

  private final Database database;
  private final StoredKeys stored;
  private final int intervalKeys;

  @GuardedBy("this")
  private KeyIntervals intervals;

  @GuardedBy("this")
  private int changesSinceCopy;

  private volatile boolean isWanted;
  private volatile @Nullable Counted latest;

  /**
   * The key counts at one revision.
   *
   * @param intervals never changed
   */
  public record Counted(long revision, KeyIntervals intervals) {}

  /**
   * @param intervalKeys keys of an interval; about as many are still read to count a range
   */
  public KeyCounter(Database database, int intervalKeys) {
    this.database = database;
    this.stored = new StoredKeys(database);
    this.intervalKeys = intervalKeys;
    this.intervals = new KeyIntervals(intervalKeys);
    this.isWanted = true;
  }

  /** Resets the counts before any thread sees a new database. Apply thread. */
  public synchronized void forget() {
    intervals = new KeyIntervals(intervalKeys);
    latest = null;
    changesSinceCopy = 0;
    isWanted = true;
  }

  /** Returns the newest copy, of a revision that is committed; null when there is none. */
  public @Nullable Counted latest() {
    return latest;
  }

  /** Returns whether there is work for {@link #countBatch}. Any thread. */
  boolean isWanted() {
    return isWanted;
  }

  /**
   * Returns how many keys of a range are committed. Apply thread, while no lease awaits cleanup.
   */
  long count(KeyBounds range) {
    Whole whole;
    synchronized (this) {
      whole = intervals.within(range);
    }
    if (whole == null) {
      return stored.countCurrent(range);
    }
    long before = stored.countCurrent(new KeyBounds(range.first(), whole.range().first()));
    ByteArray end = whole.range().end();
    long after = end == null ? 0 : stored.countCurrent(new KeyBounds(end, range.end()));
    return before + whole.keys() + after;
  }

  /**
   * Updates the counts as part of a commit, before anything else is committed.
   *
   * @param numbers the committed key space metadata
   */
  @SuppressWarnings("GuardedBy") // forEachDifference calls back before it returns
  synchronized void committed(KeyChanges changes, Numbers numbers) {
    changesSinceCopy += changes.forEachDifference(this::add);
    if (!numbers.ended().hasLeases() && isCopyDue(numbers)) {
      copy(numbers.revision());
    }
  }

  @GuardedBy("this")
  private boolean isCopyDue(Numbers numbers) {
    Counted before = latest;
    return before == null
        ? intervals.size() > 0
        : changesSinceCopy >= CHANGES_BETWEEN_COPIES
            || before.revision() < numbers.compactedRevision();
  }

  @GuardedBy("this")
  private void copy(long revision) {
    latest = new Counted(revision, intervals.copy());
    changesSinceCopy = 0;
  }

  /** Subtracts keys that the cleaner deleted. Called before anything else is committed. */
  synchronized void deleted(List<ByteArray> keys) {
    if (keys.isEmpty()) {
      return;
    }
    for (ByteArray key : keys) {
      add(key, -1);
    }
    changesSinceCopy += keys.size();
    isWanted = true; // so that a copy is published once all of them are deleted
  }

  @GuardedBy("this")
  private void add(ByteArray key, int difference) {
    intervals.add(key, difference);
    if (intervals.isLatestTooLarge()) {
      isWanted = true;
    }
  }

  /**
   * Counts keys that are not counted yet, or splits an interval that has become too large; returns
   * false when there is nothing to do, or ended leases must be cleaned up first. Any thread.
   *
   * @param cleaned the leases already cleaned up, which the committed metadata may still list
   */
  boolean countBatch(Set<EndedLease> cleaned) {
    if (!isWanted) {
      return false;
    }
    Batch piece = new Batch(cleaned);
    database.changeBetweenCommits(piece);
    return piece.isCounted;
  }

  /** Counts one batch of keys. Runs between commits, so that each key is counted once. */
  private final class Batch implements Database.Change {
    private final Set<EndedLease> cleaned;
    private boolean isCounted;

    Batch(Set<EndedLease> cleaned) {
      this.cleaned = cleaned;
    }

    @Override
    public void on(RocksDB db, RowBatch rows) throws RocksDBException {
      Numbers numbers = stored.numbers();
      if (!numbers.without(cleaned).ended().hasLeases()) {
        isCounted = countNext(db, numbers.revision());
      }
    }

    @Override
    public void written() {}
  }

  private synchronized boolean countNext(RocksDB db, long revision) throws RocksDBException {
    ByteArray from = intervals.end();
    if (from != null) {
      countFrom(db, from);
      Counted before = latest;
      // Not after each batch, since copying gets slower as more keys are counted.
      if (before == null
          || intervals.end() == null
          || intervals.size() >= 2 * before.intervals().size()) {
        copy(revision);
      }
      return true;
    }
    int tooLarge = intervals.tooLarge();
    if (tooLarge >= 0) {
      split(db, tooLarge);
      return true;
    }
    if (changesSinceCopy >= CHANGES_BETWEEN_COPIES) {
      copy(revision);
    }
    isWanted = false;
    return false;
  }

  @GuardedBy("this")
  private void countFrom(RocksDB db, ByteArray from) throws RocksDBException {
    try (ReadOptions once = readOnce();
        RowIterator rows = rows(db, once, new KeyBounds(from, null))) {
      for (int i = 0; i < BATCH_INTERVALS && intervals.end() != null; i++) {
        Part part = countPart(rows);
        intervals.append(part.keys(), part.end());
      }
    }
  }

  @GuardedBy("this")
  private void split(RocksDB db, int interval) throws RocksDBException {
    Part part;
    try (ReadOptions once = readOnce();
        RowIterator rows = rows(db, once, intervals.rangeOf(interval))) {
      part = countPart(rows);
    }
    ByteArray end = part.end();
    if (end != null) {
      intervals.split(interval, part.keys(), end);
      return;
    }
    LOG.error("the cached key count is too high ({}); recounting", intervals);
    forget();
  }

  /**
   * Adjacent keys that were counted together.
   *
   * @param end a key after the last of them and not after the next key; null if there is no next
   *     key
   */
  private record Part(int keys, @Nullable ByteArray end) {}

  /** Counts the next keys: as many as an interval has, or fewer if their values are large. */
  private Part countPart(RowIterator rows) throws RocksDBException {
    int keys = 0;
    long bytes = 0;
    for (; rows.isAtRow(); rows.next()) {
      keys++;
      bytes += rows.valueBytes();
      if (keys == intervalKeys || bytes >= INTERVAL_BYTES_MAX) {
        ByteArray last = key(rows);
        rows.next();
        return new Part(keys, rows.isAtRow() ? KeyIntervals.between(last, key(rows)) : null);
      }
    }
    return new Part(keys, null);
  }

  /** Returns options that keep these rows out of the block cache; the caller closes them. */
  private static ReadOptions readOnce() {
    return new ReadOptions().setFillCache(false);
  }

  private static RowIterator rows(RocksDB db, ReadOptions reads, KeyBounds range) {
    return new RowIterator(
        db, reads, KeyCodec.currentKey(range.first()), StoredKeys.currentEnd(range));
  }

  private static ByteArray key(RowIterator rows) {
    return ByteArray.wrap(rows.keyFrom(1));
  }
}
