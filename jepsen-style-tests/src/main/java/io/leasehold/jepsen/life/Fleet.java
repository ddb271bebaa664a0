package io.leasehold.jepsen.life;

import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.harness.LogEnd;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.cluster.Cleanup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Starts and ends the members of a run on its machines, and knows which of them can talk. */
final class Fleet implements AutoCloseable {

  /** Five members, one that joins, and a stray. */
  private static final int MACHINES = 7;

  final List<Machine> machines = Machine.several(MACHINES);
  final RelayNetwork network = new RelayNetwork();
  final Probe probe = new Probe(machines);

  final Settings settings;

  /** The members of the cluster. */
  final List<Member> members = new ArrayList<>();

  /** Former members, with their data. One that was removed may still run. */
  final List<Member> retired = new ArrayList<>();

  /** The members of a cluster that was founded earlier with the same settings. */
  final List<Member> neighbours = new ArrayList<>();

  /** Whether all members but strays run with auto-replace-member, and none with replace-member. */
  boolean autoReplaces;

  /** Whether syncs were made to fail, which members may log as errors. */
  boolean hasFailedSyncs;

  private final Launcher launcher;
  private final Journal journal;
  private final Path directory;

  private final Set<Member> started = new HashSet<>();

  /** Names the data of the member on each machine that the recorded clients can reach. */
  private final Map<Machine, String> recordedData = new ConcurrentHashMap<>();

  private int paths;
  private @Nullable Member lastStarted;

  Fleet(Launcher launcher, Journal journal, Path directory, Settings settings) throws IOException {
    this.launcher = launcher;
    this.journal = journal;
    this.directory = directory;
    this.settings = settings;
    Files.createDirectories(directory.resolve("data"));
  }

  /** Returns an unused path for a data directory or a backup. */
  Path newPath(String name) {
    return directory.resolve("data").resolve(name + "-" + ++paths);
  }

  Path log(Member member) {
    return directory.resolve(member.name + (member.isStray ? "-stray" : "") + ".log");
  }

  /** Returns a machine without a member, and ends a former member that still runs there. */
  Machine freeMachine() {
    List<Machine> free = new ArrayList<>(machines);
    members.forEach(member -> free.remove(member.machine));
    Machine machine = journal.any(free);
    retired.stream().filter(former -> former.machine.equals(machine)).forEach(this::kill);
    return machine;
  }

  void start(Member member) {
    journal.note(
        "  start %s on %s with %s%s%s"
            .formatted(
                member,
                member.machine.name(),
                member.data.getFileName(),
                member.replaces ? ", as its replacement" : "",
                member.isFormerRelease ? ", former release" : ""));
    List<String> flags = new ArrayList<>(settings.flags());

    flags.addAll(member.flags());
    flags.add(
        autoReplaces && !member.isStray
            ? "--auto-replace-member=true"
            : "--replace-member=" + member.replaces);
    if (launcher.canCutPower()) {
      UnsyncedData.flush(member.data);
    }
    network.plug(member.machine, !member.isStray);
    Program program = launcher.member(member, log(member), flags);
    member.program = program;
    started.add(member);
    if (!member.isStray) {
      recordedData.put(member.machine, member.data.getFileName().toString());
      lastStarted = member;
    }
    var unused =
        program
            .exit()
            .thenRun(
                () -> {
                  synchronized (this) {
                    if (program.equals(member.program)) {
                      unplug(member);
                    }
                  }
                });
  }

  private void unplug(Member member) {
    recordedData.remove(member.machine);
    network.unplug(member.machine);
  }

  /** Returns the name of the data that a machine serves to recorded clients, if any. Any thread. */
  @Nullable String recordedData(Machine machine) {
    return recordedData.get(machine);
  }

  void kill(Member member) {
    end(member, false);
  }

  /** Kills a member so that no sync succeeds from now on, and drops what it has not synced. */
  void cutPower(Member member) {
    requireNoExit(member);
    boolean mayExit = member.mayExit;
    member.mayExit = true;
    hasFailedSyncs = true;
    mark(member.failMarker(), true);
    kill(member);
    mark(member.failMarker(), false);
    member.mayExit = mayExit;
    UnsyncedData.drop(member.data, new Random(journal.below(Integer.MAX_VALUE)));
  }

  /** Ends a member with SIGTERM or SIGKILL, as chance decides. */
  void end(Member member) {
    end(member, journal.chance(0.3) && isResponsive(member));
  }

  private void end(Member member, boolean isGraceful) {
    Program program = member.program;
    if (program == null) {
      return;
    }
    requireNoExit(member);
    journal.note((isGraceful ? "  stop " : "  kill ") + member);
    synchronized (this) {
      member.program = null;
    }
    if (!isGraceful) {
      unplug(member);
    }
    hang(member, false);
    program.end(isGraceful);
    unplug(member);
  }

  /** Checks that a member stops only for a mistake that concerns it, or when it was removed. */
  void requireNoExit(Member member) {
    if (member.hasFailed()) {
      throw new BrokenPromise(
          Property.NO_CRASHES, member + " stopped by itself:\n" + LogEnd.of(log(member)));
    }
  }

  void hang(Member member, boolean hangs) {
    mark(member.hangMarker(), hangs);
  }

  /** Makes each sync of a member take so long. */
  void slowDown(Member member, int millis) {
    try {
      Files.write(Path.of(member.data + ".slow"), new byte[millis]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void mark(Path marker, boolean exists) {
    try {
      if (exists) {
        Files.writeString(marker, "");
      } else {
        Files.deleteIfExists(marker);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void moveClocks(Duration offset) {
    launcher.moveClocks(offset);
  }

  /** Ends all faults of the network and of running members. */
  void heal() {
    if (!isHealed()) {
      journal.note("  heal");
    }
    for (Member member : members) {
      hang(member, false);
      if (member.program != null) {
        member.program.pause(false);
      }
    }
    network.heal();
  }

  private boolean isHealed() {
    return network.isHealed() && running().stream().allMatch(this::isResponsive);
  }

  /** Returns whether all members run, and no fault is active. */
  boolean isWhole() {
    return isHealed() && down().isEmpty();
  }

  boolean isResponsive(Member member) {
    return member.isRunning()
        && network.carries(member.machine, member.machine)
        && !Files.exists(member.hangMarker());
  }

  /**
   * Returns whether a majority of the voters run with working disks and can all call each other.
   */
  boolean majorityCanTalk() {
    List<Member> able = voters().stream().filter(this::isResponsive).toList();
    for (int subset = 1; subset < 1 << able.size(); subset++) {
      int bits = subset;
      List<Machine> group =
          IntStream.range(0, able.size())
              .filter(i -> (bits >> i & 1) != 0)
              .mapToObj(i -> able.get(i).machine)
              .toList();
      if (group.size() >= majority(voters().size())
          && group.stream()
              .allMatch(from -> group.stream().allMatch(to -> network.carries(from, to)))) {
        return true;
      }
    }
    return false;
  }

  static int majority(int voters) {
    return voters / 2 + 1;
  }

  List<Member> voters() {
    return those(member -> member.votes);
  }

  List<Member> running() {
    return those(Member::isRunning);
  }

  List<Member> down() {
    return those(member -> member.program == null);
  }

  List<Member> those(Predicate<Member> test) {
    return members.stream().filter(test).toList();
  }

  boolean isUpgraded() {
    return those(member -> member.isFormerRelease).isEmpty();
  }

  /** Returns the responsive member that leads the highest term; null if there is none. */
  @Nullable Member leader() {
    Member leader = null;
    long term = 0;
    for (Member member : those(this::isResponsive)) {
      try {
        StatusResponse status = probe.status(member.machine);
        if (Probe.leads(status) && status.getRaftTerm() > term) {
          leader = member;
          term = status.getRaftTerm();
        }
      } catch (StatusRuntimeException e) {
        // It is still starting.
      }
    }
    return leader;
  }

  /** Chooses one of some members; more often the leader, or the one that started last. */
  Member victim(List<Member> among) {
    Member any = journal.any(among);
    int preference = journal.below(10);
    Member preferred = preference < 5 ? leader() : preference < 7 ? lastStarted : any;
    return preferred != null && among.contains(preferred) ? preferred : any;
  }

  /** Starts leasectl. Its output goes to {@code leasectl.txt}. */
  Program leasectl(List<String> words) {
    journal.note("  leasectl " + String.join(" ", words).replace(directory + "/", ""));
    return launcher.leasectl(leasectlOutput(), words);
  }

  Path leasectlOutput() {
    return directory.resolve("leasectl.txt");
  }

  @Override
  public void close() {
    moveClocks(Duration.ZERO);
    network.close();
    probe.close();
    Cleanup all = new Cleanup();
    for (Member member : started) {
      Program program = member.program;
      hang(member, false);
      if (program != null) {
        all.attempt(() -> program.end(false));
      }
    }
    all.finish("the members did not end");
  }
}
