package io.leasehold.raft.storage.db;

import io.leasehold.raft.memory.MemoryPlan;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.WriteOptions;

/**
 * Configures RocksDB for the replicated state, with bounded memory and strict checks of its files.
 * Owns native memory; closed after the database that uses it.
 */
public final class RocksSettings implements AutoCloseable {
  /** A third of a million writes; also about what a restart after a crash has to apply again. */
  public static final long MEMTABLE_BYTES = MemoryPlan.CURRENT.memtableBytes();

  /** A smaller memtable is not worth a file of its own. */
  public static final long IDLE_MEMTABLE_BYTES_MAX = 2L << 20;

  /**
   * With several threads, chance would decide which of several lost tables a refusal to start
   * names. RocksDB opens at most 16 tables at the start, so one thread is enough.
   */
  public static final int TABLE_OPENING_THREADS = 1;

  /**
   * For keys that are read, and the indexes and filters that lead to them; leases are in memory.
   */
  private static final long BLOCK_CACHE_BYTES = MemoryPlan.CURRENT.stateCacheBytes();

  /** In 99% of cases, looking up a key that is not in a table reads no block. */
  private static final double FILTER_BITS_PER_KEY = 10;

  /**
   * Indexes and filters are cached in partitions of this size, not per table, which may be
   * megabytes.
   */
  private static final long INDEX_PIECE_BYTES = 16L << 10;

  private static final int OPEN_FILES_MAX = 256;

  /** Flushes and compactions at once; the member shares its cores with the Raft log. */
  private static final int BACKGROUND_JOBS_MAX = 2;

  /** Background writes are handed to the disk in steps, so that the log's fsyncs do not wait. */
  private static final long BYTES_PER_SYNC = 1L << 20;

  private static final int INFO_LOGS_MAX = 3;
  private static final long INFO_LOG_BYTES_MAX = 1L << 20;
  private static final long SCAN_READAHEAD_BYTES = 2L << 20;

  private final LRUCache blockCache = new LRUCache(BLOCK_CACHE_BYTES);
  private final BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);
  private final Options options =
      new Options()
          .setParanoidChecks(true)
          .setForceConsistencyChecks(true)
          .setWriteBufferSize(MEMTABLE_BYTES)
          .setMaxWriteBufferNumber(MemoryPlan.MEMTABLES_MAX)
          .setMaxOpenFiles(OPEN_FILES_MAX)
          .setMaxFileOpeningThreads(TABLE_OPENING_THREADS)
          .setMaxBackgroundJobs(BACKGROUND_JOBS_MAX)
          .setBytesPerSync(BYTES_PER_SYNC)
          // On ext4, preallocating a manifest or a table can take the last free blocks.
          .setAllowFAllocate(false)
          // Records are a few bytes of random ID: compressing them gains little, and costs at
          // start.
          .setCompressionType(CompressionType.NO_COMPRESSION)
          .setKeepLogFileNum(INFO_LOGS_MAX)
          .setMaxLogFileSize(INFO_LOG_BYTES_MAX)
          .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
          .setStatsDumpPeriodSec(0)
          .setTableFormatConfig(
              new BlockBasedTableConfig()
                  .setBlockCache(blockCache)
                  .setFilterPolicy(filter)
                  .setIndexType(IndexType.kTwoLevelIndexSearch)
                  .setPartitionFilters(true)
                  .setMetadataBlockSize(INDEX_PIECE_BYTES)
                  .setCacheIndexAndFilterBlocks(true)
                  .setPinTopLevelIndexAndFilter(true)
                  .setPinL0FilterAndIndexBlocksInCache(true));
  private final WriteOptions writes = new WriteOptions().setDisableWAL(true);

  /** Low-priority writes, which yield when RocksDB falls behind with compactions. */
  private final WriteOptions backgroundWrites =
      new WriteOptions().setDisableWAL(true).setLowPri(true);

  Options options() {
    return options;
  }

  WriteOptions writes() {
    return writes;
  }

  WriteOptions backgroundWrites() {
    return backgroundWrites;
  }

  RocksSettings createIfMissing(boolean create) {
    options.setCreateIfMissing(create);
    return this;
  }

  RocksSettings compactInBackground(boolean compacts) {
    options.setDisableAutoCompactions(!compacts);
    return this;
  }

  /** Returns options for reading everything once; the caller closes them. */
  public static ReadOptions scan() {
    return new ReadOptions()
        .setVerifyChecksums(true)
        .setFillCache(false)
        .setReadaheadSize(SCAN_READAHEAD_BYTES);
  }

  @Override
  public void close() {
    writes.close();
    backgroundWrites.close();
    options.close();
    filter.close();
    blockCache.close();
  }
}
