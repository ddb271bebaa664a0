package io.leasehold.raft.storage.db;

import io.leasehold.core.state.StateStoreException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

/**
 * Reads the state database through a RocksDB snapshot, until the snapshot or the database is
 * closed.
 *
 * <p>Opened, read and closed by any thread, one at a time; only {@link Database} may close it while
 * a reader still holds it.
 */
public final class DatabaseSnapshot implements DatabaseView, AutoCloseable {
  /**
   * Identifies the contents of the database: snapshots of equal versions have the same rows.
   *
   * @param generation see {@link Database#generation}
   * @param sequence RocksDB's number of the last write
   */
  public record Version(int generation, long sequence) {}

  private final Database database;
  private final Version version;
  private final Snapshot snapshot;

  /** Null when this is closed. Set within the database's lock. */
  private volatile @Nullable ReadOptions readOptions;

  DatabaseSnapshot(Database database, RocksDB db) {
    this.database = database;
    this.snapshot = db.getSnapshot();
    this.version = new Version(database.generation(), snapshot.getSequenceNumber());
    this.readOptions = new ReadOptions().setSnapshot(snapshot);
  }

  public Version version() {
    return version;
  }

  @Override
  public <T> @Nullable T find(Finding<T> finding) {
    return database.ask(
        "cannot read the state",
        db -> {
          ReadOptions current = readOptions;
          if (current == null) {
            throw new StateStoreException(
                database
                    + ": this view of the state is no longer valid: the state was closed or replaced");
          }
          return finding.of(db, current);
        });
  }

  /** Called by the database only, with the lock that keeps it open. */
  void release(RocksDB db) {
    ReadOptions current = readOptions;
    if (current != null) {
      readOptions = null;
      current.close();
      db.releaseSnapshot(snapshot);
      snapshot.close();
    }
  }

  @Override
  public void close() {
    database.release(this);
  }
}
