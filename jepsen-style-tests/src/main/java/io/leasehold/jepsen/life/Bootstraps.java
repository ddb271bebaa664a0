package io.leasehold.jepsen.life;

import io.leasehold.harness.Cluster;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Directories;
import io.leasehold.harness.Machine;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.workload.LifeCycleLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Begins each incarnation of a run: by bootstrapping a cluster, by a restore, or by a recovery. The
 * incarnation before it has been checked by then, and its members still run.
 */
final class Bootstraps {
  static final List<Integer> SIZES = List.of(1, 1, 3, 3, 5);

  /** Each incarnation is checked by itself, so none has to wait for former holders. */
  private static final String NO_LOCK_DELAY = "--lock-delay=0s";

  private final Fleet fleet;
  private final Journal journal;
  private final Expectations expect;
  private final Changes changes;
  private final SessionClients sessions;

  /** The backups of the current incarnation. */
  private final List<Backup> backups = new ArrayList<>();

  private int restores;

  /** A backup, and the keys that were acknowledged before it. */
  private record Backup(Path file, List<String> keys) {}

  Bootstraps(
      Fleet fleet, Journal journal, Expectations expect, Changes changes, SessionClients sessions) {
    this.fleet = fleet;
    this.journal = journal;
    this.expect = expect;
    this.changes = changes;
    this.sessions = sessions;
  }

  /** Bootstraps the cluster again with the same settings, as after all disks were wiped. */
  void wipe(int size) {
    bootstrap(size, false);
    // A client leaves its incarnation for an unrelated one only when all its endpoints answer.
    List<Machine> unused = fleet.machines.subList(size, fleet.machines.size());
    unused.forEach(machine -> fleet.network.redirect(machine, fleet.machines.get(0)));
    sessions.requireCachesFollow();
    unused.forEach(fleet.network::unplug);
  }

  void bootstrap(int size, boolean isFormerRelease) {
    endIncarnation();
    fleet.retired.clear();
    create(fleet.machines.subList(0, size), "first");
    fleet.members().forEach(member -> member.isFormerRelease = isFormerRelease);
    sessions.incarnationBegins(false);
    journal.shuffled(fleet.members()).forEach(Member::start);
    expect.service();
  }

  /** Fills the log with megabytes, so that a new member needs many messages to copy it. */
  void fillLog() {
    journal.note("  the log gets 3 MB");
    String value = "v".repeat(200_000);
    for (int i = 0; i < 15; i++) {
      expect.answer("a large write", () -> Probe.write(fleet.members().get(0), value).get());
    }
    expect.service();
  }

  boolean hasBackup() {
    return !backups.isEmpty();
  }

  void backUp() {
    expect.wholeCluster();
    Member member = journal.any(fleet.members());
    Backup backup = new Backup(fleet.newPath("backup"), keptKeys(member));
    expect.command(
        () -> Files.exists(backup.file()),
        "snapshot",
        "save",
        backup.file().toString(),
        "--endpoints=" + member.machine().client());
    backups.add(backup);
  }

  /** Restores a backup on any machines. By chance one member gets another backup. */
  void restore() {
    List<Backup> choice = journal.shuffled(backups);
    Backup backup = choice.get(0);
    Backup other = choice.get(choice.size() - 1);
    boolean isMixedUp = journal.chance(0.6) && !other.keys().equals(backup.keys());
    int size = journal.any(isMixedUp ? List.of(3, 3, 5) : SIZES);
    endIncarnation();
    create(journal.shuffled(fleet.machines).subList(0, size), "restored-" + ++restores);
    Member last = fleet.members().get(size - 1);
    for (Member member : fleet.members()) {
      restore(member, isMixedUp && member.equals(last) ? other : backup);
    }
    sessions.incarnationBegins(true);
    Member odd = fleet.twin(last, last.machine(), last.dataDirectory());
    List<Member> order = journal.shuffled(fleet.members());
    if (journal.chance(0.7)) {
      Collections.swap(order, 0, order.indexOf(last));
    }
    for (Member member : order) {
      (isMixedUp && member.equals(last) ? odd : member).start();
      // A member may then meet the one from the other backup before any from the same backup.
      Conditions.letPass(Duration.ofSeconds(isMixedUp ? 1 : 0));
    }
    expect.service();
    if (isMixedUp) {
      expect.servesNoClient(odd, odd + " from another backup");
      changes.replaceInPlace(last);
    }
    expect.wholeCluster();
    requireKeys(backup.keys());
  }

  private void restore(Member member, Backup backup) {
    expect.command(
        () -> Files.exists(member.dataDirectory().resolve("cluster.properties")),
        "snapshot",
        "restore",
        backup.file().toString(),
        "--name=" + member.name(),
        "--data-dir=" + member.dataDirectory(),
        "--initial-cluster=" + member.initialCluster(),
        "--initial-cluster-token=" + member.token(),
        NO_LOCK_DELAY);
  }

  /** Loses all members but one, recovers from it, and lets the other voters join it. */
  void recover() {
    List<Member> voters = fleet.voters();
    Member survivor = fleet.victim(voters);
    List<String> keys = keptKeys(survivor);
    endIncarnation();
    fleet.retired.remove(survivor);
    Path former = survivor.dataDirectory().resolve("former");
    String identity = read(survivor.dataDirectory().resolve("cluster.properties"));
    expect.command(
        () -> !read(survivor.dataDirectory().resolve("cluster.properties")).equals(identity),
        "recover",
        "--data-dir=" + survivor.dataDirectory(),
        "--dry-run=false",
        NO_LOCK_DELAY);
    Directories.delete(former);
    survivor.isFormerRelease = false;
    fleet.members().add(survivor);
    sessions.incarnationBegins(true);
    survivor.start();
    expect.service();
    requireKeys(keys);
    for (Member lost : Changes.without(voters, survivor)) {
      fleet
          .members()
          .add(fleet.newMember(lost.name(), lost.machine(), lost.dataDirectory(), lost.token()));
    }
    boolean joinTogether = journal.chance(0.4);
    List<Member> joiners = Changes.without(fleet.members(), survivor);
    for (List<Member> group :
        joinTogether ? List.of(joiners) : joiners.stream().map(List::of).toList()) {
      group.forEach(changes::startReplacement);
      expect.await(
          Property.CHANGES_COMPLETE,
          () -> group + " have not joined",
          () -> group.stream().allMatch(changes::hasJoined));
    }
    for (Member joiner : joiners) {
      joiner.replaces = false;
      joiner.votes = true;
    }
    expect.wholeCluster();
  }

  private void endIncarnation() {
    fleet.retired.forEach(Member::kill);
    fleet.members().forEach(Member::kill);
    // The only voter of a cluster would go on serving it.
    if (fleet.voters().size() > 1) {
      fleet.retired.addAll(fleet.members());
    }
    fleet.members().clear();
    backups.clear();
  }

  private void create(List<Machine> machines, String token) {
    fleet.initialMembers().clear();
    for (Machine machine : machines) {
      String name = "n" + (fleet.members().size() + 1);
      fleet.members().add(fleet.newMember(name, machine, fleet.newPath(name), token));
    }
    for (Member member : fleet.members()) {
      member.votes = true;
      fleet.initialMembers().put(member.name(), member.machine());
      member.set("--initial-cluster", Cluster.list(fleet.members()));
    }
  }

  private List<String> keptKeys(Member member) {
    return expect.answer("a read at " + member, () -> Probe.keys(member, LifeCycleLoad.KEPT));
  }

  /** Checks durability across incarnations. */
  private void requireKeys(List<String> acknowledged) {
    Set<String> lost = new TreeSet<>(acknowledged);
    keptKeys(fleet.members().get(0)).forEach(lost::remove);
    if (!lost.isEmpty()) {
      throw new BrokenPromise(Property.DURABLE, "the new incarnation lacks " + lost);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
