package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import java.util.Set;
import java.util.function.Consumer;

/** Lists what a fault can do to its victims, and what that needs of the cluster. */
@SuppressWarnings("ImmutableEnumChecker") // a function and an unmodifiable set
public enum Effect {
  KILL(ProcessFaults::kill, Capability.PROCESSES),
  STOP(ProcessFaults::stop, Capability.PROCESSES),
  PAUSE(ProcessFaults::pause, Capability.PROCESSES),
  SUSPENSION(ProcessFaults::suspend, Capability.WALL_CLOCKS, Capability.MONOTONIC_CLOCKS),
  CLOCK_JUMP(ProcessFaults::jumpClocks, Capability.WALL_CLOCKS),
  CPU_QUOTA(ProcessFaults::throttle, Capability.CPU),
  ROLLING_RESTART(Operations::restartInTurn, Capability.PROCESSES),
  TRANSFERS(Operations::transferLeadership, Capability.PROCESSES),
  GROWTH(Operations::grow, Capability.SPARES),
  REPLACING(Operations::replace, Capability.SPARES),
  WIPE(DiskFaults::wipe, Capability.REPLACEMENT),
  FLIP_IN_LOG(
      fault -> DiskFaults.flip(fault, "raft/log"),
      Capability.REPLACEMENT,
      Capability.LEASEHOLD_FILES),
  FLIP_IN_SNAPSHOT(
      fault -> DiskFaults.flip(fault, "raft/snapshot"),
      Capability.REPLACEMENT,
      Capability.LEASEHOLD_FILES),
  DELETED_WAL(LostWal::delete, Capability.REPLACEMENT, Capability.LEASEHOLD_FILES),
  EMPTIED_WAL(LostWal::empty, Capability.REPLACEMENT, Capability.LEASEHOLD_FILES),
  FULL_DISK(DiskFaults::fill, Capability.DISKS),
  POWER_CUT(DiskFaults::cutPower, Capability.POWER),
  TORN_WRITE(TornWrite::inject, Capability.SYNCS, Capability.LEASEHOLD_FILES),
  SLOW_DISK(DiskFaults::slowDown, Capability.SYNCS),
  HANGING_DISK(DiskFaults::hang, Capability.SYNCS),
  FAILING_DISK(DiskFaults::fail, Capability.SYNCS),
  CUT_OFF(NetworkFaults::isolate, Capability.ISOLATION),
  HALVES(fault -> NetworkFaults.partition(fault, CutShape.HALF), Capability.CUTS),
  MUTENESS(fault -> NetworkFaults.partition(fault, CutShape.MUTE), Capability.CUTS),
  DEAFNESS(fault -> NetworkFaults.partition(fault, CutShape.DEAF), Capability.CUTS),
  BRIDGE(fault -> NetworkFaults.partition(fault, CutShape.BRIDGE), Capability.CUTS),
  RING(fault -> NetworkFaults.partition(fault, CutShape.RING), Capability.CUTS),
  LOSSY_LINKS(NetworkFaults::losePackets, Capability.LINKS),
  SLOW_LINKS(NetworkFaults::limitBandwidth, Capability.LINKS),
  LATE_LINKS(NetworkFaults::delay, Capability.DELAYS),
  NARROW_LINKS(NetworkFaults::narrow, Capability.RELAYS, Capability.LARGE_VALUES),
  LAG(LaggingMajority::inject, Capability.RELAYS, Capability.LARGE_VALUES),
  CUT_AFTER_BYTES(NetworkFaults::cutAfterBytes, Capability.RELAYS),
  STALE_NAMES(NetworkFaults::rotateNames, Capability.RELAYS),
  LATE_NAME(NetworkFaults::withholdName, Capability.RELAYS),
  NEIGHBOUR(NetworkFaults::meetNeighbours, Capability.RELAYS, Capability.SYNCS);

  private static final Set<Effect> STARTING_MEMBERS =
      Set.of(
          KILL,
          STOP,
          ROLLING_RESTART,
          GROWTH,
          REPLACING,
          WIPE,
          FLIP_IN_LOG,
          FLIP_IN_SNAPSHOT,
          DELETED_WAL,
          EMPTIED_WAL,
          FULL_DISK,
          POWER_CUT,
          TORN_WRITE,
          FAILING_DISK,
          LAG,
          STALE_NAMES,
          LATE_NAME);

  private final Consumer<Fault> injection;
  private final Set<Capability> requires;

  Effect(Consumer<Fault> injection, Capability... requires) {
    this.injection = injection;
    this.requires = Set.of(requires);
  }

  void inject(Fault fault) {
    injection.accept(fault);
  }

  public Set<Capability> requires() {
    return requires;
  }

  /** Returns whether the effect or its healing starts members. */
  public boolean startsMembers() {
    return STARTING_MEMBERS.contains(this);
  }
}
