package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.raft.cluster.FileLoss;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.start.QuorumLossRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Loses each file of a cluster of one, where no other member can make up for it. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class EachLostFileTest {
  private static final int LEASES = 30;

  @TempDir Path root;

  @Test
  void memberWithoutAFileStartsCompleteOrRefuses() throws IOException {
    loseEachFile(FileLoss.DELETED);
  }

  @ParameterizedTest
  @EnumSource(names = "DELETED", mode = EnumSource.Mode.EXCLUDE)
  void memberWithoutAPartOfAFileStartsCompleteOrRefuses(FileLoss loss) throws IOException {
    loseEachFile(loss);
  }

  @Test
  void recoveryReadsTheWalOfALogThatCannotBeOpened() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(root, 1, 25)) {
      saveImages(cluster);
      Path log = cluster.dataDirectory("n1").resolve("raft/log");
      cluster.copy("killed", "n1");
      List<Path> files =
          FileLoss.find(log, "").stream()
              .filter(file -> !file.toString().endsWith(".log"))
              .toList();
      assertThat(files).contains(log.resolve("CURRENT"));
      for (Path file : files) {
        cluster.copy("killed", "n1");
        Files.delete(file);
        try (QuorumLossRecovery survivor = QuorumLossRecovery.open(cluster.dataDirectory("n1"))) {
          assertThat(survivor.lastIndex())
              .as("without %s", file)
              .isGreaterThan(LEASES)
              .isGreaterThanOrEqualTo(survivor.syncedIndex());
        }
      }
    }
  }

  /** Copies the directory as kill -9 and as a clean stop leave it. */
  private static void saveImages(LocalCluster cluster) {
    // Some leases are in the snapshot, some in a table of the log, and some only in its WAL.
    cluster.grantEach(1, LEASES - 5);
    await().until(() -> cluster.replica("n1").maintenance().status().snapshotIndex() > 0);
    cluster.grantEach(LEASES - 4, 2);
    cluster.stop("n1");
    cluster.start("n1");
    cluster.grantEach(LEASES - 2, 3);
    cluster.copyAsIfKilled("n1", "killed");
    cluster.stop("n1");
    cluster.copy("n1", "stopped");
  }

  private void loseEachFile(FileLoss loss) throws IOException {
    try (LocalCluster cluster = LocalCluster.started(root, 1, 25)) {
      saveImages(cluster);
      List<String> outcomes = new ArrayList<>();
      for (String image : List.of("stopped", "killed")) {
        Path directory = cluster.dataDirectory(image);
        for (Path file : FileLoss.find(directory, "")) {
          cluster.copy(image, "n1");
          loss.hit(cluster.dataDirectory("n1").resolve(directory.relativize(file)));
          outcomes.add(root.relativize(file) + ": " + outcomeOfStart(cluster));
        }
      }
      assertThat(outcomes).anyMatch(outcome -> outcome.matches("killed/raft/log/.*sst: refused"));
      assertThat(outcomes).contains("killed/state/LOCK: complete", "stopped/state/LOCK: complete");
      assertThat(outcomes)
          .filteredOn(outcome -> !outcome.matches(".*: (complete|refused)"))
          .isEmpty();
    }
  }

  /** A recovery needs the member's identity, but no other single file. */
  private static void requireRecoverable(LocalCluster cluster, String refusal) {
    try (QuorumLossRecovery survivor = QuorumLossRecovery.open(cluster.dataDirectory("n1"))) {
      assertThat(survivor.hasLostData()).as(refusal).isTrue();
    } catch (RaftStartException e) {
      assertThat(refusal).as(e.getMessage()).contains("member.properties");
    }
  }

  private static String outcomeOfStart(LocalCluster cluster) {
    cluster.fatalLines().clear();
    try {
      cluster.start("n1");
    } catch (AssertionError refusal) {
      requireRecoverable(cluster, refusal.getMessage());
      assertThatThrownBy(() -> cluster.start("n1")).hasMessage(refusal.getMessage());
      String line =
          cluster.fatalLines().isEmpty() ? refusal.getMessage() : cluster.fatalLines().get(0);

      return line.matches(".*--replace-member.*leasectl recover.*") ? "refused" : line;
    }
    try {
      cluster.assertGrants(LEASES + 1);
      long missing = LEASES + 1 - cluster.replica("n1").state().leases().size();
      return missing == 0 ? "complete" : missing + " leases are missing";
    } finally {
      cluster.stop("n1");
    }
  }
}
