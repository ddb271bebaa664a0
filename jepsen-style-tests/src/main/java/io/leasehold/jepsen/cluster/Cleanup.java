package io.leasehold.jepsen.cluster;

import io.leasehold.harness.HarnessException;
import org.jspecify.annotations.Nullable;

/** Runs every cleanup step of a fault run's cluster, even if earlier ones fail. Not thread-safe. */
public final class Cleanup {
  /** A step that may fail. */
  public interface Step {
    void run() throws Exception;
  }

  private @Nullable Throwable first;

  /** Runs a step; what it throws is kept for the end. */
  public void attempt(Step step) {
    try {
      step.run();
    } catch (Exception | Error e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      if (first == null) {
        first = e;
      } else if (!e.equals(first)) {
        first.addSuppressed(e);
      }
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
