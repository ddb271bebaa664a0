package io.leasehold.client.internal.lock;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the nested guarded work of one thread, and interrupts the thread when any of that work
 * must stop.
 *
 * <p>A thread has only one interrupt flag. The flag counts as the client's from its interrupt until
 * the flag is seen cleared, and the client removes only such a flag. Any other interrupt comes from
 * outside, and is kept.
 *
 * <p>{@link Thread#interrupt} can block, for example while it closes a channel that hangs. So the
 * threads that renew leases only mark an interrupt as due, and another thread delivers it.
 */
public final class WorkScope {
  private static final ThreadLocal<@Nullable WorkScope> CURRENT = new ThreadLocal<>();

  /** Interval for polling whether the work has cleared the flag. */
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  final Thread thread = Thread.currentThread();

  /** The innermost first. Only the thread itself changes this, under the monitor. */
  private final Deque<GuardedWork> works = new ArrayDeque<>();

  /**
   * Held during an interrupt, and taken before the monitor. The threads that renew leases never
   * take it.
   */
  private final ReentrantLock interrupting = new ReentrantLock();

  private boolean ownsFlag;
  private boolean isShielded;
  private boolean isInterruptDue;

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

  /**
   * Leaves the innermost work, and removes an interrupt that was meant for that work alone. Waits
   * for an interrupt that has begun.
   */
  void leave(@Nullable Exception failure) {
    betweenInterrupts(
        () -> {
          works.pop();
          noteCleared(failure);
          if (!isStopped()) {
            // Without the client's interrupt, such a failure has come from outside, and must not be
            // lost.
            boolean isFromOutside = isInterruptDue && failure instanceof InterruptedException;
            isInterruptDue = false;
            if (ownsFlag) {
              ownsFlag = false;
              Thread.interrupted();
            }
            if (isFromOutside) {
              thread.interrupt();
            }
          }
          if (works.isEmpty()) {
            CURRENT.remove();
          }
          return true;
        });
    deliver();
  }

  @CanIgnoreReturnValue
  private boolean betweenInterrupts(BooleanSupplier change) {
    interrupting.lock();
    try {
      synchronized (this) {
        return change.getAsBoolean();
      }
    } finally {
      interrupting.unlock();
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
  void stop(HeldKey held, Stop reason) {
    if (!markStopped(held, reason)) {
      return;
    }
    if (thread.equals(Thread.currentThread())) {
      deliver();
    } else {
      held.context().executors().waiting().execute(this::deliver);
    }
  }

  /** Returns whether an interrupt has become due. */
  private synchronized boolean markStopped(HeldKey held, Stop reason) {
    Set<HeldKey> group = held.stops().group;
    List<GuardedWork> running =
        works.stream().filter(work -> work.held.equals(held) && !work.isStopped()).toList();
    boolean hasHadInterrupt =
        works.stream()
            .anyMatch(
                work -> work.isStopped() && !work.held.equals(held) && group.contains(work.held));
    running.forEach(work -> work.markStopped(reason));
    boolean isNew = !running.isEmpty() && !hasHadInterrupt;
    isInterruptDue |= isNew;
    return isNew;
  }

  /**
   * Interrupts this thread now if that is due, so that the interrupt does not hit its clean-up
   * later.
   */
  static void takeDueInterrupt() {
    WorkScope scope = CURRENT.get();
    if (scope != null) {
      scope.deliver();
    }
  }

  private void deliver() {
    interrupting.lock();
    try {
      if (beginInterrupt()) {
        thread.interrupt();
      }
    } finally {
      interrupting.unlock();
    }
  }

  private synchronized boolean beginInterrupt() {
    if (!isInterruptDue || isShielded) {
      return false;
    }
    isInterruptDue = false;
    if (!ownsFlag && !thread.isInterrupted()) {
      ownsFlag = true;
      pollLater();
    }
    return true;
  }

  private void pollLater() {
    works.getLast().held.context().scheduler().after(POLL_NANOS, this::poll);
  }

  private synchronized void poll() {
    // An interrupt that has begun may not have set the flag yet.
    ownsFlag &= interrupting.isLocked() || thread.isInterrupted();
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
      scope.betweenInterrupts(() -> scope.markDueAgain(failure));
      scope.deliver();
    }
  }

  private boolean markDueAgain(@Nullable Exception failure) {
    if (isStopped()) {
      noteCleared(failure);
      earlierFailure = failure;
      isInterruptDue = true;
    }
    return isInterruptDue;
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
    // Only this thread changes the field.
    boolean wasShielded = scope.isShielded;
    boolean wasInterrupted = scope.betweenInterrupts(scope::beginShield);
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

  /** Clears the flag, and returns whether it was set from outside. */
  private boolean beginShield() {
    boolean wasSet = Thread.interrupted();
    boolean wasOwn = wasSet && ownsFlag;
    isInterruptDue |= wasOwn;
    ownsFlag = false;
    isShielded = true;
    return wasSet && !wasOwn;
  }

  private void endShield() {
    synchronized (this) {
      isShielded = false;
    }
    deliver();
  }
}
