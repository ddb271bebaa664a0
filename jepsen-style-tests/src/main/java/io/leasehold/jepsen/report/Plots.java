package io.leasehold.jepsen.report;

import static io.leasehold.jepsen.report.Picture.seconds;

import io.leasehold.jepsen.report.Picture.Plot;
import io.leasehold.jepsen.report.Proofs.Numbered;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Entry.Phase;
import io.leasehold.jepsen.trace.Entry.Stall;
import io.leasehold.jepsen.trace.Json;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Writes the data of a report's figures as JSON, for uPlot to draw. Public for the templates. */
public final class Plots {
  private final Trace trace;
  private final double end;
  private final Proofs proofs;
  private final OperationPlots operations;
  private final LeaseEndPlots leaseEnds;

  Plots(StoredRun run) {
    trace = run.trace();
    end = seconds(Math.max(1, trace.endNanos()));
    proofs = Proofs.of(run.verdicts());
    operations = new OperationPlots(trace);
    leaseEnds = new LeaseEndPlots(trace, run.parameters());
  }

  /** What is shown behind every plot, such as a fault. */
  private record Band(double from, double to, String kind, String name, String words) {}

  public String background() {
    List<Band> bands = new ArrayList<>();
    for (FaultWindow fault : trace.faults()) {
      String colour = FaultFamily.of(fault.kind()).name();
      String name = Phrases.fault(fault);
      bands.add(new Band(seconds(fault.fromNanos()), seconds(fault.toNanos()), colour, name, name));
    }
    for (Phase phase : trace.all(Phase.class)) {
      double at = seconds(phase.atNanos());
      bands.add(new Band(at, at, "phase", phase.name() + " part", ""));
    }
    for (Stall stall : trace.stalls()) {
      String words = "the harness itself did not run";
      bands.add(new Band(seconds(stall.fromNanos()), seconds(stall.toNanos()), "stall", "", words));
    }
    return json(Map.of("end", end, "bands", bands));
  }

  public Set<FaultFamily> faultFamilies() {
    Set<FaultFamily> families = new TreeSet<>();
    trace.faults().forEach(fault -> families.add(FaultFamily.of(fault.kind())));
    return families;
  }

  public List<Numbered> violations() {
    return proofs.violations();
  }

  public String latency() {
    return wholeRun(operations.latency());
  }

  public String rates() {
    return wholeRun(operations.rates());
  }

  public String overview() {
    return wholeRun(List.of(operations.overview(proofs)));
  }

  public LeaseEndPlots leaseEnds() {
    return leaseEnds;
  }

  public String lateness() {
    return wholeRun(List.of(leaseEnds.overTime()));
  }

  public String leaders() {
    return wholeRun(List.of(Plot.bars("", 22, Leaderships.ofEachMember(trace))));
  }

  public String timeline() {
    return json(new Timeline(trace, proofs).whole());
  }

  /** Names the leases, keys and locks that a violation is about; none if it is about members. */
  public Set<String> subjects(Numbered violation) {
    return new TreeSet<>(new Proofs(List.of(violation)).subjects());
  }

  /** Draws all operations on a violation's subjects. The violation must have subjects. */
  public String related(Numbered violation) {
    return json(new Timeline(trace, new Proofs(List.of(violation))).related());
  }

  /** Returns the time range around some entries, in the timeline's URL format. */
  public String around(List<Entry> lines) {
    long from = lines.stream().mapToLong(Timeline::beginNanos).min().orElse(0);
    long to = lines.stream().mapToLong(Trace::lastNanos).max().orElse(0);
    double margin = 0.25;
    return String.format(
        Locale.ROOT, "%.3f-%.3f", Math.max(0, seconds(from) - margin), seconds(to) + margin);
  }

  private String wholeRun(List<Plot> plots) {
    return json(new Picture(0, end, plots));
  }

  /** A closing tag in the data would end the script element. */
  private static String json(Object value) {
    return Json.write(value).replace("<", "\\u003c");
  }
}
