package io.leasehold.jepsen.cluster;

/**
 * Lists the kinds of fault injection that a cluster can support. Each fault declares those it
 * needs.
 */
public enum Capability {
  /** Single members can be killed, paused, stopped and started. */
  PROCESSES,

  /** Single members can be cut off from all others, both ways. */
  ISOLATION,

  /** Single directions between members can be cut. */
  CUTS,

  /** A member that lost its data can rejoin with an empty directory. */
  REPLACEMENT,

  /** Spare members can be added to the cluster and removed. */
  SPARES,

  /** Log and snapshots lie where Leasehold keeps them. */
  LEASEHOLD_FILES,

  /** Each member has a disk of its own that can be filled. */
  DISKS,

  /** A member's disk can lose what was not synced. */
  POWER,

  /** The processes of members can be denied the CPU. */
  CPU,

  /** A member's monotonic clock can stand still. */
  MONOTONIC_CLOCKS,

  /** Connections between members can be led elsewhere, or cut after some bytes. */
  RELAYS,

  /** Wall clocks of single members can be moved while they run. */
  WALL_CLOCKS,

  /** Disk syncs of single members can be delayed or failed. */
  SYNCS,

  /** Packets between members can be dropped or throttled. */
  LINKS,

  /** Clients write large values. */
  LARGE_VALUES,
  /** Packets between members can be delayed. */
  DELAYS
}
