package io.leasehold.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs commands on this machine to their end. */
public final class HostPrograms {
  private static final Duration RUN_MAX = Duration.ofMinutes(15);

  private HostPrograms() {}

  /** The result of a finished program. Standard error is part of the output. */
  public record Ended(int exitCode, String output) {}

  /** Runs a program that must succeed, and returns its output. */
  public static String run(String... command) {
    return run(Path.of("."), Map.of(), List.of(command));
  }

  /** As {@link #run(String...)}, in a directory and with further variables. */
  public static String run(Path directory, Map<String, String> variables, List<String> command) {
    Ended ended = attempt(directory, variables, command);
    if (ended.exitCode() != 0) {
      throw new HarnessException(
          String.join(" ", command) + ": exit code " + ended.exitCode() + "\n" + ended.output());
    }
    return ended.output();
  }

  /** Runs a program that may fail, in a directory and with further variables. */
  public static Ended attempt(Path directory, Map<String, String> variables, List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().putAll(variables);
    return attempt("", builder);
  }

  /** Runs a program that may fail, with a text as its standard input. */
  public static Ended attempt(String input, String... command) {
    return attempt(input, new ProcessBuilder(command));
  }

  /** As above, for a program that needs further settings. */
  public static Ended attempt(String input, ProcessBuilder builder) {
    Path output = ChildProcess.temporaryFile();
    try {
      ChildProcess program = ChildProcess.start(builder, output);
      program.type(input);
      program.endInput();
      return new Ended(program.awaitExit(RUN_MAX), program.output());
    } finally {
      Directories.delete(output);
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
