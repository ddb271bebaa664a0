package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.nemesis.LossFault.Part;
import io.leasehold.jepsen.nemesis.OutageFault.Manner;
import java.time.Duration;
import java.util.Random;
import java.util.Set;

/** Lists the faults by the names that plans and reports use. */
public enum FaultKind {
  KILL_ONE(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  KILL_LEADER(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  KILL_ALL(Reach.ALL, Lifetime.STARTS_PROCESSES),
  PAUSE_ONE(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  PAUSE_LEADER(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  PAUSE_ALL(Reach.ALL, Lifetime.KEEPS_PROCESSES),
  STOP_ONE(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  STOP_LEADER(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  STOP_ALL(Reach.ALL, Lifetime.STARTS_PROCESSES),
  ROLLING_RESTART(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  LEADER_TRANSFERS(Reach.UNBOUNDED, Lifetime.KEEPS_PROCESSES),
  PARTITION_HALF(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  PARTITION_ONE(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  PARTITION_LEADER(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  PARTITION_LEADER_HALF(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  PARTITION_LEADER_MUTE(Reach.UNBOUNDED, Lifetime.KEEPS_PROCESSES),
  PARTITION_LEADER_DEAF(Reach.UNBOUNDED, Lifetime.KEEPS_PROCESSES),
  PARTITION_BRIDGE(Reach.UNBOUNDED, Lifetime.KEEPS_PROCESSES),
  PARTITION_RING(Reach.UNBOUNDED, Lifetime.KEEPS_PROCESSES),
  GROW_AND_SHRINK(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  REPLACE_ONE(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  REPLACE_LEADER(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  WIPE_ONE(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  FLIP_LOG(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  FLIP_SNAPSHOT(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  DISK_FULL_ONE(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  DISK_FULL_LEADER(Reach.UNBOUNDED, Lifetime.STARTS_PROCESSES),
  POWER_CUT_ONE(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  POWER_CUT_ALL(Reach.ALL, Lifetime.STARTS_PROCESSES),
  CLOCK_JUMP_ONE(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  CLOCK_JUMP_LEADER(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  CLOCK_JUMP_ALL(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  SUSPEND_ONE(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  SUSPEND_LEADER(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  SUSPEND_ALL(Reach.ALL, Lifetime.KEEPS_PROCESSES),
  SLOW_DISK_ONE(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  SLOW_DISK_LEADER(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  FAILING_DISK_ONE(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  FAILING_DISK_LEADER(Reach.MINORITY, Lifetime.STARTS_PROCESSES),
  LOSSY_LINKS_LEADER(Reach.UNBOUNDED, Lifetime.KEEPS_PROCESSES),
  LOSSY_LINKS_ALL(Reach.UNBOUNDED, Lifetime.KEEPS_PROCESSES),
  SLOW_LINKS_LEADER(Reach.UNBOUNDED, Lifetime.KEEPS_PROCESSES),
  SLOW_LINKS_ALL(Reach.UNBOUNDED, Lifetime.KEEPS_PROCESSES),
  LATE_LINKS_LEADER(Reach.MINORITY, Lifetime.KEEPS_PROCESSES),
  LATE_LINKS_ALL(Reach.MINORITY, Lifetime.KEEPS_PROCESSES);

  /** Classifies a fault by the members that it can take out of service. */
  public enum Reach {
    /**
     * At most one member at a time, or nothing that times leases: renewing clients must not notice.
     */
    MINORITY,
    /** All members are down. */
    ALL,
    /** Makes neither promise. */
    UNBOUNDED
  }

  private enum Lifetime {
    KEEPS_PROCESSES,
    STARTS_PROCESSES
  }

  private final Reach reach;
  private final Lifetime lifetime;

  FaultKind(Reach reach, Lifetime lifetime) {
    this.reach = reach;
    this.lifetime = lifetime;
  }

  public Reach reach() {
    return reach;
  }

  /** Returns whether the fault or its healing starts member processes. */
  public boolean startsMembers() {
    return lifetime == Lifetime.STARTS_PROCESSES;
  }

  /**
   * Creates a fault.
   *
   * @param seed for its random choices
   * @param length duration of faults that act continuously
   */
  public Fault create(long seed, Duration length) {
    Random random = new Random(seed);
    return switch (this) {
      case KILL_ONE -> new OutageFault(Manner.KILLED, Victims.ONE, random);
      case KILL_LEADER -> new OutageFault(Manner.KILLED, Victims.LEADER, random);
      case KILL_ALL -> new OutageFault(Manner.KILLED, Victims.ALL, random);
      case PAUSE_ONE -> new OutageFault(Manner.FROZEN, Victims.ONE, random);
      case PAUSE_LEADER -> new OutageFault(Manner.FROZEN, Victims.LEADER, random);
      case PAUSE_ALL -> new OutageFault(Manner.FROZEN, Victims.ALL, random);
      case STOP_ONE -> new OutageFault(Manner.STOPPED, Victims.ONE, random);
      case STOP_LEADER -> new OutageFault(Manner.STOPPED, Victims.LEADER, random);
      case STOP_ALL -> new OutageFault(Manner.STOPPED, Victims.ALL, random);
      case ROLLING_RESTART -> new RollingRestart(random);
      case LEADER_TRANSFERS -> new LeaderTransferFault(length, random);
      case PARTITION_HALF -> new PartitionFault(CutShape.HALF, false, random);
      case PARTITION_ONE -> new PartitionFault(CutShape.ISOLATED, false, random);
      case PARTITION_LEADER -> new PartitionFault(CutShape.ISOLATED, true, random);
      case PARTITION_LEADER_HALF -> new PartitionFault(CutShape.HALF, true, random);
      case PARTITION_LEADER_MUTE -> new PartitionFault(CutShape.MUTE, true, random);
      case PARTITION_LEADER_DEAF -> new PartitionFault(CutShape.DEAF, true, random);
      case PARTITION_BRIDGE -> new PartitionFault(CutShape.BRIDGE, false, random);
      case PARTITION_RING -> new PartitionFault(CutShape.RING, false, random);
      case GROW_AND_SHRINK -> new GrowAndShrink();
      case REPLACE_ONE -> new Replacement(Victims.ONE, random);
      case REPLACE_LEADER -> new Replacement(Victims.LEADER, random);
      case WIPE_ONE -> new LossFault(Part.DIRECTORY, random);
      case FLIP_LOG -> new LossFault(Part.LOG, random);
      case FLIP_SNAPSHOT -> new LossFault(Part.SNAPSHOT, random);
      case DISK_FULL_ONE -> new DiskFull(Victims.ONE, random);
      case DISK_FULL_LEADER -> new DiskFull(Victims.LEADER, random);
      case POWER_CUT_ONE -> new PowerCut(Victims.ONE, random);
      case POWER_CUT_ALL -> new PowerCut(Victims.ALL, random);
      case CLOCK_JUMP_ONE -> new ClockJump(Victims.ONE, random);
      case CLOCK_JUMP_LEADER -> new ClockJump(Victims.LEADER, random);
      case CLOCK_JUMP_ALL -> new ClockJump(Victims.ALL, random);
      case SUSPEND_ONE -> new Suspension(Victims.ONE, random);
      case SUSPEND_LEADER -> new Suspension(Victims.LEADER, random);
      case SUSPEND_ALL -> new Suspension(Victims.ALL, random);
      case SLOW_DISK_ONE -> new SlowDisk(Victims.ONE, random);
      case SLOW_DISK_LEADER -> new SlowDisk(Victims.LEADER, random);
      case FAILING_DISK_ONE -> new FailingDisk(Victims.ONE, random);
      case FAILING_DISK_LEADER -> new FailingDisk(Victims.LEADER, random);
      case LOSSY_LINKS_LEADER -> new BadLink(BadLink.Manner.LOSSY, Victims.LEADER, random);
      case LOSSY_LINKS_ALL -> new BadLink(BadLink.Manner.LOSSY, Victims.ALL, random);
      case SLOW_LINKS_LEADER -> new BadLink(BadLink.Manner.SLOW, Victims.LEADER, random);
      case SLOW_LINKS_ALL -> new BadLink(BadLink.Manner.SLOW, Victims.ALL, random);
      case LATE_LINKS_LEADER -> new BadLink(BadLink.Manner.LATE, Victims.LEADER, random);
      case LATE_LINKS_ALL -> new BadLink(BadLink.Manner.LATE, Victims.ALL, random);
    };
  }

  public Set<Capability> requires() {
    return create(0, Duration.ZERO).requires();
  }
}
