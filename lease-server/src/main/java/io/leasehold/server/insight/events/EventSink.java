package io.leasehold.server.insight.events;

import io.leasehold.api.v1.EventsResponse;

/**
 * Receives the lease, lock and member events streamed to one subscriber, such as a client of the
 * Events call. Called on one thread; must not block.
 */
public interface EventSink {
  /** Returns whether the subscriber can take more events without buffering. */
  boolean isReady();

  void send(EventsResponse events);

  /** Called once all events so far were sent. */
  default void caughtUp() {}

  /** Called when a failure of this member ends the stream. */
  void failed();

  /** Returns whether the subscriber has stopped reading. */
  boolean isClosed();
}
