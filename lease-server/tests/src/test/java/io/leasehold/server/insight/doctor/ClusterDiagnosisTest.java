package io.leasehold.server.insight.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v1.ExamineResponse.Finding;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.raft.proto.v1.FactsResponse;
import io.leasehold.raft.proto.v1.StateHashesResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ClusterDiagnosisTest {
  private static final List<String> VOTERS = List.of("n1", "n2", "n3");
  private static final long MILLI = 1_000_000;

  private static FactsResponse.Builder healthy() {
    return FactsResponse.newBuilder()
        .setVersion("1")
        .setElectionTimeoutMillis(1000)
        .setCommittedIndex(50_000)
        .setAppliedIndex(50_000)
        .setQuotaBytes(1000)
        .setDiskFreeBytes(1L << 40);
  }

  private static List<Finding> findings(FactsResponse.Builder n2) {
    return findings(Map.of("n1", healthy().build(), "n2", n2.build()));
  }

  private static List<Finding> findings(Map<String, FactsResponse> facts) {
    return new ClusterDiagnosis(
            "n1", facts, Map.of(), Map.of(), List.of(), List.of(), VOTERS, true, List.of(), 0)
        .findings();
  }

  private static void assertFinds(FactsResponse.Builder n2, String text, String remedy) {
    List<Finding> found = findings(n2);
    assertThat(found).hasSize(1);
    assertThat(found.get(0).getText()).contains(text);
    assertThat(found.get(0).getRemedy()).contains(remedy);
  }

  @Test
  void eachProblemOfAMemberIsFoundWithItsRemedy() {
    assertThat(findings(healthy())).isEmpty();
    assertFinds(healthy().setSyncMicros(50_000), "50 ms", "--data-dir");
    assertFinds(healthy().setAppliedIndex(20_000), "30,000 log entries", "member replace n2");
    assertFinds(healthy().setStall("the disk is stalled"), "the disk is stalled", "--data-dir");
    assertFinds(healthy().setStateBytes(900), "90%", "--quota-backend-bytes");
    assertFinds(healthy().setDiskFreeBytes(5 << 20), "5 MiB", "--data-dir");
    assertFinds(healthy().addOpenPorts("the client port"), "the client port", "leasectl cert");
    assertFinds(healthy().setVersion("2"), "releases: 1 and 2", "leasehold-restart");
    assertFinds(
        healthy().setElectionTimeoutMillis(500), "500 ms and 1000 ms", "--election-timeout");
    assertFinds(healthy().setExpiryMarginMillis(2000), "0 ms and 2000 ms", "--lease-expiry-margin");
  }

  @Test
  void problemsOfTheClusterComeWorstFirst() {
    ClusterDiagnosis all =
        new ClusterDiagnosis(
            "n1",
            Map.of("n1", healthy().build()),
            Map.of("n2", 0.02),
            Map.of("n2", 5000L),
            List.of("n3"),
            List.of(),
            VOTERS,
            false,
            List.of("CORRUPT"),
            7);
    assertThat(all.findings().stream().map(Finding::getText).toList().toString())
        .containsSubsequence(
            "no leader",
            "not responding",
            "CORRUPT",
            "2.0% faster than n1's",
            "7 leases",
            "5.0 s ahead of n1's");
  }

  private static String advice(
      int voters, List<ClusterMembers.Member> unstarted, String... silent) {
    List<String> names = IntStream.rangeClosed(1, voters).mapToObj(i -> "n" + i).toList();
    return new ClusterDiagnosis(
            "n1",
            Map.of("n1", healthy().build()),
            Map.of(),
            Map.of(),
            List.of(silent),
            unstarted,
            names,
            true,
            List.of(),
            0)
        .findings().stream()
            .map(finding -> finding.getText() + " -> " + finding.getRemedy())
            .collect(Collectors.joining("\n"));
  }

  @Test
  void adviceDependsOnWhetherAMajorityAnswers() {
    assertThat(advice(5, List.of(), "n2"))
        .contains("can tolerate 1 more failure ", "member replace n2");
    assertThat(advice(3, List.of(), "n2"))
        .contains("if one more voter fails, the cluster loses quorum")
        .doesNotContain("recover");
    assertThat(advice(3, List.of(), "n9"))
        .contains("it is not a voter")
        .doesNotContain("member replace");
    for (int voters : List.of(3, 4)) {
      assertThat(advice(voters, List.of(), "n2", "n3"))
          .startsWith("no quorum: n1 can reach")
          .contains("start or reconnect n2 and n3", "leasectl recover")
          .doesNotContain("leasectl member");
    }
  }

  @Test
  void aMistypedMemberIsFoundWithTheCommandThatCancelsIt() {
    assertThat(
            advice(
                3,
                List.of(
                    new ClusterMembers.Member(0xab, "", "http://typo:2380", List.of(), true, 2))))
        .contains("typo:2380 as a replacement", "leasectl member remove ab");
  }

  private static DiagnosticsCollector.Report answer(long sent, long readThere, long received) {
    return new DiagnosticsCollector.Report(
        healthy().setClockNanos(readThere * MILLI).build(), sent * MILLI, received * MILLI, 0);
  }

  @Test
  void aDelayedAnswerIsNoDriftOfTheClock() {
    DiagnosticsCollector.Report first = answer(0, 1, 2);
    assertThat(answer(1500, 1501, 1700).driftSince(first)).isZero();
    assertThat(answer(1500, 1531, 1502).driftSince(first)).isBetween(0.018, 0.02);
    assertThat(answer(1500, 1471, 1502).driftSince(first)).isBetween(-0.02, -0.018);
  }

  private static FactsResponse hashes(Map<Long, Long> byIndex) {
    return healthy()
        .setStateHashes(StateHashesResponse.newBuilder().setIncarnation(7).putAllByIndex(byIndex))
        .build();
  }

  @Test
  void differentStateIsBlamedOnAMemberOnlyIfAMajorityAgrees() {
    FactsResponse usual = hashes(Map.of(8L, 80L, 9L, 90L));
    FactsResponse altered = hashes(Map.of(8L, 80L, 9L, 91L));
    FactsResponse lagging = hashes(Map.of(8L, 80L));
    FactsResponse ofRelease05 = healthy().build();

    for (FactsResponse undecided : List.of(lagging, ofRelease05)) {
      assertThat(findings(Map.of("n1", usual, "n2", usual, "n3", undecided))).isEmpty();
      assertThat(findings(Map.of("n1", usual, "n2", altered, "n3", undecided)))
          .extracting(Finding::getText)
          .containsExactly(
              "the states of n1 and n2 are not all equal, and no majority is known to agree");
    }
    assertThat(findings(Map.of("n1", altered, "n2", usual, "n3", usual, "learner", altered)))
        .extracting(Finding::getMember)
        .containsExactly("learner", "n1");
  }

  @Test
  void undecidedDifferenceIsReportedBesideABlamedMember() {
    FactsResponse usual = hashes(Map.of(8L, 80L, 9L, 90L));
    FactsResponse altered = hashes(Map.of(8L, 80L, 9L, 91L));
    FactsResponse lagging = hashes(Map.of(8L, 80L));
    FactsResponse alteredEarly = hashes(Map.of(8L, 81L));
    assertThat(findings(Map.of("n1", usual, "n2", altered, "n3", lagging, "n4", alteredEarly)))
        .extracting(finding -> finding.getMember() + ": " + finding.getText())
        .satisfiesExactly(
            blamed -> assertThat(blamed).startsWith("n4: its state differs"),
            undecided -> assertThat(undecided).startsWith(": the states of n1 and n2 are not"));
  }
}
