package io.leasehold.client;

/** Receives a lease's events one at a time, on a client thread. */
@FunctionalInterface
public interface LeaseListener {
  /** Handles an event. Exceptions are logged and otherwise ignored. */
  void on(LeaseEvent event);
}
