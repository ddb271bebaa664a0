package io.leasehold.jepsen.life;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Holds the settings that the life-cycle runs of a series share.
 *
 * @param steps how many each run takes
 * @param bound how long the cluster may take for anything that it must do
 * @param usesProcesses whether each member and command is a process, or all share a JVM
 * @param hasFormerRelease whether some runs begin with the former release
 * @param only the names of the steps that are drawn; empty for all
 * @param classesFirst class directories that precede the product's
 */
public record LifeCyclePlan(
    int steps,
    Duration bound,
    boolean usesProcesses,
    boolean hasFormerRelease,
    Set<String> only,
    List<Path> classesFirst) {
  public static final int STEPS = 12;
  public static final int BOUND_SECONDS = 20;

  /** Returns the plan of the fast form, without the former release. */
  public static LifeCyclePlan fast(
      int steps, Duration bound, Set<String> only, List<Path> classesFirst) {
    return new LifeCyclePlan(steps, bound, false, false, only, classesFirst);
  }

  /** Returns the command that takes a seed's steps again. */
  String command(long seed) {
    return "./jepsen-style-tests/jepsen life --runs 1 --seed %d --steps %d%s%s%s"
        .formatted(
            seed,
            steps,
            usesProcesses ? " --processes" : "",
            hasFormerRelease ? "" : " --no-former-release",
            only.isEmpty() ? "" : " --only " + String.join(",", new TreeSet<>(only)));
  }
}
