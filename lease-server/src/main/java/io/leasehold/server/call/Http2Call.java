package io.leasehold.server.call;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.leasehold.server.memory.CallTransport;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to the HTTP/2 stream of one gRPC call, whose progress grpc-java does not report.
 * Confined to the connection's event loop.
 */
public final class Http2Call implements CallTransport {
  /** grpc-java starts a call while it reads its headers. */
  private static final ThreadLocal<@Nullable Http2Call> STARTING = new ThreadLocal<>();

  final Filter filter;
  final ChannelHandlerContext context;
  final Http2Stream stream;

  /** The sum of the stream's window updates. */
  private long credit;

  private boolean isTakenOver;

  private Http2Call(Filter filter, ChannelHandlerContext context, Http2Stream stream) {
    this.filter = filter;
    this.context = context;
    this.stream = stream;
  }

  /** Returns the call whose interceptors are being started. */
  static Http2Call starting() {
    return Objects.requireNonNull(STARTING.get());
  }

  /** Records that grpc-java will not see the end of the call. */
  void takeOver() {
    isTakenOver = true;
  }

  @Override
  public Executor loop() {
    return context.executor();
  }

  /** A stream with an open window only waits for its turn, so the connection's progress counts. */
  @Override
  public long progress() {
    return window(stream) > 0
        ? filter.credit - window(filter.connection.connectionStream())
        : credit;
  }

  private int window(Http2Stream of) {
    return filter.connection.remote().flowController().windowSize(of);
  }

  @Override
  public void abort(boolean isRepeatable) {
    if (!stream.state().localSideOpen()) {
      return;
    }
    if (window(stream) > 0) {
      // The whole connection is stuck. A reset or a graceful close would wait behind its data.
      var unused = context.pipeline().firstContext().close();
    } else {
      reset(isRepeatable ? Http2Error.REFUSED_STREAM : Http2Error.INTERNAL_ERROR);
    }
  }

  /** Resets the stream. Clients take REFUSED_STREAM for Unavailable, and may repeat their call. */
  void reset(Http2Error error) {
    takeOver();
    var unused =
        filter.handler.resetStream(context, stream.id(), error.code(), context.newPromise());
    context.channel().flush();
    // Netty would keep the stream's buffers until the reset has been written.
    stream.close();
  }

  /** Finds the HTTP/2 stream of each call. It must be the first filter that is installed. */
  public static final class Filter extends FrameFilter {
    private final Http2Connection.PropertyKey key = connection.newKey();

    /** The sum of the connection's window updates. */
    private long credit;

    public Filter(GrpcHttp2ConnectionHandler handler) {
      super(handler);
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext ctx,
        int streamId,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean isLast)
        throws Http2Exception {
      Http2Stream stream = connection.stream(streamId);
      if (stream != null) {
        if (stream.getProperty(key) == null) {
          stream.setProperty(key, new Http2Call(this, ctx, stream));
        }
        STARTING.set(stream.getProperty(key));
      }
      try {
        super.onHeadersRead(ctx, streamId, headers, dependency, weight, exclusive, padding, isLast);
      } finally {
        STARTING.set(null);
      }
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext ctx, int streamId, int increment)
        throws Http2Exception {
      Http2Stream stream = connection.stream(streamId);
      if (streamId == 0) {
        credit += increment;
      } else if (stream != null && stream.getProperty(key) instanceof Http2Call call) {
        call.credit += increment;
      }
      super.onWindowUpdateRead(ctx, streamId, increment);
    }

    /** Ends the call for grpc-java, which has not seen its answer. */
    @Override
    protected void streamClosed(Http2Stream stream) {
      Http2Call call = stream.getProperty(key);
      if (call != null && call.isTakenOver) {
        try {
          onRstStreamRead(call.context, stream.id(), Http2Error.CANCEL.code());
        } catch (Http2Exception e) {
          handler.onError(call.context, false, e);
        }
      }
    }
  }
}
