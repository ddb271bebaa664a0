package io.leasehold.raft.storage.db;

import org.jspecify.annotations.Nullable;
import org.rocksdb.DBOptions;

/**
 * Decides whether RocksDB reserves blocks for the Raft log's files. On a nearly full ext4 disk, a
 * reservation takes all free blocks even if it fails, and the member cannot store its vote.
 *
 * <p>JRaft copies one set of options for all logs in the JVM. A log keeps the decision that held
 * when it was opened. Any thread.
 */
public final class LogPreallocation {
  private static final long MANIFEST_BYTES = 4L << 20;

  /** Room for the manifest, two write-ahead logs and the tables that they become. */
  public static final long FREE_BYTES_MIN = MANIFEST_BYTES + 4 * RocksSettings.MEMTABLE_BYTES;

  private static boolean isAllowed = true;

  /** Created on demand, because it needs the native library. */
  private static @Nullable DBOptions shared;

  private LogPreallocation() {}

  /** Returns the options to register with JRaft, which follow later decisions. */
  public static synchronized DBOptions sharedOptions() {
    if (shared == null) {
      shared = new DBOptions().setAllowFAllocate(isAllowed);
    }
    return shared;
  }

  /** Decides for the logs that are opened from now on. */
  public static synchronized void fitTo(long freeBytes) {
    isAllowed = freeBytes >= FREE_BYTES_MIN;
    if (shared != null) {
      shared.setAllowFAllocate(isAllowed);
    }
  }
}
