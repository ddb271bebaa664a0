package io.leasehold.harness;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Polls a test condition until it holds or times out, and treats an exception from the condition as
 * false. An interrupt ends the wait with a {@link HarnessException}.
 */
public final class Conditions {
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration START_POLL = Duration.ofMillis(100);

  private final Callable<Boolean> condition;
  private boolean holds;
  private @Nullable Exception lastFailure;

  private Conditions(Callable<Boolean> condition) {
    this.condition = condition;
  }

  /** Waits until a condition holds, and returns whether it did in time. Checks it at least once. */
  public static boolean until(Duration max, Callable<Boolean> condition) {
    return new Conditions(condition).holdsWithin(max, POLL);
  }

  /** As {@link #until}, but polls less often, which leaves the CPU to members that are starting. */
  static boolean untilStarted(Duration max, Callable<Boolean> condition) {
    return new Conditions(condition).holdsWithin(max, START_POLL);
  }

  /** Waits until a condition holds, and throws if it does not in time. */
  public static void await(String what, Duration max, Callable<Boolean> condition) {
    Conditions wait = new Conditions(condition);
    if (!wait.holdsWithin(max, POLL)) {
      throw new HarnessException("not within " + max.toMillis() + " ms: " + what, wait.lastFailure);
    }
  }

  /** Waits until the supplier returns a value, and returns it. */
  public static <T> T awaitValue(String what, Duration max, Callable<@Nullable T> supplier) {
    AtomicReference<@Nullable T> found = new AtomicReference<>();
    await(
        what,
        max,
        () -> {
          found.set(supplier.call());
          return found.get() != null;
        });
    return requireNonNull(found.get());
  }

  /** Waits for a call that has a deadline; empty if it fails. */
  public static <T> Optional<T> answerOf(Future<T> call) {
    try {
      return Optional.of(call.get());
    } catch (ExecutionException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /** Lets time pass that is part of a scenario, such as how long a member stays frozen. */
  public static void letPass(Duration duration) {
    try {
      TimeUnit.NANOSECONDS.sleep(duration.toNanos());
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private boolean holdsWithin(Duration max, Duration poll) {
    try {
      if (!check() && max.compareTo(poll) > 0) {
        Awaitility.await()
            .dontCatchUncaughtExceptions()
            .pollInSameThread()
            .pollInterval(poll)
            .atMost(max)
            .until(this::check);
      }
    } catch (ConditionTimeoutException e) {
      // The last check counts, even if it ended late.
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    return holds;
  }

  private boolean check() throws InterruptedException {
    try {
      holds = condition.call();
      lastFailure = null;
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      lastFailure = e;
    }
    if (!holds && Thread.interrupted()) {
      throw new InterruptedException();
    }
    return holds;
  }

  private static HarnessException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new HarnessException("interrupted", e);
  }
}
