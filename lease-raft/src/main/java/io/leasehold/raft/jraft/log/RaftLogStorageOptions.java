package io.leasehold.raft.jraft.log;

import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.raft.storage.db.LogPreallocation;
import io.leasehold.raft.storage.db.RocksDbLoader;
import io.leasehold.raft.storage.db.RocksSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.WALRecoveryMode;

/**
 * Sets the RocksDB options of the Raft log. JRaft keeps these options in a JVM-wide table, so they
 * are set once.
 *
 * <p>Corruption in the middle of the log is an error. Only a final record torn by a power loss is
 * dropped; it was never acknowledged. {@link WalFiles} checks for both before RocksDB reads the
 * log.
 */
public final class RaftLogStorageOptions {
  /** One unflushed configuration entry keeps all later write-ahead logs, up to this size. */
  private static final long WAL_BYTES_MAX = 2 * RocksSettings.MEMTABLE_BYTES;

  private static final int INFO_LOGS_MAX = 3;

  /**
   * The maximum number of open table files. Clients are rejected before they use these file
   * descriptors.
   */
  private static final int OPEN_FILES_MAX = 128;

  static {
    loadLibrary();
    StorageOptionsFactory.registerRocksDBOptions(
        RocksDBLogStorage.class,
        LogPreallocation.sharedOptions()
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            .setParanoidChecks(true)
            .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
            .setMaxOpenFiles(OPEN_FILES_MAX)
            .setMaxFileOpeningThreads(RocksSettings.TABLE_OPENING_THREADS)
            .setMaxTotalWalSize(WAL_BYTES_MAX)
            .setKeepLogFileNum(INFO_LOGS_MAX)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL));
    StorageOptionsFactory.registerRocksDBColumnFamilyOptions(
        RocksDBLogStorage.class,
        new ColumnFamilyOptions()
            .setWriteBufferSize(RocksSettings.MEMTABLE_BYTES)
            // Cutting the log deletes whole tables, except those on level 0.
            .setLevel0FileNumCompactionTrigger(1)
            .setTargetFileSizeBase(RocksSettings.MEMTABLE_BYTES)
            .setMaxWriteBufferNumber(MemoryPlan.MEMTABLES_MAX)
            .setForceConsistencyChecks(true));
    if (!MemoryPlan.CURRENT.hasLogCache()) {
      // JRaft copies these options without a cache, so it cannot be given a smaller one.
      StorageOptionsFactory.registerRocksDBTableFormatConfig(
          RocksDBLogStorage.class, new BlockBasedTableConfig().setNoBlockCache(true));
    }
  }

  private RaftLogStorageOptions() {}

  private static void loadLibrary() {
    try {
      RocksDbLoader.load();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ensures that the options are set. */
  public static void ensureSet() {
    // The static initialiser has run.
  }

  /** Returns a copy of the database's options, which the caller closes. */
  static DBOptions database() {
    return StorageOptionsFactory.getRocksDBOptions(null, RocksDBLogStorage.class);
  }

  /** Returns JRaft's column families: that of the configurations, and that of all entries. */
  static List<ColumnFamilyDescriptor> families(ColumnFamilyOptions options) {
    return List.of(
        new ColumnFamilyDescriptor("Configuration".getBytes(StandardCharsets.UTF_8), options),
        new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options));
  }
}
