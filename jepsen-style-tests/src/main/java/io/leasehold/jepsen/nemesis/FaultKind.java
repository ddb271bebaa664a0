package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.trace.Reach;

/** Lists the faults of all kinds of runs, by the names that plans and reports use. */
public enum FaultKind {
  KILL_ONE(Effect.KILL, Victims.ONE, Reach.FAILOVER),
  KILL_LEADER(Effect.KILL, Victims.LEADER, Reach.FAILOVER),
  KILL_ALL(Effect.KILL, Victims.ALL, Reach.OUTAGE),
  PAUSE_ONE(Effect.PAUSE, Victims.ONE, Reach.FAILOVER),
  PAUSE_LEADER(Effect.PAUSE, Victims.LEADER, Reach.FAILOVER),
  PAUSE_ALL(Effect.PAUSE, Victims.ALL, Reach.OUTAGE),
  STOP_ONE(Effect.STOP, Victims.ONE, Reach.FAILOVER),
  STOP_LEADER(Effect.STOP, Victims.LEADER, Reach.FAILOVER),
  STOP_ALL(Effect.STOP, Victims.ALL, Reach.OUTAGE),
  ROLLING_RESTART(Effect.ROLLING_RESTART, Victims.ALL, Reach.FAILOVER),
  LEADER_TRANSFERS(Effect.TRANSFERS, Victims.ALL, Reach.UNBOUNDED),
  PARTITION_HALF(Effect.HALVES, Victims.MINORITY, Reach.FAILOVER),
  PARTITION_ONE(Effect.CUT_OFF, Victims.ONE, Reach.FAILOVER),
  PARTITION_LEADER(Effect.CUT_OFF, Victims.LEADER, Reach.FAILOVER),
  PARTITION_LEADER_HALF(Effect.HALVES, Victims.MINORITY_WITH_LEADER, Reach.FAILOVER),
  PARTITION_LEADER_MUTE(Effect.MUTENESS, Victims.LEADER, Reach.UNBOUNDED),
  PARTITION_LEADER_DEAF(Effect.DEAFNESS, Victims.LEADER, Reach.UNBOUNDED),
  PARTITION_BRIDGE(Effect.BRIDGE, Victims.LEADER, Reach.UNBOUNDED),
  PARTITION_RING(Effect.RING, Victims.ALL, Reach.UNBOUNDED),
  GROW_AND_SHRINK(Effect.GROWTH, Victims.SPARES, Reach.FAILOVER),
  REPLACE_ONE(Effect.REPLACING, Victims.ONE, Reach.FAILOVER),
  REPLACE_LEADER(Effect.REPLACING, Victims.LEADER, Reach.FAILOVER),
  WIPE_ONE(Effect.WIPE, Victims.ONE, Reach.FAILOVER),
  FLIP_LOG(Effect.FLIP_IN_LOG, Victims.ONE, Reach.FAILOVER),
  FLIP_SNAPSHOT(Effect.FLIP_IN_SNAPSHOT, Victims.ONE, Reach.FAILOVER),
  WAL_DELETED(Effect.DELETED_WAL, Victims.ALL, Reach.OUTAGE),
  WAL_EMPTIED(Effect.EMPTIED_WAL, Victims.ALL, Reach.OUTAGE),
  DISK_FULL_ONE(Effect.FULL_DISK, Victims.ONE, Reach.FAILOVER),
  DISK_FULL_LEADER(Effect.FULL_DISK, Victims.LEADER, Reach.UNBOUNDED),
  POWER_CUT_ONE(Effect.POWER_CUT, Victims.ONE, Reach.FAILOVER),
  POWER_CUT_ALL(Effect.POWER_CUT, Victims.ALL, Reach.OUTAGE),
  TORN_WRITE_ALL(Effect.TORN_WRITE, Victims.ALL, Reach.OUTAGE),
  CLOCK_JUMP_ONE(Effect.CLOCK_JUMP, Victims.ONE, Reach.HARMLESS),
  CLOCK_JUMP_LEADER(Effect.CLOCK_JUMP, Victims.LEADER, Reach.HARMLESS),
  CLOCK_JUMP_ALL(Effect.CLOCK_JUMP, Victims.ALL, Reach.HARMLESS),
  SUSPEND_ONE(Effect.SUSPENSION, Victims.ONE, Reach.FAILOVER),
  SUSPEND_LEADER(Effect.SUSPENSION, Victims.LEADER, Reach.FAILOVER),
  SUSPEND_ALL(Effect.SUSPENSION, Victims.ALL, Reach.OUTAGE),
  SLOW_DISK_ONE(Effect.SLOW_DISK, Victims.ONE, Reach.HARMLESS),
  SLOW_DISK_LEADER(Effect.SLOW_DISK, Victims.LEADER, Reach.HARMLESS),
  SLOW_DISK_MAJORITY(Effect.SLOW_DISK, Victims.MAJORITY, Reach.HARMLESS),
  SLOW_DISK_ALL(Effect.SLOW_DISK, Victims.ALL, Reach.HARMLESS),
  HANGING_DISK_ONE(Effect.HANGING_DISK, Victims.ONE, Reach.FAILOVER),
  HANGING_DISK_MAJORITY(Effect.HANGING_DISK, Victims.MAJORITY, Reach.NO_WRITES),
  HANGING_DISK_ALL(Effect.HANGING_DISK, Victims.ALL, Reach.NO_WRITES),
  FAILING_DISK_ONE(Effect.FAILING_DISK, Victims.ONE, Reach.FAILOVER),
  FAILING_DISK_LEADER(Effect.FAILING_DISK, Victims.LEADER, Reach.FAILOVER),
  CPU_QUOTA_ONE(Effect.CPU_QUOTA, Victims.ONE, Reach.FAILOVER),
  CPU_QUOTA_MAJORITY(Effect.CPU_QUOTA, Victims.MAJORITY, Reach.FAILOVER),
  CPU_QUOTA_ALL(Effect.CPU_QUOTA, Victims.ALL, Reach.FAILOVER),
  LOSSY_LINKS_LEADER(Effect.LOSSY_LINKS, Victims.LEADER, Reach.UNBOUNDED),
  LOSSY_LINKS_ALL(Effect.LOSSY_LINKS, Victims.ALL, Reach.UNBOUNDED),
  SLOW_LINKS_LEADER(Effect.SLOW_LINKS, Victims.LEADER, Reach.UNBOUNDED),
  SLOW_LINKS_ALL(Effect.SLOW_LINKS, Victims.ALL, Reach.UNBOUNDED),
  LATE_LINKS_LEADER(Effect.LATE_LINKS, Victims.LEADER, Reach.HARMLESS),
  LATE_LINKS_MAJORITY(Effect.LATE_LINKS, Victims.MAJORITY, Reach.HARMLESS),
  LATE_LINKS_ALL(Effect.LATE_LINKS, Victims.ALL, Reach.HARMLESS),
  NARROW_LINK_ONE(Effect.NARROW_LINKS, Victims.ONE, Reach.NO_WRITES),
  NARROW_LINK_ALL(Effect.NARROW_LINKS, Victims.ALL, Reach.NO_WRITES),
  LAGGING_MAJORITY(Effect.LAG, Victims.ALL, Reach.OUTAGE),
  CUT_OFF_AFTER_BYTES(Effect.CUT_AFTER_BYTES, Victims.ONE, Reach.FAILOVER),
  STALE_NAMES(Effect.STALE_NAMES, Victims.MAJORITY, Reach.OUTAGE),
  LATE_NAME(Effect.LATE_NAME, Victims.ONE, Reach.FAILOVER),
  NEIGHBOUR(Effect.NEIGHBOUR, Victims.ONE, Reach.UNBOUNDED);

  public final Effect effect;
  public final Victims victims;

  /** Holds for a cluster of at least three voters. */
  public final Reach reach;

  FaultKind(Effect effect, Victims victims, Reach reach) {
    this.effect = effect;
    this.victims = victims;
    this.reach = reach;
  }
}
