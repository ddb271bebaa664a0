package io.leasehold.raft.storage;

import io.leasehold.core.event.StoredEvents;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.KeyStore;
import io.leasehold.core.state.StateStore;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.EngineMetric;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.state.StateCopy;
import io.leasehold.raft.storage.backup.BackupStateCopy;
import io.leasehold.raft.storage.db.DamagedValueException;
import io.leasehold.raft.storage.db.Database;
import io.leasehold.raft.storage.db.RocksSettings;
import io.leasehold.raft.storage.db.RowIterator;
import io.leasehold.raft.storage.db.StateFiles;
import io.leasehold.raft.storage.keys.ApplyCache;
import io.leasehold.raft.storage.keys.CurrentRows;
import io.leasehold.raft.storage.keys.HistoryCompactor;
import io.leasehold.raft.storage.keys.KeyCounter;
import io.leasehold.raft.storage.keys.KeyCounter.Counted;
import io.leasehold.raft.storage.keys.KeyIntervals.Whole;
import io.leasehold.raft.storage.keys.KeyMetadataCache;
import io.leasehold.raft.storage.keys.PageCounts;
import io.leasehold.raft.storage.keys.ReadAhead;
import io.leasehold.raft.storage.keys.RevokedKeyCleaner;
import io.leasehold.raft.storage.keys.RocksKeyStore;
import io.leasehold.raft.storage.keys.SnapshotKeys;
import io.leasehold.raft.storage.rows.EventRows;
import io.leasehold.raft.storage.rows.StateCodec;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Opens, commits, copies and replaces the RocksDB database of the replicated state.
 *
 * <p>Threads: one thread, the apply thread, writes and replaces; any thread may read committed
 * keys, take a checkpoint, read metrics or close. Failures are {@link StateStoreException}s of one
 * line that names the directory or file; none of them destroys anything.
 */
public final class RocksStateStore implements AutoCloseable {
  /** The size of a key counter interval, in cleanup batches. */
  private static final int INTERVAL_BATCHES = 2;

  private final Path dir;
  private final AtomicLong copies = new AtomicLong();
  private final Database database;
  private final KeyCounter counter;
  private final PageCounts pages = new PageCounts();
  private final KeyMetadataCache metadata = new KeyMetadataCache();
  private final RevokedKeyCleaner cleaner;
  private final ReadAhead readAhead;
  private final RocksKeyStore keys;
  private final HistoryCompactor compactor;
  private final EventRows events;
  private final StateStore records;
  private volatile long appliedIndex;
  private volatile long appliedTerm;

  private RocksStateStore(
      Path dir, Database database, int batchKeys, CurrentRows currentRows, int cacheBytes) {
    this.dir = dir;
    this.database = database;
    this.counter = new KeyCounter(database, batchKeys * INTERVAL_BATCHES);
    this.cleaner = new RevokedKeyCleaner(database, counter, batchKeys);
    this.readAhead = new ReadAhead(this::openKeys);
    this.keys =
        new RocksKeyStore(
            database, cleaner, counter, readAhead, currentRows, batchKeys, cacheBytes);
    this.compactor = new HistoryCompactor(database, cleaner, counter);
    this.events = new EventRows(database);
    this.records = new RocksRecords(database, events);
  }

  /**
   * Reads all of a snapshot's state once, and finds damage that its files had when their checksums
   * were taken. Any thread.
   *
   * @throws StateStoreException when it is damaged, or cannot be read
   */
  public static void verify(Path files) {
    try {
      Database.verify(files);
    } catch (RocksDBException e) {
      throw new StateStoreException(files + ": " + Exceptions.message(e), e);
    }
  }

  /**
   * Opens the state in a directory, or creates an empty one; completes a replacement interrupted by
   * a crash.
   */
  public static RocksStateStore open(Path dir) {
    return open(dir, RevokedKeyCleaner.BATCH_KEYS);
  }

  /**
   * As {@link #open(Path)}.
   *
   * @param batchKeys keys per cleanup batch, and half the keys per counter interval; tests use
   *     fewer keys than production
   */
  public static RocksStateStore open(Path dir, int batchKeys) {
    return open(dir, batchKeys, CurrentRows.DEFAULT, ApplyCache.BYTES_MAX);
  }

  /** As {@link #open(Path, int)}, with current rows of certain layouts and a size of the cache. */
  public static RocksStateStore open(
      Path dir, int batchKeys, CurrentRows currentRows, int cacheBytes) {
    return loaded(new RocksStateStore(dir, Database.open(dir), batchKeys, currentRows, cacheBytes));
  }

  /**
   * Opens the state in order to take a checkpoint on a full disk. Neither the tables nor the
   * history are compacted, because a compaction that is due would take the last free bytes.
   */
  public static RocksStateStore openWithoutCompactions(Path dir) {
    RocksStateStore store =
        new RocksStateStore(
            dir,
            Database.openWithoutCompactions(dir),
            RevokedKeyCleaner.BATCH_KEYS,
            CurrentRows.DEFAULT,
            ApplyCache.BYTES_MAX);
    store.compactor.close();
    return loaded(store);
  }

  private static RocksStateStore loaded(RocksStateStore store) {
    try {
      store.reload();
      return store;
    } catch (StateStoreException e) {
      store.close();
      throw e;
    }
  }

  /** Returns the index of the last entry whose effects are in the store; 0 for none. Any thread. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Returns the term of that entry. Any thread. */
  public long appliedTerm() {
    return appliedTerm;
  }

  /** Returns all state except keys. Apply thread. */
  public StateStore records() {
    return records;
  }

  /** Returns the key space; what is written to it is committed with the rest. Apply thread. */
  public KeyStore keys() {
    return keys;
  }

  /** Returns the committed keys as of now, to be closed by the caller. Any thread. */
  public KeyReadTransaction openKeys() {
    Counted counted = counter.latest(); // before the snapshot, which then has its revision
    return new SnapshotKeys(database.snapshot(), counted, pages, metadata);
  }

  /** Estimates the number of keys in a range; may return 0 if there are few. Any thread. */
  public long keysAbout(KeyBounds range) {
    Counted counted = counter.latest();
    Whole whole = counted == null ? null : counted.intervals().within(range);
    return whole == null ? 0 : whole.keys();
  }

  /**
   * Calls back once a range announced to {@link KeyStore#willDelete} is prefetched; at once if it
   * is not being read. Any thread.
   */
  public void whenReadAhead(KeyBounds range, Runnable done) {
    readAhead.whenRead(range, done);
  }

  /**
   * Calls back with true once all data compacted at {@code revision} is deleted from disk, at once
   * if it already is; with false when the store is closed first. On the caller's thread or the
   * compactor's, which must not be blocked. Any thread.
   */
  public void whenPurged(long revision, Consumer<Boolean> done) {
    compactor.whenPurged(revision, done);
  }

  /**
   * Returns committed event records, newest first. Any thread.
   *
   * @param beforeIndex exclusive upper bound on the entry index
   * @param bytesMax the size limit, unless a single record exceeds it
   */
  public List<StoredEvents> eventsBefore(long beforeIndex, int bytesMax) {
    return events.before(beforeIndex, bytesMax);
  }

  /** As {@link Database#flushSoon}. */
  public void flushSoon() {
    database.flushSoon();
  }

  /** As {@link Database#awaitCompactions}. */
  public void awaitCompactions() {
    database.awaitCompactions();
  }

  /**
   * Makes everything written since the last commit take effect, together with the applied index,
   * which never goes back. Apply thread.
   */
  public void commit(long index, long term) {
    if (index < appliedIndex) {
      throw new IllegalArgumentException("applied index " + appliedIndex + " back to " + index);
    }
    compactor.requireHealthy();
    keys.prepareCommit();
    database.batch().put(StateCodec.appliedKey(), StateCodec.applied(index, term));
    database.commit(keys::written);
    events.committed();
    appliedTerm = term;
    appliedIndex = index;
    if (keys.committed()) {
      compactor.wakeUp();
    }
  }

  /**
   * Writes a copy of the state into {@code target}, which must not exist, and syncs it. The copy is
   * as of some commit between the call and the return, so it may be ahead of the index at which the
   * caller asked; it carries its own applied index. Uses hard links, so the cost is independent of
   * size. Any thread; commits continue.
   */
  public synchronized void checkpoint(Path target) {
    database.checkpoint(target);
  }

  /**
   * Replaces this state with the one in {@code snapshotFiles}, which is not modified. A crash
   * leaves either the old or the new state. After a failure the store is closed. Open read views
   * are closed. Apply thread.
   */
  public void replaceWith(Path snapshotFiles) {
    replaceWith(snapshotFiles, () -> {});
  }

  /**
   * As {@link #replaceWith(Path)}.
   *
   * @param replaced runs before any other thread sees the new state, and may read it
   */
  public void replaceWith(Path snapshotFiles, Runnable replaced) {
    database.replaceWith(
        snapshotFiles,
        () -> {
          cleaner.forget();
          counter.forget();
          pages.clear();
          readAhead.forget();
          replaced.run();
        });
    events.committed();
    reload();
  }

  /**
   * Rewrites the tables to drop deleted data. Any thread; blocks until done, or until the state is
   * replaced or closed. Fails, and writes nothing, when a second copy of the state does not fit on
   * the disk: the old tables stay until the new ones are written.
   *
   * @param usableBytes how many bytes may still be written to the disk
   */
  public void defragment(long usableBytes) {
    long neededBytes = sizeBytes();
    if (usableBytes <= neededBytes) {
      // Deleted data may be what fills the disk. The rest is written at most twice at a time.
      neededBytes = Math.min(neededBytes, 2 * liveBytes() + RocksSettings.MEMTABLE_BYTES);
    }
    if (usableBytes <= neededBytes) {
      throw new StateStoreException(
          database
              + ": rewriting the state may temporarily need "
              + neededBytes
              + " more bytes, but the disk has only "
              + usableBytes);
    }
    database.defragment();
  }

  /** Reads all rows, and returns their size. RocksDB's own estimate includes deleted rows. */
  private long liveBytes() {
    AtomicLong bytes = new AtomicLong();
    database.use(
        "cannot measure the state",
        db -> {
          try (ReadOptions scan = RocksSettings.scan();
              RowIterator rows = new RowIterator(db, scan, new byte[0], new byte[] {-1})) {
            for (; rows.isAtRow(); rows.next()) {
              bytes.addAndGet((long) rows.key().length + rows.valueBytes());
            }
          }
        });
    return bytes.get();
  }

  /**
   * Copies the state, to be closed by the caller. Any thread; blocks until done. Commits continue.
   *
   * @param clusterId the ID that follows from the token and the members of the cluster
   * @param servedClusterId the ID that clients see
   * @param usableBytes how many bytes may still be written to the disk
   */
  public StateCopy copy(long clusterId, long servedClusterId, long usableBytes) {
    long stateBytes = sizeBytes();
    if (usableBytes <= stateBytes) {
      throw new StateStoreException(
          database
              + ": copying the state may temporarily need "
              + stateBytes
              + " more bytes, but the disk has only "
              + usableBytes);
    }
    return BackupStateCopy.of(
        database, StateFiles.copy(dir, copies.incrementAndGet()), clusterId, servedClusterId);
  }

  /** Returns the size of the state on disk and in memtables, in bytes. Any thread. */
  public long sizeBytes() {
    return metric(EngineMetric.ROCKSDB_SST_BYTES) + metric(EngineMetric.ROCKSDB_MEMTABLE_BYTES);
  }

  /** Returns one of the metrics of RocksDB. Any thread. */
  public long metric(EngineMetric metric) {
    return switch (metric) {
      case ROCKSDB_MEMTABLE_BYTES -> database.property("cur-size-all-mem-tables");
      // Excludes obsolete tables that only an open iterator pins: they go when it closes.
      case ROCKSDB_SST_BYTES -> database.property("live-sst-files-size");
      case ROCKSDB_LIVE_DATA_BYTES -> database.property("estimate-live-data-size");
      case ROCKSDB_KEYS_ESTIMATE -> database.property("estimate-num-keys");
      case ROCKSDB_PENDING_COMPACTION_BYTES ->
          database.property("estimate-pending-compaction-bytes");
      case ROCKSDB_RUNNING_COMPACTIONS -> database.property("num-running-compactions");
      case ROCKSDB_RUNNING_FLUSHES -> database.property("num-running-flushes");
      case ROCKSDB_BACKGROUND_ERRORS -> database.property("background-errors");
      case ROCKSDB_BLOCK_CACHE_BYTES -> database.property("block-cache-usage");
      case ROCKSDB_OPEN_SNAPSHOTS -> database.property("num-snapshots");
      case ROCKSDB_SCRUBBED_REVISION -> compactor.purgedRevision();
      case ROCKSDB_SWEPT_KEYS -> cleaner.cleanedKeys();
      case ROCKSDB_UNSWEPT_LEASES -> cleaner.pendingLeases();
      default -> throw new IllegalArgumentException("not a metric of RocksDB: " + metric);
    };
  }

  /**
   * Closes the store. What RocksDB does not manage to flush is in the Raft log, so nothing is lost
   * either way.
   */
  @Override
  public void close() {
    compactor.close();
    database.close();
  }

  /** Reloads the values cached in memory. */
  private void reload() {
    database.use(
        "cannot open the state",
        db -> {
          byte[] value = db.get(StateCodec.appliedKey());
          long index = value == null ? 0 : StateCodec.appliedIndex(value);
          long term = value == null ? 0 : StateCodec.appliedTerm(value);
          if (value == null && !isEmpty(db)) {
            throw new DamagedValueException("records without an applied index");
          }
          appliedTerm = term;
          appliedIndex = index;
        });
    keys.reload();
    compactor.reload();
  }

  private static boolean isEmpty(RocksDB db) throws RocksDBException {
    try (RocksIterator iterator = db.newIterator()) {
      iterator.seekToFirst();
      iterator.status();
      return !iterator.isValid();
    }
  }
}
