package io.leasehold.testkit;

import io.leasehold.raft.Exceptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Relays connections from one loopback port to another. State belongs to the thread of the {@link
 * PortRelays}; the methods without "now" may be called from any other.
 */
final class PortRelay implements PortRelays.Ready {
  private static final int BACKLOG = 1024;

  /** Defines how the relay treats traffic. */
  enum State {
    /** It arrives. */
    CARRIES,
    /**
     * Data is held in order and without an error, as for a paused process or a network partition.
     * New connections wait, too.
     */
    HOLDS,
    /** Connections are closed and new ones refused, as if no process were listening. */
    CUT
  }

  private final PortRelays wires;
  private final Selector selector;
  private final int fromPort;
  private final Set<RelayConnection> connections = new HashSet<>();
  private volatile int toPort;
  private State state = State.CUT;
  private @Nullable ServerSocketChannel listener;
  private @Nullable SelectionKey listenerKey;

  PortRelay(PortRelays wires, Selector selector, int fromPort, int toPort) {
    this.wires = wires;
    this.selector = selector;
    this.fromPort = fromPort;
    this.toPort = toPort;
  }

  /** Returns the port that this relay listens on unless it is cut. */
  int fromPort() {
    return fromPort;
  }

  /** Lets new connections lead to another port. */
  void leadTo(int port) {
    toPort = port;
  }

  /** Returns when the wire behaves so. */
  void become(State next) {
    wires.call(() -> becomeNow(next));
  }

  private void becomeNow(State next) throws IOException {
    state = next;
    if (next == State.CUT) {
      cutNow();
      return;
    }
    SelectionKey accepting = listenerKey == null ? listen() : listenerKey;
    accepting.interestOps(next == State.HOLDS ? 0 : SelectionKey.OP_ACCEPT);
    connections.forEach(RelayConnection::interest);
  }

  private SelectionKey listen() throws IOException {
    ServerSocketChannel opened = ServerSocketChannel.open();
    try {
      opened.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      opened.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), fromPort), BACKLOG);
      opened.configureBlocking(false);
      SelectionKey key = opened.register(selector, 0, this);
      listener = opened;
      listenerKey = key;
      return key;
    } catch (IOException e) {
      opened.close();
      throw new IOException("port " + fromPort + " of loopback: " + Exceptions.message(e), e);
    }
  }

  /** Closes whatever is open. */
  void cutNow() {
    List.copyOf(connections).forEach(RelayConnection::failed);
    if (listener != null) {
      closeQuietly(listener);
      listener = null;
      listenerKey = null;
    }
    flushClosed();
  }

  /** A channel is fully closed only after its selector's next select. */
  private void flushClosed() {
    try {
      selector.selectNow(key -> {});
    } catch (IOException e) {
      throw new IllegalStateException("the selector is broken", e);
    }
  }

  boolean carries() {
    return state == State.CARRIES;
  }

  void ended(RelayConnection connection) {
    connections.remove(connection);
  }

  /** Accepts a connection. */
  @Override
  public void ready() throws IOException {
    ServerSocketChannel accepting = listener;
    SocketChannel caller = accepting == null ? null : accepting.accept();
    if (caller == null) {
      return;
    }
    SocketChannel called = null;
    try {
      called = SocketChannel.open();
      RelayConnection connection = new RelayConnection(this, caller, called);
      connections.add(connection);
      connection.open(selector, new InetSocketAddress(InetAddress.getLoopbackAddress(), toPort));
    } catch (IOException e) {
      closeQuietly(caller);
      if (called != null) {
        closeQuietly(called);
      }
      connections.removeIf(connection -> connection.isOf(caller));
      throw e;
    }
  }

  @Override
  public void failed() {
    // One connection failed, or the process is out of file descriptors; the next may succeed.
  }

  static void closeQuietly(java.nio.channels.Channel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      // It is closed either way.
    }
  }
}
