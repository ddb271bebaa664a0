package io.leasehold.client;

/** Receives key changes, one event at a time. No more events are fetched while it runs. */
@FunctionalInterface
public interface WatchListener {
  /** Handles an event. Exceptions are logged and otherwise ignored. */
  void on(WatchEvent event);
}
