package io.leasehold.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.leasehold.jepsen.check.Belief;
import io.leasehold.jepsen.check.RunParameters;
import io.leasehold.jepsen.cluster.FaultBackend;
import io.leasehold.jepsen.cluster.FaultHooks;
import io.leasehold.jepsen.cluster.ServerProgram;
import io.leasehold.jepsen.nemesis.FaultKind;
import io.leasehold.jepsen.nemesis.FaultReport;
import io.leasehold.jepsen.trace.Json;
import io.leasehold.jepsen.trace.Reach;
import io.leasehold.jepsen.trace.Scale;
import io.leasehold.jepsen.trace.Sizes;
import io.leasehold.jepsen.workload.Workloads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class RunPlanTest {
  private static final RunSpec SPEC = RunSpec.of("lease-renew", "kill", 60, 7);

  @Test
  void aPlanIsStoredAndReadAgain() throws IOException {
    for (boolean hasTls : new boolean[] {false, true}) {
      RunPlan plan = RunPlan.of(SPEC.withFaults("mixed").withTls(hasTls));

      assertThat(Json.read(Json.writeIndented(plan), RunPlan.class)).isEqualTo(plan);
    }
  }

  @Test
  void theSameSeedMeansTheSameFaults() {
    assertThat(RunPlan.of(SPEC)).isEqualTo(RunPlan.of(SPEC));
    assertThat(RunPlan.of(SPEC.withSeed(8)).schedule()).isNotEqualTo(RunPlan.of(SPEC).schedule());
  }

  @Test
  void anEvenSeedLeavesAMemberUnwatchedUnlessItsHistoryIsCompacted() {
    List<String> members = List.of("n1", "n2", "n3");
    RunSpec even = SPEC.withSeed(8);
    assertThat(RunPlan.of(even).watchedFromTheStart(members)).containsExactly("n1", "n2");
    assertThat(RunPlan.of(even).watchedFromTheStart(List.of("n1"))).containsExactly("n1");
    for (RunSpec spec :
        List.of(SPEC, even.withScale(Scale.LARGE), RunSpec.of("set", "kill", 3600, 8))) {
      assertThat(RunPlan.of(spec).watchedFromTheStart(members)).isEqualTo(members);
    }
  }

  @Test
  void largeRunsDrawTheirSizesFromTheSeed() {
    RunSpec large = SPEC.withScale(Scale.LARGE);
    List<Sizes> drawn =
        IntStream.range(0, 50).mapToObj(seed -> large.withSeed(seed).sizes()).toList();
    assertThat(drawn).extracting(Sizes::valueBytes).contains(100_000, Sizes.VALUE_BYTES_MAX);
    assertThat(drawn).extracting(Sizes::heapMebibytes).contains(96, 256);
    assertThat(drawn)
        .allMatch(sizes -> sizes.diskMebibytes() == Sizes.diskMebibytesMin(sizes.quotaMebibytes()));
    assertThat(SPEC.sizes()).isNull();
    assertThat(SPEC.withFaults("megabytes").sizes()).isEqualTo(large.sizes());
    assertThat(large.command()).endsWith(" --sizes large");
    assertThat(RunPlan.of(large).flags()).contains(large.sizes().quotaFlag());
    assertThat(RunPlan.of(large).parameters().minimums()).containsKey("MiB written");
  }

  @Test
  void anOverloadedLinkExcusesLatenessButNoLostLease() {
    RunParameters parameters = RunPlan.of(SPEC.withFaults("narrow-link-all")).parameters();
    assertThat(parameters.quorumLossFaults()).containsExactly("NARROW_LINK_ALL");
    assertThat(parameters.reachByFault().get("NARROW_LINK_ALL").keepsLeases()).isTrue();
  }

  @Test
  void scheduleCoversTheRequestedDuration() {
    assertThat(RunPlan.of(SPEC).schedule().length()).isGreaterThan(Duration.ofSeconds(60));
    assertThat(RunPlan.of(SPEC.withFaults("none")).schedule().steps()).isEmpty();
  }

  @Test
  void partitionsAreOmittedWhereTheBackendLacksThem() {
    RunSpec mixed = SPEC.with().faults("mixed").seconds(600).build();

    assertThat(RunPlan.of(mixed).schedule().steps())
        .isNotEmpty()
        .noneMatch(step -> step.kind().name().startsWith("PARTITION"));
    assertThat(RunPlan.of(mixed.withFaults("mixed")).schedule().steps())
        .anyMatch(step -> step.kind().name().startsWith("PARTITION"));
    RunSpec partition =
        SPEC.with().workload("set").faults("partition").target(ServerProgram.ETCD).build();
    assertThatThrownBy(() -> RunPlan.of(partition)).hasMessageContaining("not possible");
  }

  private static RunSpec inContainers(String faults) {
    return RunSpec.of("lease-renew", faults, 600, 7).withBackend(FaultBackend.CONTAINERS);
  }

  @Test
  void containersSkipAndReportUnsupportedFaultsOfAGroup() {
    RunPlan mixed = RunPlan.of(inContainers("mixed"));

    assertThat(mixed.schedule().steps().stream().map(step -> step.kind()).distinct())
        .containsExactlyInAnyOrder(
            FaultKind.KILL_ONE,
            FaultKind.KILL_LEADER,
            FaultKind.KILL_ALL,
            FaultKind.PAUSE_ONE,
            FaultKind.PAUSE_LEADER,
            FaultKind.PAUSE_ALL,
            FaultKind.STOP_LEADER,
            FaultKind.ROLLING_RESTART,
            FaultKind.LEADER_TRANSFERS,
            FaultKind.WIPE_ONE,
            FaultKind.PARTITION_ONE,
            FaultKind.PARTITION_LEADER);
    assertThat(mixed.leftOut()).hasSize(1);
    assertThat(mixed.leftOut().get(0))
        .contains("PARTITION_RING", "CLOCK_JUMP_ONE", "not possible with containers");
    assertThat(mixed.hooks()).isEqualTo(FaultHooks.NONE);
    assertThat(RunPlan.of(inContainers("kill")).leftOut()).isEmpty();
  }

  @Test
  void aFaultAskedForByItsNameIsRefusedWhereItCannotBeDone() {
    assertThatThrownBy(() -> RunPlan.of(inContainers("KILL_ONE,PARTITION_RING")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("faults PARTITION_RING: not possible with containers");
    assertThatThrownBy(() -> RunPlan.of(inContainers("disk-full")))
        .hasMessageContaining("disk-full: not possible with containers");
  }

  @Test
  void aSeriesOfRunsInContainersOrBehindRelaysStaysThere() {
    assertThat(SPEC.withBackend(FaultBackend.RELAY).withFaults("partition").backend())
        .isEqualTo(FaultBackend.RELAY);
    assertThat(inContainers("kill").withFaults("partition").backend())
        .isEqualTo(FaultBackend.CONTAINERS);
    assertThat(arguments("--backend", "containers").spec().backend())
        .isEqualTo(FaultBackend.CONTAINERS);
  }

  @Test
  void missingRequiredEventsMakeTheRunInvalid() {
    assertThat(RunPlan.of(SPEC.withFaults("leader-kill")).parameters().minimums())
        .containsEntry("faults", 2.0)
        .containsEntry("leader changes", 2.0)
        .containsEntry("ops ok", 900.0)
        .containsEntry("fault KILL_LEADER", 1.0)
        .containsKey("renewals acknowledged");
    assertThat(RunPlan.of(SPEC.withFaults("none")).parameters().minimums())
        .doesNotContainKey("faults");
  }

  @Test
  void runLastsUntilTheClusterHasServedForHalfOfThePlannedTime() {
    RunPlan plan = RunPlan.of(SPEC);
    FaultReport kill = fault(FaultKind.KILL_ALL, 5, 25);
    FaultReport stop = fault(FaultKind.STOP_ALL, 45, 63);
    assertThat(plan.overtime(List.of(kill, stop))).hasSeconds(8);
    assertThat(plan.overtime(List.of(kill))).isZero();
    assertThat(plan.overtime(List.of(kill, fault(FaultKind.KILL_LEADER, 30, 55)))).isZero();
  }

  private static FaultReport fault(FaultKind kind, long fromSeconds, long readySeconds) {
    return new FaultReport(
        kind,
        "",
        Set.of(),
        TimeUnit.SECONDS.toNanos(fromSeconds),
        TimeUnit.SECONDS.toNanos(fromSeconds + 1),
        TimeUnit.SECONDS.toNanos(readySeconds),
        true,
        "",
        Map.of());
  }

  @Test
  void renewalAvailabilityDependsOnFaultsAndSettings() {
    assertThat(RunPlan.of(SPEC).parameters().reachByFault().values()).containsOnly(Reach.FAILOVER);
    RunSpec hanging = SPEC.withFaults("hanging-disk-all");
    assertThat(RunPlan.of(hanging).parameters().reachByFault().values())
        .containsOnly(Reach.NO_WRITES);
    assertThat(RunPlan.of(hanging.withCheckpointSeconds(1)).parameters().reachByFault().values())
        .containsOnly(Reach.UNBOUNDED);
    assertThat(RunPlan.of(SPEC.withFaults("restart-all")).parameters().quorumLossFaults())
        .containsExactlyInAnyOrder("KILL_ALL", "STOP_ALL");
  }

  @Test
  void ringPartitionLosesQuorumWithThreeMembersButNotFive() {
    assertThat(partitions(3).parameters().quorumLossFaults()).containsExactly("PARTITION_RING");
    assertThat(partitions(5).parameters().quorumLossFaults()).isEmpty();
  }

  private static RunPlan partitions(int size) {
    return RunPlan.of(RunSpec.of("set", "partition", 60, 7).withSize(size));
  }

  @Test
  void recoveryBudgetIsShorterWithoutRestarts() {
    assertThat(recoverySeconds("kill")).isEqualTo(15);
    assertThat(recoverySeconds("mixed")).isEqualTo(15);
    assertThat(recoverySeconds("partition")).isEqualTo(10);
    assertThat(RunPlan.of(SPEC.withFaults("pause")).startsMembers()).isFalse();
    assertThat(RunPlan.of(SPEC.withFaults("failing-disk")).startsMembers()).isTrue();
  }

  private static long recoverySeconds(String faults) {
    return TimeUnit.NANOSECONDS.toSeconds(
        RunPlan.of(SPEC.withFaults(faults)).parameters().recoveryNanosMax());
  }

  @Test
  void clockDriftIsToleratedOnlyUnderClockRateFaults() {
    RunPlan rates = RunPlan.of(SPEC.withFaults("clock-rate"));

    assertThat(rates.hooks().clockRates()).containsExactly(1.05, 0.95, 1.0);
    assertThat(rates.parameters().rho()).isCloseTo(0.05, within(1e-9));
    assertThat(RunPlan.of(SPEC.withFaults("clock")).parameters().rho()).isZero();
    assertThat(RunPlan.of(SPEC).hooks()).isEqualTo(FaultHooks.NONE);
  }

  @Test
  void wallClockJumpsGetNoLatenessAllowance() {
    assertThat(RunPlan.of(SPEC.withFaults("clock")).parameters().latenessNanosMaxByFault().values())
        .containsOnly(0L);
  }

  @Test
  void thePlanIncludesTheHooksThatItsFaultsNeed() {
    assertThat(RunPlan.of(SPEC.withFaults("slow-disk")).hooks().shim()).isTrue();
    assertThat(RunPlan.of(SPEC.withFaults("lossy-links-all")).hooks()).isEqualTo(FaultHooks.NONE);
    assertThat(RunPlan.of(SPEC.withFaults("late-links-all")).hooks().wires()).isTrue();
    assertThat(SPEC.withFaults("slow-network").backend()).isEqualTo(FaultBackend.NETNS);
  }

  @Test
  void naiveLockWorkloadAssumesHoldsLastUntilRelease() {
    assertThat(RunPlan.of(SPEC.withWorkload("lock-naive")).parameters().belief())
        .isEqualTo(Belief.UNTIL_RELEASE);
    assertThat(RunPlan.of(SPEC.withWorkload("lock-fenced")).parameters().belief())
        .isEqualTo(Belief.UNTIL_DEADLINE);
  }

  static List<String> workloads() {
    return Workloads.names();
  }

  @ParameterizedTest
  @MethodSource("workloads")
  void everyWorkloadCanBePlannedAndRequiresSuccessfulOperations(String workload) {
    assertThat(RunPlan.of(SPEC.withWorkload(workload)).parameters().minimums())
        .containsKey("ops ok");
  }

  static List<String> groups() {
    return FaultGroup.names();
  }

  @ParameterizedTest
  @MethodSource("groups")
  void everyGroupOfFaultsCanBePlanned(String group) {
    assertThat(RunPlan.of(SPEC.withFaults(group)).spec().faults()).isEqualTo(group);
  }

  @Test
  void singleFaultsAreNamedWithCommasBetweenThem() {
    assertThat(FaultGroup.of("kill-leader,PAUSE_ONE").kinds())
        .containsExactly(FaultKind.KILL_LEADER, FaultKind.PAUSE_ONE);
    assertThatThrownBy(() -> FaultGroup.of("earthquake")).hasMessageContaining("leader-kill");
    assertThatThrownBy(() -> RunPlan.of(SPEC.withWorkload("juggling")))
        .hasMessageContaining("lease-renew");
  }

  @Test
  void specRoundTripsThroughItsCommandLine() {
    List<String> words = List.of(SPEC.command().split(" ", -1));

    assertThat(words.subList(0, 2)).containsExactly("./jepsen-style-tests/jepsen", "run");
    List<String> withTls = new ArrayList<>(words.subList(2, words.size()));
    assertThat(arguments(withTls.toArray(String[]::new)).spec()).isEqualTo(SPEC);
    withTls.add("--tls");
    assertThat(arguments(withTls.toArray(String[]::new)).spec()).isEqualTo(SPEC.withTls(true));
    assertThat(SPEC.withTls(true).command()).endsWith(" --tls");
  }

  @Test
  void aSeriesMayNameSeveralWorkloadsAndGroups() {
    Arguments arguments = arguments("--faults", "kill,partition", "--workload", "set,watch");

    assertThat(Arguments.names(arguments.faults, List.of())).containsExactly("kill", "partition");
    assertThat(arguments.spec("kill", 40).seconds()).isEqualTo(40);
    assertThat(arguments.spec("partition", 40).backend()).isEqualTo(FaultBackend.NETNS);
  }

  @Test
  void wrongArgumentsAreRefused() {
    assertThat(refusal("run", "--sede", "1")).contains("--sede", "--seed");
    assertThat(refusal("run", "--seed")).contains("--seed");
    assertThat(refusal("run", "--seed", "x")).contains("--seed", "'x' is not a long");
    assertThat(refusal("run", "--seconds", "1")).contains("seconds 1");
    assertThat(refusal("run", "--workload", "juggling")).contains("lease-renew");
    assertThat(refusal("check")).contains("DIRECTORY");
    assertThat(refusal("juggle")).contains("juggle");
    assertThat(refusal()).contains("soak", "matrix");
  }

  @Test
  void unreadableDataYieldsNoVerdict(@TempDir Path empty) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    assertThat(exitCode(printed, "check", empty.toString())).isEqualTo(1);
    assertThat(printed.toString(StandardCharsets.UTF_8)).contains("did not come to a verdict");
  }

  private static Arguments arguments(String... words) {
    Arguments arguments = new Arguments();
    new CommandLine(arguments).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(words);
    return arguments;
  }

  private static String refusal(String... words) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    assertThat(exitCode(printed, words)).isEqualTo(2);
    return printed.toString(StandardCharsets.UTF_8);
  }

  private static int exitCode(ByteArrayOutputStream printed, String... words) {
    PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
    return JepsenCommands.commandLine(new JepsenCommands(out, run -> {}), out).execute(words);
  }
}
