package io.leasehold.jepsen.life;

import io.leasehold.harness.HarnessException;
import io.leasehold.jepsen.check.MemberLogs;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.check.Ruling;
import io.leasehold.jepsen.check.Verdict;
import io.leasehold.jepsen.nemesis.Effect;
import io.leasehold.jepsen.nemesis.FaultKind;
import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Reach;
import io.leasehold.jepsen.trace.Sizes;
import io.leasehold.jepsen.trace.Trace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Draws the steps of one life-cycle run from its seed, takes them, and collects the verdicts. */
final class LifeCycleRun {

  private final LifeCyclePlan plan;
  private final long seed;
  private final Path directory;

  private final Journal journal;
  private final Fleet fleet;
  private final Expectations expect;
  private final Faults faults;
  private final Changes changes;
  private final Mistakes mistakes;
  private final BadDays badDays;
  private final SessionClients sessions;
  private final Bootstraps bootstraps;
  private final int size;

  /** Each step as often as it is likely in this run. */
  private final List<Step> lots = new ArrayList<>();

  private final List<Verdict> verdicts = new ArrayList<>();
  private final List<String> taken = new ArrayList<>();
  private int incarnations;

  /** Begins the next incarnation, once the current one is checked. */
  private @Nullable Runnable nextIncarnation;

  LifeCycleRun(LifeCyclePlan plan, long seed, Path directory, Launcher launcher)
      throws IOException {
    this.plan = plan;
    this.seed = seed;
    this.directory = Files.createDirectories(directory);

    journal = new Journal(seed, directory.resolve("steps.txt"));
    size = journal.any(Bootstraps.SIZES);
    Settings settings = Settings.draw(journal);
    journal.note("seed %d: %d members, %s".formatted(seed, size, settings));
    Sizes sizes = plan.scaleOf(seed).sizes(seed);
    if (sizes != null) {
      journal.note(sizes.toString());
    }
    fleet = new Fleet(launcher, journal, directory, settings, sizes);
    expect = new Expectations(fleet, journal, plan.bound());
    faults = new Faults(fleet, journal);
    changes = new Changes(fleet, journal, expect, faults);
    mistakes = new Mistakes(fleet, journal, expect, faults, changes);
    badDays = new BadDays(fleet, journal, expect, faults);
    sessions = new SessionClients(fleet, expect, journal.clock());
    bootstraps = new Bootstraps(fleet, journal, expect, changes, sessions);
    Set<String> unknown = new TreeSet<>(plan.only());
    for (Step step : Stream.concat(steps().stream(), largeSteps().stream()).toList()) {
      // A run that favours a few kinds of steps combines them more often than an even mix does.
      int emphasis = journal.any(List.of(1, 1, 2, 4));
      if (unknown.remove(step.name()) || plan.only().isEmpty()) {
        lots.addAll(Collections.nCopies(step.weight() * emphasis, step));
      }
    }
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException("--only: there is no step " + unknown);
    }
  }

  private List<Step> steps() {
    BooleanSupplier always = () -> true;
    BooleanSupplier several = () -> fleet.members().size() > 1;
    BooleanSupplier hasRoom = () -> fleet.members().size() < Changes.MEMBERS_MAX;
    return List.of(
        new Step("crash", 5, always, faults::crash),
        new Step("restart", 3, always, faults::restart),
        new Step("restart-all", 2, always, faults::restartAll),
        new Step("pause", 2, always, () -> faults.begin(Effect.PAUSE)),
        new Step("isolate", 4, several, () -> faults.begin(Effect.CUT_OFF)),
        new Step("partition", 3, several, faults::partition),
        new Step(
            "one-way-partition",
            4,
            several,
            () -> faults.begin(Effect.DEAFNESS, Effect.MUTENESS, Effect.RING)),
        new Step(
            "hanging-disk",
            3,
            offers(Effect.HANGING_DISK),
            () -> faults.begin(Effect.HANGING_DISK)),
        new Step("failing-disk", 2, offers(Effect.POWER_CUT), faults::failDisk),
        new Step("power-cut", 3, offers(Effect.POWER_CUT), faults::cutPower),
        new Step("clock-jump", 2, offers(Effect.CLOCK_JUMP), faults::jumpClocks),
        badDays.step(
            "pausing-disks",
            8,
            kind -> kind.reach == Reach.NO_WRITES && kind.effect == Effect.HANGING_DISK),
        badDays.step(
            "slow-disks",
            8,
            Set.of(FaultKind.SLOW_DISK_MAJORITY, FaultKind.SLOW_DISK_ALL)::contains),
        badDays.step("cpu-quota", 2, kind -> kind.effect == Effect.CPU_QUOTA),
        badDays.step("stale-names", 5, FaultKind.STALE_NAMES::equals),
        badDays.step("neighbour", 5, FaultKind.NEIGHBOUR::equals),
        badDays.step("any-fault", 5, kind -> true),
        new Step("delay", 2, always, faults::delay),
        new Step("transfer-leadership", 3, voters(2), faults::transferLeadership),
        new Step("idle", 2, () -> !expect.isIdle, this::idle),
        new Step("repair", 6, () -> !fleet.isWhole(), expect::wholeCluster),
        new Step("add", 6, hasRoom, () -> changes.add(false)),
        new Step(
            "grow",
            60,
            () -> fleet.voters().size() < 3 && hasRoom.getAsBoolean(),
            () -> changes.add(false)),
        new Step("add-learner", 4, hasRoom, this::addLearner),
        new Step("promote", 10, () -> !fleet.voters().equals(fleet.members()), changes::promote),
        new Step("remove", 4, several, changes::remove),
        new Step("replace", 9, always, changes::replace),
        new Step("lost-disk", 6, voters(3), changes::loseDisks),
        new Step(
            "lost-initial-member",
            30,
            () -> fleet.voters().size() >= 3 && fleet.member(0).wasOnlyVoter,
            () -> changes.replaceInPlace(fleet.member(0))),
        new Step("move", 4, always, changes::move),
        new Step("upgrade", 15, () -> !fleet.isUpgraded(), changes::upgrade),
        new Step("backup", 5, always, bootstraps::backUp),
        new Step("restore", 20, bootstraps::hasBackup, this::restore),
        new Step("recover", 4, voters(2), () -> nextIncarnation = bootstraps::recover),
        new Step("wipe", 1, always, () -> nextIncarnation = () -> bootstraps.wipe(size)),
        mistake("empty-disk", 6, voters(2), Mistakes::emptyDisk),
        mistake("copied-directory", 4, voters(2), Mistakes::copiedDirectory),
        mistake("old-directory", 6, voters(3), Mistakes::oldDirectory),
        mistake("wrong-list", 2, always, Mistakes::wrongList),
        mistake("started-alone", 3, always, Mistakes::startedAlone),
        mistake("replace-living", 5, voters(3), Mistakes::replaceLiving),
        mistake("former-member", 3, () -> !fleet.retired.isEmpty(), Mistakes::formerMember));
  }

  private List<Step> largeSteps() {
    if (fleet.sizes() == null) {
      return List.of();
    }
    return List.of(
        new Step("narrow-link", 15, voters(2), () -> faults.begin(Effect.NARROW_LINKS)),
        badDays.step("overloaded-links", 10, kind -> kind.effect == Effect.NARROW_LINKS),
        badDays.step("lagging-majority", 25, FaultKind.LAGGING_MAJORITY::equals));
  }

  private BooleanSupplier voters(int least) {
    return () -> fleet.voters().size() >= least;
  }

  private BooleanSupplier offers(Effect effect) {
    return () -> fleet.offers(effect);
  }

  private Step mistake(String name, int weight, BooleanSupplier isPossible, Consumer<Mistakes> it) {
    return new Step(name, weight, isPossible, () -> mistakes.make(it));
  }

  /** Adds a learner. A cluster seldom keeps one for long, so by chance it goes idle at once. */
  private void addLearner() {
    changes.add(true);
    if (journal.chance(0.5)) {
      idle();
    }
  }

  /** Stops all writes. By chance each member then restarts in turn, while the log stands still. */
  private void idle() {
    expect.isIdle = true;
    if (journal.chance(0.7)) {
      journal.note("  the last leases and holds end");
      expect.wholeCluster();
      sessions.requireLocksFree();
      expect.leasesEnd();
      for (Member member : journal.shuffled(fleet.members())) {
        // Only a power cut leaves a member of a shared JVM with entries to apply again.
        faults
            .begin(fleet.offers(Effect.POWER_CUT) ? Effect.POWER_CUT : Effect.KILL, List.of(member))
            .heal();
        expect.service();
      }
    }
  }

  private void restore() {
    if (journal.chance(0.8)) {
      bootstraps.backUp();
    }
    nextIncarnation = bootstraps::restore;
  }

  /**
   * Runs the sequence, and returns all verdicts. It ends at the first incarnation with a violation.
   */
  List<Verdict> execute() throws IOException {
    try (fleet;
        sessions) {
      faults.delay();
      // Members of the former release have a fixed heap, which runs with sizes cannot use.
      boolean isFormerRelease =
          journal.chance(0.15) && plan.hasFormerRelease() && fleet.sizes() == null;
      fleet.autoReplaces = seed % 2 == 0;
      journal.note("auto-replace-member: " + fleet.autoReplaces);

      bootstraps.bootstrap(size, isFormerRelease);
      if (journal.chance(0.2) || size == 1) {
        bootstraps.fillLog();
      }
      sessions.start(journal);
      for (record(); nextIncarnation != null && isClean(); record()) {
        nextIncarnation.run();
        nextIncarnation = null;
      }
    } catch (BrokenPromise e) {
      verdicts.add(e.verdict());
    } catch (HarnessException e) {
      verdicts.add(
          new Verdict(Property.RUN_COMPLETES, Ruling.UNKNOWN, e.toString(), List.of(), Map.of()));
    }
    verdicts.addAll(sessions.judge());
    Trace excuses =
        faults.hasFailedSyncs ? Trace.of(new FaultWindow("FAILING_DISK", "", 0, 0)) : Trace.of();
    verdicts.add(MemberLogs.judge(directory, excuses));
    return verdicts;
  }

  /** Takes steps until the run or its current incarnation ends, and checks that incarnation. */
  private void record() throws IOException {
    String name = "history-" + ++incarnations;
    Recording recording = new Recording(fleet, expect, directory.resolve(name + ".jsonl"), seed);
    boolean isFinished = false;
    try (recording) {
      recording.begin(name, journal::note);
      sessions.rest(false);
      while (taken.size() < plan.steps()
          && nextIncarnation == null
          && lots.stream().anyMatch(step -> step.isPossible().getAsBoolean())) {
        take(draw(), recording);
      }
      journal.note("check " + name);
      recording.duringOutage(expect::wholeCluster);
      expect.isIdle = false;
      if (fleet.sizes() != null) {
        expect.largeWrite();
        expect.renewals();
      }
      sessions.requireProgress();
      // Locks stay held into the next incarnation.
      if (nextIncarnation == null) {
        sessions.rest(true);
        sessions.requireLocksFree();
      }
      sessions.whileStill(recording::finish);
      isFinished = true;
    } finally {
      for (Verdict verdict : recording.judge(plan.bound().dividedBy(4))) {
        if (isFinished || verdict.ruling() == Ruling.VIOLATED) {
          verdicts.add(verdict);
        }
      }
    }
  }

  private Step draw() {
    journal.beginStep();
    return journal.shuffled(lots).stream()
        .filter(step -> step.isPossible().getAsBoolean())
        .findFirst()
        .orElseThrow();
  }

  private void take(Step step, Recording recording) {
    taken.add(step.name());
    journal.note("%d. %s".formatted(taken.size(), step.name()));
    if (journal.chance(0.25) && expect.isIdle) {
      journal.note("  clients write again");
      expect.isIdle = false;
    }
    recording.duringOutage(
        () -> {
          step.action().run();
          if (!fleet.majorityCanTalk()) {
            // Only the minority can answer clients now; it must not.
            journal.linger(1500);
            fleet.heal();
          }
          for (Member member : journal.shuffled(fleet.down())) {
            if (!fleet.majorityCanTalk()) {
              member.start();
            }
          }
          expect.service();
          if (!expect.isIdle) {
            expect.renewals();
          }
        });
    if (fleet.isWhole()) {
      expect.wholeCluster();
      journal.linger(600);
    } else {
      recording.duringOutage(() -> journal.linger(600));
    }
  }

  private boolean isClean() {
    return verdicts.stream().noneMatch(verdict -> verdict.ruling() == Ruling.VIOLATED);
  }

  /** Returns the names of the steps that were taken. */
  List<String> taken() {
    return taken;
  }
}
