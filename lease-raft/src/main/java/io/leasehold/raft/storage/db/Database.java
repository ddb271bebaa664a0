package io.leasehold.raft.storage.db;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.Exceptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.commons.io.file.PathUtils;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/**
 * Owns the RocksDB instance of the replicated state, and the write batch of the next commit.
 *
 * <p>Threads: the apply thread fills and commits the batch and replaces the database; any thread
 * reads, takes snapshots and checkpoints, or closes. Using a closed RocksDB crashes the process, so
 * callers share a lock that closing and replacing take exclusively.
 */
public final class Database implements DatabaseView, AutoCloseable {
  /**
   * How often to repeat cancelling a blocking defragmentation, in case it has only just started.
   */
  private static final long LOCK_MILLIS = 20;

  private final Path dir;
  private final RocksSettings settings;
  private final RowBatch batch = new RowBatch();

  /** Held while something is committed, or read and changed between two commits. */
  private final Object commits = new Object();

  /* Guarded by commits. */

  private final RowBatch betweenCommits = new RowBatch();

  /**
   * Increments with each new database. Changes only while none is in use, so read it while using
   * one.
   */
  private int generation;

  private final ReadOptions newest = new ReadOptions();
  private final Set<DatabaseSnapshot> snapshots = ConcurrentHashMap.newKeySet();
  private final ReadWriteLock use = new ReentrantReadWriteLock();
  private volatile @Nullable Defragmentation defragmentation;
  private @Nullable RocksDB db;
  private volatile @Nullable Thread writer;

  private Database(Path dir, RocksSettings settings, RocksDB db) {
    this.dir = dir;
    this.settings = settings;
    this.db = db;
  }

  /** An operation that runs while the database is held open. */
  public interface Action {
    void on(RocksDB db) throws RocksDBException;
  }

  /** A query that runs while the database is held open. */
  public interface Question<T> {
    @Nullable T on(RocksDB db) throws RocksDBException;
  }

  /**
   * Opens the database in a directory, or creates an empty one. Completes a replacement interrupted
   * by a crash.
   */
  public static Database open(Path dir) {
    return openDirectory(dir, /* compacts= */ true);
  }

  /** As {@link #open(Path)}, but RocksDB rewrites no tables in the background. */
  public static Database openWithoutCompactions(Path dir) {
    return openDirectory(dir, /* compacts= */ false);
  }

  private static Database openDirectory(Path dir, boolean compacts) {
    try {
      RocksDbLoader.load(dir);
    } catch (RuntimeException | IOException | UnsatisfiedLinkError e) {
      throw failure(dir, "cannot load RocksDB", e);
    }
    RocksSettings settings = new RocksSettings().compactInBackground(compacts);
    try {
      StateFiles.completeReplacement(dir);
      Files.createDirectories(dir);
      return new Database(dir, settings, open(dir, settings));
    } catch (RocksDBException | IOException e) {
      settings.close();
      throw failure(dir, "cannot open the state", e);
    }
  }

  /** Runs an operation; a failure is reported as a failure of {@code what}. Any thread. */
  public void use(String what, Action action) {
    ask(
        what,
        current -> {
          action.on(current);
          return null;
        });
  }

  /** Runs a query; a failure is reported as a failure of {@code what}. Any thread. */
  @CanIgnoreReturnValue
  public <T> @Nullable T ask(String what, Question<T> question) {
    use.readLock().lock();
    try {
      return question.on(requireOpen());
    } catch (RocksDBException e) {
      throw failure(dir, what, e);
    } catch (DamagedValueException e) {
      throw failure(dir, "the state is damaged", e);
    } finally {
      use.readLock().unlock();
    }
  }

  @Override
  public <T> @Nullable T find(Finding<T> finding) {
    return ask("cannot read the state", current -> finding.of(current, newest));
  }

  /** Returns the batch for the next commit, for adding rows. Apply thread. */
  public RowBatch batch() {
    requireWriter();
    use.readLock().lock();
    try {
      requireOpen();
      return batch;
    } finally {
      use.readLock().unlock();
    }
  }

  /**
   * Commits the batch atomically. Apply thread.
   *
   * @param written runs before anything else is committed
   */
  public void commit(Runnable written) {
    requireWriter();
    synchronized (commits) {
      use("cannot write the state", current -> write(current, batch));
      written.run();
    }
  }

  private void write(RocksDB current, RowBatch rows) throws RocksDBException {
    try (WriteBatch all = rows.toWriteBatch()) {
      current.write(settings.writes(), all);
    }
    rows.clear();
  }

  /** Returns the generation number of the current database. Call while using the database. */
  public int generation() {
    return generation;
  }

  /** A read-then-write operation that runs while commits are blocked. */
  public interface Change {
    /** Adds rows to a batch of its own, which is then written. */
    void on(RocksDB db, RowBatch rows) throws RocksDBException;

    /** The rows are written, and nothing was committed since. */
    void written();
  }

  /** Makes a change that depends on the committed state, blocking commits meanwhile. Any thread. */
  public void changeBetweenCommits(Change change) {
    synchronized (commits) {
      use(
          "cannot change the state",
          current -> {
            betweenCommits.clear();
            change.on(current, betweenCommits);
            if (!betweenCommits.isEmpty()) {
              write(current, betweenCommits);
            }
            change.written();
          });
    }
  }

  /** Writes immediately, outside the batch. Any thread. */
  public void writeInBackground(WriteBatch changes) {
    use("cannot write the state", current -> current.write(settings.backgroundWrites(), changes));
  }

  /** Returns the database as of now, to be read until it is closed. Any thread. */
  public DatabaseSnapshot snapshot() {
    use.readLock().lock();
    try {
      DatabaseSnapshot snapshot = new DatabaseSnapshot(this, requireOpen());
      snapshots.add(snapshot);
      return snapshot;
    } finally {
      use.readLock().unlock();
    }
  }

  /** Releases a snapshot, unless its database is gone. */
  void release(DatabaseSnapshot snapshot) {
    use.readLock().lock();
    try {
      RocksDB current = db;
      if (current != null && snapshots.remove(snapshot)) {
        snapshot.release(current);
      }
    } finally {
      use.readLock().unlock();
    }
  }

  /**
   * Writes a copy of the database into {@code target}, which must not exist, and syncs it. Any
   * thread; commits continue meanwhile.
   */
  public void checkpoint(Path target) {
    use.readLock().lock();
    try (Checkpoint checkpoint = Checkpoint.create(requireOpen())) {
      checkpoint.createCheckpoint(target.toString());
      StateFiles.syncTree(target);
    } catch (RocksDBException | IOException e) {
      throw failure(target, "cannot write a snapshot of the state", e);
    } finally {
      use.readLock().unlock();
    }
  }

  /** Starts to write what is committed to disk, without waiting for it. Any thread. */
  public void flushSoon() {
    try (FlushOptions options =
        new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
      ask(
          "cannot flush the state",
          current -> {
            current.flush(options);
            return true;
          });
    }
  }

  /**
   * Blocks until the compactions that are scheduled have ended, and the output of failed ones is
   * deleted. Does not wait for compactions that follow from them. Any thread.
   */
  public void awaitCompactions() {
    use(
        "cannot wait for the compactions of the state",
        current -> {
          current.pauseBackgroundWork();
          current.continueBackgroundWork();
        });
  }

  /** Deletes a copy that {@link #checkpoint} wrote. Any thread. */
  public static void deleteCheckpoint(Path target) {
    try {
      PathUtils.delete(target);
    } catch (IOException e) {
      throw failure(target, "cannot delete a snapshot of the state", e);
    }
  }

  /**
   * Replaces this database with the one in {@code files}, which is not modified, and discards the
   * batch. A crash leaves either the old or the new database. After a failure none is open. Apply
   * thread.
   *
   * @param replaced runs before any other thread sees the new database
   */
  public void replaceWith(Path files, Runnable replaced) {
    requireWriter();
    try {
      // Before the lock: this reads everything, and metrics readers need not wait for it.
      StateFiles.prepareReplacement(dir, files);
      verify(StateFiles.incoming(dir));
    } catch (RocksDBException | IOException e) {
      throw failure(dir, "cannot put the snapshot " + files + " in place", e);
    }
    synchronized (commits) {
      lockAlone();
      try {
        RocksDB current = requireOpen();
        batch.clear();
        closeDatabase(current);
        StateFiles.replace(dir);
        db = open(dir, settings);
        generation++;
        replaced.run();
      } catch (RocksDBException | IOException e) {
        throw failure(dir, "cannot put the snapshot " + files + " in place", e);
      } finally {
        use.writeLock().unlock();
      }
    }
  }

  /**
   * Rewrites all tables to drop deleted data. Any thread; one at a time. Ends early when something
   * waits to close or replace the database.
   */
  public synchronized void defragment() {
    use(
        "cannot defragment the state",
        current -> {
          try (Defragmentation running = new Defragmentation()) {
            defragmentation = running;
            running.run(current);
          } finally {
            defragmentation = null;
          }
        });
  }

  /** Takes the lock exclusively, cancelling work that could take minutes. */
  private void lockAlone() {
    boolean isInterrupted = false;
    for (; ; ) {
      Defragmentation running = defragmentation;
      if (running != null) {
        running.cancel();
      }
      try {
        if (use.writeLock().tryLock(LOCK_MILLIS, TimeUnit.MILLISECONDS)) {
          break;
        }
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns a numeric property of RocksDB; 0 when closed. Any thread. */
  public long property(String name) {
    use.readLock().lock();
    try {
      RocksDB current = db;
      return current == null ? 0 : current.getLongProperty("rocksdb." + name);
    } catch (RocksDBException e) {
      throw failure(dir, "cannot read the statistics of the state", e);
    } finally {
      use.readLock().unlock();
    }
  }

  /**
   * Closes the database. What RocksDB does not manage to flush is in the Raft log, so nothing is
   * lost either way.
   */
  @Override
  public void close() {
    lockAlone();
    try {
      RocksDB current = db;
      if (current != null) {
        closeDatabase(current);
      }
      // Both may be closed twice.
      newest.close();
      settings.close();
    } finally {
      use.writeLock().unlock();
    }
  }

  /** Also releases its snapshots, since their owners would release them too late. */
  private void closeDatabase(RocksDB current) {
    db = null;
    for (DatabaseSnapshot snapshot : snapshots) {
      snapshot.release(current);
    }
    snapshots.clear();
    current.close();
  }

  /** Creates a missing database, unless table files show that one existed. */
  private static RocksDB open(Path dir, RocksSettings settings)
      throws RocksDBException, IOException {
    settings.createIfMissing(!StateFiles.holdsTables(dir));
    return RocksDB.open(settings.options(), dir.toString());
  }

  /** Reads everything once, so that a damaged snapshot is found while the old state is there. */
  public static void verify(Path files) throws RocksDBException {
    try (RocksSettings settings = new RocksSettings().createIfMissing(false);
        RocksDB candidate = RocksDB.openReadOnly(settings.options(), files.toString())) {
      candidate.verifyChecksum();
    }
  }

  private void requireWriter() {
    Thread current = Thread.currentThread();
    Thread known = writer;
    if (known == null) {
      writer = current;
    } else if (!known.equals(current)) {
      throw new IllegalStateException(
          dir + ": written by " + known.getName() + " and by " + current.getName());
    }
  }

  private RocksDB requireOpen() {
    RocksDB current = db;
    if (current == null) {
      throw new StateStoreException(dir + ": the state is closed");
    }
    return current;
  }

  /** Returns whether an error shows lost or damaged files, unlike a full disk or denied access. */
  public static boolean isDamage(@Nullable Throwable error) {
    if (!(error instanceof RocksDBException failure)) {
      return error instanceof DamagedValueException;
    }
    String message = Exceptions.message(failure);
    if (message.contains("Permission denied")) {
      return false; // RocksDB reports a table that it may not open as a corruption
    }
    return failure.getStatus() == null
        || failure.getStatus().getCode() != Status.Code.IOError
        || message.contains("No such file");
  }

  /** Returns a one-line exception for a failed operation. */
  private static StateStoreException failure(Path path, String what, Throwable cause) {
    return new StateStoreException(path + ": " + what + ": " + reason(cause), cause);
  }

  /** Returns an error in one line, without RocksDB's guess that the manifest is at fault. */
  public static String reason(Throwable error) {
    return Exceptions.message(error)
        .replaceAll("\\s*\\R\\s*", " ")
        .replaceFirst("(\\.sst.*) The file .* may be corrupted\\.", "$1")
        .replaceFirst("[.\\s]+$", "");
  }

  @Override
  public String toString() {
    return dir.toString();
  }
}
