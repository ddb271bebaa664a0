package io.leasehold.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Outcome;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.log.StoredLog;
import io.leasehold.raft.storage.RocksStateStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("cluster")
class OfflineLogTrimTest {
  /** RocksDB starts a compaction at four level-0 tables. */
  private static final int OVERLAPPING_TABLES = 8;

  @TempDir Path root;

  /** The first trim finds the members in the log. The second one has nothing left to do. */
  @Test
  void trimmedMembersKeepTheirStateAndTheirConfiguration() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(root, 2)) {
      cluster.join("n3", true, null);
      cluster.grantEach(1, 20);
      cluster.awaitSameState();
      cluster.stopAll();

      for (String name : cluster.names()) {
        try (DataDirectory directory = DataDirectory.reopen(cluster.dataDirectory(name))) {
          OfflineLogTrim.run(directory);
          OfflineLogTrim.run(directory);
          try (StoredLog log = StoredLog.open(directory.raftLog())) {
            assertThat(log.term(15)).isZero();
            assertThat(log.lastIndex()).isGreaterThan(20);
          }
        }
      }

      cluster.startAll();
      cluster.awaitVoters("n1", "n2");
      assertThat(cluster.grant(20)).isEqualTo(new Outcome.LeaseExists(20));
      cluster.assertGrants(21);
      cluster.awaitSameState();
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  /** A compaction would take the last free bytes of a full disk before the trim could use them. */
  @Test
  void trimRewritesNoTableOfAStateWhoseCompactionIsDue() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      cluster.grantEach(1, 20);
      cluster.stopAll();

      try (DataDirectory directory = DataDirectory.reopen(cluster.dataDirectory("n1"))) {
        addOverlappingTables(directory.state());
        List<Path> before = tables(directory.state());
        assertThat(before).hasSizeGreaterThanOrEqualTo(OVERLAPPING_TABLES);

        OfflineLogTrim.run(directory);

        assertThat(tables(directory.state())).containsExactlyInAnyOrderElementsOf(before);
        try (StoredLog log = StoredLog.open(directory.raftLog())) {
          assertThat(log.term(15)).isZero();
        }
      }

      cluster.startAll();
      cluster.awaitVoters("n1");
      assertThat(cluster.grant(20)).isEqualTo(new Outcome.LeaseExists(20));
    }
  }

  /** Each close() flushes a table that holds the same applied index. */
  private static void addOverlappingTables(Path state) {
    for (int i = 0; i < OVERLAPPING_TABLES; i++) {
      try (RocksStateStore store = RocksStateStore.openWithoutCompactions(state)) {
        store.commit(store.appliedIndex(), store.appliedTerm());
      }
    }
  }

  private static List<Path> tables(Path state) throws IOException {
    try (Stream<Path> files = Files.list(state)) {
      return files.filter(file -> file.toString().endsWith(".sst")).toList();
    }
  }
}
