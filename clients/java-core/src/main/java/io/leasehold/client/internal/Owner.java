package io.leasehold.client.internal;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/** Runs timers and events on a single thread; tasks must not block. */
public interface Owner extends Executor {
  /** Runs a task at an instant, unless the client is closed before; the result cancels it. */
  @CanIgnoreReturnValue
  Future<?> executeAt(long nanos, Runnable task);

  /** Runs the submitted tasks, but no timers, and drops later ones. */
  void close();
}
