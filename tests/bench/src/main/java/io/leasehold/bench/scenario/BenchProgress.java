package io.leasehold.bench.scenario;

import io.leasehold.bench.load.Load;
import io.leasehold.bench.report.Table;
import java.io.PrintStream;
import java.util.Locale;

/** Shows progress on one continuously updated terminal line. Prints nothing without a terminal. */
public final class BenchProgress {
  private static final String CLEAR = "\r\u001b[K";

  private final PrintStream out;
  private final boolean isTerminal;
  private final String prefix;

  public BenchProgress(PrintStream out, boolean isTerminal) {
    this(out, isTerminal, "");
  }

  private BenchProgress(PrintStream out, boolean isTerminal, String prefix) {
    this.out = out;
    this.isTerminal = isTerminal;
    this.prefix = prefix;
  }

  /** Returns an instance that prefixes its lines with the current activity. */
  public BenchProgress of(String what) {
    return new BenchProgress(out, isTerminal, prefix.isEmpty() ? what : prefix + ", " + what);
  }

  Load.Progress about(String what) {
    return (seconds, perSecond) ->
        say(String.format(Locale.ROOT, "%s: %.0f s, %s/s", what, seconds, Table.number(perSecond)));
  }

  /** Says what happens now. */
  public void say(String what) {
    if (isTerminal) {
      out.print(CLEAR + prefix + ": " + what);
      out.flush();
    }
  }

  /** Makes room for something that stays. */
  public void clear() {
    if (isTerminal) {
      out.print(CLEAR);
      out.flush();
    }
  }
}
