package io.leasehold.harness;

import org.jspecify.annotations.Nullable;

/** Runs every cleanup step of a cluster, even if earlier ones fail. Not thread-safe. */
public final class Cleanup {
  /** A step that may fail. */
  public interface Step {
    void run() throws Exception;
  }

  private @Nullable Throwable first;

  /** Runs a step, also on an interrupted thread; what it throws is kept for the end. */
  public void attempt(Step step) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      step.run();
    } catch (Exception | Error e) {
      wasInterrupted |= e instanceof InterruptedException;
      if (first == null) {
        first = e;
      } else if (!e.equals(first)) {
        first.addSuppressed(e);
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Describes the first failure in one line; empty if there was none. */
  public String complaint() {
    return first == null ? "" : first.toString().replace('\n', ' ');
  }

  /** Throws when a step failed, with the first failure as the cause and the others attached. */
  public void finish(String complaint) {
    if (first != null) {
      throw new HarnessException(complaint + ": " + first.getMessage(), first);
    }
  }
}
