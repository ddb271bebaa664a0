package io.leasehold.jepsen.life;

import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.client.RunClock;
import java.util.List;
import java.util.Objects;

/**
 * Injects faults of shared storage and of DNS into a healthy cluster, checks what must hold
 * meanwhile, and ends them.
 */
record BadDays(Fleet fleet, Journal journal, Expectations expect, Faults faults) {
  /** Longer than a stall takes to be noticed and acted on. */
  private static final int PAUSE_ELECTIONS = 7;

  private static final int STALE_ELECTIONS = 4;

  /**
   * Pauses the disks of a majority or of all. No other leader could write, so this one must stay
   * and renew.
   */
  void pauseDisks() {
    expect.wholeCluster();
    Member leader = expect.answer("who leads", () -> Objects.requireNonNull(fleet.leader()));
    long lease = expect.answer("a grant", () -> fleet.probe.grant(leader));
    long term = termOf(leader);
    List<Member> hit = majorityOrAll();
    journal.note("  the disks of " + hit + " pause");
    hit.forEach(member -> fleet.hang(member, true));
    var unused = fleet.probe.write(leader, "pending");
    RunClock clock = new RunClock();
    while (clock.nowNanos() < fleet.settings.elections(PAUSE_ELECTIONS).toNanos()) {
      for (Member member : fleet.voters()) {
        expect.await(
            Property.RENEWALS_SUCCEED,
            () -> "%s renews no lease while the disks of %s pause".formatted(member, hit),
            () -> fleet.probe.renews(member, lease));
      }
      journal.linger(400);
    }
    expect.wholeCluster();
    if (termOf(leader) != term) {
      throw new BrokenPromise(
          Property.STABLE_LEADER,
          "term %d ended because the disks of %s paused".formatted(term, hit));
    }
  }

  /** Slows down one disk, a majority or all, and kills a member if the cluster can spare it. */
  void slowDisks() {
    expect.wholeCluster();
    List<Member> hit =
        journal.chance(0.25) ? List.of(fleet.victim(fleet.voters())) : majorityOrAll();
    int millis = (int) fleet.settings.electionTimeout().toMillis() * (30 + journal.below(11)) / 100;
    journal.note("  each sync of %s takes %d ms".formatted(hit, millis));
    hit.forEach(member -> fleet.slowDown(member, millis));
    if (fleet.voters().size() >= 3) {
      fleet.kill(fleet.victim(fleet.voters()));
    }
    expect.service();
    hit.forEach(member -> fleet.slowDown(member, 0));
  }

  /** Restarts two members while the name of each leads to the other. */
  void swapNames() {
    expect.wholeCluster();
    List<Member> two = journal.shuffled(fleet.members).subList(0, 2);
    two.forEach(fleet::end);
    two.forEach(fleet::start);
    misdirect(two.get(0), two.get(1));
    misdirect(two.get(1), two.get(0));
    Conditions.letPass(fleet.settings.elections(STALE_ELECTIONS));
    expect.wholeCluster();
  }

  /** Lets the name of a member lead to one of another cluster with the same token and names. */
  void meetNeighbour() {
    expect.wholeCluster();
    Member theirs = journal.any(fleet.neighbours);
    Member stranger = theirs.twin(fleet.freeMachine(), theirs.data);
    Member hidden = journal.any(fleet.members);
    // In its own cluster, the same names lead elsewhere.
    faults.mute(stranger);
    fleet.start(stranger);
    misdirect(hidden, stranger);
    Conditions.letPass(fleet.settings.elections(STALE_ELECTIONS));
    expect.serving(fleet.voters(), Fleet.majority(fleet.voters().size()));
    expect.wholeCluster();
    fleet.kill(stranger);
  }

  private void misdirect(Member named, Member reached) {
    journal.note(
        "  the name of %s leads to %s on %s".formatted(named, reached, reached.machine.name()));
    fleet.network.misdirect(named.machine, reached.machine);
  }

  private List<Member> majorityOrAll() {
    List<Member> voters = journal.shuffled(fleet.voters());
    return journal.chance(0.5) ? voters : voters.subList(0, Fleet.majority(voters.size()));
  }

  private long termOf(Member member) {
    return expect.answer("the term", () -> fleet.probe.status(member.machine).getRaftTerm());
  }
}
