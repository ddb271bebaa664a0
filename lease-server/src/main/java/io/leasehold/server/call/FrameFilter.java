package io.leasehold.server.call;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;

/**
 * Sees the HTTP/2 frames of one connection before grpc-java does, and passes on those that it does
 * not handle. Confined to the connection's event loop.
 */
public abstract class FrameFilter extends Http2FrameListenerDecorator {
  protected final GrpcHttp2ConnectionHandler handler;
  protected final Http2Connection connection;

  protected FrameFilter(GrpcHttp2ConnectionHandler handler) {
    super(handler.decoder().frameListener());
    this.handler = handler;
    this.connection = handler.connection();
  }

  /** Puts this filter before all others. Call at once, before the connection reads anything. */
  public final void install() {
    handler.decoder().frameListener(this);
    connection.addListener(
        new Http2ConnectionAdapter() {
          @Override
          public void onStreamClosed(Http2Stream stream) {
            streamClosed(stream);
          }
        });
  }

  /** Called when either side has closed a stream. */
  protected abstract void streamClosed(Http2Stream stream);
}
