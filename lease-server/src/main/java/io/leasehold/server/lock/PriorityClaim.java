package io.leasehold.server.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.server.auth.Caller;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asserts the priority of a waiter once it has waited long enough, and again whenever its queue
 * changes. The log decides what follows from that. A waiter that reconnects starts its wait again,
 * so a flapping one never asks. Any thread.
 */
final class PriorityClaim {
  private static final long TTLS_BY_DEFAULT = 2;
  private static final long RETRY_MILLIS = 1000;

  private enum Phase {
    NEW,
    TIMED,
    IDLE,
    ASKING,
    /** The queue has changed since the request in flight was made. */
    ASKING_AGAIN,
    ENDED
  }

  private final LockContext context;
  private final Caller caller;
  private final Command.Acquire acquire;
  private final long afterMillis;

  @GuardedBy("this")
  private Phase phase = Phase.NEW;

  @GuardedBy("this")
  private long token;

  @GuardedBy("this")
  private @Nullable Future<?> timer;

  private volatile boolean isDue;

  /** Receives why the priority does not count yet. */
  private final Consumer<String> postponed;

  /**
   * @param afterMillis 0 for the default
   */
  PriorityClaim(
      LockContext context,
      Caller caller,
      Command.Acquire acquire,
      long afterMillis,
      Consumer<String> postponed) {
    this.postponed = postponed;
    this.context = context;
    this.caller = caller;
    this.acquire = acquire;
    this.afterMillis = afterMillis;
  }

  /** Starts the wait, or continues it after the waiter has stepped back. */
  synchronized void waitsWith(long newToken) {
    token = newToken;
    if (phase == Phase.NEW) {
      long ttlMillis = TimeUnit.SECONDS.toMillis(context.proposer().ttlOf(acquire.leaseId()));
      askAfter(afterMillis != 0 ? afterMillis : TTLS_BY_DEFAULT * ttlMillis);
    }
  }

  boolean isDue() {
    return isDue;
  }

  synchronized void assertIfDue() {
    if (phase == Phase.IDLE) {
      askAfter(0);
    } else if (phase == Phase.ASKING) {
      phase = Phase.ASKING_AGAIN;
    }
  }

  synchronized void end() {
    phase = Phase.ENDED;
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @GuardedBy("this")
  private void askAfter(long millis) {
    phase = Phase.TIMED;
    try {
      timer = context.timer().schedule(this::ask, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      phase = Phase.ENDED;
    }
  }

  private void ask() {
    Command command;
    synchronized (this) {
      if (phase == Phase.ENDED) {
        return;
      }
      isDue = true;
      phase = Phase.ASKING;
      command = Command.HandOver.byPriority(acquire.rule().name(), token);
    }
    if (!context.proposer().hasSpaceFor(0)) {
      postponed.accept("the cluster has no space");
      answered(false);
      return;
    }
    context
        .proposer()
        .propose(
            caller, command, Outcome.HandOverDecided.class, this::decided, why -> answered(false));
  }

  private void decided(Outcome.HandOverDecided decision) {
    if (decision.result() == Outcome.HandOverResult.TOO_MANY_AHEAD) {
      postponed.accept(
          "it is not among the first 1,000 of the queue, or more than 1 MiB of values is ahead");
    }
    answered(true);
  }

  private synchronized void answered(boolean isDecided) {
    if (phase == Phase.ASKING && isDecided) {
      phase = Phase.IDLE;
    } else if (phase != Phase.ENDED) {
      askAfter(isDecided ? 0 : RETRY_MILLIS);
    }
  }
}
