package io.leasehold.jepsen.run;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.Directories;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.check.Judge;
import io.leasehold.jepsen.check.MemberLogs;
import io.leasehold.jepsen.check.RunParameters;
import io.leasehold.jepsen.check.SilentMembers;
import io.leasehold.jepsen.check.UnexpectedEnds;
import io.leasehold.jepsen.check.UnexpectedExit;
import io.leasehold.jepsen.check.Verdicts;
import io.leasehold.jepsen.client.Connections;
import io.leasehold.jepsen.client.MemberPoll;
import io.leasehold.jepsen.client.MemberReading;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.client.WatchPlan;
import io.leasehold.jepsen.cluster.ClusterPlan;
import io.leasehold.jepsen.cluster.FaultCluster;
import io.leasehold.jepsen.cluster.ServerProgram;
import io.leasehold.jepsen.nemesis.FaultReport;
import io.leasehold.jepsen.nemesis.Nemesis;
import io.leasehold.jepsen.trace.Entry.Counter;
import io.leasehold.jepsen.trace.Entry.Demand;
import io.leasehold.jepsen.trace.Json;
import io.leasehold.jepsen.trace.Recorder;
import io.leasehold.jepsen.trace.Scale;
import io.leasehold.jepsen.trace.Sizes;
import io.leasehold.jepsen.trace.Trace;
import io.leasehold.jepsen.trace.TraceReader;
import io.leasehold.jepsen.workload.CanonicalWatches;
import io.leasehold.jepsen.workload.LargeValues;
import io.leasehold.jepsen.workload.LastingLeases;
import io.leasehold.jepsen.workload.Observation;
import io.leasehold.jepsen.workload.Workload;
import io.leasehold.jepsen.workload.WorkloadContext;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Executes a run plan in its own directory and checks the recorded trace. */
final class Run {
  static final String PLAN = "plan.json";
  static final String TRACE = "history.jsonl";
  static final String VERDICT = "verdict.json";
  private static final String ASIDE = "aside.json";
  private static final String REPRODUCTION = "repro.sh";
  private static final String CLUSTER = "cluster";
  private static final String LOG = ".log";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration CHART_POLL_INTERVAL = Duration.ofSeconds(1);
  private static final int POLLS_PER_LEASE_COUNT = 8;

  /** Startup time of three members on an idle machine. */
  private static final Duration USUAL_START = Duration.ofSeconds(5);

  /** Extra time to wait for a member beyond its allowed bound. */
  private static final Duration SERVICE_SLACK = Duration.ofSeconds(10);

  private final RunPlan plan;
  private final Path directory;
  private final PrintStream out;
  private final RunReport report;
  private final List<Path> classesFirst;
  private final String command;

  Run(RunPlan plan, Path directory, PrintStream out, RunReport report) {
    this(plan, directory, out, report, List.of(), plan.spec().command());
  }

  /**
   * As above, for members with patched classes.
   *
   * @param classesFirst class directories that precede the product's
   * @param command reproduces the run
   */
  Run(
      RunPlan plan,
      Path directory,
      PrintStream out,
      RunReport report,
      List<Path> classesFirst,
      String command) {
    this.plan = plan;
    this.directory = directory;
    this.out = out;
    this.report = report;
    this.classesFirst = List.copyOf(classesFirst);
    this.command = command;
  }

  /** Generates report pages from a stored run. */
  interface RunReport {
    void write(Path runDirectory) throws IOException;
  }

  /**
   * Data outside the trace, stored for checking the run again.
   *
   * @param complaints fault injection errors
   * @param ends unexpected member exits
   */
  private record RunNotes(List<String> complaints, List<UnexpectedExit> ends) {}

  RunResult execute() throws IOException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve(PLAN), Json.writeIndented(plan));
    Files.writeString(directory.resolve(REPRODUCTION), "#!/bin/sh\n" + command + "\n");
    out.printf(
        Locale.ROOT,
        "%s, faults %s, %d s, seed %d, %d members (%s, %s%s)%n",
        plan.spec().workload(),
        plan.spec().faults(),
        plan.spec().seconds(),
        plan.spec().seed(),
        plan.spec().size(),
        plan.spec().target(),
        plan.spec().backend(),
        plan.spec().hasTls() ? ", TLS" : "");
    Sizes sizes = plan.spec().sizes();
    if (sizes != null) {
      out.println("  " + sizes + ", disk " + sizes.diskMebibytes() + " MiB");
    }
    plan.leftOut().forEach(reason -> out.println("  left out: " + reason));
    RunNotes aside;
    ClusterPlan members = plan.cluster(directory.resolve(CLUSTER)).withClassesFirst(classesFirst);
    try (FaultCluster cluster = plan.spec().backend().open(members)) {
      RunClock starting = new RunClock();
      cluster.start();
      aside = record(cluster, Duration.ofNanos(starting.nowNanos()));
    }
    Files.writeString(directory.resolve(ASIDE), Json.writeIndented(aside));
    return judge(plan, directory, report);
  }

  /** Judges what a directory holds, once more. */
  static RunResult judgeStored(Path directory, RunReport report) throws IOException {
    return judge(storedPlan(directory.resolve(PLAN)), directory, report);
  }

  static RunPlan storedPlan(Path file) throws IOException {
    return Json.read(Files.readString(file), RunPlan.class);
  }

  private static RunResult judge(RunPlan plan, Path directory, RunReport report)
      throws IOException {
    RunNotes aside = Json.read(Files.readString(directory.resolve(ASIDE)), RunNotes.class);
    Trace trace = TraceReader.read(directory.resolve(TRACE));
    RunParameters parameters =
        plan.startsMembers()
            ? plan.parameters().withStartsLongerBy(slowness(trace))
            : plan.parameters();
    Verdicts found =
        Judge.judge(trace, parameters)
            .with(
                MemberLogs.judge(directory.resolve(CLUSTER), trace),
                UnexpectedEnds.judge(aside.ends(), trace),
                SilentMembers.judge(aside.ends(), trace, parameters));
    Verdicts verdicts =
        RunResult.expecting(
            RunResult.withoutTimingIfStalled(
                RunResult.withoutUnobservable(found, plan.spec().target()),
                plan.parameters().stalledShareMax()),
            plan.workload().mustBeViolated(),
            aside.complaints());
    Files.writeString(directory.resolve(VERDICT), Json.writeIndented(verdicts));
    report.write(directory);
    return new RunResult(plan, directory, verdicts);
  }

  /** The factor by which members started more slowly than the bounds assume; at least 1. */
  private static double slowness(Trace trace) {
    return Math.max(1, (double) trace.startNanos() / USUAL_START.toNanos());
  }

  private RunNotes record(FaultCluster cluster, Duration start) throws IOException {
    RunClock clock = new RunClock();
    List<UnexpectedExit> ends = new CopyOnWriteArrayList<>();
    for (MemberProcess member : cluster.regulars()) {
      member.onUnexpectedExit(
          code -> ends.add(new UnexpectedExit(member.name(), code, clock.nowNanos())));
    }
    boolean isOurs = plan.spec().target() == ServerProgram.LEASEHOLD;
    MemberReading reading = new MemberReading(clock, isOurs, cluster::label);
    MemberPoll.Source states =
        (name, round) -> reading.of(cluster.member(name), round % POLLS_PER_LEASE_COUNT == 0);
    try (Observation seen =
            new Observation(
                directory.resolve(TRACE),
                new Connections(cluster),
                plan.spec().seed(),
                reading,
                states,
                plan.spec().scale() == Scale.CHART ? CHART_POLL_INTERVAL : POLL_INTERVAL);
        CanonicalWatches watches =
            new CanonicalWatches(
                seen.context,
                WatchPlan.everything(),
                plan.watchedFromTheStart(seen.context.members()))) {
      WorkloadContext context = seen.context;
      context.record(new Counter(Counter.START_MILLIS, "", start.toMillis()));
      FinalPhase ending = new FinalPhase(cluster, context, reading, clock);
      List<String> complaints = act(cluster, clock, seen, watches, ending, start);
      ending.drain(plan.workload().longestTtl());
      ending.read(watches);

      return new RunNotes(complaints, List.copyOf(ends));
    }
  }

  /** Runs the workload and faults for the planned time and until the cluster has recovered. */
  private List<String> act(
      FaultCluster cluster,
      RunClock clock,
      Observation seen,
      CanonicalWatches watches,
      FinalPhase ending,
      Duration start) {
    Workload workload = plan.workload();
    WorkloadContext context = seen.context;
    Nemesis breaking = new Nemesis(cluster, clock);
    try (RunProgress progress =
        new RunProgress(
            out, () -> progressLine(clock, seen.recorder, seen.poll, breaking.current()))) {
      LastingLeases.begin(context, plan.spec().seconds());
      LargeValues.begin(context, cluster, watches, () -> false, progress::note);
      workload.begin(context);
      long endNanos = clock.nowNanos() + Duration.ofSeconds(plan.spec().seconds()).toNanos();
      List<FaultReport> faults = new ArrayList<>();
      List<String> complaints =
          breaking.until(
              endNanos,
              plan.schedule(),
              fault -> {
                faults.add(fault);
                fault.window().ifPresent(seen.recorder);
                fault
                    .demands()
                    .forEach((what, met) -> context.record(new Demand(what, met, fault.toNanos())));
                progress.note(line(fault));
              });
      Duration patience =
          Duration.ofNanos(plan.parameters().recoveryNanosMax()).plus(start).plus(SERVICE_SLACK);
      ending.awaitService(patience);
      Conditions.letPass(Duration.ofNanos(endNanos - clock.nowNanos()).plus(plan.overtime(faults)));
      ending.demandRoom(patience);
      context.close();
      return complaints;
    }
  }

  private String progressLine(RunClock clock, Recorder recorder, MemberPoll poll, String fault) {
    return "%3d of %d s: %s; leader %s, %d changes%s"
        .formatted(
            Duration.ofNanos(clock.nowNanos()).toSeconds(),
            plan.spec().seconds(),
            recorder.counts(),
            poll.leader(),
            poll.leaderChanges(),
            fault.isEmpty() ? "" : "; " + fault);
  }

  /** Deletes what members had on disk; logs, trace and verdict stay. */
  static void deleteMembersData(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve(CLUSTER))) {
      files.filter(file -> !file.toString().endsWith(LOG)).forEach(Directories::delete);
    }
  }

  private static String line(FaultReport fault) {
    return "  %s: %s for %.1f s, ready %s%s"
        .formatted(
            fault.kind(),
            fault.description(),
            (fault.toNanos() - fault.fromNanos()) / 1e9,
            fault.readyNanos() < 0
                ? "never"
                : "%.1f s later".formatted((fault.readyNanos() - fault.toNanos()) / 1e9),
            fault.complaint().isEmpty() ? "" : "; " + fault.complaint());
  }
}
