package io.leasehold.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs short-lived commands on this machine. */
public final class HostPrograms {
  private static final long SECONDS_MAX = 30;

  private HostPrograms() {}

  /** The result of a finished program. Standard error is part of the output. */
  public record Ended(int exitCode, String output) {}

  /** Runs a program that must succeed, and returns its output. */
  public static String run(String... command) {
    return run(SECONDS_MAX, command);
  }

  /** As {@link #run(String...)}, with a timeout in seconds. */
  public static String run(long secondsMax, String... command) {
    Ended ended = attempt(secondsMax, "", command);
    if (ended.exitCode() != 0) {
      throw new HarnessException(
          String.join(" ", command) + ": exit code " + ended.exitCode() + "\n" + ended.output());
    }
    return ended.output();
  }

  /** Runs a program that may fail. */
  public static Ended attempt(String input, String... command) {
    return attempt(SECONDS_MAX, input, command);
  }

  private static Ended attempt(long secondsMax, String input, String... command) {
    try {
      // Redirect to a file: an undrained pipe would block the program.
      Path output = Files.createTempFile("leasehold-command", ".out");
      try {
        Process process =
            new ProcessBuilder(List.of(command))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().close();
        if (!process.waitFor(secondsMax, TimeUnit.SECONDS)) {
          process.destroyForcibly();
          throw new HarnessException(
              String.join(" ", command) + ": did not end within " + secondsMax + " s");
        }
        return new Ended(process.exitValue(), Files.readString(output));
      } finally {
        Files.deleteIfExists(output);
      }
    } catch (IOException e) {
      throw new HarnessException(String.join(" ", command) + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HarnessException("interrupted in " + String.join(" ", command), e);
    }
  }

  /** Returns whether a program exists and succeeds. */
  public static boolean works(String... command) {
    try {
      return attempt("", command).exitCode() == 0;
    } catch (HarnessException e) {
      return false;
    }
  }
}
