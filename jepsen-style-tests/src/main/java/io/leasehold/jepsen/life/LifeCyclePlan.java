package io.leasehold.jepsen.life;

import io.leasehold.jepsen.trace.Scale;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Holds the settings that the life-cycle runs of a series share.
 *
 * @param steps how many each run takes
 * @param bound how long the cluster may take for anything that it must do
 * @param usesProcesses whether each member and command is a process, or all share a JVM
 * @param hasFormerRelease whether some runs begin with the former release
 * @param only the names of the steps that are drawn; empty for all
 * @param classesFirst class directories that precede the product's
 * @param scale null if each run draws it from its seed
 */
public record LifeCyclePlan(
    int steps,
    Duration bound,
    boolean usesProcesses,
    boolean hasFormerRelease,
    Set<String> only,
    List<Path> classesFirst,
    @Nullable Scale scale) {
  public static final int STEPS = 12;
  public static final int BOUND_SECONDS = 20;
  private static final Set<String> LARGE_STEPS =
      Set.of("narrow-link", "overloaded-links", "lagging-majority");

  /** Returns the plan of the fast form, without the former release. */
  public static LifeCyclePlan fast(
      int steps, Duration bound, Set<String> only, List<Path> classesFirst) {
    return new LifeCyclePlan(steps, bound, false, false, only, classesFirst, Scale.SMALL);
  }

  /** Returns the scale of a run. Naming a step that needs large values makes a small run large. */
  Scale scaleOf(long seed) {
    Scale chosen = scale == null ? Scale.draw(seed) : scale;
    return chosen == Scale.SMALL && !Collections.disjoint(only, LARGE_STEPS) ? Scale.LARGE : chosen;
  }

  /** Returns the command that takes a seed's steps again. */
  String command(long seed) {
    return "./jepsen-style-tests/jepsen life --runs 1 --seed %d --steps %d %s%s%s%s"
        .formatted(
            seed,
            steps,
            scaleOf(seed).option(),
            usesProcesses ? " --processes" : "",
            hasFormerRelease ? "" : " --no-former-release",
            only.isEmpty() ? "" : " --only " + String.join(",", new TreeSet<>(only)));
  }
}
