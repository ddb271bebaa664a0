package io.leasehold.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.List;

/** Skips tests that need a program which is not installed. */
public final class OptionalPrograms {
  private OptionalPrograms() {}

  /** Returns whether a program succeeds with the given arguments. */
  public static boolean isInstalled(String program, String... arguments) {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(arguments));
    return HostPrograms.works(command.toArray(String[]::new));
  }

  /** Skips the test, and says why, unless the condition holds. */
  public static void assume(boolean isThere, String whatIsMissing) {
    if (!isThere) {
      System.out.println("Skipped: " + whatIsMissing);
    }
    assumeTrue(isThere, whatIsMissing);
  }
}
