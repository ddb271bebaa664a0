package io.leasehold.client;

/**
 * Receives a candidate's events one at a time, on a dedicated thread of the election. It should
 * start and stop work, not do it.
 *
 * <p>When it returns from {@link ElectionEvent.Deposed}, the work must have stopped: another
 * candidate may lead from then on.
 */
@FunctionalInterface
public interface ElectionListener {
  /** Handles an event. Exceptions are logged and otherwise ignored. */
  void on(ElectionEvent event);
}
