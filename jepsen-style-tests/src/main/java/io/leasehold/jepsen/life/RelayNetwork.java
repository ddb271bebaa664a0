package io.leasehold.jepsen.life;

import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.cluster.DirectedPair;
import io.leasehold.jepsen.cluster.HostPort;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Relays the connections to the machines of a run, and delays, holds or refuses them without root.
 *
 * <p>A caller's machine is known from the peer URL that a member sends with each call. A cut is
 * directed as in a firewall: it affects the connections that one machine opens to another.
 * Thread-safe; each connection has two threads.
 */
final class RelayNetwork implements AutoCloseable {
  private static final int BUFFER_BYTES = 128 << 10;
  private static final Pattern URL = Pattern.compile("http://[0-9.]+:[0-9]{5}");
  private static final Duration BIND_MAX = Duration.ofSeconds(10);
  private static final String CLIENT = "client";

  private final Map<String, String> machinesByPeerUrl = new HashMap<>();
  private final Map<HostPort, ServerSocket> listeners = new HashMap<>();
  private final Set<Connection> connections = new HashSet<>();
  private final Set<DirectedPair> silent = new HashSet<>();
  private final Set<DirectedPair> refused = new HashSet<>();
  private final Set<String> paused = new HashSet<>();
  private final Set<String> plugged = new HashSet<>();

  /** The machine that is reached instead, by the name of the one that is called. */
  private final Map<String, Machine> misdirected = new HashMap<>();

  /** How many more bytes the peers of a machine can exchange with it. */
  private final Map<String, Long> budgets = new HashMap<>();

  private volatile long delayMillis;

  private static final class Connection {
    final String to;
    final Socket caller;
    final Socket called = new Socket();

    /** Null until a member has named itself. */
    volatile @Nullable String from;

    Connection(@Nullable String from, String to, Socket caller) {
      this.from = from;
      this.to = to;
      this.caller = caller;
    }

    boolean isAmong(Set<DirectedPair> pairs) {
      String known = from;
      return known != null && !known.equals(to) && pairs.contains(new DirectedPair(known, to));
    }
  }

  /**
   * Opens the ports of a machine.
   *
   * @param isRecorded whether the recorded clients can connect, too
   */
  synchronized void plug(Machine machine, boolean isRecorded) {
    machinesByPeerUrl.put(machine.peer().url(), machine.name());
    plugged.add(machine.name());
    listen(null, machine, machine.peer());
    listen(CLIENT, machine, machine.client());
    if (isRecorded) {
      listen(CLIENT, machine, machine.recordedClient());
    }
  }

  /** Leads the clients of an unused machine to another, until the former is unplugged. */
  synchronized void redirect(Machine unused, Machine to) {
    listen(CLIENT, to, unused.client());
  }

  /** Closes the ports and all connections of a machine, as the end of its process does. */
  synchronized void unplug(Machine machine) {
    plugged.remove(machine.name());
    paused.remove(machine.name());
    for (HostPort port : List.of(machine.peer(), machine.client(), machine.recordedClient())) {
      closeQuietly(listeners.remove(port));
    }
    changed();
  }

  /** Makes connections fall silent, or breaks them and refuses new ones. */
  synchronized void cut(Set<DirectedPair> pairs, boolean refuses) {
    (refuses ? refused : silent).addAll(pairs);
    changed();
  }

  /**
   * Breaks the peers' connections to a machine, and leads new ones to another. As with DNS, those
   * outlast {@link #heal}.
   */
  synchronized void misdirect(Machine called, Machine reached) {
    misdirected.put(called.name(), reached);
    for (Connection connection : List.copyOf(connections)) {
      if (connection.to.equals(called.name()) && !CLIENT.equals(connection.from)) {
        end(connection);
      }
    }
  }

  /** Cuts a machine off from its peers once their connections to it have carried so many bytes. */
  synchronized void cutAfter(Machine machine, long bytes) {
    budgets.put(machine.name(), bytes);
  }

  private synchronized void count(Connection connection, int bytes) {
    Long left = budgets.computeIfPresent(connection.to, (machine, budget) -> budget - bytes);
    if (left != null && left < 0) {
      budgets.remove(connection.to);
      cut(DirectedPair.around(connection.to, List.copyOf(machinesByPeerUrl.values())), true);
    }
  }

  /** Holds all traffic of a machine, that of clients too. */
  synchronized void pause(Machine machine) {
    paused.add(machine.name());
  }

  /** Delays what members send each other by this time, and by up to twice as much under load. */
  void delay(long millis) {
    delayMillis = millis;
  }

  /** Ends all cuts and pauses, and corrects all names. What was held arrives late. */
  synchronized void heal() {
    silent.clear();
    refused.clear();
    paused.clear();
    misdirected.clear();
    budgets.clear();
    changed();
  }

  synchronized boolean isHealed() {
    return silent.isEmpty() && refused.isEmpty() && paused.isEmpty();
  }

  /** Returns whether one machine can call another. */
  synchronized boolean carries(Machine from, Machine to) {
    if (paused.contains(from.name()) || paused.contains(to.name())) {
      return false;
    }
    return from.equals(to)
        || Stream.of(silent, refused)
            .noneMatch(cuts -> cuts.contains(new DirectedPair(from.name(), to.name())));
  }

  private void changed() {
    for (Connection connection : List.copyOf(connections)) {
      if (isBroken(connection)) {
        end(connection);
      }
    }
    notifyAll();
  }

  private boolean isBroken(Connection connection) {
    String from = connection.from;
    return !plugged.contains(connection.to)
        || (from != null && !from.equals(CLIENT) && !plugged.contains(from))
        || connection.isAmong(refused);
  }

  private void listen(@Nullable String from, Machine machine, HostPort port) {
    // A closed port is free only once its thread has left accept.
    ServerSocket listener = Conditions.awaitValue(port + " is free", BIND_MAX, () -> bind(port));
    listeners.put(port, listener);
    spawn(
        () -> {
          try {
            while (true) {
              Socket caller = listener.accept();
              spawn(() -> serve(from, machine, caller));
            }
          } catch (IOException e) {
            // The machine was unplugged.
          }
        });
  }

  private static ServerSocket bind(HostPort port) throws IOException {
    return new ServerSocket(port.port(), 0, address(port).getAddress());
  }

  private void serve(@Nullable String from, Machine called, Socket caller) {
    Connection connection;
    HostPort target;
    synchronized (this) {
      Machine reached = from == null ? misdirected.getOrDefault(called.name(), called) : called;
      target = from == null ? reached.peerListener() : reached.clientListener();
      connection = new Connection(from, reached.name(), caller);
      connections.add(connection);
    }
    try {
      connection.caller.setTcpNoDelay(true);
      connection.called.setTcpNoDelay(true);
      connection.called.connect(address(target));
    } catch (IOException e) {
      end(connection);
      return;
    }
    spawn(() -> copy(connection, connection.called, connection.caller));
    copy(connection, connection.caller, connection.called);
  }

  private void copy(Connection connection, Socket from, Socket to) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      while (true) {
        int length = from.getInputStream().read(buffer);
        if (connection.from == null && length > 0 && from.equals(connection.caller)) {
          identify(connection, new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
        }
        if (!CLIENT.equals(connection.from)) {
          count(connection, length);
          Thread.sleep(delayMillis);
        }
        if (!awaitPassage(connection) || length < 0) {
          return;
        }
        to.getOutputStream().write(buffer, 0, length);
      }
    } catch (IOException | InterruptedException e) {
      // One end is gone, and the other is closed below.
    } finally {
      end(connection);
    }
  }

  /** gRPC does not compress header values, so the first call has the URL in plain text. */
  private synchronized void identify(Connection connection, String bytes) {
    Matcher url = URL.matcher(bytes);
    if (url.find()) {
      connection.from = machinesByPeerUrl.get(url.group());
    }
  }

  /** Waits while a connection is held, and returns whether it is still open. */
  private synchronized boolean awaitPassage(Connection connection) throws InterruptedException {
    while (connections.contains(connection) && !isBroken(connection)) {
      if (!connection.isAmong(silent)
          && !paused.contains(connection.to)
          && !paused.contains(connection.from)) {
        return true;
      }
      wait();
    }
    return false;
  }

  private synchronized void end(Connection connection) {
    connections.remove(connection);
    closeQuietly(connection.caller);
    closeQuietly(connection.called);
    notifyAll();
  }

  @Override
  public synchronized void close() {
    listeners.values().forEach(RelayNetwork::closeQuietly);
    plugged.clear();
    changed();
  }

  private static InetSocketAddress address(HostPort port) {
    return new InetSocketAddress(port.host(), port.port());
  }

  private static void spawn(Runnable task) {
    Thread thread = new Thread(task, "relay");
    thread.setDaemon(true);
    thread.start();
  }

  private static void closeQuietly(@Nullable Closeable socket) {
    try {
      if (socket != null) {
        socket.close();
      }
    } catch (IOException e) {
      // It is closed either way.
    }
  }
}
