package io.leasehold.client.internal;

import io.leasehold.client.internal.time.MonotonicClock;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Runs user callbacks on the user's executor or on the client's threads. Those threads also run
 * tasks that the executor rejects, or would run on the calling thread. Any thread.
 *
 * <p>Lease events have dedicated threads, so that no busy listener or future delays the notice that
 * a lease is at risk or lost.
 */
public final class Callbacks implements Workers {
  private final @Nullable Executor given;
  private final CallbackThreads own;
  private final CallbackThreads waiting;
  private final CallbackThreads ownForLeases;
  private final @Nullable FallbackExecutor givenForLeases;

  /** {@code name} is the prefix of the client's thread names. */
  public Callbacks(
      @Nullable Executor given,
      String name,
      Owner owner,
      MonotonicClock clock,
      ThreadFactory threads) {
    this.given = given;
    this.waiting = CallbackThreads.unbounded(name + "-waiting", threads);
    this.own = new CallbackThreads(name + "-callback", threads);
    this.ownForLeases = new CallbackThreads(name + "-lease-events", threads);
    this.givenForLeases =
        given == null ? null : new FallbackExecutor(given, ownForLeases, owner, clock);
  }

  @Override
  public void execute(Runnable task) {
    if (given == null) {
      own.execute(task);
    } else {
      new Once(task).submit(given, own);
    }
  }

  @Override
  public Executor waiting() {
    return waiting;
  }

  @Override
  public Executor leaseEvents() {
    return givenForLeases == null ? ownForLeases : givenForLeases;
  }

  /** Stops keeping idle threads. Does not shut down the user's executor. */
  @Override
  public void close() {
    if (givenForLeases != null) {
      givenForLeases.close();
    }
    ownForLeases.close();
    own.close();
    waiting.close();
  }
}
