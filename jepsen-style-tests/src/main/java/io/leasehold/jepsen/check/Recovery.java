package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Trace;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Checks that soon after the last fault is healed, every queried member serves grants, revokes and
 * writes again.
 */
final class Recovery implements Checker {

  /** Bound for members that no fault hit while a quorum was intact: they wait for no restart. */
  private static final long UNTOUCHED_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /** A member that serves its first request this fast may have been ready long before. */
  private static final long AT_ONCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    Trace trace = evidence.trace();
    long healedNanos = trace.faults().stream().mapToLong(FaultWindow::toNanos).max().orElse(-1);
    if (healedNanos < 0) {
      return Verdict.notApplicable(Property.RECOVERY, "nothing was broken");
    }
    long untilNanos = healedNanos + parameters.recoveryNanosMax();
    Map<String, Op> written = new TreeMap<>();
    Map<String, Op> tried = new TreeMap<>();
    Map<String, Long> askedSince = new TreeMap<>();
    for (Op op : trace.ops()) {
      boolean asked = isWrite(op.request()) && !op.isLeaseNotFound();
      if (!asked || op.node().isEmpty() || op.invokedNanos() < healedNanos) {
        continue;
      }
      if (op.isOk()) {
        written.merge(
            op.node(),
            op,
            (one, other) -> one.returnedNanos() <= other.returnedNanos() ? one : other);
      }
      tried.put(op.node(), op);
      askedSince.merge(op.node(), op.invokedNanos(), Math::min);
    }
    Findings findings = new Findings(Property.RECOVERY);
    long slowestNanos = 0;
    for (Map.Entry<String, Op> node : tried.entrySet()) {
      Op first = written.get(node.getKey());
      if (first == null) {
        if (node.getValue().returnedNanos() <= untilNanos) {
          findings.unknown(node.getKey() + " was not asked long enough after the last fault");
        } else {
          findings.violated(
              node.getKey() + " served no write after the last fault was healed", node.getValue());
        }
        continue;
      }
      // No member can have become ready while the harness itself was stalled.
      long tookNanos =
          first.returnedNanos()
              - healedNanos
              - trace.stalledNanos(healedNanos, first.returnedNanos());
      slowestNanos = Math.max(slowestNanos, tookNanos);
      long waitedNanos =
          first.returnedNanos() - askedSince.getOrDefault(node.getKey(), first.invokedNanos());
      if (tookNanos > allowedNanos(node.getKey(), trace, parameters)
          && waitedNanos > AT_ONCE_NANOS_MAX) {
        findings.violated(
            String.format(
                Locale.ROOT,
                "%s served a write only %.1f s after the last fault was healed",
                node.getKey(),
                tookNanos / 1e9),
            first);
      }
    }
    if (tried.isEmpty()) {
      return Verdict.notApplicable(
          Property.RECOVERY, "no write was asked for after the last fault");
    }
    findings.figure("slowest member, ms", slowestNanos / 1e6);
    findings.figure("allowed who was hit, ms", parameters.recoveryNanosMax() / 1e6);
    return findings.verdict();
  }

  private static long allowedNanos(String member, Trace trace, RunParameters parameters) {
    boolean wasHit =
        trace.faults().stream()
            .anyMatch(
                fault ->
                    parameters.quorumLossFaults().contains(fault.kind())
                        || List.of(fault.target().split(",", -1)).contains(member));
    return wasHit
        ? parameters.recoveryNanosMax()
        : Math.min(UNTOUCHED_NANOS_MAX, parameters.recoveryNanosMax());
  }

  /** What cannot be answered without a majority. */
  private static boolean isWrite(Request request) {
    return request instanceof Request.Grant
        || request instanceof Request.Revoke
        || request instanceof Request.Put
        || request instanceof Request.Delete
        || request instanceof Request.Txn;
  }
}
