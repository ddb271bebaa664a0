package io.leasehold.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.check.Ruling;
import io.leasehold.jepsen.check.Verdict;
import io.leasehold.jepsen.check.Verdicts;
import io.leasehold.jepsen.cluster.FaultBackend;
import io.leasehold.jepsen.cluster.ServerProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunResultTest {
  private static Verdicts verdicts(Ruling ruling) {
    return new Verdicts(
        List.of(
            new Verdict(Property.NEVER_EARLY, Ruling.OK, "", List.of(), Map.of()),
            new Verdict(
                Property.MUTUAL_EXCLUSION,
                ruling,
                "two believe",
                List.of(),
                Map.of("violations", 4.0))),
        Map.of("ops", 10.0, "leases", 3.0),
        List.of());
  }

  private static RunResult result(Verdicts verdicts) {
    return result(verdicts, "set", "none", ServerProgram.LEASEHOLD);
  }

  private static RunResult result(
      Verdicts verdicts, String workload, String faults, ServerProgram target) {
    RunSpec spec =
        RunSpec.of(workload, faults, 60, 7).withBackend(FaultBackend.PROCESS).withTarget(target);
    return new RunResult(RunPlan.of(spec), Path.of("somewhere"), verdicts);
  }

  @Test
  void anExpectedViolationIsOkOnlyIfItOccurs() {
    Set<Property> must = Set.of(Property.MUTUAL_EXCLUSION);

    assertThat(RunResult.expecting(verdicts(Ruling.VIOLATED), must, List.of()).ruling())
        .isEqualTo(Ruling.OK);
    assertThat(RunResult.expecting(verdicts(Ruling.OK), must, List.of()).ruling())
        .isEqualTo(Ruling.INVALID);
    assertThat(RunResult.expecting(verdicts(Ruling.VIOLATED), Set.of(), List.of()).ruling())
        .isEqualTo(Ruling.VIOLATED);
  }

  @Test
  void timingIsInconclusiveIfTheHarnessStalled() {
    Verdicts found =
        new Verdicts(
            List.of(
                new Verdict(Property.RECOVERY, Ruling.VIOLATED, "late", List.of(), Map.of()),
                new Verdict(Property.CLEAN_LOGS, Ruling.VIOLATED, "a trace", List.of(), Map.of()),
                new Verdict(Property.NEVER_EARLY, Ruling.VIOLATED, "early", List.of(), Map.of())),
            Map.of("stalled share", 0.3),
            List.of("the harness was stalled for 30 % of the run"));

    assertThat(RunResult.withoutTimingIfStalled(found, 0.3)).isEqualTo(found);
    Verdicts told = RunResult.withoutTimingIfStalled(found, 0.2);
    assertThat(told.of(Property.RECOVERY).ruling()).isEqualTo(Ruling.UNKNOWN);
    assertThat(told.of(Property.RECOVERY).reason()).endsWith("late");
    assertThat(told.of(Property.CLEAN_LOGS).ruling()).isEqualTo(Ruling.VIOLATED);
    assertThat(told.of(Property.NEVER_EARLY).ruling()).isEqualTo(Ruling.VIOLATED);
  }

  @Test
  void oneLeaderPerTermIsNotCheckedOnEtcd() {
    Verdicts found =
        new Verdicts(
            List.of(
                new Verdict(
                    Property.DETERMINISTIC_APPLY, Ruling.VIOLATED, "two", List.of(), Map.of())),
            Map.of(),
            List.of());

    assertThat(RunResult.withoutUnobservable(found, ServerProgram.LEASEHOLD)).isEqualTo(found);
    assertThat(
            RunResult.withoutUnobservable(found, ServerProgram.ETCD)
                .of(Property.DETERMINISTIC_APPLY)
                .ruling())
        .isEqualTo(Ruling.NOT_APPLICABLE);
  }

  @Test
  void aFaultThatWentWrongMakesTheRunInvalid() {
    Verdicts judged =
        RunResult.expecting(verdicts(Ruling.OK), Set.of(), List.of("KILL_ONE: nobody died"));

    assertThat(judged.ruling()).isEqualTo(Ruling.INVALID);
    assertThat(judged.missing()).containsExactly("KILL_ONE: nobody died");
  }

  @Test
  void aSeriesIsOkOnlyIfEveryRunIs() throws IOException {
    FaultRunSeries series = new FaultRunSeries();
    assertThat(series.isOk()).isFalse();

    series.add(result(verdicts(Ruling.OK)));
    assertThat(series.isOk()).isTrue();
    assertThat(series.table())
        .contains("| set | none | 7 | OK | 10 | 3 | 0 | 0 | 0 |")
        .contains("all 1 runs");

    series.add(result(verdicts(Ruling.VIOLATED)));
    assertThat(series.isOk()).isFalse();
    assertThat(series.total())
        .contains("2 runs (1 OK, 1 VIOLATED)", "20 operations", "4 violations");
  }

  @Test
  void aRunWithoutAVerdictIsNotOk() throws IOException {
    FaultRunSeries series = new FaultRunSeries();
    series.add(result(verdicts(Ruling.OK)));
    series.addUnfinished(result(verdicts(Ruling.OK)).plan().spec());

    assertThat(series.isOk()).isFalse();
    assertThat(series.total()).contains("1 unfinished");
  }

  @Test
  void seriesRoundTripsThroughItsLog(@TempDir Path home) throws IOException {
    Path log = home.resolve("runs/series.jsonl");
    FaultRunSeries series = new FaultRunSeries(log);
    series.add(result(verdicts(Ruling.OK)));
    series.add(result(verdicts(Ruling.VIOLATED)));

    assertThat(FaultRunSeries.read(List.of(log)).runs()).hasSize(2).isEqualTo(series.runs());
    assertThat(FaultRunSeries.read(List.of(log, log)).total())
        .startsWith("4 runs (2 OK, 2 VIOLATED)");
  }

  @Test
  void resumedSeriesKnowsWhichRunsPassed(@TempDir Path home) throws IOException {
    Path log = home.resolve("series.jsonl");
    FaultRunSeries brokenOff = new FaultRunSeries(log);
    brokenOff.add(result(verdicts(Ruling.OK), "set", "kill", ServerProgram.LEASEHOLD));
    brokenOff.add(result(verdicts(Ruling.VIOLATED), "set", "pause", ServerProgram.LEASEHOLD));

    FaultRunSeries series = FaultRunSeries.goingOn(log);
    RunSpec kill = brokenOff.runs().get(0).spec();
    assertThat(series.hasOk(kill)).isTrue();
    assertThat(series.hasOk(kill.withSeed(8))).isTrue();
    assertThat(series.hasOk(kill.withFaults("pause"))).isFalse();
    assertThat(series.hasOk(kill.withTarget(ServerProgram.ETCD))).isFalse();

    series.add(result(verdicts(Ruling.OK), "set", "pause", ServerProgram.LEASEHOLD));
    assertThat(series.hasOk(kill.withFaults("pause"))).isTrue();
    assertThat(FaultRunSeries.read(List.of(log)).runs()).hasSize(3);
  }

  @Test
  void runsAreSummedUpByWorkloadAndByFaults() throws IOException {
    FaultRunSeries series = new FaultRunSeries();
    series.add(result(verdicts(Ruling.OK), "set", "kill", ServerProgram.LEASEHOLD));
    series.add(result(verdicts(Ruling.OK), "watch", "kill", ServerProgram.LEASEHOLD));
    series.add(result(verdicts(Ruling.OK), "set", "pause", ServerProgram.LEASEHOLD));

    assertThat(series.summary())
        .contains("| `set` | 2 | 2 OK | 20 | 6 |", "| `watch` | 1 | 1 OK | 10 | 3 |")
        .contains("| `kill` | 2 | 2 OK | 20 | 6 |", "| **all** | 3 | 3 OK | 30 | 9 |");
  }

  @Test
  void tablesShowLeaseLossesAndLateness() throws IOException {
    Verdicts judged =
        new Verdicts(
            List.of(
                new Verdict(
                    Property.NEVER_EARLY,
                    Ruling.VIOLATED,
                    "early",
                    List.of(),
                    Map.of("violations", 4.0)),
                new Verdict(
                    Property.BOUNDED_LATE,
                    Ruling.OK,
                    "",
                    List.of(),
                    Map.of("lateness max, ms", 2345.0)),
                new Verdict(
                    Property.BOUNDED_EXTENSION,
                    Ruling.OK,
                    "",
                    List.of(),
                    Map.of("most added by a leader change, ms", 1234.0)),
                new Verdict(
                    Property.RENEWALS_SUCCEED,
                    Ruling.VIOLATED,
                    "lost",
                    List.of(),
                    Map.of("leases renewed in time", 900.0, "leases lost", 2.0))),
            Map.of("leases", 1000.0, "leader changes", 3.0, "faults", 5.0),
            List.of());
    FaultRunSeries series = new FaultRunSeries();
    series.add(result(judged, "lease-renew", "pause", ServerProgram.ETCD));

    assertThat(series.comparison())
        .contains(
            "| lease-renew | pause | 7 | etcd | 3 | 1,000 | 4 | 900 | 2 | 2.3 | 1.2 | S1 never early, renewals succeed |");
    assertThat(series.renewalsTable()).contains("| pause | 7 | 5 | 3 | 0 | 900 | 2 |");
  }

  @Test
  void lostAcknowledgedChangesAreTotalled() throws IOException {
    Verdicts judged =
        new Verdicts(
            List.of(
                new Verdict(
                    Property.DURABLE,
                    Ruling.VIOLATED,
                    "lost",
                    List.of(),
                    Map.of("violations", 2.0)),
                new Verdict(
                    Property.SERIALIZABLE,
                    Ruling.VIOLATED,
                    "lost",
                    List.of(),
                    Map.of("violations", 3.0))),
            Map.of(
                "faults", 1.0,
                "grants at stake", 1000.0,
                "puts at stake", 20.0,
                "transactions at stake", 30.0,
                "counter leasehold_engine_snapshots_loaded", 1.0),
            List.of());
    FaultRunSeries series = new FaultRunSeries();
    series.add(result(judged, "set", "POWER_CUT_ALL", ServerProgram.LEASEHOLD));

    assertThat(series.lossesTable())
        .contains("| POWER_CUT_ALL | set | 7 | 1 | 1 VIOLATED | 1,000 | 20 | 30 | 5 | 1 |")
        .contains("| **all** |  |  | 1 | 1 VIOLATED | 1,000 | 20 | 30 | 5 | 1 |");
  }
}
