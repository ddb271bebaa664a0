package io.leasehold.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.bugs.Bug;
import io.leasehold.jepsen.bugs.BugBank;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.check.Ruling;
import io.leasehold.jepsen.check.Verdict;
import io.leasehold.jepsen.check.Verdicts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BugHuntTest {
  @TempDir private Path home;
  private Path directory;
  private Bug bug;
  private BugHunt hunt;

  @BeforeEach
  void begin() throws IOException {
    directory = Files.createDirectories(home.resolve("run"));
    bug = BugBank.of("end-in-several-revisions");
    PrintStream nowhere =
        new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
    hunt = new BugHunt(nowhere, run -> {});
  }

  private void judge(Verdict... verdicts) throws IOException {
    RunSpec spec = BugHunt.spec(bug);
    hunt.judge(
        bug,
        spec,
        new RunResult(
            RunPlan.of(spec), directory, new Verdicts(List.of(verdicts), Map.of(), List.of())));
  }

  private static Verdict violated(Property property, double seconds, double times) {
    return new Verdict(
        property,
        Ruling.VIOLATED,
        "so it is",
        List.of(),
        Map.of(Verdict.FIRST_VIOLATION, seconds, "violations", times));
  }

  @Test
  void aBugIsCaughtByThePropertyThatItMustViolate() throws IOException {
    judge(
        violated(Property.NEVER_EARLY, 1.5, 1),
        violated(Property.SERIALIZABLE, 4.25, 30),
        violated(Property.ATOMIC_ENDS, 3.1, 12));

    assertThat(hunt.isOk()).isTrue();
    assertThat(hunt.table())
        .contains(
            "| `end-in-several-revisions` | S7 | attach, none, 15 s | 1 | **S7 atomic ends (12)**, S1 never early (1), strict serializability (30) | 3.1 |");
    assertThat(hunt.total()).isEqualTo("1 of 1 bugs caught, 0 skipped");
    assertThat(directory).doesNotExist();
  }

  @Test
  void aBugThatOnlyViolatesSomethingElseIsNotCaught() throws IOException {
    judge(
        violated(Property.NEVER_EARLY, 1.5, 1),
        new Verdict(Property.ATOMIC_ENDS, Ruling.OK, "", List.of(), Map.of()));

    assertThat(hunt.isOk()).isFalse();
    assertThat(hunt.table()).contains("| not caught |");
    assertThat(directory).exists();
  }

  @Test
  void huntWithoutBugsIsNotOk() {
    assertThat(hunt.isOk()).isFalse();
  }

  @Test
  void everyBugHasAScenarioThatCanBePlanned() throws IOException {
    for (Bug each : BugBank.all()) {
      if (!each.needsLifeCycles()) {
        assertThat(RunPlan.of(BugHunt.spec(each)).spec().workload()).isEqualTo(each.workload());
      }
    }
  }
}
