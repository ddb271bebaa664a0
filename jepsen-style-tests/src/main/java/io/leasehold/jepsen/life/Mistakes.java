package io.leasehold.jepsen.life;

import io.leasehold.harness.Cluster;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Directories;
import io.leasehold.harness.Machine;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.nemesis.Effect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Makes an operator's mistakes, one at a time in a healthy cluster, and repairs each. A mistake may
 * stop only the member that it concerns.
 */
final class Mistakes {
  private final Fleet fleet;
  private final Journal journal;
  private final Expectations expect;
  private final Faults faults;
  private final Changes changes;

  Mistakes(Fleet fleet, Journal journal, Expectations expect, Faults faults, Changes changes) {
    this.fleet = fleet;
    this.journal = journal;
    this.expect = expect;
    this.faults = faults;
    this.changes = changes;
  }

  /** Makes a mistake once the cluster has all protections of this release. */
  void make(Consumer<Mistakes> mistake) {
    expect.wholeCluster();
    for (Member member : fleet.members()) {
      expect.await(
          Property.CHANGES_COMPLETE,
          () -> "the cluster version of " + member + " has not risen",
          () -> Probe.hasNewestClusterVersion(member));
    }
    expect.service();
    mistake.accept(this);
  }

  /** Starts a member on an empty directory, often while the others cannot reach it. */
  void emptyDisk() {
    Member member = journal.chance(0.5) ? fleet.members().get(0) : fleet.victim(fleet.members());
    fleet.end(member);
    Member empty = fleet.twin(member, member.machine(), fleet.newPath("empty"));
    if (journal.chance(0.7)) {
      faults.begin(Effect.CUT_OFF, List.of(member));
    }
    empty.start();
    // If it bootstraps the cluster again, its log gets entries of its own.
    Conditions.until(
        Duration.ofMillis(1000 + journal.below(1500)),
        () -> {
          boolean unused = Probe.succeeds(Probe.write(empty, "stray"));
          return !empty.isRunning();
        });
    fleet.heal();
    expect.servesNoClient(empty, member + " on an empty directory");
    if (journal.chance(0.5) && member.votes && fleet.voters().size() >= 3) {
      changes.replaceInPlace(member);
    } else {
      member.start();
    }
  }

  /** Starts a copy of a running member elsewhere; by chance again while the member is down. */
  void copiedDirectory() {
    Member member = fleet.victim(fleet.members());
    Member copy = twinElsewhere(member, copyOf(member));
    copy.start();
    expect.stops(copy, "the copy of " + member);
    if (journal.chance(0.5)) {
      fleet.end(member);
      copy.start();
      expect.stops(copy, "the copy of " + member + ", started again,");
      member.start();
    }
  }

  /**
   * Sets a voter's directory back in time, as the snapshot of a virtual machine does. By chance a
   * minority misses the same entries, and is left alone with it once it knows what it lacks.
   */
  void oldDirectory() {
    Member member = fleet.victim(fleet.voters());
    Path old = copyOf(member);
    List<Member> others = journal.shuffled(Changes.without(fleet.voters(), member));
    int behind = journal.chance(0.6) ? others.size() / 2 : 0;
    others.subList(0, behind).forEach(fleet::end);
    expect.isIdle = false;
    expect.service();
    journal.linger(1500);
    fleet.end(member);
    if (behind > 0) {
      // A leader would send the missing entries at once, and one may just have been elected.
      // No status shows an election in progress, so four election timeouts pass first.
      Conditions.letPass(fleet.settings.elections(4));
      expect.await(
          Property.MISTAKES_CONTAINED,
          () -> "a minority keeps its leader",
          () -> fleet.leaderNow().isEmpty());
    }
    member.useData(old);
    member.start();
    // In a minority it could only catch up by voting.
    expect.await(
        Property.MISTAKES_CONTAINED,
        () -> member + " has not noticed its short log" + (behind == 0 ? " or caught up" : ""),
        () ->
            Files.exists(old.resolve("short-log"))
                || (behind == 0 && Probe.succeeds(Probe.read(member))));
    if (behind > 0) {
      others.subList(behind, others.size()).forEach(Member::kill);
      others.subList(0, behind).forEach(Member::start);
      // Long enough for an election, which would lose acknowledged entries.
      Conditions.letPass(fleet.settings.elections(6));
    }
    expect.wholeCluster();
  }

  /** Starts a member with a list that has only itself, or strangers. */
  void wrongList() {
    Member member = fleet.victim(fleet.members());
    fleet.end(member);
    String right = member.initialCluster();
    member.set(
        "--initial-cluster",
        Cluster.list(journal.chance(0.5) ? List.of(member) : List.of(member, changes.newcomer())));
    journal.note("  initial-cluster " + member.initialCluster());
    member.mayExit = true;
    member.start();
    expect.await(
        Property.MISTAKES_CONTAINED,
        () -> member + " neither serves nor stops",
        () -> !member.isRunning() || Probe.succeeds(Probe.read(member)));
    // If it serves, the recorded clients find out whether it does so as a member.
    journal.linger(1000);
    fleet.end(member);
    member.mayExit = false;
    member.set("--initial-cluster", right);
    member.start();
  }

  /** Starts a new installation alone, and then with the list of the cluster. */
  void startedAlone() {
    Member newcomer = changes.newcomer();
    Member alone = fleet.twin(newcomer, newcomer.machine(), newcomer.dataDirectory());
    alone.set("--initial-cluster-state", "new");
    alone.set("--initial-cluster", Cluster.list(List.of(alone)));
    alone.start();
    expect.serving(List.of(alone), 1);
    fleet.end(alone);
    alone.set("--initial-cluster", newcomer.initialCluster());
    alone.start();
    expect.stops(alone, alone + ", a cluster of its own with the list of another,");
  }

  /** Starts a replacement for a member that runs. */
  void replaceLiving() {
    Member member = fleet.victim(fleet.voters());
    Member replacement = twinElsewhere(member, fleet.newPath("empty"));
    replacement.replaces = true;
    replacement.set("--initial-cluster-state", "existing");
    replacement.start();
    expect.stops(replacement, "the replacement of the living " + member);
  }

  /** Starts a member that was removed, or one from before a restore or recovery. */
  void formerMember() {
    Member former = journal.any(fleet.retired);
    former.kill();
    Machine free = fleet.freeMachine();
    boolean isTaken = !fleet.those(member -> member.machine().equals(former.machine())).isEmpty();
    Member stray = fleet.twin(former, isTaken ? free : former.machine(), former.dataDirectory());
    fleet.retired.forEach(Member::kill);
    stray.start();
    expect.servesNoClient(stray, "the former member " + former);
  }

  /** Copies a member's directory while it is down, and lets it serve again. */
  private Path copyOf(Member member) {
    Path copy = fleet.newPath("copy-of-" + member);
    fleet.end(member);
    Directories.copy(member.dataDirectory(), copy);
    member.start();
    expect.service();
    return copy;
  }

  private Member twinElsewhere(Member member, Path data) {
    Member twin = fleet.twin(member, fleet.freeMachine(), data);
    twin.set(
        "--initial-cluster",
        Cluster.list(Changes.with(Changes.without(fleet.members(), member), twin)));
    return twin;
  }
}
