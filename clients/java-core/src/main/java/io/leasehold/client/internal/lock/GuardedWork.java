package io.leasehold.client.internal.lock;

import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseState;
import io.leasehold.client.internal.cluster.ClientContext;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task while a lock, permit or leadership is held, and interrupts it when the lease is at
 * risk or the key is lost.
 */
public final class GuardedWork {
  private GuardedWork() {}

  /**
   * Runs work on this thread, unless the key is at risk already.
   *
   * @throws LeaseLostException if the key was at risk or lost before the work was done. Then only
   *     the work itself can know how far it got, whatever it returned or threw
   */
  public static <T> T run(HeldKey held, Callable<T> work) throws Exception {
    // Nested work shares the interrupt. A second one would hit its clean-up.
    Interrupter enclosing = Interrupter.ofThisThread(held);
    Interrupter interrupter =
        enclosing == null ? new Interrupter(held.core(), Thread.currentThread()) : enclosing;
    Predicate<Boolean> finish =
        enclosing == null ? interrupter::stop : isNoticed -> interrupter.hasInterrupted();
    held.addAlarm(interrupter);
    CompletableFuture<Void> end = new CompletableFuture<>();
    held.addWork(end, Thread.currentThread()::equals);
    T result;
    try {
      if (held.state() != LeaseState.ALIVE) {
        throw held.notSafe("the work did not begin");
      }
      result = work.call();
    } catch (Exception e) {
      boolean wasInterrupted = finish.test(e instanceof InterruptedException);
      if (e instanceof LeaseLostException || !(wasInterrupted || held.isLost())) {
        throw e;
      }
      if (e instanceof InterruptedException && !wasInterrupted) {
        // An external interrupt, which the caller would otherwise miss.
        Thread.currentThread().interrupt();
      }
      LeaseLostException lost = held.notSafe("the work was interrupted");
      lost.addSuppressed(e);
      throw lost;
    } finally {
      boolean unused = finish.test(false);
      if (enclosing == null) {
        held.removeAlarm(interrupter);
      }
      held.endWork(end);
    }
    if (finish.test(false)) {
      throw held.notSafe("the work was interrupted");
    }
    if (held.isLost()) {
      throw held.lost();
    }
    return result;
  }

  /**
   * Interrupts a thread at most once, and not after it was stopped. Clears its own interrupt if the
   * work has not noticed it, and preserves external interrupts.
   */
  private static final class Interrupter implements Runnable {
    /** Interval for polling whether the work has noticed the interrupt. */
    private static final long LOOK_NANOS = Duration.ofMillis(20).toNanos();

    private final ClientContext core;
    private final Thread thread;
    private boolean isStopped;
    private boolean hasInterrupted;

    /** Whether the thread's interrupt flag, if set, comes from an external interrupt. */
    private boolean isMarkOfAnother;

    Interrupter(ClientContext core, Thread thread) {
      this.core = core;
      this.thread = thread;
    }

    /** Returns the one that is still to interrupt this thread for a key; null if there is none. */
    static @Nullable Interrupter ofThisThread(HeldKey held) {
      for (Runnable alarm : held.alarms()) {
        if (alarm instanceof Interrupter other
            && other.thread.equals(Thread.currentThread())
            && !other.hasInterrupted()) {
          return other;
        }
      }
      return null;
    }

    synchronized boolean hasInterrupted() {
      return hasInterrupted;
    }

    @Override
    public synchronized void run() {
      // Work that releases its own key continues.
      if (!isStopped && !hasInterrupted && !Thread.currentThread().equals(thread)) {
        hasInterrupted = true;
        isMarkOfAnother = thread.isInterrupted();
        thread.interrupt();
        lookLater();
      }
    }

    private void lookLater() {
      var unused = core.after(LOOK_NANOS, this::look);
    }

    private synchronized void look() {
      if (isStopped || isMarkOfAnother) {
        return;
      }
      if (thread.isInterrupted()) {
        lookLater();
      } else {
        // The work has noticed. Any later interrupt, as by shutdownNow, is external.
        isMarkOfAnother = true;
      }
    }

    /**
     * Stops the interrupter, on the work's thread; returns whether it has interrupted.
     *
     * @param isNoticed whether the work has certainly noticed the interrupt
     */
    synchronized boolean stop(boolean isNoticed) {
      if (!isStopped) {
        isStopped = true;
        if (hasInterrupted && !isNoticed && !isMarkOfAnother) {
          boolean unused = Thread.interrupted();
        }
      }
      return hasInterrupted;
    }
  }
}
