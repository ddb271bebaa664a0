package io.leasehold.harness;

/** Cuts the power of one member's disk. */
public interface Disk {
  /** Fails all syncs from now on. The member is to be killed next. */
  void powerCut();

  /** Brings the disk back with what was synced. The member must not run. */
  void powerOn();
}
