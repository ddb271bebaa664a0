package io.leasehold.client.internal;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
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

  private final Executor executor;
  private final Consumer<E> listener;
  private final ArrayDeque<E> waiting = new ArrayDeque<>(2);
  private boolean isDelivering;

  public EventQueue(Executor executor, Consumer<E> listener) {
    this.executor = executor;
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
      if (waiting.size() >= WAITING_MAX) {
        LOG.warn("a listener is {} events behind; the oldest is left out", WAITING_MAX);
        waiting.remove();
      }
      waiting.add(event);
      if (isDelivering) {
        return;
      }
      isDelivering = true;
    }
    executor.execute(this::deliver);
  }

  private void deliver() {
    for (E event; (event = next()) != null; ) {
      try {
        listener.accept(event);
      } catch (RuntimeException | Error e) {
        // Even an Error must not stop the delivery of later events.
        LOG.warn("a listener failed", e);
      }
    }
  }

  private @Nullable E next() {
    synchronized (waiting) {
      E event = waiting.poll();
      isDelivering = event != null;
      return event;
    }
  }
}
