package io.leasehold.server.port;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.leasehold.core.time.NanoClock;
import io.leasehold.server.call.FrameFilter;

/**
 * Closes a connection whose client resets calls faster than a member could answer them.
 *
 * <p>A reset costs a member something only if the call was not answered: the client gets a free
 * slot for its next call while work on the last one continues. Calls that were answered before they
 * were reset are not counted, whichever side reset them. Well-behaved clients reset many calls:
 * etcd's Go client resets each one-off renewal, and every timed-out call is reset.
 *
 * <p>Confined to the event loop of the connection.
 */
final class AbandonedCallLimit extends FrameFilter {
  /** Budget cost of one abandoned call: a member serves 10,000 per second. */
  static final long CALL_NANOS = 100_000;

  /**
   * Burst allowance: 100,000 calls, more than the timed-out calls that a paused member's socket can
   * hold.
   */
  static final long AHEAD_NANOS_MAX = 100_000 * CALL_NANOS;

  private final NanoClock clock;

  /** When the budget will have recovered from all calls abandoned so far. */
  private long paidNanos;

  AbandonedCallLimit(NanoClock clock, GrpcHttp2ConnectionHandler handler) {
    super(handler);
    this.clock = clock;
    this.paidNanos = clock.nanoTime();
  }

  @Override
  protected void streamClosed(Http2Stream stream) {
    if (stream.isHeadersSent()) {
      return;
    }
    long nowNanos = clock.nanoTime();
    if (paidNanos - nowNanos < 0) {
      paidNanos = nowNanos;
    }
    paidNanos += CALL_NANOS;
  }

  /** Refuses the next call: a client that opens none costs nothing. */
  private void check() throws Http2Exception {
    if (paidNanos - clock.nanoTime() > AHEAD_NANOS_MAX) {
      throw Http2Exception.connectionError(
          Http2Error.ENHANCE_YOUR_CALM, "too many calls were reset before they could be answered");
    }
  }

  /* Netty's decoder calls this overload for all headers, with or without a priority. */
  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx,
      int streamId,
      Http2Headers headers,
      int streamDependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean endOfStream)
      throws Http2Exception {
    check();
    super.onHeadersRead(
        ctx, streamId, headers, streamDependency, weight, exclusive, padding, endOfStream);
  }
}
