package io.leasehold.jepsen.run;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.leasehold.harness.LoopDisk;
import io.leasehold.jepsen.check.RunParameters;
import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.ClusterPlan;
import io.leasehold.jepsen.cluster.FaultBackend;
import io.leasehold.jepsen.cluster.FaultHooks;
import io.leasehold.jepsen.cluster.ServerProgram;
import io.leasehold.jepsen.nemesis.FaultKind;
import io.leasehold.jepsen.nemesis.FaultReport;
import io.leasehold.jepsen.nemesis.Schedule;
import io.leasehold.jepsen.trace.Reach;
import io.leasehold.jepsen.trace.Scale;
import io.leasehold.jepsen.trace.Sizes;
import io.leasehold.jepsen.workload.Workload;
import io.leasehold.jepsen.workload.Workloads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Holds the options of a fault run, and everything derived from them and the seed.
 *
 * @param schedule longer than the run may take; what does not fit into its time is left out
 * @param diskMebibytes size of a disk for each member, 0 for none
 * @param hooks fault injection hooks for clocks, syncs and packets
 * @param leftOut what was requested but this machine cannot do, with the reasons
 * @param parameters by which the run is judged
 */
record RunPlan(
    @JsonProperty("order") RunSpec spec,
    List<String> flags,
    int diskMebibytes,
    Schedule schedule,
    @JsonProperty("tampering") FaultHooks hooks,
    List<String> leftOut,
    RunParameters parameters) {
  private static final int DISK_MEBIBYTES = 512;

  /** Three members become five. */
  private static final int SPARES = 2;

  private static final int ELECTION_SECONDS = 1;

  /** Fast, slow and accurate, assigned to members in turn. */
  private static final List<Double> CLOCK_RATES = List.of(1.05, 0.95, 1.0);

  /** From the start of its process until a member serves, on a busy machine. */
  private static final int START_SECONDS_MAX = 15;

  /** Time for members that stayed up to reconnect after a twenty-second partition. */
  private static final int RECONNECT_SECONDS_MAX = 10;

  private static final Duration QUIET_LEAST = Duration.ofSeconds(2);
  private static final Duration QUIET_MOST = Duration.ofSeconds(6);
  private static final Duration LENGTH_LEAST = Duration.ofMillis(800);
  private static final Duration LENGTH_MOST = Duration.ofSeconds(6);

  /** Time per fault, including the waits before and after it; a third may be lost. */
  private static final int SECONDS_PER_FAULT_MOST = 30;

  /** As above, where members must copy large values. */
  private static final int SECONDS_PER_LARGE_FAULT_MOST = 90;

  private static final int CHART_QUIET_SECONDS = 150;

  /** Well below the hour of history that members keep by default. */
  private static final int UNCOMPACTED_SECONDS_MAX = 1800;

  RunPlan {
    flags = List.copyOf(flags);
    leftOut = List.copyOf(leftOut);
  }

  /**
   * Expands run options into a plan.
   *
   * @throws IllegalArgumentException if they contain an unknown name
   */
  static RunPlan of(RunSpec spec) {
    List<String> leftOut = new ArrayList<>();
    FaultGroup faults = asFarAsOffered(spec, leftOut);
    if (spec.target() == ServerProgram.ETCD) {
      faults = faults.ofAnyProgram();
    }
    for (Capability capability :
        List.of(Capability.WALL_CLOCKS, Capability.SYNCS, Capability.DELAYS)) {
      if (capability != Capability.DELAYS || spec.backend() == FaultBackend.NETNS) {
        faults = asFarAsPossible(faults, capability, leftOut);
      }
    }
    if (faults.kinds().isEmpty() && !FaultGroup.of(spec.faults()).kinds().isEmpty()) {
      throw new IllegalArgumentException(
          "faults "
              + spec.faults()
              + ": not possible with "
              + lower(spec.backend())
              + " and "
              + lower(spec.target()));
    }
    String noDisks = spec.sizes() == null ? null : LoopDisk.reasonUnmountable();
    if (noDisks != null) {
      leftOut.add(noDisks + "; their directories are only measured");
    }
    Workload workload = Workloads.of(spec.workload());
    Schedule schedule =
        Schedule.random(
            spec.seed(),
            faults.kinds(),
            Duration.ofSeconds(spec.seconds()),
            quiet(spec),
            new Schedule.Lengths(LENGTH_LEAST, LENGTH_MOST));
    return new RunPlan(
        spec,
        flags(spec),
        faults.needsDisks() ? DISK_MEBIBYTES : 0,
        schedule,
        hooks(spec, faults, leftOut),
        leftOut,
        parameters(spec, faults, schedule, workload));
  }

  /** A restart hides a leak, so members of the chart's sizes run for minutes between faults. */
  private static Schedule.Lengths quiet(RunSpec spec) {
    if (spec.scale() != Scale.CHART) {
      return new Schedule.Lengths(QUIET_LEAST, QUIET_MOST);
    }
    Duration least = Duration.ofSeconds(Math.min(spec.seconds() / 4, CHART_QUIET_SECONDS));
    return new Schedule.Lengths(least, least.multipliedBy(2));
  }

  /** Faults requested by name must be supported; for a group, the supported subset suffices. */
  private static FaultGroup asFarAsOffered(RunSpec spec, List<String> leftOut) {
    FaultGroup asked = FaultGroup.of(spec.faults());
    FaultGroup rest = asked.without(spec.backend().ruledOut());
    List<FaultKind> impossible =
        asked.kinds().stream().filter(kind -> !rest.kinds().contains(kind)).toList();
    if (impossible.isEmpty()) {
      return asked;
    }
    String reason =
        String.join(", ", impossible.stream().map(FaultKind::name).toList())
            + ": not possible with "
            + lower(spec.backend());
    if (!asked.isNamed()) {
      throw new IllegalArgumentException("faults " + reason);
    }
    leftOut.add(reason);
    return rest;
  }

  private static String lower(Enum<?> name) {
    return name.name().toLowerCase(Locale.ROOT);
  }

  /** A group with no supported fault is kept, so that the cluster rejects it. */
  private static FaultGroup asFarAsPossible(
      FaultGroup faults, Capability capability, List<String> leftOut) {
    FaultGroup rest = faults.without(capability);
    if (rest.kinds().size() == faults.kinds().size() || rest.kinds().isEmpty()) {
      return faults;
    }
    boolean wires = capability == Capability.DELAYS;
    String reason = new FaultHooks(!wires, wires, false, List.of()).reasonMissing();
    if (reason == null) {
      return faults;
    }
    if (!leftOut.contains(reason)) {
      leftOut.add(reason);
    }
    return rest;
  }

  private static FaultHooks hooks(RunSpec spec, FaultGroup faults, List<String> leftOut) {
    boolean bases = faults.isAboutClocks();
    if (bases) {
      String reason = FaultHooks.reasonNoBases();
      bases = reason == null;
      if (reason != null) {
        leftOut.add(reason);
      }
    }
    return new FaultHooks(
        faults.needs(Capability.WALL_CLOCKS) || faults.needs(Capability.SYNCS),
        faults.needs(Capability.DELAYS) && spec.backend() == FaultBackend.NETNS,
        bases,
        rates(faults));
  }

  private static List<Double> rates(FaultGroup faults) {
    return faults.hasClockRates() ? CLOCK_RATES : List.of();
  }

  private static List<String> flags(RunSpec spec) {
    List<String> flags = new ArrayList<>();
    flags.addAll(List.of("--snapshot-count", Integer.toString(spec.snapshotCount())));
    if (spec.target() == ServerProgram.LEASEHOLD) {
      flags.addAll(List.of("--lease-checkpoint-interval", spec.checkpointSeconds() + "s"));
    }
    Sizes sizes = spec.sizes();
    if (sizes != null) {
      flags.add(sizes.quotaFlag());
    }
    return flags;
  }

  /** In a ring of three, each member receives from one other, so no pair communicates both ways. */
  private static boolean leavesNoMajority(FaultKind kind, int size) {
    return kind.reach == Reach.OUTAGE
        || kind.reach == Reach.NO_WRITES
        || (kind == FaultKind.PARTITION_RING && size / 2 % 2 == 1);
  }

  /**
   * No promise holds without a member to spare, or where timely renewals meet checkpoints that wait
   * for disks.
   */
  private static Reach reach(FaultKind kind, RunSpec spec) {
    boolean isVoid =
        kind.reach == Reach.FAILOVER
            ? spec.size() < 3
            : kind.reach == Reach.NO_WRITES
                && spec.checkpointSeconds() < RunSpec.CHECKPOINT_SECONDS;
    return isVoid ? Reach.UNBOUNDED : kind.reach;
  }

  private static RunParameters parameters(
      RunSpec spec, FaultGroup faults, Schedule schedule, Workload workload) {
    double rho = new FaultHooks(false, false, false, rates(faults)).rho();
    Map<String, Long> lateness = new HashMap<>();
    Set<String> ofAll = new HashSet<>();
    for (FaultKind kind : faults.kinds()) {
      // Three times what elections and checkpoints may add, because the machine is small.
      int seconds =
          switch (kind) {
            // Several leaders go down, and one may do so twice.
            case ROLLING_RESTART, LEADER_TRANSFERS, GROW_AND_SHRINK, REPLACE_ONE, REPLACE_LEADER ->
                3 * (2 * ELECTION_SECONDS + spec.checkpointSeconds());
            // Nothing is timed by a wall clock.
            case CLOCK_JUMP_ONE, CLOCK_JUMP_LEADER, CLOCK_JUMP_ALL -> 0;
            default ->
                kind.reach == Reach.OUTAGE && kind.effect.startsMembers()
                    ? START_SECONDS_MAX + spec.checkpointSeconds()
                    : 3 * (2 * ELECTION_SECONDS) + spec.checkpointSeconds();
          };
      lateness.put(kind.name(), TimeUnit.SECONDS.toNanos(seconds));
      // On an overloaded link, the end of a lease waits behind large values.
      boolean isOverloaded =
          spec.sizes() != null && kind.effect.requires().contains(Capability.LINKS);
      if (isOverloaded || leavesNoMajority(kind, spec.size())) {
        ofAll.add(kind.name());
      }
    }
    return RunParameters.defaults()
        .withRho(rho)
        .withLatenessNanosMaxByFault(lateness)
        .withQuorumLossFaults(ofAll)
        .withLeaderChangeNanosMax(
            (long) ((spec.checkpointSeconds() + ELECTION_SECONDS) * 1e9 / (1 - rho)))
        .withReachByFault(
            faults.kinds().stream()
                .collect(
                    Collectors.toMap(
                        FaultKind::name, kind -> reach(kind, spec), (one, same) -> one)))
        .withRecoveryNanosMax(
            TimeUnit.SECONDS.toNanos(
                faults.startsMembers() ? START_SECONDS_MAX : RECONNECT_SECONDS_MAX))
        .withBelief(workload.belief())
        .withMinimums(minimums(spec, faults, schedule, workload));
  }

  /** Half of what the workload calls for: faults stop clients, and the final phase is quiet. */
  private static Map<String, Double> minimums(
      RunSpec spec, FaultGroup faults, Schedule schedule, Workload workload) {
    Map<String, Double> minimums = new HashMap<>();
    // Clients can do nothing for most of the time that these faults take.
    Set<FaultKind> longOutages =
        Set.of(FaultKind.LAGGING_MAJORITY, FaultKind.WAL_DELETED, FaultKind.WAL_EMPTIED);
    int divisor = Collections.disjoint(faults.kinds(), longOutages) ? 2 : 8;
    workload
        .minimumsPerSecond()
        .forEach((name, least) -> minimums.put(name, least * spec.seconds() / divisor));
    Sizes sizes = spec.sizes();
    long secondsPerFault = SECONDS_PER_FAULT_MOST;
    if (sizes != null) {
      double share = spec.scale() == Scale.CHART ? 0.75 : 0.1;
      minimums.put("MiB written", share * sizes.bytesPerSecond() * spec.seconds() / (1 << 20));
      secondsPerFault = SECONDS_PER_LARGE_FAULT_MOST + quiet(spec).most().toSeconds();
    }
    if (!faults.kinds().isEmpty()) {
      long least = Math.max(1, spec.seconds() / secondsPerFault);
      minimums.put("faults", (double) least);
      // The first faults cannot have been skipped for lack of time.
      schedule.steps().stream()
          .limit(least)
          .forEach(step -> minimums.put("fault " + step.kind().name(), 1.0));
      if (faults.changesLeaders()) {
        minimums.put("leader changes", (double) least);
      }
    }
    return minimums;
  }

  /**
   * Returns how much longer than planned the run must last, so that the cluster serves for half of
   * the planned time, as the minimums assume. How long a restart takes depends on the machine.
   */
  Duration overtime(List<FaultReport> faults) {
    long outageNanos =
        faults.stream()
            .filter(fault -> fault.kind().reach == Reach.OUTAGE && fault.readyNanos() >= 0)
            .mapToLong(fault -> fault.readyNanos() - fault.fromNanos())
            .sum();
    long halfNanos = TimeUnit.SECONDS.toNanos(spec.seconds()) / 2;
    return Duration.ofNanos(Math.max(0, outageNanos - halfNanos));
  }

  /** Whether this run's faults stop processes, so that it waits for restarts. */
  boolean startsMembers() {
    return FaultGroup.of(spec.faults()).startsMembers();
  }

  /**
   * Returns the members that are watched during the faults. A follower without watches learns of
   * commits later and applies them in batches, so runs with an even seed leave one member out. That
   * is impossible if members compact their history before a late watch can read it.
   */
  List<String> watchedFromTheStart(List<String> members) {
    boolean keepsHistory = spec.sizes() == null && spec.seconds() <= UNCOMPACTED_SECONDS_MAX;
    // Every majority must contain a watched member, so that the end of a lease is seen in time.
    boolean leavesOneOut = spec.seed() % 2 == 0 && keepsHistory && members.size() >= 3;
    return leavesOneOut ? members.subList(0, members.size() - 1) : members;
  }

  private boolean needsSpares() {
    return schedule.steps().stream()
        .anyMatch(step -> step.kind().effect.requires().contains(Capability.SPARES));
  }

  ClusterPlan cluster(Path home) {
    Sizes sizes = spec.sizes();
    ClusterPlan cluster =
        ClusterPlan.of(home, spec.target(), flags.toArray(new String[0]))
            .withSize(spec.size())
            .withHasTls(spec.hasTls())
            .withSpares(needsSpares() ? SPARES : 0)
            .withHooks(hooks)
            .withDiskMebibytes(diskMebibytes);
    return sizes == null ? cluster : cluster.withSizes(sizes);
  }

  Workload workload() {
    return Workloads.of(spec.workload());
  }
}
