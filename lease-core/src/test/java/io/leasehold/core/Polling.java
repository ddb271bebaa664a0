package io.leasehold.core;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Configures Awaitility for unit tests: it checks at once, then every 2 ms, on the test's thread.
 */
public final class Polling {
  private static final ConditionFactory FAST =
      Awaitility.with()
          .dontCatchUncaughtExceptions()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(2))
          .atMost(Duration.ofSeconds(60));

  private Polling() {}

  public static ConditionFactory await() {
    return FAST;
  }

  /** As {@link #await()}; a timeout names what the test waited for. */
  public static ConditionFactory await(String what) {
    return FAST.alias(what);
  }

  /** Returns whether a condition that may well stay false holds within 300 ms. */
  public static boolean holdsSoon(Callable<Boolean> condition) {
    try {
      FAST.atMost(Duration.ofMillis(300)).until(condition);
      return true;
    } catch (ConditionTimeoutException e) {
      return false;
    }
  }
}
