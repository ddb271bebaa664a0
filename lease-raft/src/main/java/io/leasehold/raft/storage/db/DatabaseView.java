package io.leasehold.raft.storage.db;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Runs short reads on the state database with consistent read options, and keeps it open meanwhile.
 */
public interface DatabaseView {
  /**
   * Runs a read that returns null if nothing is found. It holds the database open, so it must be
   * short.
   */
  <T> @Nullable T find(Finding<T> finding);

  /** Runs a read. It holds the database open, so it must be short. */
  default <T> T read(Reading<T> reading) {
    return Objects.requireNonNull(find(reading::of));
  }

  /** A read operation. */
  interface Reading<T> {
    T of(RocksDB db, ReadOptions readOptions) throws RocksDBException;
  }

  /** A lookup that may find nothing. */
  interface Finding<T> {
    @Nullable T of(RocksDB db, ReadOptions readOptions) throws RocksDBException;
  }
}
