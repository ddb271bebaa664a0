package io.leasehold.conformance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes faults that hit an instance together, during one step of its work.
 *
 * @param isOutageTotal whether an outage cuts off the other instance too
 * @param stopDelay how long an outage has lasted when SIGTERM is sent
 */
record DeployRound(
    Set<Fault> faults, String work, Step step, boolean isOutageTotal, Duration stopDelay) {
  enum Fault {
    STOP,
    EXIT,
    DATABASE_RESTART,
    PAUSE,
    OUTAGE
  }

  /** Lists how a trapped step goes on. */
  enum Step {
    /** Ends at once, so that the faults hit the record, the release or the next wait. */
    BRIEF("b"),
    /** Lasts longer than the TTL, unless it is told to stop. */
    WATCHFUL("w"),
    /** Lasts longer than the TTL and notices no stop, since its instruction comes late. */
    UNINTERRUPTIBLE("b"),
    EXITING("x"),
    /** Blocks Node's event loop for longer than the TTL. */
    BLOCKING("s"),
    /** Blocks a callback for longer than the TTL, without an instruction. */
    UNATTENDED("");

    final String instruction;

    Step(String instruction) {
      this.instruction = instruction;
    }
  }

  /** Returns a round that only one shop has. */
  static DeployRound of(String work, Step step, Fault... faults) {
    return new DeployRound(Set.of(faults), work, step, false, Duration.ZERO);
  }

  /**
   * Returns a stop during a long job, followed in random order by each fault alone and one
   * combination, and then by the shop's own rounds.
   */
  static List<DeployRound> plan(
      Random random, List<String> jobs, List<String> otherWork, List<DeployRound> ownRounds) {
    List<Set<Fault>> sets = new ArrayList<>();
    for (Fault fault : Fault.values()) {
      sets.add(EnumSet.of(fault));
    }
    sets.add(combination(random));
    Collections.shuffle(sets, random);
    // After two restarts in a row, an instance must lead whose connection has broken before.
    Set<Fault> restart = EnumSet.of(Fault.DATABASE_RESTART);
    sets.add(sets.indexOf(restart), restart);
    // The choice of an order comes just before the wait for its lock.
    List<String> works =
        Stream.of(List.of("choice", "order"), jobs, otherWork).flatMap(List::stream).toList();
    List<DeployRound> rounds = new ArrayList<>();
    sets.forEach(faults -> rounds.add(draw(faults, random, works)));
    String job = jobs.get(random.nextInt(jobs.size()));
    rounds.add(
        0, new DeployRound(Set.of(Fault.STOP), job, Step.UNINTERRUPTIBLE, false, Duration.ZERO));
    rounds.addAll(ownRounds);
    return rounds;
  }

  /** Returns two or three faults. Favours a stop during an outage, in which every call waits. */
  private static Set<Fault> combination(Random random) {
    if (random.nextInt(3) == 0) {
      return EnumSet.of(Fault.STOP, Fault.OUTAGE);
    }
    List<Fault> all = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(all, random);
    return EnumSet.copyOf(all.subList(0, 2 + random.nextInt(2)));
  }

  private static DeployRound draw(Set<Fault> faults, Random random, List<String> works) {
    List<Step> steps = stepsFor(faults);
    boolean hasOutage = faults.contains(Fault.OUTAGE);
    return new DeployRound(
        faults,
        works.get(random.nextInt(works.size())),
        steps.get(random.nextInt(steps.size())),
        hasOutage && random.nextBoolean(),
        Duration.ofMillis(hasOutage ? random.nextInt(3000) : 0));
  }

  private static List<Step> stepsFor(Set<Fault> faults) {
    if (faults.contains(Fault.EXIT)) {
      return List.of(Step.EXITING);
    } else if (faults.contains(Fault.OUTAGE) || faults.contains(Fault.PAUSE)) {
      // No client can keep a lock for an uninterruptible step without renewals.
      return List.of(Step.BRIEF, Step.WATCHFUL);
    } else if (faults.contains(Fault.STOP)) {
      return List.of(Step.BRIEF, Step.WATCHFUL, Step.UNINTERRUPTIBLE);
    }
    return List.of(Step.BRIEF);
  }

  boolean has(Fault fault) {
    return faults.contains(fault);
  }

  /** Returns whether SIGTERM is the only fault, and the step does not look for a stop. */
  boolean isUnnoticedStop() {
    return faults.equals(Set.of(Fault.STOP)) && step != Step.WATCHFUL;
  }
}
