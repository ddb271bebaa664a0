package io.leasehold.jepsen.cluster;

import java.nio.file.Path;

/** Simulates a run that crashes with its cluster still up. Started by {@link LeftoversIT}. */
final class CrashedRun {
  private CrashedRun() {}

  public static void main(String[] arguments) {
    ClusterPlan plan = LeftoversIT.plan(Path.of(arguments[0]));
    FaultBackend.valueOf(arguments[1]).open(plan).start();
    // Neither hooks nor finally blocks run.
    Runtime.getRuntime().halt(1);
  }
}
