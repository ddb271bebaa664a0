package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.trace.Entry.FaultWindow;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records the outcome of one step of a fault schedule.
 *
 * @param description what was done, in one line
 * @param fromNanos when injection began
 * @param toNanos when it was healed
 * @param readyNanos when all members followed one leader again; -1 when they did not in time, or
 *     the run was interrupted
 * @param hasHappened whether its effect was observed on the machine
 * @param complaint the error from injecting or healing it, else empty
 * @param demands what the cluster had to do meanwhile, and whether it did
 */
public record FaultReport(
    FaultKind kind,
    String description,
    Set<String> members,
    long fromNanos,
    long toNanos,
    long readyNanos,
    boolean hasHappened,
    String complaint,
    Map<String, Boolean> demands) {
  public FaultReport {
    members = Set.copyOf(members);
    demands = Map.copyOf(demands);
  }

  /** Returns the trace entry, if the fault took effect. */
  public Optional<FaultWindow> window() {
    return hasHappened
        ? Optional.of(
            new FaultWindow(
                kind.name(), String.join(",", new TreeSet<>(members)), fromNanos, toNanos))
        : Optional.empty();
  }
}
