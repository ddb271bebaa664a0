package io.leasehold.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.HostPrograms;
import java.util.ArrayList;
import java.util.List;

/** Finds optional programs on this machine. */
public final class Programs {
  private Programs() {}

  /** Returns whether a program ends well with the given arguments. */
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
