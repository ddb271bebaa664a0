package io.leasehold.jepsen.nemesis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** Defines the order and timing of faults, as a value that can be written to a plan. */
public record Schedule(List<Step> steps) {
  public Schedule {
    steps = List.copyOf(steps);
  }

  /**
   * One fault.
   *
   * @param seed for the fault's random choices
   * @param quietMillis how long nothing is done before it
   * @param lengthMillis how long it lasts before it is healed
   */
  public record Step(FaultKind kind, long seed, long quietMillis, long lengthMillis) {
    public Step {
      if (quietMillis < 0 || lengthMillis < 0) {
        throw new IllegalArgumentException(kind + ": times are not negative");
      }
    }
  }

  /** Lengths of time between which chance decides. */
  public record Lengths(Duration least, Duration most) {
    public Lengths {
      if (least.isNegative() || most.compareTo(least) < 0) {
        throw new IllegalArgumentException("from " + least + " to " + most + " is no range");
      }
    }

    private long choose(Random random) {
      return least.toMillis() + (long) (random.nextDouble() * most.minus(least).toMillis());
    }
  }

  /** Nothing happens. */
  public static Schedule none() {
    return new Schedule(List.of());
  }

  /** What was written down. */
  public static Schedule script(Step... steps) {
    return new Schedule(List.of(steps));
  }

  /**
   * Returns a random schedule of these kinds, lasting about the given time. Deterministic for the
   * same arguments.
   */
  public static Schedule random(
      long seed, List<FaultKind> kinds, Duration total, Lengths quiet, Lengths length) {
    // Otherwise generators with adjacent seeds make similar first choices.
    Random random = new Random(new SplittableRandom(seed).nextLong());
    List<Step> steps = new ArrayList<>();
    for (long plannedMillis = 0; plannedMillis < total.toMillis() && !kinds.isEmpty(); ) {
      Step step =
          new Step(
              kinds.get(random.nextInt(kinds.size())),
              random.nextLong(),
              quiet.choose(random),
              length.choose(random));
      steps.add(step);
      // A plan always ends, even if its steps take no time.
      plannedMillis += Math.max(1, step.quietMillis() + step.lengthMillis());
    }
    return new Schedule(steps);
  }

  public Duration length() {
    return Duration.ofMillis(
        steps.stream().mapToLong(step -> step.quietMillis() + step.lengthMillis()).sum());
  }
}
