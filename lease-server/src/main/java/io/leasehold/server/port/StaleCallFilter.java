package io.leasehold.server.port;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.leasehold.server.call.FrameFilter;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Drops calls that clients cancelled while this member was paused, before they run. After a pause
 * it delays calls until their client has answered a ping.
 *
 * <p>A client cancels a call with a reset, which follows the call in the socket, possibly by
 * megabytes. So after a stall a ping is sent: everything the client sent earlier precedes the
 * acknowledgement. Calls reset by then are dropped, and the rest proceed. Without this, a member
 * that was frozen writes values over newer ones, for clients that saw a failure long ago.
 *
 * <p>A call is delayed by keeping its last frame, without which it does not begin. At most one
 * frame for each call is kept, and its bytes stay in the client's window. Renewals are served
 * before they come here. Confined to the connection's event loop.
 */
final class StaleCallFilter extends FrameFilter {
  /** Differs from those of grpc-java. */
  private static final long PING = 0x6c61_7465_6361_6c6cL;

  /** A client that does not respond within this time is considered gone. */
  private static final long ANSWER_SECONDS = 20;

  private final StallDetector detector;

  /** The last frames of calls, by stream, in the order in which they came. */
  private final Map<Integer, ByteBuf> delayed = new LinkedHashMap<>();

  /** The stalls after which the client has answered. */
  private long confirmedStalls;

  /** The stall count when the pending ping was sent. */
  private long pingedStalls;

  /** Ends the connection; null while no ping is pending. */
  private @Nullable Future<?> timeout;

  StaleCallFilter(StallDetector detector, GrpcHttp2ConnectionHandler handler) {
    super(handler);
    this.detector = detector;
    this.confirmedStalls = detector.stalls();
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
      throws Http2Exception {
    if (!endOfStream || (timeout == null && detector.stalls() == confirmedStalls)) {
      return super.onDataRead(ctx, streamId, data, padding, endOfStream);
    }
    delayed.put(streamId, data.retain());
    if (timeout == null) {
      ping(ctx);
    }
    return padding;
  }

  private void ping(ChannelHandlerContext ctx) {
    pingedStalls = detector.stalls();
    timeout = ctx.executor().schedule(() -> end(ctx), ANSWER_SECONDS, TimeUnit.SECONDS);
    var unused = handler.encoder().writePing(ctx, false, PING, ctx.newPromise());
    ctx.flush();
  }

  private static void end(ChannelHandlerContext ctx) {
    var unused = ctx.close();
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
    if (data != PING || timeout == null) {
      super.onPingAckRead(ctx, data);
      return;
    }
    timeout.cancel(false);
    timeout = null;
    confirmedStalls = pingedStalls;
    if (delayed.isEmpty()) {
      return;
    }
    if (detector.stalls() != confirmedStalls) {
      // The member stalled again while the acknowledgement was in flight.
      ping(ctx);
      return;
    }
    release(ctx);
  }

  private void release(ChannelHandlerContext ctx) throws Http2Exception {
    for (Iterator<Map.Entry<Integer, ByteBuf>> calls = delayed.entrySet().iterator();
        calls.hasNext();
        calls = delayed.entrySet().iterator()) {
      Map.Entry<Integer, ByteBuf> call = calls.next();
      int streamId = call.getKey();
      ByteBuf data = call.getValue();
      calls.remove();
      try {
        // Its reader returns the bytes to the flow-control window, as for any frame.
        super.onDataRead(ctx, streamId, data, 0, true);
      } finally {
        data.release();
      }
    }
  }

  @Override
  protected void streamClosed(Http2Stream stream) {
    ByteBuf data = delayed.remove(stream.id());
    if (data != null) {
      data.release();
    }
  }
}
