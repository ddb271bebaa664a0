package io.leasehold.jepsen.report;

import static io.leasehold.jepsen.report.Picture.seconds;

import io.leasehold.jepsen.check.Evidence;
import io.leasehold.jepsen.check.LeaseEnd;
import io.leasehold.jepsen.check.RunParameters;
import io.leasehold.jepsen.report.Picture.Dot;
import io.leasehold.jepsen.report.Picture.Plot;
import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Plots how late unrenewed leases ended. Public for the templates. */
public final class LeaseEndPlots {
  /** Where one bin ends and the next begins, in milliseconds. */
  private static final double[] EDGES = {
    0, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, Double.MAX_VALUE
  };

  private final List<Late> all;

  LeaseEndPlots(Trace trace, RunParameters parameters) {
    all =
        LeaseEnd.observed(Evidence.of(trace), parameters).stream()
            .map(end -> Late.of(end, trace.faults()))
            .sorted(Comparator.comparingDouble(Late::millis))
            .toList();
  }

  /** The end of a lease, and the kinds of faults between its last renewal and its end. */
  private record Late(LeaseEnd end, double millis, Set<String> faults) {
    static Late of(LeaseEnd end, List<FaultWindow> faults) {
      return new Late(
          end,
          end.lateMillis(),
          faults.stream()
              .filter(fault -> fault.overlaps(end.last().invokedNanos(), end.endNanos()))
              .map(fault -> Phrases.kindOfFault(fault.kind()))
              .collect(Collectors.toSet()));
    }
  }

  /** How late leases ended, in milliseconds. */
  public record Spread(int leases, double half, double nearlyAll, double latest) {}

  /** Lease counts for one range of lateness, without and with a fault in their last TTL. */
  public record Bin(String lateness, long quiet, long broken) {}

  /** Returns the lateness of all leases (if any), of those without a fault, and per fault. */
  public Map<String, Spread> spreads() {
    Map<String, Spread> spreads = new LinkedHashMap<>();
    spread(spreads, "all leases", late -> true);
    spread(spreads, "nothing was broken", late -> late.faults().isEmpty());
    Set<String> kinds = new TreeSet<>();
    all.forEach(late -> kinds.addAll(late.faults()));
    kinds.forEach(kind -> spread(spreads, "during " + kind, late -> late.faults().contains(kind)));
    return spreads;
  }

  private void spread(Map<String, Spread> spreads, String name, Predicate<Late> which) {
    List<Late> some = all.stream().filter(which).toList();
    int last = some.size() - 1;
    if (last >= 0) {
      spreads.put(
          name,
          new Spread(
              some.size(),
              some.get(last / 2).millis(),
              some.get((int) (last * 0.99)).millis(),
              some.get(last).millis()));
    }
  }

  /** Returns the bins up to the last one that is not empty. */
  public List<Bin> bins() {
    List<Bin> bins = new ArrayList<>();
    double from = Double.NEGATIVE_INFINITY;
    for (int i = 0; i < EDGES.length && from < all.get(all.size() - 1).millis(); i++) {
      double above = from;
      double to = EDGES[i];
      List<Late> some =
          all.stream().filter(late -> late.millis() > above && late.millis() <= to).toList();
      long quiet = some.stream().filter(late -> late.faults().isEmpty()).count();
      boolean isLast = i == EDGES.length - 1;
      String name =
          isLast ? "> " + ReadableNumbers.millis(from) : "≤ " + ReadableNumbers.millis(to);
      bins.add(new Bin(i == 0 ? "not late" : name, quiet, some.size() - quiet));
      from = to;
    }
    return bins;
  }

  /** Plots each lease at the time its end was observed. */
  Plot overTime() {
    List<Dot> dots = all.stream().map(late -> dot(late.end(), late.faults().isEmpty())).toList();
    String title = "lateness by when the end was seen";
    return new Plot(title, 150, "ms", List.of(), List.of(), dots, List.of());
  }

  private static Dot dot(LeaseEnd end, boolean isQuiet) {
    boolean isTooLate = end.lateMillis() > end.allowedMillis();
    return new Dot(
        seconds(end.endNanos()),
        end.lateMillis(),
        isTooLate ? "proof" : isQuiet ? "quiet" : "broken",
        "lease %d: %s late, %s allowed\ndue %s, seen ended %s"
            .formatted(
                end.leaseId(),
                ReadableNumbers.millis(end.lateMillis()),
                ReadableNumbers.millis(end.allowedMillis()),
                ReadableNumbers.time(end.dueNanos()),
                ReadableNumbers.time(end.endNanos())));
  }
}
