package io.leasehold.jepsen.life;

import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LogEnd;
import io.leasehold.harness.Program;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.client.RunClock;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/** Waits for what the cluster must do within a bound, and ends the run if it does not. */
final class Expectations {
  /** How long a stray that may wait for others is watched. */
  private static final Duration STRAY_WATCH = Duration.ofSeconds(2);

  private static final int FURTHER_BOUNDS_MAX = 3;
  private static final int STEP_SECONDS_MAX = 300;

  private final Fleet fleet;
  private final Journal journal;
  private final Duration bound;

  /** Whether no client writes, so that the log stands still. Any thread reads it. */
  volatile boolean isIdle;

  /** How many recorded clients are in a turn that writes. */
  final AtomicInteger writingTurns = new AtomicInteger();

  Expectations(Fleet fleet, Journal journal, Duration bound) {
    this.fleet = fleet;
    this.journal = journal;
    this.bound = bound;
  }

  /** Waits for a condition, which is false while it throws. No member may stop meanwhile. */
  void await(Property property, Supplier<String> complaint, Callable<Boolean> condition) {
    RunClock clock = new RunClock();
    Callable<Boolean> isOver = () -> fleet.crash().isPresent() || condition.call();
    boolean holds =
        Conditions.until(bound, isOver)
            || Conditions.until(overtime().plus(fleet.transferTime()), isOver);

    if (fleet.crash().isPresent()) {
      throw new BrokenPromise(Property.NO_CRASHES, fleet.crash().orElseThrow());
    }
    if (!holds) {
      throw new BrokenPromise(
          property,
          "after %d s, %s"
              .formatted(TimeUnit.NANOSECONDS.toSeconds(clock.nowNanos()), complaint.get()));
    }
  }

  /** Returns by how much the bound grows because other programs take the processors. */
  private Duration overtime() {
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    double load = system.getSystemLoadAverage() / system.getAvailableProcessors();
    return bound.multipliedBy((long) Math.max(0, Math.min(load / 2, FURTHER_BOUNDS_MAX)));
  }

  /** Returns the first answer that a query gets. */
  <T> T answer(String what, Callable<T> query) {
    List<T> answers = new ArrayList<>();
    await(
        Property.AVAILABILITY,
        () -> "there is no answer to " + what,
        () -> answers.add(query.call()));
    return answers.get(0);
  }

  /** Checks that all members serve without faults, and a majority whenever one can talk. */
  void service() {
    if (fleet.isWhole()) {
      serving(fleet.members(), fleet.members().size());
    } else if (fleet.majorityCanTalk()) {
      serving(fleet.voters(), Fleet.majority(fleet.voters().size()));
    }
  }

  /** Waits until so many of these members have answered a write; while idle, a read. */
  void serving(List<Member> asked, int needed) {
    answering(
        Property.AVAILABILITY,
        asked,
        needed,
        member -> isIdle ? Probe.read(member) : Probe.write(member, ""));
  }

  private void answering(
      Property property, List<Member> asked, int needed, Function<Member, Future<?>> request) {
    Map<Member, Future<?>> calls = new HashMap<>();
    List<Member> served = new ArrayList<>();
    await(
        property,
        () -> "only %s of %s serve, and %d must".formatted(served, asked, needed),
        () -> {
          for (Member member : asked) {
            Future<?> call = calls.get(member);
            if (served.contains(member) || (call != null && !call.isDone())) {
              continue;
            }
            if (call != null && Probe.succeeds(call)) {
              served.add(member);
            } else {
              calls.put(member, request.apply(member));
            }
          }
          return served.size() >= needed;
        });
  }

  /** Checks that the cluster has room for another large value. */
  void largeWrite() {
    long before = fleet.writtenBytes.get();
    await(
        Property.AVAILABILITY,
        () -> "no large value is accepted",
        () -> fleet.writtenBytes.get() > before);
  }

  /** Grants a lease that outlasts a step. */
  long grant() {
    var request = LeaseGrantRequest.newBuilder().setTTL(STEP_SECONDS_MAX).build();
    return answer(
        "a grant",
        () ->
            fleet.leaderNow().orElseThrow().ask(LeaseGrpc.getLeaseGrantMethod(), request).getID());
  }

  /** Tries to revoke such a lease. */
  void revoke(long lease) {
    Conditions.until(Duration.ZERO, () -> fleet.leaderNow().orElseThrow().revoke(lease) > 0);
  }

  /** Checks that so many voters renew a lease. */
  void renewals(long lease, int needed) {
    answering(
        Property.RENEWALS_SUCCEED, fleet.voters(), needed, member -> Probe.renew(member, lease));
  }

  /** Checks that a majority that can talk renews a new lease, whatever faults are active. */
  void renewals() {
    int majority = Fleet.majority(fleet.voters().size());
    long lease = grant();
    renewals(lease, majority);
    revoke(lease);
  }

  /** Ends all faults and starts all members. They must serve, and agree on who votes. */
  void wholeCluster() {
    fleet.heal();
    fleet.down().forEach(Member::start);
    service();
    Set<String> voters = new TreeSet<>(fleet.voters().stream().map(one -> one.name()).toList());
    for (Member member : fleet.members()) {
      AtomicReference<Set<String>> seen = new AtomicReference<>(Set.of());
      await(
          Property.AGREED_VOTERS,
          () -> "%s takes %s for the voters, not %s".formatted(member, seen, voters),
          () -> {
            seen.set(Probe.voters(member));
            return voters.equals(seen.get());
          });
    }
  }

  /** Checks that the recorded clients' leases end after their last turns. */
  void leasesEnd() {
    // A turn may rightly outlast the bound: it waits for a lock, and then pauses.
    Conditions.until(bound, () -> writingTurns.get() == 0);
    Member first = fleet.members().get(0);
    await(
        Property.BOUNDED_LATE,
        () -> "leases that are not renewed still have their keys",
        () -> Probe.keys(first, "leased/").isEmpty() && Probe.keys(first, "lock/").isEmpty());
  }

  /** Checks that a stray stops by itself. */
  void stops(Member stray, String what) {
    await(Property.MISTAKES_CONTAINED, () -> what + " still runs", () -> !stray.isRunning());
    stray.kill();
  }

  /** Checks that a stray stops by itself, or waits without serving. It is then killed. */
  void servesNoClient(Member stray, String what) {
    Conditions.until(STRAY_WATCH, () -> !stray.isRunning() || Probe.succeeds(Probe.read(stray)));
    if (Probe.succeeds(Probe.read(stray))) {
      stops(stray, what + " serves, and");
    }
    stray.kill();
  }

  /**
   * Runs leasectl until a command has taken effect. By chance it is interrupted first, or run once
   * more afterwards.
   */
  void command(Callable<Boolean> hasTakenEffect, String... words) {
    List<String> line = List.of(words);
    if (journal.chance(0.2)) {
      Program interrupted = fleet.leasectl(line);
      journal.linger(200);
      journal.note("  interrupt it");
      Launcher.kill(interrupted);
    }
    run(line, hasTakenEffect);
    if (journal.chance(0.2)) {
      Program repeated = fleet.leasectl(line);
      Conditions.until(STRAY_WATCH, repeated.exit()::isDone);
      Launcher.kill(repeated);
    }
  }

  private void run(List<String> line, Callable<Boolean> hasTakenEffect) {
    List<Program> attempts = new ArrayList<>();
    // It waits for the new member, which is started afterwards.
    boolean staysRunning = line.contains("replace");
    try {
      await(
          Property.CHANGES_COMPLETE,
          () -> "%s has no effect:\n%s".formatted(line, LogEnd.of(fleet.leasectlOutput())),
          () -> {
            boolean hasEnded = attempts.stream().allMatch(attempt -> attempt.exit().isDone());
            if ((hasEnded || staysRunning) && Conditions.until(Duration.ZERO, hasTakenEffect)) {
              return true;
            }
            if (hasEnded) {
              Conditions.letPass(Duration.ofMillis(attempts.isEmpty() ? 0 : 300));
              attempts.add(fleet.leasectl(line));
            }
            return false;
          });
    } finally {
      attempts.forEach(attempt -> Launcher.kill(attempt));
    }
  }
}
