package io.leasehold.client.it;

import io.leasehold.sockets.HostPort;
import io.leasehold.sockets.TcpRelay;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/** Connects a client to one member through a link that can lose answers or all packets. */
final class NetworkLink implements AutoCloseable {
  private final AtomicInteger connections = new AtomicInteger();
  private final HostPort member;
  private final TcpRelay relay;

  /** The connections up to this number get no answers. */
  private volatile int lastUnanswered;

  NetworkLink(int memberPort) {
    member = new HostPort("127.0.0.1", memberPort);
    relay = new TcpRelay(new HostPort("127.0.0.1", 0), Connection::new);
  }

  String endpoint() {
    return "127.0.0.1:" + relay.port();
  }

  /** Passes on requests, but no more answers on the connections that exist. */
  void dropAnswers() {
    lastUnanswered = connections.get();
  }

  /** Closes the connections that exist. */
  void disconnect() {
    relay.disconnect(connection -> true);
  }

  /** Drops all further packets, in both directions and also of new connections. Linux only. */
  void cut() throws IOException {
    PacketLoss.startAt(relay);
  }

  @Override
  public void close() {
    relay.close();
  }

  private final class Connection implements TcpRelay.Filter {
    private final int number = connections.incrementAndGet();

    @Override
    public HostPort target() {
      return member;
    }

    @Override
    public boolean passes(boolean isFromCaller, byte[] bytes, int length) {
      return isFromCaller || number > lastUnanswered;
    }
  }
}
