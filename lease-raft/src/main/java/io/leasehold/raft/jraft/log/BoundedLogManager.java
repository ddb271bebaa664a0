package io.leasehold.raft.jraft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.LogManager.NewLogCallback;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.SegmentList;
import io.leasehold.raft.jraft.internals.JraftInternals;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes what JRaft's log manager keeps: entries that are on disk may leave memory before they are
 * applied, and the member decides when the log is cut. Any thread.
 *
 * <p>JRaft cuts the log whenever it learns of a snapshot. So it learns of this member's own
 * snapshots only through {@link #cutAt}. Until then the log still holds everything that JRaft would
 * take from such a snapshot: its term and its configuration.
 */
public final class BoundedLogManager extends LogManagerImpl {
  /** Bounds the list of snapshots when they are very frequent. */
  private static final int CUTS_MAX = 1024;

  private final RaftLogStorage storage;
  private final LongSupplier committedIndex;
  private final NewEntryWaiters replicators;
  private final Lock memoryLock = (Lock) JraftInternals.LOG_WRITE_LOCK.get(this);

  @SuppressWarnings("unchecked") // the type of JRaft's field
  private final SegmentList<LogEntry> inMemory =
      (SegmentList<LogEntry>) JraftInternals.LOG_IN_MEMORY.get(this);

  /** JRaft reports a damaged log if an entry is cut off while a replicator reads it from disk. */
  private final ReadWriteLock cutting = new ReentrantReadWriteLock();

  /** The snapshots at which the log has not been cut yet, by index. */
  private final NavigableMap<Long, SnapshotMeta> cuts = new TreeMap<>();

  private final AtomicLong appliedIndex = new AtomicLong();
  private final AtomicLong snapshotIndex = new AtomicLong();

  /**
   * @param storage the storage with which this manager will be initialised
   * @param sender the event loop that sends entries to followers
   */
  public BoundedLogManager(RaftLogStorage storage, LongSupplier committedIndex, Executor sender) {
    this.storage = storage;
    this.committedIndex = committedIndex;
    this.replicators = new NewEntryWaiters(sender);
  }

  @Override
  public void appendEntries(List<LogEntry> entries, StableClosure done) {
    super.appendEntries(entries, done);
    replicators.resumeAll();
  }

  /** Adds the waiter before it reads the index, so that it cannot miss a concurrent append. */
  @Override
  public long wait(long expectedLastIndex, NewLogCallback callback, Object argument) {
    long id = replicators.add(callback, argument);
    if (getLastLogIndex() != expectedLastIndex) {
      replicators.resume(id);
    }
    return id;
  }

  @Override
  public boolean removeWaiter(long id) {
    return replicators.remove(id);
  }

  /**
   * Makes room unless applying will do so. A new leader commits nothing until a follower has its
   * whole log, however long that is. A member that applies too slowly still refuses entries, which
   * bounds its log on disk.
   */
  @Override
  public boolean hasAvailableCapacityToAppendEntries(int entries) {
    if (super.hasAvailableCapacityToAppendEntries(entries)) {
      return true;
    }
    if (appliedIndex.get() >= committedIndex.getAsLong()) {
      dropWrittenEntries();
    }
    return super.hasAvailableCapacityToAppendEntries(entries);
  }

  /**
   * Drops the entries that JRaft can read back (S9, S10). After a conflict, memory has the new
   * entries before the disk has, so neither an index nor a term proves that an entry is written.
   * Only the very object does. If it is still in memory, no earlier entry was replaced either.
   */
  @SuppressWarnings("ReferenceEquality")
  private void dropWrittenEntries() {
    LogEntry written = storage.lastWritten();
    if (written == null) {
      return;
    }
    memoryLock.lock();
    try {
      long index = written.getId().getIndex();
      if (getEntryFromMemory(index) == written) {
        inMemory.removeFromFirstWhen(entry -> entry.getId().getIndex() <= index);
      }
    } finally {
      memoryLock.unlock();
    }
  }

  @Override
  public void setAppliedId(LogId applied) {
    appliedIndex.accumulateAndGet(applied.getIndex(), Math::max);
    super.setAppliedId(applied);
  }

  @Override
  public @Nullable LogEntry getEntry(long index) {
    cutting.readLock().lock();
    try {
      return super.getEntry(index);
    } finally {
      cutting.readLock().unlock();
    }
  }

  @Override
  public synchronized void setSnapshot(SnapshotMeta meta) {
    long index = meta.getLastIncludedIndex();
    boolean isLoaded = index > appliedIndex.getAndAccumulate(index, Math::max);
    if (isLoaded) {
      cuts.clear();
      super.setSnapshot(meta);
    } else if (cuts.size() == CUTS_MAX) {
      cuts.pollLastEntry();
    }
    if (index >= getFirstLogIndex()) {
      cuts.put(index, meta);
    }
    snapshotIndex.accumulateAndGet(index, Math::max);
  }

  /** Returns the index of the newest snapshot; 0 if there is none. */
  public long snapshotIndex() {
    return snapshotIndex.get();
  }

  public LogSizes sizes() {
    return storage.sizes();
  }

  /** Returns the indexes at which the log can be cut, in ascending order. */
  public synchronized List<Long> possibleCuts() {
    return List.copyOf(cuts.keySet());
  }

  /** Deletes the entries up to one of the {@link #possibleCuts}; does nothing for another index. */
  public synchronized void cutAt(long index) {
    SnapshotMeta meta = cuts.get(index);
    if (meta == null) {
      return;
    }
    cuts.headMap(index, true).clear();
    cutting.writeLock().lock();
    try {
      super.setSnapshot(meta);
      clearBufferedLogs();
    } finally {
      cutting.writeLock().unlock();
    }
  }
}
