package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds the times of a run in which no lease could end.
 *
 * <p>These are the times in which nothing was acknowledged. During a fault that may leave no
 * quorum, they are the times in which no write was acknowledged: a majority whose disks hang still
 * answers reads and renewals.
 */
final class Outages {
  private record Gap(long fromNanos, long toNanos) {}

  /** Sorted by their beginning. They may overlap. */
  private final List<Gap> gaps = new ArrayList<>();

  private final long gapNanosMin;

  Outages(Trace trace, RunParameters parameters) {
    gapNanosMin = parameters.outageNanosMin();
    addGapsBetween(acknowledgements(trace, op -> true));
    List<Long> writes = acknowledgements(trace, Outages::hasWritten);
    for (FaultWindow fault : trace.faults()) {
      if (parameters.quorumLossFaults().contains(fault.kind())) {
        List<Long> times = new ArrayList<>();
        times.add(fault.fromNanos());
        writes.stream().filter(at -> fault.overlaps(at, at)).forEach(times::add);
        times.add(fault.toNanos());
        addGapsBetween(times);
      }
    }
    gaps.sort(Comparator.comparingLong(Gap::fromNanos));
  }

  /** Returns how much of an interval lies in outages. */
  long nanosBetween(long fromNanos, long toNanos) {
    long sum = 0;
    long countedUntil = fromNanos;
    for (Gap gap : gaps) {
      long begin = Math.max(countedUntil, gap.fromNanos());
      long end = Math.min(toNanos, gap.toNanos());
      if (begin < end) {
        sum += end - begin;
        countedUntil = end;
      }
    }
    return sum;
  }

  private void addGapsBetween(List<Long> sortedNanos) {
    for (int i = 1; i < sortedNanos.size(); i++) {
      if (sortedNanos.get(i) - sortedNanos.get(i - 1) >= gapNanosMin) {
        gaps.add(new Gap(sortedNanos.get(i - 1), sortedNanos.get(i)));
      }
    }
  }

  private static List<Long> acknowledgements(Trace trace, Predicate<Op> wanted) {
    return trace.ops().stream()
        .filter(Op::isOk)
        .filter(wanted)
        .map(Op::returnedNanos)
        .sorted()
        .toList();
  }

  private static boolean hasWritten(Op op) {
    return op.request() instanceof Request.Grant
        || op.request() instanceof Request.Revoke
        || Writes.changedSomething(op);
  }
}
