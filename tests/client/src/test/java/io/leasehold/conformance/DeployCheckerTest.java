package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.conformance.DeployJournal.Event;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shows that each check can fail, by adding events to a sound journal. */
final class DeployCheckerTest {
  private static final String SOUND =
      """
      a worked leader 1
      a injected PAUSE
      a injected OUTAGE
      a injected DATABASE_RESTART
      b worked leader 2
      a worked leader 1
      c began payout monday
      c spared payout
      c injected STOP
      c finished payout monday
      c exited
      d injected EXIT
      d exited
      run healed
      b finished order
      b finished order
      b finished payout sunday
      b finished payout tuesday
      run waited
      run counted 4 5
      c recorded payout monday
      run paid payout monday
      """;

  private static List<String> findings(String journal) {
    return DeployChecker.findings(journal.lines().map(Event::parse).toList());
  }

  @Test
  void aSoundJournalPasses() {
    assertThat(findings(SOUND)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          overlap: a              | a worked leader 1
          overlap: a              | b injected PAUSE; a worked leader 1
          recorded but unfinished | a began report x; b finished report x; a recorded report x
          recorded but unfinished | a finished report x; a began report x; a recorded report x
          not recorded            | a began report x; a spared report; a finished report x
          recorded but unpaid     | b recorded payout tuesday
          lost update             | run counted 8 10
          paid twice: monday      | run paid payout monday
          not resumed: order      | run healed; a finished payout x; a finished payout y; a finished order; run waited
          not resumed: payout     | run healed; a finished order; a finished order; run waited
          did not exit: a         | a injected EXIT; run waited
          did not exit: a         | a injected STOP; run healed; a exited
          worked through          | a injected OUTAGE; a finished order; a finished order
          crashed: b              | b exited
          """)
  void findsAViolation(String finding, String events) {
    assertThat(findings(SOUND + events.replace("; ", "\n")))
        .singleElement()
        .asString()
        .startsWith(finding);
  }

  @Test
  void aRunThatExercisedNothingFails() {
    assertThat(findings(""))
        .contains(
            "not exercised: OUTAGE",
            "not exercised: RECORDED",
            "not exercised: a change of the leader");
  }
}
