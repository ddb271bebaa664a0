package io.leasehold.client.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a task at most once, on whichever executor reaches it first. Any thread. */
final class Once implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(Once.class);

  private final Runnable task;
  private final AtomicBoolean hasBegun = new AtomicBoolean();

  /** The thread that is inside the user's {@code execute}; null after that call. */
  private volatile @Nullable Thread submitter;

  Once(Runnable task) {
    this.task = task;
  }

  /**
   * Submits this to the user's executor. Uses the reserve if that executor rejects this, or would
   * run it on the calling thread, which may be the thread that renews leases.
   */
  void submit(Executor given, Executor reserve) {
    submitter = Thread.currentThread();
    try {
      given.execute(
          () -> {
            if (Thread.currentThread().equals(submitter)) {
              reserve.execute(this);
            } else {
              run();
            }
          });
    } catch (RuntimeException | Error e) {
      // Full, shut down, not started yet, or without a thread to spare.
      LOG.debug("the given executor does not take a callback", e);
      reserve.execute(this);
    } finally {
      submitter = null;
    }
  }

  boolean hasBegun() {
    return hasBegun.get();
  }

  @Override
  public void run() {
    if (hasBegun.compareAndSet(false, true)) {
      task.run();
    }
  }
}
