package io.leasehold.jepsen.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.jspecify.annotations.Nullable;

/** Reports why a test is skipped on this machine. */
public final class Skips {
  private Skips() {}

  /** Skips the test unless the backend can hold such a cluster. */
  public static void unless(FaultBackend backend, ClusterPlan plan) {
    @Nullable String reason = backend.reasonMissing(plan);
    if (reason != null) {
      System.out.println("Skipped: " + reason);
    }
    assumeTrue(reason == null, String.valueOf(reason));
  }
}
