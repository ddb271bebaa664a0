package io.leasehold.server.contact;

import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListener;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.auth.Caller;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Looks up a client's open connection by its address, so that the client can be probed when its
 * lease expires. Any thread.
 */
public final class ClientProbers {
  private final ConcurrentMap<String, ClientProber> open = new ConcurrentHashMap<>();
  private final WallClock clock;

  public ClientProbers(WallClock clock) {
    this.clock = clock;
  }

  /** Observes a new connection. Call before it reads anything. */
  public void install(GrpcHttp2ConnectionHandler handler) {
    handler.decoder().frameListener(new Observer(handler, handler.decoder().frameListener()));
  }

  /** Returns the connection from an address; null when there is none, or not over HTTP/2. */
  @Nullable ClientProber find(String address) {
    return open.get(address);
  }

  /** Passes on the frames of one connection. On its event loop. */
  private final class Observer extends Http2FrameListenerDecorator {
    private final GrpcHttp2ConnectionHandler handler;
    private @Nullable ClientProber connection;

    Observer(GrpcHttp2ConnectionHandler handler, Http2FrameListener next) {
      super(next);
      this.handler = handler;
    }

    /** Each client begins with its settings. */
    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings)
        throws Http2Exception {
      if (connection == null) {
        ClientProber begun = new ClientProber(handler, ctx, clock);
        connection = begun;
        String address = Caller.addressOf(ctx.channel().remoteAddress());
        open.put(address, begun);
        var unused = ctx.channel().closeFuture().addListener(done -> open.remove(address, begun));
      }
      super.onSettingsRead(ctx, settings);
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
      if (data == ClientProber.PING && connection != null) {
        connection.answered();
      } else {
        super.onPingAckRead(ctx, data);
      }
    }
  }
}
