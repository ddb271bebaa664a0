package io.leasehold.client.internal;

import java.util.concurrent.atomic.AtomicBoolean;

/** Runs a task at most once, on whichever executor reaches it first. Any thread. */
final class Once implements Runnable {
  private final Runnable task;
  private final AtomicBoolean hasBegun = new AtomicBoolean();

  Once(Runnable task) {
    this.task = task;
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
