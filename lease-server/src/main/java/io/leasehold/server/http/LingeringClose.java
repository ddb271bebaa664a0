package io.leasehold.server.http;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection so that the client receives the last response, even while it is still
 * sending.
 *
 * <p>Closing a socket with unread bytes resets the connection, and the client may then drop the
 * response unread. So this side half-closes first. The caller's handler must drain further input
 * until the client closes or a short timeout passes.
 */
public final class LingeringClose {
  private static final long LINGER_SECONDS = 2;

  private LingeringClose() {}

  /** Ends a connection once a write is done. Called on its event loop. */
  public static void after(ChannelFuture lastWrite) {
    var unused = lastWrite.addListener(done -> written(lastWrite.channel(), done.isSuccess()));
  }

  private static void written(Channel channel, boolean isWritten) {
    if (isWritten && channel instanceof DuplexChannel duplex) {
      SslHandler tls = channel.pipeline().get(SslHandler.class);
      if (tls == null) {
        end(duplex);
      } else {
        // Without a TLS close_notify, a client treats the response as truncated.
        var unusedTold = tls.closeOutbound().addListener(told -> end(duplex));
      }
      var unusedTimer =
          channel.eventLoop().schedule(() -> close(channel), LINGER_SECONDS, TimeUnit.SECONDS);
    } else {
      close(channel);
    }
  }

  private static void end(DuplexChannel channel) {
    var unused = channel.shutdownOutput();
  }

  private static void close(Channel channel) {
    var unused = channel.close();
  }
}
