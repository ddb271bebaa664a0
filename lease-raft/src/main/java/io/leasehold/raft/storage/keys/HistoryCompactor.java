package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.storage.db.Database;
import io.leasehold.raft.storage.db.RowIterator;
import io.leasehold.raft.storage.keys.KeyCodec.Change;
import io.leasehold.raft.storage.keys.KeyCodec.Numbers;
import io.leasehold.raft.storage.keys.KeyCodec.Purged;
import io.leasehold.raft.storage.rows.StateCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes compacted versions of keys in the background. It first lets {@link RevokedKeyCleaner}
 * delete the keys of ended leases. Compaction removes versions superseded at the compacted
 * revision, tombstones up to it, and history before it.
 *
 * <p>It scans history rather than all keys, since history records every superseding change. The
 * cost therefore depends on the changes since the last compaction, not on the size of the state.
 * History is deleted after the versions it superseded, in one batch that records the progress; work
 * resumes there after a crash.
 *
 * <p>Runs on its own thread, which exists only while there is work. Batches are small, so commits,
 * reads and closing can interleave. The apply thread writes only rows newer than any compaction, so
 * it never touches rows deleted here. For the keys of ended leases, see {@link RevokedKeyCleaner}.
 */
public final class HistoryCompactor {
  /**
   * Changes processed together, in key order: adjacent keys share reads, and only each key's last
   * change matters. Also bounds memory.
   */
  private static final int STRETCH_CHANGES_MAX = 65_536;

  /** Bytes of the keys of such changes. */
  private static final int STRETCH_BYTES_MAX = 8 << 20;

  /** Keys of one batch: some milliseconds of seeking. */
  private static final int BATCH_KEYS_MAX = 512;

  /** Rows that a batch deletes, excluding those of its last key: some milliseconds of writing. */
  private static final int BATCH_ROWS_MAX = 1024;

  /** Versions of a key that are deleted one by one; more are removed with one range deletion. */
  private static final int ONE_BY_ONE_MAX = 1024;

  /**
   * The pause between cleanup batches: a few times a batch's duration, since no caller waits for
   * them.
   */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

  /** The pause when the backlog is so long that a lease might soon need immediate cleanup. */
  private static final long CROWDED_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final Logger LOG = LoggerFactory.getLogger(HistoryCompactor.class);

  private record Waiter(long revision, Consumer<Boolean> done) {}

  private final Database database;
  private final RevokedKeyCleaner cleaner;
  private final KeyCounter counter;
  private final StoredKeys stored;
  private final List<Waiter> waiters = new ArrayList<>();
  private @Nullable Thread thread;
  private boolean isWanted;
  private boolean isClosed;
  private volatile long purgedRevision;
  private volatile @Nullable StateStoreException failure;

  /**
   * @param cleaner completes pending deletions before compaction, on the same thread
   * @param counter runs on that thread when there is no other work
   */
  public HistoryCompactor(Database database, RevokedKeyCleaner cleaner, KeyCounter counter) {
    this.database = database;
    this.cleaner = cleaner;
    this.counter = counter;
    this.stored = new StoredKeys(database);
  }

  /** Returns the revision of the last fully completed compaction. Any thread. */
  public long purgedRevision() {
    return purgedRevision;
  }

  /** Throws if the background work has failed. Any thread. */
  public void requireHealthy() {
    StateStoreException failed = failure;
    if (failed != null) {
      throw new StateStoreException(String.valueOf(failed.getMessage()), failed);
    }
  }

  /** Resumes from the progress stored in a newly opened or replaced database. Apply thread. */
  public void reload() {
    purgedRevision = stored.purged().revision();
    Numbers numbers = stored.numbers();
    if (purgedRevision < numbers.compactedRevision()
        || !numbers.ended().isEmpty()
        || counter.isWanted()) {
      wakeUp();
    }
    answerAll(true);
  }

  /** Signals that a compaction, or a revoke that needs cleanup, was committed. */
  public void wakeUp() {
    synchronized (this) {
      isWanted = true;
      if (thread == null && !isClosed && failure == null) {
        thread = new Thread(this::run, "history-compactor");
        thread.setDaemon(true);
        thread.start();
      }
    }
  }

  /**
   * Calls back with true once all data compacted at {@code revision} is deleted, and with false
   * when the store is closed first. Any thread.
   */
  public void whenPurged(long revision, Consumer<Boolean> done) {
    boolean isOver;
    synchronized (this) {
      isOver = isClosed || failure != null;
      if (!isOver && purgedRevision < revision) {
        waiters.add(new Waiter(revision, done));
        return;
      }
    }
    done.accept(!isOver);
  }

  /** Ends the work; what is left will be done when the database is opened again. */
  public void close() {
    Thread running;
    synchronized (this) {
      isClosed = true;
      running = thread;
    }
    if (running != null) {
      boolean isInterrupted = false;
      while (running.isAlive()) {
        try {
          running.join();
        } catch (InterruptedException e) {
          isInterrupted = true; // a batch is short, and the database must not be closed before
        }
      }
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
    answerAll(false);
  }

  private void run() {
    try {
      while (isStillWanted()) {
        boolean isDone = false;
        while (!isDone && !isClosed()) {
          if (!cleanBatch()) {
            isDone = purgeStretch() && !countBatch();
          }
          answerAll(true);
        }
      }
    } catch (StateStoreException e) {
      failure = e; // the next commit reports the failure
      synchronized (this) {
        thread = null;
      }
      answerAll(false);
    }
  }

  /** Cleans up one batch of keys, then pauses to yield the CPU. */
  private boolean cleanBatch() {
    boolean isCleaned = cleaner.cleanBatch();
    if (isCleaned) {
      LockSupport.parkNanos(cleaner.isCrowded() ? CROWDED_PAUSE_NANOS : PAUSE_NANOS);
    }
    return isCleaned;
  }

  /** Counts one batch of keys, then pauses to yield the CPU. */
  private boolean countBatch() {
    boolean isCounted = counter.countBatch(cleaner.cleaned());
    if (isCounted) {
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return isCounted;
  }

  private synchronized boolean isStillWanted() {
    if (!isWanted || isClosed) {
      thread = null;
      return false;
    }
    isWanted = false;
    return true;
  }

  private synchronized boolean isClosed() {
    return isClosed;
  }

  /** Notifies the waiters whose compaction is done, or fails all waiters. */
  private void answerAll(boolean isPurged) {
    List<Waiter> answered = new ArrayList<>();
    synchronized (this) {
      for (Waiter waiter : waiters) {
        if (!isPurged || waiter.revision() <= purgedRevision) {
          answered.add(waiter);
        }
      }
      waiters.removeAll(answered);
    }
    for (Waiter waiter : answered) {
      try {
        waiter.done().accept(isPurged);
      } catch (RuntimeException e) {
        // A bug in the callback must not stop compaction.
        LOG.error("a compaction callback failed", e);
      }
    }
  }

  /**
   * The compaction work for one segment of history.
   *
   * @param generation the only database generation to which it applies
   * @param before the progress when the segment was read
   * @param after the progress once all of it is deleted
   * @param latest each key's last change in the segment; all older versions are obsolete
   */
  private record Stretch(
      int generation, Purged before, Purged after, NavigableMap<ByteArray, Superseding> latest) {}

  /** The last change of a key in a history segment. */
  private record Superseding(long revision, boolean isPut) {}

  /** Compacts one history segment; returns whether it was the last. */
  private boolean purgeStretch() {
    Stretch stretch =
        database.ask(
            "cannot read compacted keys",
            db -> {
              Purged before = stored.purged();
              Numbers numbers = stored.numbers();
              long compactedRevision = numbers.compactedRevision();
              return before.revision() >= compactedRevision || !isCleaned(numbers)
                  ? null
                  : stretch(db, database.generation(), before, compactedRevision);
            });
    if (stretch == null) {
      return true;
    }
    ByteArray next = stretch.latest().isEmpty() ? null : stretch.latest().firstKey();
    while (next != null && !isClosed()) {
      next = deleteSuperseded(stretch, next);
    }
    if (next == null) {
      finish(stretch);
    }
    return false;
  }

  /**
   * Returns whether history includes the deletions of all ended leases. Future ones come after the
   * compaction.
   */
  private boolean isCleaned(Numbers numbers) {
    return numbers.without(cleaner.cleaned()).ended().isEmpty();
  }

  private static Stretch stretch(RocksDB db, int generation, Purged before, long compactedRevision)
      throws RocksDBException {
    TreeMap<ByteArray, Superseding> latest = new TreeMap<>();
    int changes = 0;
    int bytes = 0;
    byte[] end = KeyCodec.historyKey(compactedRevision + 1, 0);
    try (RowIterator history = new RowIterator(db, next(before), end)) {
      for (; history.isAtRow(); history.next()) {
        byte[] row = history.key();
        if (changes >= STRETCH_CHANGES_MAX || bytes >= STRETCH_BYTES_MAX) {
          return new Stretch(
              generation,
              before,
              new Purged(
                  before.revision(), KeyCodec.revisionOfHistory(row), KeyCodec.partOfHistory(row)),
              latest);
        }
        long revision = KeyCodec.revisionOfHistory(row);
        byte[] value = history.value();
        for (Change change : KeyCodec.changes(value)) {
          latest.put(change.key(), new Superseding(revision, change.isPut()));
          changes++;
        }
        bytes += value.length;
      }
    }
    return new Stretch(
        generation, before, new Purged(compactedRevision, compactedRevision + 1, 0), latest);
  }

  private static byte[] next(Purged purged) {
    return KeyCodec.historyKey(purged.nextRevision(), purged.nextPart());
  }

  /**
   * Deletes a batch of superseded versions, in key order, which is the order on disk. Doing so
   * twice is harmless.
   *
   * @return the key to resume from, null when there is none
   */
  private @Nullable ByteArray deleteSuperseded(Stretch stretch, ByteArray from) {
    return database.ask(
        "cannot delete compacted keys",
        db -> {
          if (database.generation() != stretch.generation()) {
            return null;
          }
          try (WriteBatch batch = new WriteBatch();
              RowIterator versions =
                  new RowIterator(
                      db,
                      KeyCodec.versionsStart(from),
                      KeyCodec.afterKind(StateCodec.KIND_VERSION))) {
            int rows = 0;
            int keys = 0;
            ByteArray next = null;
            for (Map.Entry<ByteArray, Superseding> change :
                stretch.latest().tailMap(from, true).entrySet()) {
              if (keys++ >= BATCH_KEYS_MAX || rows >= BATCH_ROWS_MAX) {
                next = change.getKey();
                break;
              }
              rows += deleteSuperseded(batch, versions, change.getKey(), change.getValue());
            }
            if (batch.count() > 0) {
              database.writeInBackground(batch);
            }
            return next;
          }
        });
  }

  /** Deletes the superseded versions of one key; returns how many. */
  private static int deleteSuperseded(
      WriteBatch batch, RowIterator versions, ByteArray key, Superseding by)
      throws RocksDBException {
    byte[] newest = KeyCodec.versionKey(key, by.revision());
    byte[] superseded = KeyCodec.versionKey(key, by.revision() - 1);
    if (!by.isPut()) {
      batch.delete(newest);
    }
    List<byte[]> older = new ArrayList<>();
    for (versions.seek(superseded); versions.isAtRow(); versions.next()) {
      byte[] row = versions.key();
      if (!KeyCodec.isSameKey(row, newest)) {
        break;
      }
      if (older.size() >= ONE_BY_ONE_MAX) {
        batch.deleteRange(superseded, KeyCodec.versionsEnd(key));
        return older.size();
      }
      older.add(row);
    }
    for (byte[] row : older) {
      batch.delete(row);
    }
    return older.size();
  }

  /**
   * Deletes the history of a segment whose versions are deleted, and records the progress. The
   * revision of the compaction itself stays, since watchers may begin at it, until the next one.
   */
  private void finish(Stretch stretch) {
    database.use(
        "cannot delete compacted history",
        db -> {
          if (database.generation() != stretch.generation()) {
            return; // the replacement database stores its own progress
          }
          Purged after = stretch.after();
          byte[] firstKept =
              after.revision() > stretch.before().revision()
                  ? KeyCodec.historyKey(after.revision(), 0)
                  : next(after);
          try (WriteBatch batch = new WriteBatch()) {
            batch.deleteRange(KeyCodec.historyKey(stretch.before().revision(), 0), firstKept);
            batch.put(KeyCodec.purgedKey(), KeyCodec.purged(after));
            database.writeInBackground(batch);
          }
          purgedRevision = after.revision();
        });
  }
}
