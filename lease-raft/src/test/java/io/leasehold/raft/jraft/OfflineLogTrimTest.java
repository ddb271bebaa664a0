package io.leasehold.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Outcome;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.log.StoredLog;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("cluster")
class OfflineLogTrimTest {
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
}
