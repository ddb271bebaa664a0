package io.leasehold.jepsen.run;

import io.leasehold.jepsen.client.RepeatingTask;
import java.io.PrintStream;
import java.util.function.Supplier;

/**
 * Prints a run's progress: one line updated every second on a terminal, otherwise a line every ten
 * seconds.
 */
final class RunProgress implements AutoCloseable {
  /** Set by the command, which detects whether output goes to a terminal. */
  private static final String TERMINAL = "jepsen.terminal";

  private static final long INTERVAL_MILLIS = 1000;
  private static final int INTERVALS_WITHOUT_TERMINAL = 10;
  private static final int COLUMNS = 118;

  private final PrintStream out;
  private final Supplier<String> line;
  private final boolean isTerminal = Boolean.getBoolean(TERMINAL);
  private final RepeatingTask task;

  RunProgress(PrintStream out, Supplier<String> line) {
    this.out = out;
    this.line = line;
    this.task = new RepeatingTask("progress", this::show);
  }

  private void show(long round) throws InterruptedException {
    Thread.sleep(INTERVAL_MILLIS);
    if (isTerminal) {
      out.print("\r" + padded(line.get()));
      out.flush();
    } else if ((round + 1) % INTERVALS_WITHOUT_TERMINAL == 0) {
      out.println("  " + line.get());
    }
  }

  /** Prints a line that stays. */
  synchronized void note(String text) {
    out.println(isTerminal ? "\r" + padded(text) : text);
  }

  private static String padded(String text) {
    String cut = text.length() > COLUMNS ? text.substring(0, COLUMNS) : text;
    return cut + " ".repeat(COLUMNS - cut.length());
  }

  @Override
  public void close() {
    task.close();
    if (isTerminal) {
      out.print("\r" + padded("") + "\r");
    }
  }
}
