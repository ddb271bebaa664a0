package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.incarnation.ClusterIncarnation;
import io.leasehold.api.incarnation.IncarnationPin;
import io.leasehold.api.incarnation.IncarnationPin.Verdict;
import io.leasehold.api.incarnation.IncarnationReport;
import io.leasehold.api.incarnation.IncarnationSurvey;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which incarnation a client chooses, and when it moves to another. */
final class IncarnationPinTest {
  private static final long LATER = Duration.ofSeconds(5).toNanos();
  private static final IncarnationReport OWN = report(1, 10, true);
  private static final IncarnationReport LEADERLESS = report(1, 10, false);
  private static final IncarnationReport WIPED = report(1, 11, true);
  private static final IncarnationReport SUCCESSOR = report(2, 20, true, 10L);
  private static final IncarnationReport STRANGER = report(3, 30, true);

  private final IncarnationPin pin = new IncarnationPin();

  private static IncarnationReport report(
      long clusterId, long id, boolean hasLeader, Long... predecessors) {
    return new IncarnationReport(
        new ClusterIncarnation(clusterId, id), List.of(predecessors), hasLeader);
  }

  /** The first three endpoints are configured, and further ones discovered. Null is no answer. */
  private static IncarnationSurvey survey(@Nullable IncarnationReport... reports) {
    Map<String, IncarnationReport> answers = new LinkedHashMap<>();
    for (int i = 0; i < reports.length; i++) {
      if (reports[i] != null) {
        answers.put("e" + i, reports[i]);
      }
    }
    return new IncarnationSurvey(List.of("e0", "e1", "e2"), answers);
  }

  /** Returns the verdict once the same reports have lasted longer than an election. */
  private Verdict lasting(@Nullable IncarnationReport... reports) {
    Verdict first = pin.decide(survey(reports), 0);
    return first == Verdict.PENDING ? pin.decide(survey(reports), LATER) : first;
  }

  @Test
  void aNewClientChoosesTheOnlyIncarnationWithALeader() {
    assertThat(lasting(LEADERLESS, LEADERLESS)).isEqualTo(Verdict.UNDECIDED);
    assertThat(lasting(LEADERLESS, LEADERLESS, SUCCESSOR)).isEqualTo(Verdict.CONFIRMED);
    assertThat(pin.own()).contains(SUCCESSOR.incarnation());
    assertThat(pin.moves()).isZero();
  }

  @Test
  void aNewClientChoosesNoneOfTwoIncarnationsWithLeaders() {
    assertThat(lasting(WIPED, OWN, OWN)).isEqualTo(Verdict.UNDECIDED);
    assertThat(pin.own()).isEmpty();
    assertThat(survey(WIPED, OWN, OWN).conflict().orElseThrow())
        .contains("cluster 1 (incarnation a) at e1, e2; cluster 1 (incarnation b) at e0");
  }

  @Test
  void aNewClientWaitsForAnElectionBeforeItChoosesAnUnrelatedIncarnation() {
    assertThat(pin.decide(survey(LEADERLESS, LEADERLESS, STRANGER), 0)).isEqualTo(Verdict.PENDING);
    assertThat(pin.decide(survey(OWN, OWN, STRANGER), 1)).isEqualTo(Verdict.UNDECIDED);
    assertThat(pin.own()).isEmpty();
    assertThat(lasting(LEADERLESS, null, STRANGER)).isEqualTo(Verdict.CONFIRMED);
  }

  @Test
  void oneResponseOfASingleEndpointDoesNotSwitchIncarnation() {
    var unused = lasting(OWN);
    IncarnationSurvey balanced = new IncarnationSurvey(List.of("e0"), Map.of("e0", STRANGER));
    assertThat(pin.decide(balanced, 0)).isEqualTo(Verdict.PENDING);
    assertThat(pin.decide(balanced, LATER)).isEqualTo(Verdict.MOVED);
  }

  @Test
  void learningTheFirstIncarnationIdIsNotAnIncarnationChange() {
    var unused = lasting(report(1, 0, true));
    assertThat(lasting(report(1, 0, true), OWN, OWN)).isEqualTo(Verdict.CONFIRMED);
    assertThat(pin.own()).contains(OWN.incarnation());
    assertThat(pin.moves()).isZero();
  }

  @Test
  void aClientMovesToASuccessorOnlyWhileItsOwnIncarnationHasNoLeader() {
    var unused = lasting(OWN);
    assertThat(lasting(SUCCESSOR, SUCCESSOR, OWN)).isEqualTo(Verdict.CONFIRMED);
    assertThat(lasting(SUCCESSOR, report(4, 40, true, 10L))).isEqualTo(Verdict.UNDECIDED);
    assertThat(lasting(report(2, 20, false, 10L))).isEqualTo(Verdict.UNDECIDED);
    assertThat(lasting(SUCCESSOR, LEADERLESS, STRANGER)).isEqualTo(Verdict.MOVED);
    assertThat(pin.own()).contains(SUCCESSOR.incarnation());
    assertThat(lasting(null, OWN, OWN)).as("back to the predecessor").isEqualTo(Verdict.UNDECIDED);
  }

  @Test
  void aSuccessorMayNameItsPredecessorByTheClusterId() {
    var unused = lasting(OWN);
    assertThat(lasting(report(2, 20, true, 1L), null, null)).isEqualTo(Verdict.MOVED);
  }

  @Test
  void leaderElectionDoesNotSwitchIncarnation() {
    var unused = lasting(OWN);
    assertThat(pin.decide(survey(SUCCESSOR, LEADERLESS), 0)).isEqualTo(Verdict.PENDING);
    assertThat(pin.decide(survey(SUCCESSOR, OWN), 1)).isEqualTo(Verdict.CONFIRMED);
    assertThat(pin.decide(survey(SUCCESSOR, LEADERLESS), LATER)).isEqualTo(Verdict.PENDING);
  }

  @Test
  void aClientMovesToAnUnrelatedIncarnationOnlyWhenAllEndpointsReportIt() {
    var unused = lasting(OWN);
    assertThat(lasting(WIPED, WIPED, null)).isEqualTo(Verdict.UNDECIDED);
    assertThat(lasting(WIPED, WIPED, STRANGER)).isEqualTo(Verdict.UNDECIDED);
    assertThat(lasting(WIPED, WIPED, WIPED, LEADERLESS)).isEqualTo(Verdict.UNDECIDED);
    assertThat(lasting(WIPED, WIPED, WIPED, STRANGER)).isEqualTo(Verdict.MOVED);
    assertThat(pin.moves()).isEqualTo(1);
  }
}
