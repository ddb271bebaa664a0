package io.leasehold.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Tags namespaces, mounts and containers with the fault run that created them, so that leftovers
 * can be cleaned up. Members carry the tag in their environment, so a run can find the leftovers of
 * a killed run without touching an active one.
 */
public final class RunTag {
  public static final String VARIABLE = "JEPSEN_OWNER";

  private static final Path PROCESSES = Path.of("/proc");
  private static final Duration EXIT_MAX = Duration.ofSeconds(10);

  /** Each JVM derives start times from the boot time, which moves when the clock is corrected. */
  private static final long START_ERROR_MILLIS = 10_000;

  private RunTag() {}

  /** Returns the mark of this run. */
  public static String current() {
    return currentPid() + "@" + startMillis(ProcessHandle.current());
  }

  public static long currentPid() {
    return ProcessHandle.current().pid();
  }

  private static long startMillis(ProcessHandle process) {
    return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
  }

  /** Kills the members of runs that are over. */
  public static void killLeftovers() {
    if (!Files.isDirectory(PROCESSES)) {
      return;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(PROCESSES, "[0-9]*")) {
      for (Path entry : entries) {
        Optional<String> mark = markOf(entry);
        if (mark.isPresent() && isOver(mark.get())) {
          kill(Long.parseLong(entry.getFileName().toString()));
        }
      }
    } catch (IOException e) {
      throw new HarnessException("cannot read " + PROCESSES, e);
    }
  }

  private static Optional<String> markOf(Path process) {
    try {
      String environment =
          Files.readString(process.resolve("environ"), StandardCharsets.ISO_8859_1);
      for (String variable : environment.split("\0", -1)) {
        if (variable.startsWith(VARIABLE + "=")) {
          return Optional.of(variable.substring(VARIABLE.length() + 1));
        }
      }
    } catch (IOException e) {
      // Ended meanwhile, or another user's.
    }
    return Optional.empty();
  }

  /** Returns whether the run with this tag has finished. */
  public static boolean isOver(String mark) {
    int at = mark.indexOf('@');
    return at > 0
        && ProcessHandle.of(Long.parseLong(mark.substring(0, at)))
            .map(
                process ->
                    Math.abs(startMillis(process) - Long.parseLong(mark.substring(at + 1)))
                        > START_ERROR_MILLIS)
            .orElse(true);
  }

  /** Tells whether no process has this number. */
  public static boolean isGone(long pid) {
    return ProcessHandle.of(pid).isEmpty();
  }

  private static void kill(long pid) {
    ProcessHandle.of(pid)
        .ifPresent(
            process -> {
              System.out.println("Left over from an earlier run: process " + pid + ", killed");
              process.destroyForcibly();
              Conditions.await("process " + pid + " ends", EXIT_MAX, () -> !process.isAlive());
            });
  }
}
