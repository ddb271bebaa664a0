package io.leasehold.jepsen.life;

import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.cluster.DirectedPair;
import io.leasehold.jepsen.nemesis.CutShape;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Injects the faults of a life-cycle run. A fault lasts until a later step ends it. */
final class Faults {
  private static final List<Integer> DELAYS_MILLIS = List.of(0, 0, 5, 20, 40);
  private static final List<Integer> CLOCK_OFFSETS_HOURS = List.of(-24, -1, 0, 1, 24);
  private static final Duration FAILING_MAX = Duration.ofSeconds(2);

  private final Fleet fleet;
  private final Journal journal;

  Faults(Fleet fleet, Journal journal) {
    this.fleet = fleet;
    this.journal = journal;
  }

  /** Ends a member. Often one that was down returns at that moment, with a log that is behind. */
  void crash() {
    List<Member> down = fleet.down();
    fleet.end(fleet.victim(fleet.members));
    if (journal.chance(0.6) && !down.isEmpty()) {
      fleet.start(journal.any(down));
    }
  }

  void restart() {
    Member member = fleet.victim(fleet.members);
    fleet.end(member);
    fleet.start(member);
  }

  void restartAll() {
    List<Member> running = fleet.running();
    running.forEach(fleet::kill);
    journal.shuffled(running).forEach(fleet::start);
  }

  void pause() {
    Member member = fleet.victim(fleet.members);
    if (member.program != null && member.isRunning()) {
      journal.note("  pause " + member);
      fleet.network.pause(member.machine);
      member.program.pause(true);
    }
  }

  void hangDisk() {
    Member member = fleet.victim(fleet.members);
    if (member.isRunning()) {
      journal.note("  the disk of " + member + " hangs");
      fleet.hang(member, true);
    }
  }

  /**
   * Fails a member's syncs until it has stopped, or for a while, and starts it without what it
   * wrote then.
   */
  void failDisk() {
    Member member = fleet.victim(fleet.members);
    if (!fleet.isResponsive(member)) {
      return;
    }
    journal.note("  the disk of " + member + " fails");
    boolean mayExit = member.mayExit;
    member.mayExit = true;
    Fleet.mark(member.failMarker(), true);
    Conditions.until(FAILING_MAX, () -> !member.isRunning());
    fleet.cutPower(member);
    member.mayExit = mayExit;
    fleet.start(member);
  }

  /** Kills one member or all, and drops what they have not synced. */
  void cutPower() {
    List<Member> hit = journal.chance(0.5) ? fleet.running() : List.of(fleet.victim(fleet.members));
    journal.note("  the power of " + hit + " is cut");
    hit.forEach(fleet::cutPower);
    journal.shuffled(hit).forEach(fleet::start);
  }

  void jumpClocks() {
    int hours = journal.any(CLOCK_OFFSETS_HOURS);
    journal.note("  the members' wall clocks are off by " + hours + " h");
    fleet.moveClocks(Duration.ofHours(hours));
  }

  void isolate() {
    isolate(fleet.victim(fleet.members));
  }

  /** Cuts a member off from all other machines. Clients still reach it. */
  void isolate(Member member) {
    List<String> all = fleet.machines.stream().map(Machine::name).toList();
    cut("isolate " + member, DirectedPair.around(member.machine.name(), all));
  }

  /** Refuses the calls that a member makes. */
  void mute(Member member) {
    List<String> order =
        Stream.concat(Stream.of(member.machine), fleet.machines.stream())
            .map(Machine::name)
            .distinct()
            .toList();
    fleet.network.cut(CutShape.MUTE.cuts(order), true);
  }

  void partition(List<CutShape> shapes) {
    List<Member> order = journal.shuffled(fleet.members);
    Collections.swap(order, 0, order.indexOf(fleet.victim(order)));
    CutShape shape = journal.any(shapes);
    cut(
        "partition " + shape + " of " + order,
        shape.cuts(order.stream().map(member -> member.machine.name()).toList()));
  }

  private void cut(String what, Set<DirectedPair> pairs) {
    boolean refuses = journal.chance(0.4);
    journal.note("  " + what + (refuses ? ", refusing connections" : ", silently"));
    fleet.network.cut(pairs, refuses);
  }

  void delay() {
    int millis = journal.any(DELAYS_MILLIS);
    journal.note("  " + millis + " ms between members");
    fleet.network.delay(millis);
  }

  void transferLeadership() {
    Member successor = fleet.victim(fleet.voters());
    Member leader = fleet.leader();
    if (leader != null) {
      journal.note("  leadership from " + leader + " to " + successor);
      boolean unused =
          Conditions.until(
              Duration.ZERO,
              () ->
                  Probe.succeeds(
                      fleet.probe.transfer(
                          leader, fleet.probe.status(leader.machine).getRaftTerm(), successor)));
    }
  }

  /** Injects one fault into an operation that is under way. */
  void disturb() {
    journal
        .<Runnable>any(
            List.of(this::restart, this::restart, this::restartAll, this::crash, this::isolate))
        .run();
  }
}
