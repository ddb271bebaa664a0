package io.leasehold.launch;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Inspects and signals processes: through {@code /proc}, or {@code ps} where there is none. */
public final class Processes {
  private static final boolean HAS_PROC = Files.isDirectory(Path.of("/proc/self"));
  private static final Charset CHARSET = Charset.forName(System.getProperty("native.encoding"));
  private static final Duration POLL = Duration.ofMillis(100);

  private Processes() {}

  /** Whether a process runs with this argument. The JDK truncates long command lines. */
  static boolean hasArgument(long pid, String argument) {
    String separator = HAS_PROC ? "\0" : " ";
    return describe(pid, "cmdline", "args=").contains(separator + argument + separator);
  }

  static boolean isFrozen(long pid) {
    String state = describe(pid, "status", "state=");
    return HAS_PROC ? state.contains("\nState:\tT") : state.strip().startsWith("T");
  }

  /** Returns nothing for a process that has ended. */
  private static String describe(long pid, String file, String column) {
    try {
      return HAS_PROC
          ? new String(Files.readAllBytes(Path.of("/proc/" + pid, file)), CHARSET)
          : output(new ProcessBuilder("ps", "-ww", "-o", column, "-p", "" + pid));
    } catch (IOException e) {
      return "";
    }
  }

  /** Sends a signal, and returns whether that succeeded. The JDK has no STOP and no CONT. */
  static boolean signal(long pid, String signal) throws IOException {
    Process kill = new ProcessBuilder("sh", "-c", "kill -s " + signal + " " + pid).start();
    return kill.onExit().join().exitValue() == 0;
  }

  /** Runs a program and returns its output; nothing if it fails. */
  static String output(ProcessBuilder program) throws IOException {
    Process process = program.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String output = new String(process.getInputStream().readAllBytes(), CHARSET);
    return process.onExit().join().exitValue() == 0 ? output : "";
  }

  /** Waits between two polls of another process. */
  public static void pause() {
    LockSupport.parkNanos(POLL.toNanos());
  }
}
