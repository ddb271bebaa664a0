package io.leasehold.cli.wire;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.leasehold.api.v1.EventPosition;
import io.leasehold.api.v1.EventsRequest;
import io.leasehold.api.v1.EventsResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.cli.time.Clocks;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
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
  private @Nullable Incoming incoming;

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
      Incoming from = incoming;
      if (from == null) {
        from = new Incoming(wire.currentEndpoint());
        incoming = from;
        from.call.sendMessage(request);
        from.call.halfClose();
      }
      from.call.request(1);
      Told told = from.told.take();
      if (told.answer != null) {
        isFirst = false;
        if (told.answer.getEventsCount() > 0) {
          EventPosition last =
              told.answer.getEvents(told.answer.getEventsCount() - 1).getPosition();
          request = request.toBuilder().setAfter(last).build();
        }
        return told.answer;
      }
      incoming = null;
      if (told.status.isOk() && request.getUntilNow()) {
        return null;
      }
      boolean isRefused =
          switch (told.status.getCode()) {
            case UNIMPLEMENTED, PERMISSION_DENIED, INVALID_ARGUMENT, UNAUTHENTICATED -> true;
            default -> isFirst && attempts >= wire.settings().endpoints().size();
          };
      if (isRefused) {
        throw new WireException(
            told.status.getCode(), from.endpoint + ": " + WireException.text(told.status));
      }
      wire.leave(from.endpoint);
      clocks.pause(PAUSE);
    }
  }

  @Override
  public void close() {
    if (incoming != null) {
      incoming.call.cancel("no longer needed", null);
    }
  }

  private record Told(@Nullable EventsResponse answer, Status status) {}

  /** Buffers one stream. gRPC's thread writes, and the caller's thread reads. */
  private final class Incoming extends ClientCall.Listener<EventsResponse> {
    private final String endpoint;
    private final BlockingQueue<Told> told = new LinkedBlockingQueue<>();
    private final ClientCall<EventsRequest, EventsResponse> call;

    Incoming(String endpoint) throws InterruptedException {
      this.endpoint = endpoint;
      this.call = wire.open(endpoint, InsightGrpc.getEventsMethod(), this);
    }

    @Override
    public void onMessage(EventsResponse message) {
      told.add(new Told(message, Status.OK));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      told.add(new Told(null, status));
    }
  }
}
