package io.leasehold.jepsen.life;

import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.client.RepeatingTask;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.nemesis.Effect;
import io.leasehold.jepsen.nemesis.FaultKind;
import io.leasehold.jepsen.trace.Reach;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Injects one fault of the common list into a healthy cluster, checks what its reach promises, and
 * heals it.
 */
record BadDays(Fleet fleet, Journal journal, Expectations expect, Faults faults) {
  /** Longer than a stall takes to be noticed and acted on. */
  private static final int STALL_ELECTIONS = 7;

  private static final int OTHER_ELECTIONS = 3;
  private static final int PING_MILLIS = 50;

  /** About what a client with a TTL of 5 s can spare. */
  private static final Duration RENEWAL_MAX = Duration.ofSeconds(3);

  /** Returns a step that draws one of the faults that match. */
  Step step(String name, int weight, Predicate<FaultKind> which) {
    return new Step(
        name, weight, () -> !possible(which).isEmpty(), () -> endure(journal.any(possible(which))));
  }

  private List<FaultKind> possible(Predicate<FaultKind> which) {
    return Stream.of(FaultKind.values())
        .filter(which)
        .filter(kind -> fleet.offers(kind.effect) && fleet.voters().size() >= 3)
        .filter(kind -> kind.reach != Reach.NO_WRITES || !fleet.settings.checkpointsSoon())
        .toList();
  }

  private void endure(FaultKind kind) {
    expect.wholeCluster();
    long lease = expect.grant();
    Member leader = expect.answer("who leads", () -> fleet.leaderNow().orElseThrow());
    List<MemberProcess> hit = kind.victims.choose(fleet, fleet.voters(), journal.newRandom());
    boolean losesLeader = kind.reach == Reach.HARMLESS && journal.chance(0.8);
    AtomicBoolean isTimely = new AtomicBoolean(true);
    List<Member> awake =
        fleet.those(member -> kind.reach != Reach.FAILOVER || !hit.contains(member));
    RepeatingTask pings = new RepeatingTask("pings", round -> ping(awake, isTimely));
    try (pings) {
      long term = termOf(leader);
      boolean mustStay =
          kind.reach.spares(leader, hit) && fleet.leaderNow().equals(Optional.of(leader));
      boolean wasIdle = expect.isIdle;
      // The neighbours' JVMs need the processors to start.
      expect.isIdle = (wasIdle && kind.effect != Effect.LAG) || kind.effect == Effect.NEIGHBOUR;
      faults.begin(kind.effect, hit);
      expect.isIdle = wasIdle;
      var unused = Probe.write(leader, "pending");
      Duration slowest = renewThroughout(kind, lease);
      if (mustStay
          && isTimely.get()
          && !fleet.settings.checkpointsSoon()
          && slowest.compareTo(RENEWAL_MAX) > 0) {
        throw new BrokenPromise(
            Property.RENEWALS_SUCCEED,
            "a renewal took %d ms because of %s".formatted(slowest.toMillis(), kind));
      }
      if (kind.reach == Reach.FAILOVER || kind.reach == Reach.UNBOUNDED) {
        expect.service();
      }
      if (!losesLeader) {
        expect.wholeCluster();
      }
      if (mustStay && termOf(leader) != term && isTimely.get()) {
        throw new BrokenPromise(
            Property.STABLE_LEADER, "term %d ended because of %s".formatted(term, kind));
      }
    }
    if (losesLeader) {
      fleet.leaderNow().orElse(leader).kill();
      expect.service();
      expect.wholeCluster();
    }
    expect.revoke(lease);
  }

  /** Returns how long the slowest renewal took. */
  private Duration renewThroughout(FaultKind kind, long lease) {
    Duration length =
        fleet.settings.elections(
            kind.effect == Effect.HANGING_DISK ? STALL_ELECTIONS : OTHER_ELECTIONS);
    int voters = fleet.voters().size();
    RunClock clock = new RunClock();
    long slowestNanos = 0;
    while (clock.nowNanos() < length.toNanos()) {
      long fromNanos = clock.nowNanos();
      if (kind.reach.keepsLeases()) {
        expect.renewals(lease, kind.reach == Reach.FAILOVER ? Fleet.majority(voters) : voters);
      }
      slowestNanos = Math.max(slowestNanos, clock.nowNanos() - fromNanos);
      journal.linger(400);
    }
    return Duration.ofNanos(slowestNanos);
  }

  /**
   * Notes when a busy machine or a garbage collection holds members up, so that no answer can be
   * timely.
   */
  private void ping(List<Member> members, AtomicBoolean isTimely) throws InterruptedException {
    RunClock clock = new RunClock();
    for (Future<?> ping : members.stream().map(Probe::ping).toList()) {
      try {
        ping.get();
      } catch (ExecutionException e) {
        // A refusal is an answer too.
      }
    }
    Thread.sleep(PING_MILLIS);
    if (clock.nowNanos() > fleet.electionTimeout().toNanos() / 2 && isTimely.getAndSet(false)) {
      journal.note("  the machine is too slow to judge the leader");
    }
  }

  private long termOf(Member member) {
    return expect.answer("the term", () -> member.status().getRaftTerm());
  }
}
