package io.leasehold.client.internal.grpc;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.ClientStreamTracer.StreamInfo;
import io.grpc.Metadata;
import io.leasehold.client.internal.time.MonotonicClock;

/**
 * Records whether and when a request was passed to a connection, for which it may have waited. Any
 * thread.
 */
final class Departure extends ClientStreamTracer.Factory {
  private final MonotonicClock clock;
  volatile boolean hasLeft;

  /** No byte of the request left earlier. */
  volatile long sentNanos;

  Departure(MonotonicClock clock, long begunNanos) {
    this.clock = clock;
    this.sentNanos = begunNanos;
  }

  @Override
  public ClientStreamTracer newClientStreamTracer(StreamInfo info, Metadata headers) {
    return new ClientStreamTracer() {
      @Override
      public void streamCreated(Attributes transportAttributes, Metadata sent) {
        if (!hasLeft) {
          sentNanos = clock.nanoTime();
        }
        hasLeft = true;
      }
    };
  }
}
