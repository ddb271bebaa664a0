package io.leasehold.server.admin;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.util.regex.Pattern;

/**
 * Closes a connection that asks for anything but a health probe. Clients then try another member,
 * as they do when a port is closed. Confined to the connection's event loop.
 */
final class ProbesOnly extends ChannelInboundHandlerAdapter {
  private static final Pattern PROBE = Pattern.compile("/((livez|readyz)(/\\w+)?|health)(\\?.*)?");

  private boolean isClosed;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest request && !PROBE.matcher(request.uri()).matches()) {
      isClosed = true;
      var unused = context.close();
    }
    if (isClosed) {
      ReferenceCountUtil.release(message);
    } else {
      context.fireChannelRead(message);
    }
  }
}
