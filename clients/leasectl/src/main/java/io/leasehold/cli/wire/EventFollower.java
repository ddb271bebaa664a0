package io.leasehold.cli.wire;

import io.leasehold.api.v1.EventPosition;
import io.leasehold.api.v1.EventsRequest;
import io.leasehold.api.v1.EventsResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.cli.time.Clocks;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Follows a cluster's events, and resumes at another member after the last received event if the
 * stream breaks. One thread.
 */
public final class EventFollower implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final FailoverClient wire;
  private final Clocks clocks;
  private EventsRequest request;
  private boolean isFirst = true;
  private @Nullable PulledStream<EventsRequest, EventsResponse> incoming;

  public EventFollower(FailoverClient wire, Clocks clocks, EventsRequest request) {
    this.wire = wire;
    this.clocks = clocks;
    this.request = request;
  }

  /**
   * Waits for the next events.
   *
   * @return null at the end, if only past events were requested
   * @throws WireException if the request was refused, or no endpoint answered at the start
   */
  public @Nullable EventsResponse next() throws InterruptedException {
    for (int attempts = 1; ; attempts++) {
      PulledStream<EventsRequest, EventsResponse> from = incoming;
      if (from == null) {
        from = new PulledStream<>(wire, InsightGrpc.getEventsMethod(), request);
        incoming = from;
        from.call.halfClose();
      }
      var received = from.next();
      EventsResponse answer = received.response();
      if (answer != null) {
        isFirst = false;
        if (answer.getEventsCount() > 0) {
          EventPosition last = answer.getEvents(answer.getEventsCount() - 1).getPosition();
          request = request.toBuilder().setAfter(last).build();
        }
        return answer;
      }
      incoming = null;
      if (received.status().isOk() && request.getUntilNow()) {
        return null;
      }
      boolean isRefused =
          switch (received.status().getCode()) {
            case UNIMPLEMENTED, PERMISSION_DENIED, INVALID_ARGUMENT, UNAUTHENTICATED -> true;
            default -> isFirst && attempts >= wire.settings().endpoints().size();
          };
      if (isRefused) {
        throw from.failure(received.status());
      }
      long history = wire.history().moves();
      wire.leave(from.endpoint);
      if (history != wire.history().moves()) {
        // A position means nothing in another history.
        request = request.toBuilder().setAfter(EventPosition.getDefaultInstance()).build();
      }
      clocks.pause(PAUSE);
    }
  }

  @Override
  public void close() {
    if (incoming != null) {
      incoming.call.cancel("no longer needed", null);
    }
  }
}
