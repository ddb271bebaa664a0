package io.leasehold.raft.net;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.leasehold.net.NettyEventLoops;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Provides the event loops for connections between members. Entries and their responses are handled
 * on these loops, under JRaft's locks. Other outgoing calls therefore use the JVM's shared loops:
 * JRaft waits for some of them while holding such a lock. It also holds one while waiting for a
 * replication link to be accepted, for at most its connect timeout. Any thread.
 */
public final class PeerEventLoops implements AutoCloseable {
  /** A member has a handful of connections from each of the few others. */
  private static final int SERVER_THREADS_MAX = 8;

  private final EventLoopGroup acceptor = NettyEventLoops.group("peer-accept", 1);
  private final EventLoopGroup server =
      NettyEventLoops.group(
          "peer-io", Math.min(SERVER_THREADS_MAX, 2 * Runtime.getRuntime().availableProcessors()));
  private final EventLoopGroup links = NettyEventLoops.group("raft-link", 1);

  /** Returns the loop that accepts connections to the peer port. */
  public EventLoopGroup acceptor() {
    return acceptor;
  }

  /** Returns the loops that serve the peer port. */
  public EventLoopGroup server() {
    return server;
  }

  /** Returns the loop for this member's outgoing replication links. */
  public EventLoopGroup links() {
    return links;
  }

  /** Stops the loops without waiting. Call after their users are closed. */
  @Override
  public void close() {
    for (EventLoopGroup group : List.of(acceptor, server, links)) {
      var unused = group.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
    }
  }
}
