package io.leasehold.server.insight;

import io.leasehold.api.v1.EventsResponse;

/** Receives a subscriber's events. Called on one thread; must not block. */
public interface EventSink {
  /** Tells whether more may be sent without piling up. */
  boolean isReady();

  void send(EventsResponse events);

  /** All that has happened by now was sent. */
  default void caughtUp() {}

  /** Nothing more is sent, because of a failure of this member. */
  void failed();

  /** Returns whether the subscriber has stopped reading. */
  boolean isClosed();
}
