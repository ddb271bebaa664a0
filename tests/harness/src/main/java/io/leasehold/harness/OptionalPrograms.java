package io.leasehold.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Skips tests that need a program which is not installed. */
public final class OptionalPrograms {
  private OptionalPrograms() {}

  /** Skips the test, and says why, unless the condition holds. */
  public static void assume(boolean isThere, String whatIsMissing) {
    if (!isThere) {
      System.out.println("Skipped: " + whatIsMissing);
    }
    assumeTrue(isThere, whatIsMissing);
  }
}
