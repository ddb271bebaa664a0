package io.leasehold.jepsen.run;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultBackend;
import io.leasehold.jepsen.cluster.ServerProgram;
import io.leasehold.jepsen.nemesis.FaultKind;
import io.leasehold.jepsen.trace.Scale;
import io.leasehold.jepsen.trace.Sizes;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Holds the options that reproduce a fault run, such as its workload, faults, duration, seed and
 * cluster size.
 *
 * @param seconds duration of the workload and faults, excluding the reads before and after
 * @param checkpointSeconds how long a lease goes unrenewed before it is checkpointed
 * @param snapshotCount log entries between snapshots
 * @param tls whether mutual TLS and auth are enabled; null means no
 * @param scale null means small
 */
@RecordBuilder
record RunSpec(
    String workload,
    String faults,
    int seconds,
    long seed,
    int size,
    FaultBackend backend,
    ServerProgram target,
    int checkpointSeconds,
    int snapshotCount,
    @Nullable Boolean tls,
    @Nullable Scale scale)
    implements RunSpecBuilder.With {
  static final int CHECKPOINT_SECONDS = 5;
  static final int SNAPSHOT_COUNT = 2000;
  private static final int SECONDS_MIN = 10;

  RunSpec {
    if (seconds < SECONDS_MIN) {
      throw new IllegalArgumentException("seconds " + seconds + ": choose at least " + SECONDS_MIN);
    }
    // Stored specs omit the field without TLS, and must equal new ones.
    tls = Boolean.TRUE.equals(tls) ? tls : null;
  }

  /** Specifies a run on three Leasehold processes with the default settings. */
  static RunSpec of(String workload, String faults, int seconds, long seed) {
    return new RunSpec(
        workload,
        faults,
        seconds,
        seed,
        3,
        backendFor(faults),
        ServerProgram.LEASEHOLD,
        CHECKPOINT_SECONDS,
        SNAPSHOT_COUNT,
        null,
        null);
  }

  /** Returns null for a run without large values. Faults that need them make a small run large. */
  @Nullable Sizes sizes() {
    if (scale != null && scale != Scale.SMALL) {
      return scale.sizes(seed);
    }
    FaultGroup group = FaultGroup.of(faults);
    Sizes drawn = group.needs(Capability.LARGE_VALUES) ? Scale.LARGE.sizes(seed) : null;
    // With a small quota, the lagging member mostly gets a snapshot instead of a long log.
    boolean needsLongLog = group.kinds().equals(List.of(FaultKind.LAGGING_MAJORITY));
    return drawn != null && needsLongLog ? drawn.withDefaultQuota() : drawn;
  }

  boolean hasTls() {
    return Boolean.TRUE.equals(tls);
  }

  /**
   * Returns a copy with other faults and a backend that supports them. Containers are kept, and
   * relays that the user chose.
   */
  @Override
  public RunSpec withFaults(String other) {
    boolean isKept =
        backend == FaultBackend.CONTAINERS
            || (backend == FaultBackend.RELAY && backendFor(faults) != backend);
    return with().faults(other).backend(isKept ? backend : backendFor(other)).build();
  }

  /** Returns the process backend that supports these faults. */
  static FaultBackend backendFor(String faults) {
    FaultGroup group = FaultGroup.of(faults);
    if (group.needs(Capability.RELAYS)) {
      return FaultBackend.RELAY;
    }
    return FaultBackend.PROCESS.ruledOut().stream().anyMatch(group::needs)
        ? FaultBackend.NETNS
        : FaultBackend.PROCESS;
  }

  /**
   * Returns the command that repeats the run. Processes and networks are not fully deterministic.
   */
  String command() {
    return ("./jepsen-style-tests/jepsen run --workload %s --faults %s --seconds %d --seed %d"
                + " --size %d --backend %s --target %s --checkpoint-seconds %d --snapshot-count %d")
            .formatted(
                workload,
                faults,
                seconds,
                seed,
                size,
                backend.name().toLowerCase(Locale.ROOT),
                target.name().toLowerCase(Locale.ROOT),
                checkpointSeconds,
                snapshotCount)
        + (scale == null ? "" : " " + scale.option())
        + (hasTls() ? " --tls" : "");
  }
}
