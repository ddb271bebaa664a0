package io.leasehold.cli.wire;

import io.grpc.Status;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.mvccpb.Event;
import io.leasehold.cli.time.Clocks;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Resumes a watch at another member, from the next revision, when its stream breaks. Fetches one
 * message at a time. One thread.
 */
public final class ResumingWatch implements AutoCloseable {
  /** The reason with which a watch is cancelled when the command moves to another history. */
  public static final String HISTORY_CHANGED =
      "the cluster was restored from a backup or re-created";

  private static final Duration PAUSE = Duration.ofMillis(200);

  private final FailoverClient wire;
  private final Clocks clocks;
  private final WatchCreateRequest request;
  private final long history;
  private long nextRevision;
  private boolean isFirst = true;
  private @Nullable PulledStream<WatchRequest, WatchResponse> incoming;

  public ResumingWatch(FailoverClient wire, Clocks clocks, WatchCreateRequest request) {
    this.wire = wire;
    this.clocks = clocks;
    this.request = request;
    this.history = wire.history().moves();
    this.nextRevision = request.getStartRevision();
  }

  /**
   * Waits for the next response: changes, a cancellation, or a progress notification.
   *
   * @throws WireException if the watch was rejected, or no member was reachable at the start
   */
  public WatchResponse next() throws InterruptedException {
    for (int failures = 0; ; ) {
      if (history != wire.history().moves()) {
        return WatchResponse.newBuilder()
            .setCanceled(true)
            .setCancelReason(HISTORY_CHANGED)
            .build();
      }
      PulledStream<WatchRequest, WatchResponse> from = incoming == null ? open() : incoming;
      var received = from.next();
      WatchResponse answer = received.response();
      if (answer == null) {
        failures++;
        broken(from, received.status(), failures);
        continue;
      }
      failures = 0;
      isFirst = false;
      if (answer.getCreated() && !answer.getCanceled()) {
        if (nextRevision == 0) {
          // Pins the start revision, so that a new stream resumes from it.
          nextRevision = answer.getHeader().getRevision() + 1;
        }
        if (answer.getEventsCount() == 0) {
          continue;
        }
      }
      for (Event event : answer.getEventsList()) {
        nextRevision = event.getKv().getModRevision() + 1;
      }
      return answer;
    }
  }

  private PulledStream<WatchRequest, WatchResponse> open() throws InterruptedException {
    WatchRequest create =
        WatchRequest.newBuilder()
            .setCreateRequest(request.toBuilder().setStartRevision(nextRevision))
            .build();
    incoming = new PulledStream<>(wire, WatchGrpc.getWatchMethod(), create);
    return incoming;
  }

  private void broken(PulledStream<WatchRequest, WatchResponse> from, Status status, int failures)
      throws InterruptedException {
    incoming = null;
    boolean isTransient =
        switch (status.getCode()) {
          case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, ABORTED, INTERNAL, UNKNOWN, OK -> true;
          default -> false;
        };
    boolean wereAllAsked = failures % wire.settings().endpoints().size() == 0;
    Duration waited = PAUSE.multipliedBy(failures);
    boolean isOver = isFirst && waited.compareTo(wire.settings().commandTimeout()) > 0;
    if (!isTransient || isOver) {
      throw from.failure(status);
    }
    wire.leave(from.endpoint);
    if (wereAllAsked) {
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
