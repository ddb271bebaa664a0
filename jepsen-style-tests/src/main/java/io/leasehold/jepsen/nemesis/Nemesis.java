package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.Cleanup;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Injects the faults of a schedule on the calling thread, and heals each before the next. */
public final class Nemesis {
  private static final Duration READY_MAX = Duration.ofSeconds(60);

  private final FaultCluster cluster;
  private final RunClock clock;
  private volatile String current = "";

  public Nemesis(FaultCluster cluster, RunClock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  /** Returns the kind of the current or next fault, for people. Any thread. */
  public String current() {
    return current;
  }

  /**
   * Takes the steps that fit before a time, and reports each. Returns why the run cannot be
   * trusted, a sentence each.
   */
  public List<String> until(
      long endNanos, Schedule schedule, Consumer<? super FaultReport> listener) {
    List<String> complaints = new ArrayList<>();
    Map<FaultKind, Boolean> hasHappened = new EnumMap<>(FaultKind.class);
    for (Schedule.Step step : schedule.steps()) {
      if (clock.nowNanos() + TimeUnit.MILLISECONDS.toNanos(step.quietMillis() + step.lengthMillis())
          > endNanos) {
        break;
      }
      current = step.kind().name();
      Conditions.letPass(Duration.ofMillis(step.quietMillis()));
      FaultReport report = take(step);
      listener.accept(report);
      if (!report.complaint().isEmpty()) {
        complaints.add(step.kind() + ": " + report.complaint());
      } else if (report.readyNanos() < 0) {
        complaints.add(step.kind() + ": the members did not get ready afterwards");
      }
      hasHappened.merge(step.kind(), report.hasHappened(), Boolean::logicalOr);
    }
    current = "";
    hasHappened.values().removeIf(happened -> happened);
    hasHappened.keySet().forEach(kind -> complaints.add(kind + ": tried in vain"));
    return complaints;
  }

  private FaultReport take(Schedule.Step step) {
    Random random = new Random(step.seed());
    Duration length = Duration.ofMillis(step.lengthMillis());
    Cleanup all = new Cleanup();
    List<MemberProcess> hit = new ArrayList<>();
    // A member that has crashed is on record, and must not add to this fault.
    all.attempt(() -> cluster.regulars().forEach(MemberProcess::start));
    all.attempt(() -> hit.addAll(step.kind().victims.choose(cluster, cluster.regulars(), random)));
    Fault fault = new Fault(step.kind().effect, cluster, hit, random, length);
    long fromNanos = clock.nowNanos();
    all.attempt(
        () -> {
          fault.inject();
          Conditions.letPass(length.minusNanos(clock.nowNanos() - fromNanos));
        });
    all.attempt(fault::heal);
    long toNanos = clock.nowNanos();
    long readyNanos = Conditions.until(READY_MAX, this::isHealed) ? clock.nowNanos() : -1;
    all.attempt(() -> cluster.regulars().forEach(MemberProcess::start));
    return new FaultReport(
        step.kind(),
        fault.toString(),
        hit.stream().map(MemberProcess::name).collect(Collectors.toSet()),
        fromNanos,
        toNanos,
        readyNanos,
        fault.hasHappened(),
        all.complaint(),
        fault.demands);
  }

  /** A replacement that lacks a few large entries looks ready long before it may vote. */
  private boolean isHealed() {
    return cluster.isReady()
        && cluster.running().stream()
            .noneMatch(member -> Files.exists(member.dataDirectory().resolve("joining")));
  }
}
