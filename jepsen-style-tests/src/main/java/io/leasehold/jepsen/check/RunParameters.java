package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Reach;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Holds the bounds and assumptions against which a run is checked.
 *
 * @param rho by how much the rate of a server's clock may differ from the harness's: 0.0005 for 500
 *     parts per million
 * @param latenessNanosMax how late a lease may end while nothing is broken
 * @param latenessNanosMaxByFault the same if it was due during a fault of this kind; the largest
 *     counts
 * @param quorumLossFaults kinds of faults during which nothing can end; lateness counts from their
 *     end
 * @param observationNanosMax by how much longer a lease may have lived than it was last seen alive,
 *     for its end to count as observed
 * @param leaderChangeNanosMax what one leader change may add to a lease's life besides the outage
 *     itself: checkpoint interval and election timeout
 * @param outageNanosMin shortest time without an acknowledged operation that counts as an outage
 * @param renewableTtlSecondsMin the smallest TTL for which no renewing client may lose its lease
 * @param reachByFault what must still hold during each kind of fault; only safety for kinds that
 *     are missing
 * @param watchLagNanosMax after which a watch on a healthy cluster must have delivered an event
 * @param recoveryNanosMax after the last fault was healed, until the cluster serves again
 * @param belief how long clients believe that they hold a lock
 * @param stalledShareMax of the run, in which the harness may have been stalled
 * @param minimums minimum counts for a valid run, by the names of {@link Counters}
 */
@RecordBuilder
public record RunParameters(
    double rho,
    long latenessNanosMax,
    Map<String, Long> latenessNanosMaxByFault,
    Set<String> quorumLossFaults,
    long observationNanosMax,
    long leaderChangeNanosMax,
    long outageNanosMin,
    long renewableTtlSecondsMin,
    Map<String, Reach> reachByFault,
    long watchLagNanosMax,
    long recoveryNanosMax,
    Belief belief,
    double stalledShareMax,
    Map<String, Double> minimums)
    implements RunParametersBuilder.With {
  public RunParameters {
    if (rho < 0 || rho >= 1) {
      throw new IllegalArgumentException("rho " + rho);
    }
    latenessNanosMaxByFault = Map.copyOf(latenessNanosMaxByFault);
    quorumLossFaults = Set.copyOf(quorumLossFaults);
    reachByFault = Map.copyOf(reachByFault);
    minimums = Map.copyOf(minimums);
  }

  Reach reachOf(FaultWindow fault) {
    return reachByFault.getOrDefault(fault.kind(), Reach.UNBOUNDED);
  }

  /**
   * Returns the defaults: one shared clock, one second of lateness (rule S2), no per-fault bounds,
   * no minimums.
   */
  public static RunParameters defaults() {
    return new RunParameters(
        0,
        TimeUnit.SECONDS.toNanos(1),
        Map.of(),
        Set.of(),
        TimeUnit.SECONDS.toNanos(1),
        TimeUnit.SECONDS.toNanos(11),
        TimeUnit.MILLISECONDS.toNanos(250),
        5,
        Map.of(),
        TimeUnit.SECONDS.toNanos(5),
        TimeUnit.SECONDS.toNanos(10),
        Belief.UNTIL_DEADLINE,
        0.2,
        Map.of());
  }

  /**
   * Scales the bounds for a machine on which members start more slowly by a factor. Only bounds
   * that include a start grow: recovery time, and lateness after all members were down. Running
   * members must be on time on every machine.
   */
  public RunParameters withStartsLongerBy(double factor) {
    long longerNanos = (long) (recoveryNanosMax * (factor - 1));
    Map<String, Long> lateness = new HashMap<>(latenessNanosMaxByFault);
    lateness.replaceAll((kind, nanos) -> includesStart(kind, nanos) ? nanos + longerNanos : nanos);
    return withLatenessNanosMaxByFault(lateness)
        .withRecoveryNanosMax(recoveryNanosMax + longerNanos);
  }

  /** If members were only paused, the allowed lateness is shorter than a start. */
  private boolean includesStart(String faultKind, long latenessNanos) {
    return quorumLossFaults.contains(faultKind) && latenessNanos >= recoveryNanosMax;
  }

  /** A TTL's length on a clock that runs as fast as is allowed: no lease may end sooner. */
  long shortestNanos(long ttlSeconds) {
    return (long) Math.floor(ttlSeconds * 1e9 / (1 + rho));
  }

  /** A TTL's length on a clock that runs as slowly as is allowed. */
  long longestNanos(long ttlSeconds) {
    return (long) Math.ceil(ttlSeconds * 1e9 / (1 - rho));
  }

  /** How long a client relies on a TTL by its own clock, as measured on any other clock. */
  long believedNanos(long ttlSeconds) {
    return (long) Math.floor(ttlSeconds * 1e9 * (1 - rho) / (1 + rho));
  }
}
