package io.leasehold.cli.command;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Prints the current stage of a long command to standard error, from a thread of its own. A quick
 * command prints nothing.
 */
final class ProgressReport implements AutoCloseable {
  private static final Duration FIRST_AFTER = Duration.ofSeconds(1);
  private static final Duration EVERY = Duration.ofSeconds(2);

  private final Invocation call;
  private final Thread thread = new Thread(this::report, "leasectl-progress");

  /** Null once closed. */
  @GuardedBy("this")
  private @Nullable Supplier<String> stage = () -> "Starting";

  private ProgressReport(Invocation call) {
    this.call = call;
  }

  static ProgressReport start(Invocation call) {
    ProgressReport progress = new ProgressReport(call);
    progress.thread.setDaemon(true);
    progress.thread.start();
    return progress;
  }

  void stage(String text) {
    stage(() -> text);
  }

  /** Sets a stage whose description changes; it is called on the reporting thread. */
  synchronized void stage(Supplier<String> text) {
    stage = text;
  }

  private void report() {
    long startNanos = call.clocks().nanoTime();
    try {
      for (Duration pause = FIRST_AFTER; ; pause = EVERY) {
        call.clocks().pause(pause);
        print(Duration.ofNanos(call.clocks().nanoTime() - startNanos));
      }
    } catch (InterruptedException e) {
      // The command has ended.
    }
  }

  private synchronized void print(Duration elapsed) {
    if (stage != null) {
      call.note(stage.get() + " (" + elapsed.toSeconds() + " s)");
    }
  }

  @Override
  public synchronized void close() {
    stage = null;
    thread.interrupt();
  }
}
