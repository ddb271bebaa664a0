package io.leasehold.raft.jraft.log;

import static io.leasehold.raft.cluster.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.NodeMetrics;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.LogManagerOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.LogManager.NewLogCallback;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.DataDirectoryException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests JRaft's log manager with our changes, on a real log whose disk can pause. */
class BoundedLogManagerTest {
  private static final int ENTRY_BYTES = 100_000;
  private static final int ENTRIES_IN_MEMORY = 4;

  @TempDir Path root;
  private DataDirectory directory;
  private RaftLogStorage storage;
  private BoundedLogManager log;
  private volatile CompletableFuture<Boolean> disk = CompletableFuture.completedFuture(true);
  private long committed;
  private final List<Runnable> sender = new ArrayList<>();

  @BeforeEach
  void open() throws DataDirectoryException {
    RaftLogStorageOptions.ensureSet();
    directory = DataDirectory.open(root, "n1", 1, () -> 7);
    directory.establish();
    RaftOptions raft = new RaftOptions();
    raft.setMaxLogsInMemoryBytes((long) ENTRIES_IN_MEMORY * ENTRY_BYTES);
    storage =
        new RaftLogStorage(directory, raft, new StorageFault(root)) {
          @Override
          protected void onSync() {
            resultOf(disk);
          }

          @Override
          protected void onTruncateSuffix(long lastIndexKept) {
            resultOf(disk);
          }
        };
    log = new BoundedLogManager(storage, () -> committed, sender::add);
    LogManagerOptions options = new LogManagerOptions();
    options.setGroupId("test");
    options.setLogStorage(storage);
    options.setConfigurationManager(new ConfigurationManager());
    options.setNodeMetrics(new NodeMetrics(false));
    options.setRaftOptions(raft);
    assertThat(log.init(options)).isTrue();
  }

  @AfterEach
  void close() throws InterruptedException {
    disk.complete(true);
    log.shutdown();
    log.join();
    storage.shutdown();
    directory.close();
  }

  @Test
  void uncommittedEntriesBeyondTheMemoryLimitAreAcceptedAndReadBack() {
    for (int index = 1; index <= 30; index++) {
      assertThat(hasRoom()).isTrue();
      resultOf(append(index, index, 1));
    }
    assertEntries(1, 30, 1);
  }

  @Test
  void memberThatAppliesSlowlyRefusesEntriesUntilItHasAppliedWhatIsCommitted() {
    resultOf(append(1, 10, 1));
    committed = 2;
    assertThat(hasRoom()).isFalse();

    log.setAppliedId(new LogId(2, 1));

    assertThat(hasRoom()).isTrue();
  }

  @Test
  void waitingReplicatorsResumeOnceOnTheSenderBeforeTheEntryIsOnDisk() {
    List<String> resumed = new ArrayList<>();
    NewLogCallback callback = (name, error) -> resumed.add(name + " " + error);
    resultOf(append(1, 1, 1));
    log.wait(1, callback, "current");
    assertThat(log.removeWaiter(log.wait(1, callback, "removed"))).isTrue();
    log.wait(0, callback, "behind");
    assertThat(sender).hasSize(1);

    disk = new CompletableFuture<>();
    var unused = append(2, 2, 1);
    unused = append(3, 3, 1);

    assertThat(resumed).isEmpty();
    sender.forEach(Runnable::run);
    assertThat(resumed).containsExactly("behind 0", "current 0");
  }

  @Test
  void unwrittenEntriesStayInMemory() {
    resultOf(append(1, 3, 1));
    disk = new CompletableFuture<>();
    var unused = append(4, 10, 1);

    assertThat(hasRoom()).isFalse();
    assertEntries(1, 10, 1);
  }

  /** The suffix that replaces entries 3 to 10 is shorter, as long, or longer. */
  @ParameterizedTest
  @ValueSource(ints = {8, 10, 12})
  void conflictingSuffixOfALowerTermStaysInMemoryWhileTheDiskPauses(int last) {
    resultOf(append(1, 2, 1));
    resultOf(append(3, 10, 3));
    disk = new CompletableFuture<>();

    CompletableFuture<Status> replaced = append(3, last, 2);

    assertThat(hasRoom()).isFalse();
    assertThat(storage.getTerm(3)).isEqualTo(3);
    assertEntries(3, last, 2);

    disk.complete(true);
    assertThat(resultOf(replaced).isOk()).isTrue();
    assertThat(hasRoom()).isTrue();
    assertEntries(1, 2, 1);
    assertEntries(3, last, 2);
  }

  @Test
  void entriesThatHaveLeftMemoryCanStillBeReplaced() {
    resultOf(append(1, 10, 1));
    assertThat(hasRoom()).isTrue();

    resultOf(append(5, 6, 2));

    assertThat(log.getLastLogId(true)).isEqualTo(new LogId(6, 2));
    assertEntries(1, 4, 1);
    assertEntries(5, 6, 2);
  }

  @Test
  void ownSnapshotsCutTheLogOnlyOnRequest() {
    for (int last = 10; last <= 30; last += 10) {
      resultOf(append(last - 9, last, 1));
      log.setAppliedId(new LogId(last, 1));
      log.setSnapshot(snapshot(last));
    }
    assertThat(log.snapshotIndex()).isEqualTo(30);
    assertEntries(1, 30, 1);

    log.cutAt(20);

    assertThat(log.getLastLogIndex(true)).isEqualTo(30);
    assertThat(storage.getFirstLogIndex()).isEqualTo(21);
    assertThat(log.getTerm(20)).isEqualTo(1);
    assertThat(log.possibleCuts()).containsExactly(30L);
    assertThat(log.sizes().bytesAfter(0) / ENTRY_BYTES).isEqualTo(10);
  }

  @Test
  void snapshotOfTheLeaderReplacesTheLogAtOnce() {
    resultOf(append(1, 3, 1));
    log.setAppliedId(new LogId(2, 1));
    log.setSnapshot(snapshot(2));

    log.setSnapshot(snapshot(50));
    log.cutAt(2);

    assertThat(log.getFirstLogIndex()).isEqualTo(51);
    assertThat(log.possibleCuts()).isEmpty();
  }

  private boolean hasRoom() {
    return log.hasAvailableCapacityToAppendEntries(1);
  }

  private void assertEntries(int first, int last, int term) {
    for (int index = first; index <= last; index++) {
      assertThat(log.getEntry(index).getId()).isEqualTo(new LogId(index, term));
      assertThat(log.getEntry(index).getData()).isEqualTo(data(index, term));
    }
  }

  private CompletableFuture<Status> append(int first, int last, int term) {
    List<LogEntry> entries = new ArrayList<>();
    for (int index = first; index <= last; index++) {
      LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
      entry.setId(new LogId(index, term));
      entry.setData(data(index, term));
      entries.add(entry);
    }
    CompletableFuture<Status> written = new CompletableFuture<>();
    log.appendEntries(
        entries,
        new LogManager.StableClosure() {
          @Override
          public void run(Status status) {
            written.complete(status);
          }
        });
    return written;
  }

  private static ByteBuffer data(int index, int term) {
    return ByteBuffer.allocate(ENTRY_BYTES).putInt(0, index).putInt(Integer.BYTES, term);
  }

  private static SnapshotMeta snapshot(long index) {
    return SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(1).build();
  }
}
