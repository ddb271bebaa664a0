package io.leasehold.client.internal.lock;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the nested guarded work of one thread, and interrupts the thread when any of that work
 * must stop.
 *
 * <p>A thread has only one interrupt flag. The flag counts as the client's from its interrupt until
 * the flag is seen cleared, and the client removes only such a flag. Any other interrupt comes from
 * outside, and is kept.
 */
public final class WorkScope {
  private static final ThreadLocal<@Nullable WorkScope> CURRENT = new ThreadLocal<>();

  /** Interval for polling whether the work has cleared the flag. */
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  final Thread thread = Thread.currentThread();

  /** The innermost first. Only the thread itself changes this, under the monitor. */
  private final Deque<GuardedWork> works = new ArrayDeque<>();

  private boolean ownsFlag;
  private boolean isShielded;
  private boolean isInterruptPostponed;

  /** The exception that was already on its way when the flag was last set again. */
  private @Nullable Exception earlierFailure;

  /** Is a blocking step that returns {@code T} or throws {@code X}. */
  @FunctionalInterface
  public interface Step<T, X extends Exception> {
    T run() throws X;
  }

  private WorkScope() {}

  static WorkScope open() {
    return Objects.requireNonNullElseGet(CURRENT.get(), WorkScope::new);
  }

  /** Returns the work that this thread is in. */
  static List<GuardedWork> works() {
    WorkScope scope = CURRENT.get();
    return scope == null ? List.of() : List.copyOf(scope.works);
  }

  synchronized void enter(GuardedWork work) {
    works.push(work);
    CURRENT.set(this);
  }

  /** Leaves the innermost work, and removes an interrupt that was meant for that work alone. */
  synchronized void leave(@Nullable Exception failure) {
    works.pop();
    noteCleared(failure);
    if (ownsFlag && !isStopped()) {
      ownsFlag = false;
      Thread.interrupted();
    }
    if (works.isEmpty()) {
      CURRENT.remove();
    }
  }

  private void noteCleared(@Nullable Exception failure) {
    if (failure instanceof InterruptedException && !failure.equals(earlierFailure)) {
      ownsFlag = false;
    }
  }

  private boolean isStopped() {
    return works.stream().anyMatch(GuardedWork::mustStop);
  }

  /**
   * Stops all work under a key with one interrupt. Work that is already stopped gets no second one.
   */
  synchronized void stop(HeldKey held, Stop reason) {
    Set<HeldKey> group = held.stops().group;
    List<GuardedWork> running =
        works.stream().filter(work -> work.held.equals(held) && !work.isStopped()).toList();
    boolean hasHadInterrupt =
        works.stream()
            .anyMatch(
                work -> work.isStopped() && !work.held.equals(held) && group.contains(work.held));
    running.forEach(work -> work.markStopped(reason));
    if (!running.isEmpty() && !hasHadInterrupt) {
      interrupt();
    }
  }

  private void interrupt() {
    if (isShielded) {
      isInterruptPostponed = true;
      return;
    }
    if (!ownsFlag && !thread.isInterrupted()) {
      ownsFlag = true;
      pollLater();
    }
    thread.interrupt();
  }

  private void pollLater() {
    works.getLast().held.core().after(POLL_NANOS, this::poll);
  }

  private synchronized void poll() {
    ownsFlag &= thread.isInterrupted();
    if (ownsFlag) {
      pollLater();
    }
  }

  synchronized boolean hasOutsideInterrupt() {
    return !ownsFlag && thread.isInterrupted();
  }

  /**
   * Sets the interrupt again if this thread's work must stop, since an inner call may have consumed
   * it.
   *
   * @param failure what the inner call is about to throw
   */
  public static void interruptAgain(@Nullable Exception failure) {
    WorkScope scope = CURRENT.get();
    if (scope != null) {
      synchronized (scope) {
        if (scope.isStopped()) {
          scope.noteCleared(failure);
          scope.earlierFailure = failure;
          scope.interrupt();
        }
      }
    }
  }

  /**
   * Waits until an interrupt. A stop of this thread's work ends the wait even if its interrupt was
   * consumed earlier.
   */
  @CanIgnoreReturnValue
  public static <T> T await(Step<T, InterruptedException> wait) throws InterruptedException {
    WorkScope scope = CURRENT.get();
    if (scope != null && scope.isStopped()) {
      InterruptedException stopped = new InterruptedException("the enclosing work must stop");
      scope.earlierFailure = stopped;
      interruptAgain(stopped);
      throw stopped;
    }
    try {
      return wait.run();
    } catch (InterruptedException e) {
      interruptAgain(e);
      throw e;
    }
  }

  /**
   * Repeats a wait after each outside interrupt, and keeps that interrupt.
   *
   * @throws io.leasehold.client.LeaseLostException if this thread's work must stop
   */
  @CanIgnoreReturnValue
  public static <T> T awaitUntilStop(Step<T, InterruptedException> wait) {
    boolean wasInterrupted = false;
    try {
      while (true) {
        try {
          return await(wait);
        } catch (InterruptedException e) {
          EnclosingWork.ofThisThread().requireNoStop();
          wasInterrupted = true;
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Runs a release, commit, rollback or record without the interrupt flag, and postpones stops
   * until its end.
   */
  @CanIgnoreReturnValue
  public static <T, X extends Exception> T shield(Step<T, X> step) throws X {
    WorkScope scope = open();
    boolean wasShielded;
    boolean wasInterrupted;
    synchronized (scope) {
      wasShielded = scope.isShielded;
      wasInterrupted = Thread.interrupted();
      if (wasInterrupted && scope.ownsFlag) {
        scope.isInterruptPostponed = true;
        wasInterrupted = false;
      }
      scope.ownsFlag = false;
      scope.isShielded = true;
    }
    try {
      return step.run();
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
      if (!wasShielded) {
        scope.endShield();
      }
    }
  }

  /** As {@link #shield}, for a step without a result. */
  public static void runShielded(Runnable step) {
    shield(
        () -> {
          step.run();
          return true;
        });
  }

  private synchronized void endShield() {
    isShielded = false;
    if (isInterruptPostponed) {
      isInterruptPostponed = false;
      interrupt();
    }
  }
}
