package io.leasehold.jepsen.life;

import io.leasehold.harness.Cluster;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.Machine;
import io.leasehold.harness.Program;
import io.leasehold.jepsen.check.Property;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Changes the members of a cluster as docs/run/members.md says, often while faults interfere. */
final class Changes {
  static final int MEMBERS_MAX = 5;

  private final Fleet fleet;
  private final Journal journal;
  private final Expectations expect;
  private final Faults faults;

  /** The highest number in a member's name. */
  private int names = MEMBERS_MAX;

  Changes(Fleet fleet, Journal journal, Expectations expect, Faults faults) {
    this.fleet = fleet;
    this.journal = journal;
    this.expect = expect;
    this.faults = faults;
  }

  /** Returns a member that no cluster knows yet. */
  Member newcomer() {
    String name = "n" + ++names;
    Member member =
        fleet.newMember(
            name, fleet.freeMachine(), fleet.newPath(name), fleet.members().get(0).token());
    member.set("--initial-cluster-state", "existing");
    member.set("--initial-cluster", Cluster.list(with(fleet.members(), member)));
    return member;
  }

  void add(boolean isLearner) {
    Member joiner = newcomer();
    List<Member> before = fleet.voters();
    // The cluster counts a new voter as one that does not answer.
    prepare(before, Math.min(before.size(), Fleet.majority(before.size() + 1)));
    order(
        list -> list.containsKey(url(joiner)),
        "add",
        joiner.name(),
        "--peer-urls=" + url(joiner),
        "--learner=" + isLearner);
    join(joiner);
    // Later steps name the learner, and the cluster learns its name only when it first starts.
    complete(
        joiner,
        isLearner ? before : with(before, joiner),
        () -> isLearner ? hasJoined(joiner) : votes(joiner));
    returnLate(joiner);
  }

  void promote() {
    Member learner = journal.any(fleet.those(member -> !member.votes));
    List<Member> before = fleet.voters();
    prepare(before, Fleet.majority(before.size()));
    ensureRunning(List.of(learner), 1);
    order(list -> list.getOrDefault(url(learner), false), "promote", learner.name());
    complete(learner, with(before, learner), () -> true);
  }

  void remove() {
    Member leaver = fleet.victim(fleet.those(member -> !member.votes || fleet.voters().size() > 1));
    List<Member> after = without(fleet.voters(), leaver);
    prepare(after, Fleet.majority(after.size()));
    leaver.mayExit = true;
    if (journal.chance(0.5)) {
      Program interrupted = fleet.leasectl(List.of(memberCommand("remove", leaver.name())));
      journal.linger(300);
      faults.disturb();
      Launcher.kill(interrupted);
      restoreMajorities(after);
    }
    order(list -> !list.containsKey(url(leaver)), "remove", leaver.name());
    retire(leaver);
  }

  /** Replaces a voter with a member on another machine. */
  void replace() {
    Member leaver = fleet.victim(fleet.voters());
    Member joiner = newcomer();
    List<Member> staying = without(fleet.voters(), leaver);
    prepare(staying, Fleet.majority(staying.size() + 1) - 1);
    leaver.mayExit = true;
    order(list -> list.containsKey(url(joiner)), "replace", leaver.name(), url(joiner));
    join(joiner);
    complete(
        joiner, with(staying, joiner), () -> votes(joiner) && !list().containsKey(url(leaver)));
    retire(leaver);
    returnLate(joiner);
  }

  /** By chance a voter that has missed a change returns just when one that knows it fails. */
  private void returnLate(Member joiner) {
    List<Member> late = fleet.those(member -> member.votes && member.isDown());
    List<Member> informed =
        without(fleet.those(member -> member.votes && member.isRunning()), joiner);
    if (!late.isEmpty() && !informed.isEmpty() && journal.chance(0.7)) {
      fleet.victim(informed).kill();
      journal.any(late).start();
    }
  }

  /**
   * Replaces a voter whose disk is lost; of five that replace themselves, by chance two at once.
   */
  void loseDisks() {
    Member first = journal.chance(0.7) ? fleet.voters().get(0) : fleet.victim(fleet.voters());
    if (fleet.autoReplaces && fleet.voters().size() == MEMBERS_MAX && journal.chance(0.6)) {
      replaceInPlace(first, journal.any(without(fleet.voters(), first)));
    } else {
      replaceInPlace(first);
    }
  }

  /** Replaces voters whose disks are lost, on the same machines. */
  void replaceInPlace(Member... lost) {
    for (Member member : lost) {
      member.kill();
      member.replaces = true;
    }
    restoreMajorities(fleet.voters());
    Stream.of(lost).forEach(this::startReplacement);
    if (journal.chance(0.5)) {
      interruptCopy(lost[0]);
    }
    for (Member member : lost) {
      restoreMajorities(fleet.voters());
      ensureRunning(List.of(member), 1);
      complete(member, fleet.voters(), () -> hasJoined(member));
      member.replaces = false;
    }
  }

  /** Cuts a replacement off while it copies the log. Alone, it must not take a write. */
  private void interruptCopy(Member member) {
    int bytes = journal.below(journal.chance(0.3) ? 50_000 : 3_000_000);
    journal.note("  the link of %s is cut after %d bytes".formatted(member, bytes));
    fleet.network.cutAfter(member.machine(), bytes);
    Conditions.until(
        fleet.settings.elections(8),
        () -> fleet.network.isSpent(member.machine()) || hasJoined(member));
    if (fleet.network.isSpent(member.machine())
        && Conditions.until(
            fleet.settings.elections(4), () -> Probe.succeeds(Probe.write(member, "alone")))) {
      throw new BrokenPromise(Property.DURABLE, member + " takes a write while it is cut off");
    }
  }

  void startReplacement(Member member) {
    member.useData(fleet.newPath(member.name()));
    member.set("--initial-cluster", Cluster.list(fleet.members()));
    member.replaces = true;
    member.start();
  }

  boolean hasJoined(Member member) {
    return Files.exists(member.dataDirectory().resolve("started"))
        && !Files.exists(member.dataDirectory().resolve("joining"));
  }

  void move() {
    Member member = fleet.victim(fleet.members());
    Machine target = fleet.freeMachine();
    prepare(List.of(), 0);
    if (journal.chance(0.3)) {
      String url = target.peer().url();
      order(list -> list.containsKey(url), "update", member.name(), "--peer-urls=" + url);
    }
    fleet.end(member);
    member.listenOn(target);
    member.set("--initial-cluster", Cluster.list(fleet.members()));
    member.start();
    complete(member, fleet.voters(), () -> list().containsKey(url(member)));
  }

  /** Upgrades some members, one after the other. By chance one goes back while it still can. */
  void upgrade() {
    do {
      switchRelease();
      expect.service();
    } while (journal.chance(0.7) && !fleet.isUpgraded());
  }

  private void switchRelease() {
    List<Member> former = fleet.those(member -> member.isFormerRelease);
    List<Member> upgraded = fleet.those(member -> !member.isFormerRelease);
    boolean goesBack = journal.chance(0.25) && !upgraded.isEmpty();
    Member member = journal.any(goesBack ? upgraded : former);
    fleet.end(member);
    member.isFormerRelease = goesBack;
    member.start();
  }

  /** Lets a majority serve, with so many of these among it. Often a member stays down. */
  private void prepare(List<Member> among, int needed) {
    fleet.heal();
    if (journal.chance(0.4) && fleet.down().isEmpty()) {
      fleet.end(journal.any(fleet.members()));
    }
    ensureRunning(among, needed);
    ensureRunning(fleet.voters(), Fleet.majority(fleet.voters().size()));
    expect.service();
  }

  private void join(Member joiner) {
    if (fleet.voters().size() == 1) {
      fleet.voters().get(0).wasOnlyVoter = true;
    }
    joiner.isFormerRelease = !fleet.isUpgraded();
    fleet.members().add(joiner);
    joiner.start();
  }

  /** Waits until a change is done, with faults at random moments and just when it is. */
  private void complete(Member subject, List<Member> votersAfter, Callable<Boolean> isDone) {

    while (journal.chance(0.35)) {
      Conditions.until(Duration.ofMillis(journal.below(1200)), isDone);
      faults.disturb();
      journal.linger(500);
      restoreMajorities(votersAfter);
      ensureRunning(List.of(subject), 1);
    }
    expect.await(
        Property.CHANGES_COMPLETE, () -> "the voters are not " + votersAfter + " yet", isDone);
    fleet.members().forEach(member -> member.votes = votersAfter.contains(member));
    if (journal.chance(0.5)) {
      faults.disturb();
    }
  }

  /** Heals, and starts as few members as the voters before and after a change need. */
  private void restoreMajorities(List<Member> votersAfter) {
    fleet.heal();
    for (List<Member> voters : List.of(fleet.voters(), votersAfter)) {
      // A member that is catching up after the loss of its data has no vote.
      ensureRunning(
          voters.stream().filter(voter -> !voter.replaces).toList(), Fleet.majority(voters.size()));
    }
  }

  private void ensureRunning(List<Member> among, int needed) {
    for (Member member : journal.shuffled(among)) {
      if (member.isDown() && among.stream().filter(Member::isRunning).count() < needed) {
        member.start();
      }
    }
  }

  private void retire(Member member) {
    fleet.members().remove(member);
    fleet.retired.add(member);
  }

  private void order(Predicate<Map<String, Boolean>> isListed, String... words) {
    expect.command(() -> isListed.test(list()), memberCommand(words));
  }

  private String[] memberCommand(String... words) {
    String endpoints =
        journal.shuffled(fleet.running()).stream()
            .map(member -> member.machine().client().toString())
            .collect(Collectors.joining(","));
    return Stream.of(List.of("member"), List.of(words), List.of("--endpoints=" + endpoints))
        .flatMap(List::stream)
        .toArray(String[]::new);
  }

  private Map<String, Boolean> list() {
    return Probe.memberList(
        fleet.leaderNow().orElseThrow(() -> new HarnessException("no member leads")));
  }

  private boolean votes(Member member) {
    return list().getOrDefault(url(member), false);
  }

  private static String url(Member member) {
    return member.machine().peer().url();
  }

  static List<Member> with(List<Member> members, Member more) {
    return Stream.concat(members.stream(), Stream.of(more)).toList();
  }

  static List<Member> without(List<Member> members, Member less) {
    return members.stream().filter(member -> !member.equals(less)).toList();
  }
}
