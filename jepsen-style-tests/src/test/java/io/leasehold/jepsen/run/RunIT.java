package io.leasehold.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.check.Ruling;
import io.leasehold.jepsen.check.Verdict;
import io.leasehold.jepsen.cluster.FaultBackend;
import io.leasehold.jepsen.cluster.Skips;
import io.leasehold.jepsen.report.Report;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.TraceReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests complete runs as the commands start them, short enough for every build. */
@Timeout(300)
@Tag("tools")
final class RunIT {
  private static final int SECONDS = 16;
  private static final long SEED = 7;

  @TempDir private Path home;

  @Test
  void leadersAreKilledWhileClientsRenew() throws IOException {
    RunResult result = execute("lease-renew", "leader-kill");
    assertNothingUnsafe(result);
    assertThat(result.verdicts().of(Property.NEVER_EARLY).ruling()).isEqualTo(Ruling.OK);
    assertThat(result.verdicts().of(Property.NO_RESURRECTION).ruling()).isEqualTo(Ruling.OK);
    assertThat(result.counter("leader changes")).isPositive();
    assertThat(result.directory().resolve(Report.REPORT)).isNotEmptyFile();

    // What was stored says the same again, and the plan that was stored is the whole plan.
    RunResult again = Run.judgeStored(result.directory(), Report::write);
    assertThat(rulings(again)).isEqualTo(rulings(result));
    assertThat(Run.storedPlan(result.directory().resolve(Run.PLAN))).isEqualTo(result.plan());
  }

  @Test
  @Tag("long")
  void fencingTokensHoldWhileMembersArePaused() throws IOException {
    RunResult result = execute("lock-fenced", "pause");
    assertNothingUnsafe(result);
    Verdict fencing = result.verdicts().of(Property.FENCING);
    assertThat(fencing.ruling()).isEqualTo(Ruling.OK);
    assertThat(fencing.figure("released through leasehold.v1")).isPositive();
  }

  @Test
  @Tag("long")
  void membersComeAndGoWhileClientsRenew() throws IOException {
    RunResult result = execute("lease-steady", "members");
    assertNothingUnsafe(result);
    assertThat(result.verdicts().of(Property.NEVER_EARLY).ruling()).isEqualTo(Ruling.OK);
  }

  @Test
  @Tag("long")
  void twoHoldersAreFoundIfClientsNeverRenew() throws IOException {
    RunResult result = execute("lock-naive", "none");
    assertThat(result.verdicts().of(Property.MUTUAL_EXCLUSION).violations()).isNotEmpty();
  }

  /** The check of recovery would count the rest of the run against a member that nobody asks. */
  @Test
  @Tag("long")
  void everyMemberIsAskedToWriteAsSoonAsNoFaultIsLeft() throws IOException {
    RunResult result = execute("lease-renew", "none");

    List<Op> ops = TraceReader.read(result.directory().resolve(Run.TRACE)).ops();
    assertThat(ops.subList(0, ops.size() / 2))
        .filteredOn(op -> op.request() instanceof Request.Put put && isProbe(put))
        .extracting(Op::node)
        .contains("n1", "n2", "n3");
  }

  private static boolean isProbe(Request.Put put) {
    return put.key().startsWith("recovery/");
  }

  @Test
  @Tag("long")
  void aLaggingMajorityRecoversWithinTheBoundsOnDiskAndMemory() throws IOException {
    RunResult result = execute("lease-steady-100", "lagging-majority", FaultBackend.RELAY);

    assertNothingUnsafe(result);
    assertThat(result.verdicts().of(Property.BOUNDED_RESOURCES).ruling()).isEqualTo(Ruling.OK);
    assertThat(result.verdicts().of(Property.AVAILABILITY).ruling()).isEqualTo(Ruling.OK);
  }

  /** Cut off, clients reach it no more than the other members do, and it comes back elsewhere. */
  @Test
  @Tag("containers")
  void leaderInAContainerIsCutOffWhileClientsRenew() throws IOException {
    RunResult result = execute("lease-renew", "partition-leader", FaultBackend.CONTAINERS);
    assertNothingUnsafe(result);
    assertThat(result.verdicts().of(Property.NEVER_EARLY).ruling()).isEqualTo(Ruling.OK);
    assertThat(result.counter("leader changes")).isPositive();
    assertThat(result.directory().resolve("cluster/n1.log")).isNotEmptyFile();
  }

  /** Over mutual TLS, by users with rights. */
  @Test
  @Tag("long")
  void leasesOfAClosedClusterOutliveItsLeaders() throws IOException {
    RunResult result =
        execute(spec("lease-renew", "leader-kill", FaultBackend.PROCESS).withTls(true));
    assertNothingUnsafe(result);
    assertThat(result.verdicts().of(Property.NEVER_EARLY).ruling()).isEqualTo(Ruling.OK);
    assertThat(result.counter("leader changes")).isPositive();
  }

  private RunResult execute(String workload, String faults) throws IOException {
    return execute(workload, faults, FaultBackend.PROCESS);
  }

  private RunResult execute(String workload, String faults, FaultBackend backend)
      throws IOException {
    return execute(spec(workload, faults, backend));
  }

  private static RunSpec spec(String workload, String faults, FaultBackend backend) {
    return RunSpec.of(workload, faults, SECONDS, SEED).withBackend(backend);
  }

  private RunResult execute(RunSpec spec) throws IOException {
    RunPlan plan = RunPlan.of(spec);
    Path directory = home.resolve(spec.workload() + "-" + spec.faults());
    Skips.unless(spec.backend(), plan.cluster(directory));
    Files.createDirectories(directory);
    RunResult result = new Run(plan, directory, System.out, Report::write).execute();
    result.print(System.out);
    return result;
  }

  /**
   * Of how soon something happens a busy machine has its say: that is for longer runs to judge. A
   * property of safety is not to be violated on any machine.
   */
  private static void assertNothingUnsafe(RunResult result) {
    List<Verdict> unsafe =
        result.verdicts().each().stream()
            .filter(
                verdict ->
                    !verdict.property().isLiveness() && verdict.property() != Property.CLEAN_LOGS)
            .filter(verdict -> verdict.ruling() == Ruling.VIOLATED)
            .toList();
    assertThat(unsafe).isEmpty();
  }

  private static Map<Property, Ruling> rulings(RunResult result) {
    return result.verdicts().each().stream()
        .collect(Collectors.toMap(Verdict::property, Verdict::ruling));
  }
}
