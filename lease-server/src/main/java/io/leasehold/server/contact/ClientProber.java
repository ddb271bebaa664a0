package io.leasehold.server.contact;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.leasehold.raft.time.WallClock;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects whether a silent client has exited, is stalled, or is unreachable.
 *
 * <p>Sends an HTTP/2 ping. A running process responds. For a stalled one, its host acknowledges the
 * packet. If neither happens, the network is down. Any thread may probe; the rest runs on the
 * connection's event loop.
 */
public final class ClientProber {
  /** Differs from the pings of grpc-java and of {@code StaleCallFilter}. */
  static final long PING = 0x6973_5f69_745f_7570L;

  /** Much longer than a packet takes, and much shorter than a person waits. */
  private static final long ANSWER_MILLIS = 1000;

  private static final Logger LOG = LoggerFactory.getLogger(ClientProber.class);

  /**
   * A probe's result and its time.
   *
   * @param millis since 1970, by this member's clock
   */
  public record Finding(ConnectionState state, long millis) {
    static final Finding NOTHING = new Finding(ConnectionState.UNKNOWN, 0);
    static final Finding UNOBSERVED = new Finding(ConnectionState.UNOBSERVED, 0);
  }

  private final GrpcHttp2ConnectionHandler handler;
  private final ChannelHandlerContext context;
  private final WallClock clock;
  private final AtomicReference<@Nullable ConnectionProbe> running = new AtomicReference<>();

  /** Concluded when the connection is closed. */
  private final ConnectionProbe end = new ConnectionProbe();

  private volatile Finding finding = Finding.NOTHING;

  /** Confined to the event loop. */
  private boolean isAnswered;

  ClientProber(GrpcHttp2ConnectionHandler handler, ChannelHandlerContext context, WallClock clock) {
    this.handler = handler;
    this.context = context;
    this.clock = clock;
    var unused =
        context
            .channel()
            .closeFuture()
            .addListener(done -> end.conclude(found(ConnectionState.CLOSED)));
  }

  /** Returns the latest probe result. */
  public Finding finding() {
    return finding;
  }

  @CanIgnoreReturnValue
  private Finding found(ConnectionState state) {
    if (finding.state() != ConnectionState.CLOSED) {
      finding = new Finding(state, clock.millis());
    }
    return finding;
  }

  /**
   * Pings the client, unless a ping is pending or the client is gone. Returns a probe that has its
   * result within one second.
   */
  @CanIgnoreReturnValue
  ConnectionProbe probe() {
    if (!context.channel().isActive()) {
      return end;
    }
    ConnectionProbe known = running.get();
    if (known != null) {
      return known;
    }
    ConnectionProbe begun = new ConnectionProbe();
    if (!running.compareAndSet(null, begun)) {
      return probe();
    }
    try {
      context.executor().execute(() -> ping(begun));
    } catch (RejectedExecutionException e) {
      LOG.debug("the port is closed, and every connection with it", e);
    }
    return begun;
  }

  private void ping(ConnectionProbe probe) {
    isAnswered = false;
    var unused = handler.encoder().writePing(context, false, PING, context.newPromise());
    context.flush();
    var unusedToo =
        context.executor().schedule(() -> judge(probe), ANSWER_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** The client has answered a ping of this class. */
  void answered() {
    isAnswered = true;
    found(ConnectionState.ANSWERS);
  }

  private void judge(ConnectionProbe probe) {
    running.set(null);
    Channel channel = context.channel();
    if (isAnswered) {
      probe.conclude(found(ConnectionState.ANSWERS));
    } else if (channel.isActive()) {
      probe.conclude(
          found(isUnconfirmed(channel) ? ConnectionState.UNREACHABLE : ConnectionState.SILENT));
    } else {
      probe.conclude(found(ConnectionState.CLOSED));
    }
  }

  /** Returns whether packets are unacknowledged; false if the OS does not report it. */
  private static boolean isUnconfirmed(Channel channel) {
    return channel instanceof EpollSocketChannel socket && socket.tcpInfo().unacked() > 0;
  }
}
