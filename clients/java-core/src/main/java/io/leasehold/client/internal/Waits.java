package io.leasehold.client.internal;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Blocks a caller for a bounded time, while the rest of its request goes on in the background. */
public final class Waits {
  private static final Logger LOG = LoggerFactory.getLogger(Waits.class);

  private Waits() {}

  /** Returns the value of a timeout setting, which must be positive. */
  public static Duration requirePositive(String setting, Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException(setting + " must be longer than nothing: " + timeout);
    }
    return timeout;
  }

  /**
   * Returns whether a future has completed in time. An already interrupted thread still waits and
   * keeps its interrupt flag; a new interrupt ends the wait.
   */
  @CanIgnoreReturnValue
  public static boolean await(Future<?> end, Duration most) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      end.get(most.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      wasInterrupted = true;
    } catch (TimeoutException | ExecutionException e) {
      LOG.debug("a caller waits no longer", e);
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
    return end.isDone();
  }
}
