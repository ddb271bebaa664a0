package io.leasehold.raft.jraft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.sun.jna.Function;
import com.sun.jna.NativeLibrary;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.cluster.FileLoss;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.DataDirectoryException;
import io.leasehold.raft.jraft.internals.JraftInternals;
import io.leasehold.raft.storage.db.RocksSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;

class RaftLogStorageTest {
  private static final long CLUSTER = 5;
  private static final long SNAPSHOT = 40;

  @TempDir Path root;

  @BeforeAll
  static void setOptions() {
    RaftLogStorageOptions.ensureSet();
  }

  @Test
  void memberKilledWhileItsLogWasResetStartsWithTheSnapshot() throws Exception {
    killWhileResetting(SNAPSHOT);
    try (DataDirectory directory = open()) {
      RaftLogStorage storage = opened(directory);
      assertThat(storage.getLastLogIndex()).isZero();
      assertThat(storage.appendEntries(List.of(entry(SNAPSHOT + 1)))).isEqualTo(1);
      storage.shutdown();
    }
    // What was appended since stays: the reset is over.
    try (DataDirectory directory = open()) {
      RaftLogStorage storage = opened(directory);
      assertThat(storage.getLastLogIndex()).isEqualTo(SNAPSHOT + 1);
      storage.shutdown();
    }
  }

  @Test
  void memberWithoutALogOrACoveringSnapshotIsRejected() throws Exception {
    killWhileResetting(SNAPSHOT - 1);
    assertThatThrownBy(this::open)
        .isInstanceOf(DataDirectoryException.class)
        .hasMessageContaining("no longer has the Raft log");
  }

  @Test
  void logIsKeptAfterACompletedReset() throws Exception {
    try (DataDirectory directory = member(SNAPSHOT)) {
      RaftLogStorage storage = opened(directory);
      assertThat(storage.reset(SNAPSHOT + 1)).isTrue();
      assertThat(storage.appendEntries(List.of(entry(SNAPSHOT + 2)))).isEqualTo(1);
      storage.shutdown();
      storage = opened(directory);
      assertThat(storage.getLastLogIndex()).isEqualTo(SNAPSHOT + 2);
      storage.shutdown();
    }
  }

  @Test
  void largeMemtableIsFlushedAndAClosedLogIsLeftAlone() throws Exception {
    try (DataDirectory directory = member(SNAPSHOT)) {
      RaftLogStorage storage = opened(directory);
      LogEntry large = entry(1);
      large.setData(ByteBuffer.allocate(3 << 20));
      assertThat(storage.appendEntries(List.of(large, entry(2)))).isEqualTo(2);
      storage.flushLargeMemtable();
      await().until(() -> String.join(" ", directory.raftLog().toFile().list()).contains(".sst"));
      assertThat(storage.getEntry(1).getData().remaining()).isEqualTo(3 << 20);
      storage.shutdown();
      storage.flushLargeMemtable();
    }
  }

  @ParameterizedTest
  @CsvSource({WalFiles.APPENDS_PER_CHECK + ", 10", "30, 100000"})
  void eachNewWalIsPreallocatedUntilTheLogIsClosed(int appends, int bytes) throws Exception {
    try (DataDirectory directory = member(SNAPSHOT)) {
      RaftLogStorage storage = opened(directory);
      storage.appendEntries(List.of(entry(1)));
      Path first = newestWal(directory.raftLog());
      assertThat(first).hasSize(RocksSettings.MEMTABLE_BYTES);

      storage.appendEntries(List.of(entry(2, 3 << 20)));
      storage.flushLargeMemtable();
      for (int i = 0; i < appends; i++) {
        storage.appendEntries(List.of(entry(3 + i, bytes)));
      }
      Path second = newestWal(directory.raftLog());
      assertThat(second).isNotEqualTo(first).hasSize(RocksSettings.MEMTABLE_BYTES);

      storage.shutdown();
      assertThat(Files.size(second)).isLessThan((long) appends * bytes + WalBlock.BYTES);
      assertThat(directory.raftLog().resolve("PREALLOCATED")).doesNotExist();
    }
  }

  @Test
  void logWorksWithoutPreallocationIfTheMarkerCannotBeWritten() throws Exception {
    try (DataDirectory directory = member(SNAPSHOT)) {
      Files.createDirectory(directory.raftLog().resolve("PREALLOCATED"));
      RaftLogStorage storage = opened(directory);
      assertThat(storage.appendEntries(List.of(entry(1)))).isEqualTo(1);
      assertThat(Files.size(newestWal(directory.raftLog()))).isLessThan(WalBlock.BYTES);
      storage.shutdown();
    }
  }

  @Test
  void tornWriteIsDroppedAndTheLogContinues() throws Exception {
    try (DataDirectory directory = member(SNAPSHOT)) {
      crashAndZeroSector(directory, 4096);
      RaftLogStorage storage = opened(directory);
      assertThat(storage.getLastLogIndex()).isEqualTo(1);
      storage.appendEntries(List.of(entry(2)));
      storage.shutdown();
      storage = opened(directory);
      assertThat(storage.getEntry(2).getData()).isEqualTo(entry(2).getData());
      storage.shutdown();
    }
  }

  @ParameterizedTest
  @CsvSource({"DELETED, 0", "DELETED, 200", "EMPTIED, 0", "EMPTIED, 200", "HALVED, 1"})
  void lostWalIsReplacedWhileTheLogIsOpen(FileLoss loss, int laterAppends) throws Exception {
    try (DataDirectory directory = member(SNAPSHOT)) {
      RaftLogStorage storage = opened(directory);
      storage.appendEntries(List.of(configuration(1), entry(2)));
      storage.replaceLostWal();
      loss.hitLogFiles(directory.raftLog());
      for (int i = 0; i < laterAppends; i++) {
        storage.appendEntries(List.of(entry(3 + i)));
      }

      storage.replaceLostWal();
      // The new WAL is still empty, and so are the memtables.
      Files.delete(newestWal(directory.raftLog()));
      storage.replaceLostWal();
      storage.appendEntries(List.of(entry(3 + laterAppends)));
      storage.shutdown();

      try (StoredLog log = StoredLog.open(directory.raftLog())) {
        assertThat(log.firstGapAfter(0)).isZero();
        assertThat(log.lastIndex()).isEqualTo(3 + laterAppends);
      }
    }
  }

  @Test
  void walThatIsDeletedJustBeforeACleanStopIsReplaced() throws Exception {
    try (DataDirectory directory = member(SNAPSHOT)) {
      RaftLogStorage storage = opened(directory);
      storage.appendEntries(List.of(entry(1)));
      FileLoss.DELETED.hitLogFiles(directory.raftLog());
      storage.shutdown();

      try (StoredLog log = StoredLog.openReadOnly(directory.raftLog())) {
        assertThat(log.lastIndex()).isEqualTo(1);
      }
    }
  }

  @Test
  void walsThatRocksDbSwitchesAndDeletesAreNotLost() throws Exception {
    try (DataDirectory directory = member(SNAPSHOT)) {
      RaftLogStorage storage = opened(directory);
      RocksDB db = (RocksDB) JraftInternals.STORAGE_DATABASE.get(storage);
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(
              () -> {
                for (int index = 1; index <= 100; index++) {
                  storage.appendEntries(
                      List.of(index % 50 == 1 ? configuration(index) : entry(index, 1 << 20)));
                  storage.flushLargeMemtable();
                }
              });
      while (!writer.isDone()) {
        storage.replaceLostWal();
      }

      // Each replacement would have added a write.
      assertThat(db.getLatestSequenceNumber()).isEqualTo(102);
      storage.shutdown();
    }
  }

  @Test
  void olderWalWithTheOnlyCopyOfAConfigurationLeavesAGap() throws Exception {
    try (DataDirectory directory = member(SNAPSHOT)) {
      RaftLogStorage storage = opened(directory);
      storage.appendEntries(List.of(entry(1), configuration(2), entry(3)));
      Path older = newestWal(directory.raftLog());
      try (FlushOptions options = new FlushOptions()) {
        ((RocksDB) JraftInternals.STORAGE_DATABASE.get(storage)).flush(options);
      }
      storage.appendEntries(List.of(entry(4)));
      storage.shutdown();
      Files.delete(older);

      try (StoredLog log = StoredLog.openReadOnly(directory.raftLog())) {
        assertThat(log.firstGapAfter(0)).isEqualTo(2);
        assertThat(log.firstGapAfter(2)).isZero();
      }
    }
  }

  @Test
  void entriesThatRaftDropsNoLongerCountAsSynced() throws Exception {
    try (DataDirectory directory = member(SNAPSHOT)) {
      RaftLogStorage storage = opened(directory);
      storage.appendEntries(List.of(entry(1), entry(2), entry(3)));
      assertThat(directory.syncedPosition().get()).isEqualTo(new LogPosition(1, 3));
      storage.truncateSuffix(2);
      assertThat(directory.syncedPosition().get()).isEqualTo(new LogPosition(1, 2));
      storage.reset(SNAPSHOT + 1);
      assertThat(directory.syncedPosition().get()).isEqualTo(LogPosition.NONE);
      storage.shutdown();
    }
  }

  @Test
  void tornWriteIsDroppedOffline() throws Exception {
    try (DataDirectory directory = member(SNAPSHOT)) {
      crashAndZeroSector(directory, 4096);
      try (StoredLog log = StoredLog.open(directory.raftLog())) {
        assertThat(log.lastIndex()).isEqualTo(1);
      }
    }
  }

  @Test
  void zeroedHeaderThatRocksDbWouldSkipIsReported() throws Exception {
    StorageFault fault = new StorageFault(root);
    try (DataDirectory directory = member(SNAPSHOT)) {
      crashAndZeroSector(directory, 0);
      assertThat(storage(directory, fault).init(options())).isFalse();
    }
    assertThat(fault.describe("no reason", "")).contains(".log: corruption at byte 0");
  }

  /** Leaves the files of a running log with entries of 1,000 and 10,000 bytes. */
  private void crashAndZeroSector(DataDirectory directory, long position) throws IOException {
    RaftLogStorage storage = opened(directory);
    storage.appendEntries(List.of(entry(1, 1000)));
    storage.appendEntries(List.of(entry(2, 10_000)));
    Path copy = root.resolve("copy");
    FileUtils.copyDirectory(directory.raftLog().toFile(), copy.toFile());
    storage.shutdown();
    try (RandomAccessFile wal = new RandomAccessFile(newestWal(copy).toFile(), "rw")) {
      wal.seek(position);
      wal.write(new byte[512]);
    }
    FileUtils.deleteDirectory(directory.raftLog().toFile());
    Files.move(copy, directory.raftLog());
  }

  private static Path newestWal(Path log) {
    String[] names = log.toFile().list((folder, name) -> name.endsWith(".log"));
    return log.resolve(Arrays.stream(names).max(String::compareTo).orElseThrow());
  }

  @Test
  void lastEntryComesFromMemoryOnlyWhileItIsInTheLog() throws Exception {
    try (DataDirectory directory = member(SNAPSHOT)) {
      RaftLogStorage storage = opened(directory);
      storage.appendEntries(List.of(entry(1), entry(2)));
      assertThat(storage.getEntry(2)).isSameAs(storage.getEntry(2));
      assertThat(storage.getEntry(2).getData()).isEqualTo(entry(2).getData());
      assertThat(storage.getEntry(1).getId()).isEqualTo(entry(1).getId());

      storage.truncateSuffix(1);
      assertThat(storage.getEntry(2)).isNull();

      LogEntry ofLaterTerm = entry(2);
      ofLaterTerm.setId(new LogId(2, 5));
      storage.appendEntries(List.of(ofLaterTerm));
      assertThat(storage.getTerm(2)).isEqualTo(5);

      storage.truncatePrefix(3);
      assertThat(storage.getEntry(2)).isNull();

      storage.appendEntries(List.of(entry(3)));
      storage.reset(SNAPSHOT + 1);
      assertThat(storage.getEntry(3)).isNull();
      storage.shutdown();
    }
  }

  @Test
  void failedWriteReportsTheOperatingSystemsError() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Writer.class.getName(),
                root.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).isZero();
    assertThat(output).contains(root.resolve("n1").toString(), "raft/log/", "File too large");
  }

  /** Appends to a log in a process that may not write large files, until that fails. */
  static final class Writer {
    private static final int ENTRIES_MAX = 100;

    /** The same number on Linux and macOS. */
    private static final int RLIMIT_FSIZE = 1;

    private Writer() {}

    public static void main(String[] arguments) throws Exception {
      Path root = Path.of(arguments[0]);
      RaftLogStorageOptions.ensureSet();
      StorageFault fault = new StorageFault(root);
      try (DataDirectory directory =
          DataDirectory.open(root.resolve("n1"), "n1", CLUSTER, () -> 7)) {
        directory.establish();
        RaftLogStorage storage = storage(directory, fault);
        assertThat(storage.init(options())).isTrue();
        long[] limits = {1_000_000, 1_000_000};
        Function setrlimit = NativeLibrary.getProcess().getFunction("setrlimit");
        assertThat(setrlimit.invokeInt(new Object[] {RLIMIT_FSIZE, limits})).isZero();
        for (int index = 1; index <= ENTRIES_MAX; index++) {
          LogEntry entry = entry(index);
          entry.setData(ByteBuffer.wrap(new byte[100_000]));
          if (storage.appendEntries(List.of(entry)) == 0) {
            break;
          }
        }
        System.out.println(fault.describe("no reason", ""));
        Runtime.getRuntime().halt(0);
      }
    }
  }

  @Test
  void failedOpenReportsRocksDbsError() throws Exception {
    StorageFault fault = new StorageFault(root);
    try (DataDirectory directory = member(SNAPSHOT)) {
      opened(directory).shutdown();
      Path current = directory.raftLog().resolve("CURRENT");
      Files.writeString(current, "MANIFEST-777777\n");
      RaftLogStorage storage = storage(directory, fault);
      assertThat(storage.init(options())).isFalse();
    }
    assertThat(fault.describe("no reason", "")).contains("MANIFEST-777777", "No such file");
  }

  /** Leaves the directory as it is between the end of the old log and the beginning of the new. */
  private void killWhileResetting(long snapshotIndex) throws Exception {
    try (DataDirectory directory = member(snapshotIndex)) {
      RaftLogStorage storage =
          new RaftLogStorage(directory, new RaftOptions(), new StorageFault(root)) {
            @Override
            protected void onReset(long nextLogIndex) {
              throw new IllegalStateException("killed");
            }
          };
      assertThat(storage.init(options())).isTrue();
      assertThat(storage.appendEntries(List.of(entry(1), entry(2)))).isEqualTo(2);
      assertThatThrownBy(() -> storage.reset(SNAPSHOT + 1)).hasMessage("killed");
      assertThat(directory.raftLog().resolve("CURRENT")).doesNotExist();
    }
  }

  /** Returns the directory of a member that has voted and has a snapshot. */
  private DataDirectory member(long snapshotIndex) throws DataDirectoryException, IOException {
    DataDirectory directory = open();
    directory.establish();
    directory.markStarted();
    Files.writeString(directory.raftMeta().resolve("raft_meta"), "term and vote");
    Files.createDirectories(directory.raftSnapshot().resolve("snapshot_" + snapshotIndex));
    return directory;
  }

  private DataDirectory open() throws DataDirectoryException {
    return DataDirectory.open(root.resolve("n1"), "n1", CLUSTER, () -> 7);
  }

  private static RaftLogStorage opened(DataDirectory directory) {
    RaftLogStorage storage = storage(directory, new StorageFault(directory.root()));
    assertThat(storage.init(options())).isTrue();
    return storage;
  }

  private static RaftLogStorage storage(DataDirectory directory, StorageFault fault) {
    return new RaftLogStorage(directory, new RaftOptions(), fault);
  }

  private static LogStorageOptions options() {
    LogStorageOptions options = new LogStorageOptions();
    options.setGroupId("test");
    options.setConfigurationManager(new ConfigurationManager());
    options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
    return options;
  }

  private static LogEntry configuration(long index) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
    entry.setId(new LogId(index, 1));
    entry.setPeers(List.of(new PeerId("n1", 1)));
    return entry;
  }

  private static LogEntry entry(long index, int bytes) {
    LogEntry entry = entry(index);
    entry.setData(ByteBuffer.wrap("v".repeat(bytes).getBytes(StandardCharsets.UTF_8)));
    return entry;
  }

  private static LogEntry entry(long index) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    entry.setId(new LogId(index, 1));
    entry.setData(ByteBuffer.wrap(new byte[] {1}));
    return entry;
  }
}
