package io.leasehold.client.internal;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers events to one listener in order, one at a time, on an executor. Any thread may add.
 * Drops the oldest events when the listener is far behind.
 */
public final class EventQueue<E> {
  private static final Logger LOG = LoggerFactory.getLogger(EventQueue.class);

  /** Far more changes of state than a listener misses in hours. */
  private static final int WAITING_MAX = 1024;

  /** The backlog at which the listener counts as slow. */
  private static final int BEHIND = 8;

  private final SerialExecutor deliveries;
  private final Consumer<E> listener;
  private final ArrayDeque<E> waiting = new ArrayDeque<>(2);

  public EventQueue(Executor executor, Consumer<E> listener) {
    this.deliveries = new SerialExecutor(executor);
    this.listener = listener;
  }

  /** Returns whether the listener is slow, so that optional events should be dropped. */
  public boolean isBehind() {
    synchronized (waiting) {
      return waiting.size() >= BEHIND;
    }
  }

  /** Leaves an event for the listener. */
  public void tell(E event) {
    synchronized (waiting) {
      waiting.add(event);
      if (waiting.size() > WAITING_MAX) {
        LOG.warn("a listener is {} events behind; the oldest is left out", WAITING_MAX);
        // Its delivery is scheduled already, and takes the next event instead.
        waiting.remove();
        return;
      }
    }
    deliveries.execute(() -> listener.accept(takeOldest()));
  }

  private E takeOldest() {
    synchronized (waiting) {
      return waiting.remove();
    }
  }
}
