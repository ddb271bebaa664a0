package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v1.ExamineRequest;
import io.leasehold.api.v1.ExamineResponse.Finding;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import io.leasehold.raft.storage.RocksStateStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that real members compare their states, and only report a difference. */
@Timeout(300)
@Tag("cluster")
final class StateHashesIT {
  static final String DIFFERS = "this member's state differs from that of ";

  /** Allows for a first round in which another member did not answer. */
  private static final Duration TWO_ROUNDS = Duration.ofSeconds(100);

  /** Busy members share a sample only some entries after the last start of either (HashSampler). */
  private static final int ENTRIES_AFTER_START = 200;

  @TempDir Path home;

  @Test
  void alteredMemberIsReportedWhileIdleAndUnderWrites() throws Exception {
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "--snapshot-count=100")) {
      MemberProcess leader = cluster.leader();
      MemberProcess altered = cluster.follower();
      long lease = LoopbackCluster.grant(leader, 3600);
      try (KeyWriter writer = new KeyWriter(cluster.members())) {
        for (MemberProcess member : cluster.members()) {
          awaitMetric(member, "leasehold_state_hash_comparisons_total", 1);
          assertThat(member.logText()).doesNotContain(DIFFERS);
        }
        assertThat(writer.stop()).isPositive();
      }
      cluster.awaitEqualStates(TWO_ROUNDS);

      assertThat(altered.stop()).isZero();
      try (RocksStateStore store = RocksStateStore.open(altered.dataDirectory().resolve("state"))) {
        store.records().deleteLease(lease);
        store.commit(store.appliedIndex(), store.appliedTerm());
      }
      cluster.startAgain(altered);
      awaitMetric(altered, "leasehold_state_hash_mismatches", 2);
      assertThat(altered.logText()).contains(DIFFERS + leader.name());

      long startIndex = altered.status().getRaftAppliedIndex();
      try (KeyWriter writer = new KeyWriter(cluster.members())) {
        Conditions.await(
            "the altered member applies the writes",
            TWO_ROUNDS,
            () -> altered.status().getRaftAppliedIndex() >= startIndex + ENTRIES_AFTER_START);
        List<Finding> findings =
            InsightGrpc.newBlockingStub(leader.channel())
                .examine(ExamineRequest.getDefaultInstance())
                .getFindingsList();
        assertThat(findings)
            .as("the members with another state, of %s", findings)
            .filteredOn(finding -> finding.getText().contains("its state differs"))
            .extracting(Finding::getMember)
            .containsExactly(altered.name());
        assertThat(writer.stop()).isPositive();
      }
      assertThat(leader.status().getErrorsList()).as("alarms").isEmpty();
    }
  }

  private static void awaitMetric(MemberProcess member, String name, int least) {
    Conditions.await(
        name + " of " + member.name() + " reaches " + least,
        TWO_ROUNDS,
        () -> MetricsPage.value(member, name) >= least);
  }
}
