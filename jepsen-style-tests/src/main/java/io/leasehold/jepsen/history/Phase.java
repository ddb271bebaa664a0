package io.leasehold.jepsen.history;

/** Marks the start of a phase of the run. */
public record Phase(String name, long atNanos) implements Entry {
  /**
   * All faults are healed, the workload has stopped, and the final state is read from each member.
   */
  public static final String FINAL = "final";
}
