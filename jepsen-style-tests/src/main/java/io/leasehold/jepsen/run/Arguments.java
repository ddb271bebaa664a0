package io.leasehold.jepsen.run;

import io.leasehold.harness.Repository;
import io.leasehold.jepsen.cluster.FaultBackend;
import io.leasehold.jepsen.cluster.ServerProgram;
import io.leasehold.jepsen.trace.Scale;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Holds the command-line options of the commands that start fault runs. */
final class Arguments {
  private static final String RUNS = "jepsen-style-tests/target/runs";
  private static final int SECONDS = 120;
  private static final int SIZE = 3;

  @Option(
      names = "--workload",
      paramLabel = "W",
      description = "workload that the clients run; for a series, a comma-separated list")
  @Nullable String workload;

  @Option(
      names = "--faults",
      paramLabel = "F",
      description = "group of faults to inject; for a series, a comma-separated list")
  @Nullable String faults;

  @Option(names = "--seconds", paramLabel = "N", description = "how long the workload runs")
  @Nullable Integer seconds;

  @Option(names = "--seed", paramLabel = "N", description = "seed for all random choices")
  @Nullable Long seed;

  @Option(names = "--size", paramLabel = "N", description = "number of members")
  int size = SIZE;

  @Option(
      names = "--backend",
      paramLabel = "B",
      description = "how to run members and inject faults: process, relay, netns or containers")
  @Nullable FaultBackend backend;

  @Option(names = "--target", paramLabel = "T", description = "server to test: leasehold or etcd")
  ServerProgram target = ServerProgram.LEASEHOLD;

  @Option(
      names = "--checkpoint-seconds",
      paramLabel = "N",
      description = "how often members record remaining TTLs")
  int checkpointSeconds = RunSpec.CHECKPOINT_SECONDS;

  @Option(
      names = "--snapshot-count",
      paramLabel = "N",
      description = "number of log entries between a member's snapshots")
  @Nullable Integer snapshotCount;

  @Option(
      names = "--tls",
      description = "use mutual TLS for members and clients, and enforce permissions")
  boolean hasTls;

  @Option(
      names = "--sizes",
      paramLabel = "S",
      description =
          "sizes of values, heaps and disks: small, large (chosen by the seed) or chart"
              + " (as in the Helm chart)")
  @Nullable Scale scale;

  @Option(names = "--out", paramLabel = "DIRECTORY", description = "where runs are stored")
  @Nullable Path out;

  @Option(
      names = "--continue",
      paramLabel = "FILE",
      description = "resume the series that is recorded in this file")
  @Nullable Path series;

  /** Returns the names in a comma-separated list, or the defaults if there is no list. */
  static List<String> names(@Nullable String given, List<String> otherwise) {
    return given == null ? otherwise : List.of(given.split(",", -1));
  }

  long seed() {
    return seed == null ? new SecureRandom().nextInt(1_000_000) : seed;
  }

  Path runs() {
    return out == null ? defaultRuns() : out.toAbsolutePath();
  }

  static Path defaultRuns() {
    return Repository.root().resolve(RUNS);
  }

  RunSpec spec() {
    return spec(faults == null ? "leader-kill" : faults, SECONDS);
  }

  /** As above, for a series of several workloads and fault groups. */
  RunSpec spec(String group, int secondsOtherwise) {
    return spec(group, secondsOtherwise, RunSpec.SNAPSHOT_COUNT);
  }

  /** As above, for a series that tests snapshots. */
  RunSpec spec(String group, int secondsOtherwise, int snapshotCountOtherwise) {
    return new RunSpec(
        workload == null ? "leases-and-locks" : workload,
        group,
        seconds == null ? secondsOtherwise : seconds,
        seed(),
        size,
        backend == null ? RunSpec.backendFor(group) : backend,
        target,
        checkpointSeconds,
        snapshotCount == null ? snapshotCountOtherwise : snapshotCount,
        hasTls,
        scale);
  }
}
