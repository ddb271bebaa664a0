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
      description = "what clients do; several for a series: W,W")
  @Nullable String workload;

  @Option(
      names = "--faults",
      paramLabel = "F",
      description = "what is broken; several groups for a series: F,F")
  @Nullable String faults;

  @Option(names = "--seconds", paramLabel = "N", description = "for which clients act")
  @Nullable Integer seconds;

  @Option(names = "--seed", paramLabel = "N", description = "of all that chance decides")
  @Nullable Long seed;

  @Option(names = "--size", paramLabel = "N", description = "members")
  int size = SIZE;

  @Option(
      names = "--backend",
      paramLabel = "B",
      description = "process, relay, netns or containers")
  @Nullable FaultBackend backend;

  @Option(names = "--target", paramLabel = "T", description = "leasehold or etcd")
  ServerProgram target = ServerProgram.LEASEHOLD;

  @Option(
      names = "--checkpoint-seconds",
      paramLabel = "N",
      description = "how often members record remaining TTLs")
  int checkpointSeconds = RunSpec.CHECKPOINT_SECONDS;

  @Option(
      names = "--snapshot-count",
      paramLabel = "N",
      description = "log entries between snapshots of members")
  @Nullable Integer snapshotCount;

  @Option(
      names = "--tls",
      description = "members and clients speak mutual TLS, and rights are checked")
  boolean hasTls;

  @Option(
      names = "--sizes",
      paramLabel = "S",
      description = "of values, heaps and disks: small, large (drawn from the seed) or chart")
  @Nullable Scale scale;

  @Option(names = "--out", paramLabel = "DIRECTORY", description = "where runs are stored")
  @Nullable Path out;

  @Option(
      names = "--continue",
      paramLabel = "FILE",
      description = "go on with the series that this file tells of")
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
