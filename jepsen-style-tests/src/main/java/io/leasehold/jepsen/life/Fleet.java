package io.leasehold.jepsen.life;

import io.leasehold.harness.Disk;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Program;
import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.Network;
import io.leasehold.jepsen.cluster.RelayNetwork;
import io.leasehold.jepsen.cluster.Shim;
import io.leasehold.jepsen.cluster.Syncs;
import io.leasehold.jepsen.cluster.Testbed;
import io.leasehold.jepsen.nemesis.Effect;
import io.leasehold.jepsen.nemesis.Fault;
import io.leasehold.jepsen.trace.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs the members of a life-cycle run behind relays, and knows which of them can talk. */
final class Fleet extends Testbed<Member> {
  /** Five members, one that joins, and a stray. */
  final RelayNetwork network = own(new RelayNetwork("m", 7));

  final List<Machine> machines = network.machines();
  final Settings settings;

  /** Former members, with their data. One that was removed may still run. */
  final List<Member> retired = new ArrayList<>();

  /** The faults that {@link #heal} ends. */
  final List<Fault> activeFaults = new ArrayList<>();

  /**
   * The members that the recorded clients can reach, by the names of their machines. Any thread.
   */
  final Map<String, Member> recorded = new ConcurrentHashMap<>();

  /** Whether all members but strays run with auto-replace-member, and none with replace-member. */
  boolean autoReplaces;

  private final Launcher launcher;
  private final Journal journal;
  private final Path directory;
  private final @Nullable Sizes sizes;
  private final Map<String, Machine> initialMembers = new TreeMap<>();
  private int paths;
  private @Nullable Member lastStarted;
  private volatile @Nullable String crash;

  Fleet(
      Launcher launcher, Journal journal, Path directory, Settings settings, @Nullable Sizes sizes)
      throws IOException {
    this.sizes = sizes;
    this.launcher = launcher;
    this.journal = journal;
    this.directory = directory;
    this.settings = settings;
    Files.createDirectories(directory.resolve("data"));
  }

  Member newMember(String name, Machine machine, Path data, String token) {
    return describe(name, machine, data, token, false);
  }

  /** Returns a stray with a member's name and settings. */
  Member twin(Member of, Machine machine, Path data) {
    Member twin = describe(of.name(), machine, data, of.token(), true);
    List.of("--initial-cluster", "--initial-cluster-state")
        .forEach(flag -> twin.set(flag, of.setting(flag)));
    return twin;
  }

  private Member describe(String name, Machine machine, Path data, String token, boolean isStray) {
    Path log = directory.resolve(name + (isStray ? "-stray" : "") + ".log");
    Member member =
        own(
            new Member(
                (it, flags) -> launch((Member) it, flags), name, machine, data, log, isStray));
    member.add(settings.flags());
    if (sizes != null) {
      member.add(List.of(sizes.quotaFlag()));
    }
    member.listenOn(machine);
    member.set("--initial-cluster-token", token);
    member.set("--initial-cluster-state", "new");
    member.onUnexpectedExit(
        code -> {
          if (!member.mayExit && !Syncs.of(member).refuses()) {
            crash = member + " stopped by itself:\n" + member.lastLines();
          }
        });
    return member;
  }

  private Program launch(Member member, List<String> settings) {
    Machine machine = member.machine();
    journal.note(
        "  start %s on %s with %s%s%s"
            .formatted(
                member,
                machine.name(),
                member.dataDirectory().getFileName(),
                member.replaces ? ", as its replacement" : "",
                member.isFormerRelease ? ", former release" : ""));
    List<String> flags = new ArrayList<>(settings);
    flags.add(
        autoReplaces && !member.isStray
            ? "--auto-replace-member=true"
            : "--replace-member=" + member.replaces);
    if (offers(Effect.POWER_CUT)) {
      UnsyncedData.flush(member.dataDirectory());
    }
    network.plug(machine, !member.isStray);
    if (!member.isStray) {
      recorded.put(machine.name(), member);
      lastStarted = member;
    }
    return behindRelays(member, launcher.member(member, flags, sizes));
  }

  /** Lets the relays do what the system would for a process, since a member may only be threads. */
  private Program behindRelays(Member member, Program program) {
    Machine machine = member.machine();
    Runnable unplug =
        () -> {
          recorded.remove(machine.name());
          network.unplug(machine);
        };
    CompletableFuture<Integer> exit = program.exit().whenComplete((code, failure) -> unplug.run());
    return new Program() {
      @Override
      public CompletableFuture<Integer> exit() {
        return exit;
      }

      @Override
      public void end(boolean isGraceful) {
        journal.note((isGraceful ? "  stop " : "  kill ") + member);
        if (!isGraceful) {
          unplug.run();
        }
        Syncs.of(member).delay(Duration.ZERO);
        program.end(isGraceful);
      }

      @Override
      public void pause(boolean isPaused) {
        network.pause(machine, isPaused);
        program.pause(isPaused);
      }

      @Override
      public long pid() {
        return program.pid();
      }
    };
  }

  /** Ends a member with SIGTERM or SIGKILL, as chance decides. */
  void end(Member member) {
    if (journal.chance(0.3) && member.isResponsive()) {
      member.stop();
    } else {
      member.kill();
    }
  }

  /** Says which member has stopped although it was not removed, and no mistake concerns it. */
  Optional<String> crash() {
    return Optional.ofNullable(crash);
  }

  boolean offers(Effect effect) {
    return effect.requires().stream()
        .allMatch(
            needed ->
                needed == Capability.LARGE_VALUES
                    ? sizes != null
                    : launcher.capabilities().contains(needed));
  }

  @Override
  public @Nullable Sizes sizes() {
    return sizes;
  }

  /** A name outlives its member, so the data directory stands for it. */
  @Override
  public String label(MemberProcess member) {
    return member.dataDirectory().getFileName().toString();
  }

  @Override
  public Network network() {
    return network;
  }

  @Override
  public Shim shim(MemberProcess member) {
    return launcher.shim();
  }

  @Override
  public Disk disk(MemberProcess member) {
    return new UnsyncedData(member.dataDirectory(), journal.newRandom());
  }

  /** The map can be changed. */
  @Override
  public Map<String, Machine> initialMembers() {
    return initialMembers;
  }

  @Override
  public Duration electionTimeout() {
    return settings.electionTimeout();
  }

  @Override
  public Optional<Member> leaderNow() {
    return leaderAmong(those(Member::isResponsive));
  }

  /** Ends all faults of the network and of running members. */
  void heal() {
    if (!activeFaults.isEmpty() || !isHealed()) {
      journal.note("  heal");
    }
    while (!activeFaults.isEmpty()) {
      activeFaults.remove(0).heal();
    }
    network.heal();
  }

  private boolean isHealed() {
    return network.isHealed() && running().stream().allMatch(Member::isResponsive);
  }

  /** Returns an unused path for a data directory or a backup. */
  Path newPath(String name) {
    return directory.resolve("data").resolve(name + "-" + ++paths);
  }

  /** Returns a machine without a member, and ends a former member that still runs there. */
  Machine freeMachine() {
    List<Machine> free = new ArrayList<>(machines);
    members().forEach(member -> free.remove(member.machine()));
    Machine machine = journal.any(free);
    retired.stream().filter(former -> former.machine().equals(machine)).forEach(Member::kill);
    return machine;
  }

  /** Returns whether all members run, and no fault is active. */
  boolean isWhole() {
    return isHealed() && members().stream().allMatch(Member::isRunning);
  }

  /**
   * Returns whether a majority of the voters run with working disks and can all call each other.
   */
  boolean majorityCanTalk() {
    List<Member> able = voters().stream().filter(Member::isResponsive).toList();
    for (int subset = 1; subset < 1 << able.size(); subset++) {
      int bits = subset;
      List<Machine> group =
          IntStream.range(0, able.size())
              .filter(i -> (bits >> i & 1) != 0)
              .mapToObj(i -> able.get(i).machine())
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

  List<Member> down() {
    return those(member -> member.isDown());
  }

  boolean isUpgraded() {
    return those(member -> member.isFormerRelease).isEmpty();
  }

  /** Chooses one of some members; more often the leader, or the one that started last. */
  Member victim(List<Member> among) {
    Member any = journal.any(among);
    int preference = journal.below(10);
    Member preferred =
        preference < 5 ? leaderNow().orElse(any) : preference < 7 ? lastStarted : any;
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
    try {
      heal();
    } finally {
      super.close();
      if (offers(Effect.CLOCK_JUMP)) {
        launcher.shim().move(0);
      }
    }
  }

  @Override
  public List<Path> classesFirst() {
    return launcher.classesFirst;
  }
}
