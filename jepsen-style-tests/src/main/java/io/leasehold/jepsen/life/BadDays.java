package io.leasehold.jepsen.life;

import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.history.Reach;
import io.leasehold.jepsen.nemesis.Effect;
import io.leasehold.jepsen.nemesis.FaultKind;
import java.util.List;
import java.util.Set;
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
        .filter(kind -> fleet.isUpgraded() || !breaksFormerRelease(kind))
        .toList();
  }

  private static boolean breaksFormerRelease(FaultKind kind) {
    return kind.reach == Reach.NO_WRITES
        || Set.of(Effect.SLOW_DISK, Effect.STALE_NAMES, Effect.NEIGHBOUR).contains(kind.effect);
  }

  private void endure(FaultKind kind) {
    expect.wholeCluster();
    Member leader = expect.answer("who leads", () -> fleet.leaderNow().orElseThrow());
    long lease = expect.grant();
    long term = termOf(leader);
    List<MemberProcess> hit = kind.victims.choose(fleet, fleet.voters(), journal.newRandom());
    faults.begin(kind.effect, hit);
    var unused = Probe.write(leader, "pending");
    int elections = kind.effect == Effect.HANGING_DISK ? STALL_ELECTIONS : OTHER_ELECTIONS;
    for (RunClock clock = new RunClock();
        clock.nowNanos() < fleet.settings.elections(elections).toNanos();
        journal.linger(400)) {
      if (kind.reach.keepsLeases()) {
        int voters = fleet.voters().size();
        expect.renewals(lease, kind.reach == Reach.FAILOVER ? Fleet.majority(voters) : voters);
      }
    }
    boolean losesMember = kind.reach == Reach.HARMLESS && journal.chance(0.8);
    if (!losesMember) {
      expect.wholeCluster();
    }
    if (kind.reach.spares(leader, hit) && termOf(leader) != term) {
      throw new BrokenPromise(
          Property.STABLE_LEADER, "term %d ended because of %s".formatted(term, kind));
    }
    if (losesMember) {
      fleet.victim(fleet.voters()).kill();
      expect.service();
      expect.wholeCluster();
    }
    expect.revoke(lease);
  }

  private long termOf(Member member) {
    return expect.answer("the term", () -> member.status().getRaftTerm());
  }
}
