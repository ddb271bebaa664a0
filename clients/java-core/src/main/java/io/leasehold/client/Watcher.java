package io.leasehold.client;

/** Represents a watch that runs until it is closed. Only the client implements this. */
public interface Watcher extends AutoCloseable {
  /** Ends the watch; an event in delivery may still arrive. */
  @Override
  void close();
}
