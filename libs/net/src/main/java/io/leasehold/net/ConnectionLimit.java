package io.leasehold.net;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler.Sharable;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects connections to a port when clients would use up the file descriptors or memory that the
 * member needs. A rejected client finds another member; a member that cannot write must stop.
 *
 * <p>Installed in the server channel's pipeline. Any thread.
 */
@Sharable
public final class ConnectionLimit extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

  private final String port;
  private final FileDescriptorBudget files;
  private final int connectionsMax;
  private final LogThrottle throttle;
  private final AtomicInteger connections = new AtomicInteger();

  /**
   * @param port the port's name in log messages
   */
  ConnectionLimit(
      String port, FileDescriptorBudget files, int connectionsMax, LogThrottle throttle) {
    this.port = port;
    this.files = files;
    this.connectionsMax = connectionsMax;
    this.throttle = throttle;
  }

  /** Returns the limit of a port of this process. */
  public static ConnectionLimit ofProcess(String port, int connectionsMax, LongSupplier nanoTime) {
    return new ConnectionLimit(
        port, FileDescriptorBudget.ofProcess(nanoTime), connectionsMax, new LogThrottle(nanoTime));
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object accepted) {
    Channel connection = (Channel) accepted;
    boolean isInMemory = connections.incrementAndGet() <= connectionsMax;
    if (isInMemory && files.mayKeepOneMore()) {
      var unused = connection.closeFuture().addListener(closed -> connections.decrementAndGet());
      ctx.fireChannelRead(connection);
      return;
    }
    connections.decrementAndGet();
    connection.unsafe().closeForcibly();
    long others = throttle.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn(
          "refused a connection to the {}: {}{}",
          port,
          isInMemory
              ? "the remaining file descriptors are reserved for storage; raise the open file limit (ulimit -n)"
              : connectionsMax + " connections are open, the most that the heap allows (-Xmx)",
          LogThrottle.suppressed(others));
    }
  }
}
