package io.leasehold.cli.wire;

import io.grpc.ConnectivityState;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.leasehold.api.v1.EventPosition;
import io.leasehold.api.v1.EventsRequest;
import io.leasehold.api.v1.EventsResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.cli.time.Clocks;
import io.leasehold.client.internal.grpc.Endpoint;
import io.leasehold.client.internal.grpc.Endpoints;
import io.leasehold.client.internal.grpc.Headers;
import io.leasehold.client.internal.time.Backoff;
import io.leasehold.client.internal.time.SystemJitterSource;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Follows a cluster's events, and resumes at another member after the last received event if the
 * stream breaks. One thread.
 */
public final class EventFollower {
  private static final int TIMEOUTS_PER_STREAM = 2;

  private final FailoverClient wire;
  private final Consumer<EventsResponse> listener;
  private EventsRequest request;
  private boolean hasBegun;

  /** Whether the current stream has brought a message. */
  private boolean hasResponded;

  /** Whether a gap after the current position was reported, as each new stream does again. */
  private boolean isGapKnown;

  public EventFollower(
      FailoverClient wire, EventsRequest request, Consumer<EventsResponse> listener) {
    this.wire = wire;
    this.request = request.toBuilder().setProgressNotify(true).build();
    this.listener = listener;
  }

  /**
   * Passes on all events. Returns only if past events alone were requested.
   *
   * @throws WireException if the request was refused, or no endpoint answered at the start
   */
  public void run(Clocks clocks) throws InterruptedException {
    Endpoints endpoints = wire.transport.endpoints();
    for (int attempts = 1; ; attempts++) {
      long incarnation = wire.transport.incarnations().moves();
      Endpoint endpoint = endpoints.current();
      Status end = read(endpoint);
      if (end.isOk() && request.getUntilNow()) {
        return;
      }
      boolean isDue =
          end.getCode() == Status.Code.DEADLINE_EXCEEDED
              && endpoint.channel().getState(false) == ConnectivityState.READY;
      if (isDue
          && incarnation == wire.transport.incarnations().moves()
          && (hasBegun || !request.getUntilNow() || attempts == 1)) {
        if (!request.getUntilNow()) {
          // Reopening is no failure.
          attempts = 0;
          if (!hasResponded) {
            // The member may be frozen behind its own proxy.
            endpoints.leave(endpoint);
          }
        }
        continue;
      }
      boolean isRefused =
          switch (end.getCode()) {
            case UNIMPLEMENTED, PERMISSION_DENIED, INVALID_ARGUMENT, UNAUTHENTICATED -> true;
            default -> !hasBegun && attempts >= endpoints.size();
          };
      if (isRefused) {
        throw wire.exception("", endpoint.address(), end);
      }
      endpoints.leave(endpoint);
      clocks.pause(Duration.ofNanos(Backoff.STREAM.pauseNanos(attempts, new SystemJitterSource())));
      if (incarnation != wire.transport.incarnations().moves()) {
        // A position means nothing in another incarnation.
        request = request.toBuilder().setAfter(EventPosition.getDefaultInstance()).build();
      }
    }
  }

  private Status read(Endpoint endpoint) {
    hasResponded = false;
    try {
      InsightGrpc.newBlockingStub(endpoint.channel())
          .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(Headers.requireLeader()))

          // This stream takes no probes, and a proxy answers pings, so it is opened again
          // regularly.
          .withDeadlineAfter(wire.settings().commandTimeout().multipliedBy(TIMEOUTS_PER_STREAM))
          .events(request)
          .forEachRemaining(this::received);
      return Status.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }

  private void received(EventsResponse response) {
    hasBegun = true;
    hasResponded = true;
    if (response.hasProgress()) {
      // Events that this user may not see would otherwise count as missed by the next stream.
      request = request.toBuilder().setAfter(response.getProgress()).build();
      isGapKnown = false;
      return;
    }
    boolean isOnlyGap = response.getEventsCount() == 0 && response.getMissed();
    if (isOnlyGap && isGapKnown) {
      return;
    }
    isGapKnown = isOnlyGap;
    if (response.getEventsCount() > 0) {
      request =
          request.toBuilder()
              .setAfter(response.getEvents(response.getEventsCount() - 1).getPosition())
              .build();
    }
    listener.accept(response);
  }
}
