package io.leasehold.jepsen.life;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.cluster.Syncs;
import io.leasehold.jepsen.nemesis.Effect;
import io.leasehold.jepsen.nemesis.Fault;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Injects faults into a cluster in any state, so that they pile up until a later step heals them.
 */
final class Faults {
  private static final List<Integer> DELAYS_MILLIS = List.of(0, 0, 5, 20, 40);

  /** Whether syncs were made to fail, which members may log as errors. */
  boolean hasFailedSyncs;

  private final Fleet fleet;
  private final Journal journal;

  Faults(Fleet fleet, Journal journal) {
    this.fleet = fleet;
    this.journal = journal;
  }

  /** Injects a fault that lasts until the fleet is healed. */
  Fault begin(Effect effect, List<? extends MemberProcess> hit) {
    hasFailedSyncs |= effect == Effect.POWER_CUT || effect == Effect.FAILING_DISK;
    Fault fault = new Fault(effect, fleet, hit, journal.newRandom(), fleet.settings.elections(2));
    fleet.activeFaults.add(fault);
    fault.inject();
    journal.note("  " + fault);
    fault.demands.forEach(
        (what, met) -> {
          if (!met) {
            throw new BrokenPromise(Property.AVAILABILITY, "not in time: " + what);
          }
        });
    return fault;
  }

  /** Injects one of some effects into a running member. */
  void begin(Effect... choice) {
    if (!fleet.running().isEmpty()) {
      begin(journal.any(List.of(choice)), List.of(fleet.victim(fleet.running())));
    }
  }

  /** Ends a member. Often one that was down returns at that moment, with a log that is behind. */
  void crash() {
    List<Member> down = fleet.down();
    fleet.end(fleet.victim(fleet.members()));
    if (journal.chance(0.6) && !down.isEmpty()) {
      journal.any(down).start();
    }
  }

  void restart() {
    Member member = fleet.victim(fleet.members());
    fleet.end(member);
    member.start();
  }

  void delay() {
    int millis = journal.any(DELAYS_MILLIS);
    journal.note("  " + millis + " ms between members");
    fleet.network.delay(millis);
  }

  void partition() {
    if (journal.chance(0.5)) {
      begin(Effect.BRIDGE);
      return;
    }
    List<Member> order = journal.shuffled(fleet.members());
    Collections.swap(order, 0, order.indexOf(fleet.victim(order)));
    begin(Effect.HALVES, order.subList(0, order.size() / 2));
  }

  void restartAll() {
    begin(Effect.KILL, journal.shuffled(fleet.running())).heal();
  }

  /**
   * Fails a member's syncs until it has stopped, or for a while, and starts it without what it
   * wrote then.
   */
  void failDisk() {
    Member member = fleet.victim(fleet.members());
    if (member.isResponsive()) {
      Syncs.of(member).refuse();
      Conditions.until(fleet.settings.elections(3), () -> !member.isRunning());
      begin(Effect.POWER_CUT, List.of(member)).heal();
    }
  }

  void cutPower() {
    List<Member> hit =
        journal.chance(0.5) ? fleet.running() : List.of(fleet.victim(fleet.members()));
    begin(Effect.POWER_CUT, journal.shuffled(hit)).heal();
  }

  /** The clocks stay wrong until the next jump, also through a restore. */
  void jumpClocks() {
    fleet.activeFaults.remove(begin(Effect.CLOCK_JUMP, fleet.members()));
  }

  void transferLeadership() {
    Member successor = fleet.victim(fleet.voters());
    fleet
        .leaderNow()
        .ifPresent(
            leader -> {
              journal.note("  leadership from " + leader + " to " + successor);
              Conditions.until(
                  Duration.ZERO,
                  () ->
                      Probe.succeeds(
                          Probe.transfer(leader, leader.status().getRaftTerm(), successor)));
            });
  }

  /** Injects one fault into an operation that is under way. */
  void disturb() {
    journal
        .<Runnable>any(
            List.of(
                this::restart,
                this::restart,
                this::restartAll,
                this::crash,
                () -> begin(Effect.CUT_OFF)))
        .run();
  }
}
