package io.leasehold.conformance;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** Relays one client's connections to the members, and can cut them all. Any thread. */
final class Network implements Closeable {
  /** Far above a client's margin for clock drift, and below its timeout for a renewal. */
  private static final Duration LAST_ANSWER_DELAY = Duration.ofMillis(250);

  private static final Duration LAST_ANSWER_MAX = Duration.ofSeconds(1);

  private final List<ServerSocket> ports = new ArrayList<>();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  /** Null while the network is whole; completes with the time of the last request. */
  private volatile CompletableFuture<Long> cut;

  private volatile MemberProcess lastAsked;

  /** Opens a port for each list of members, whose connections go to these in turn. */
  Network(List<List<MemberProcess>> targets) {
    for (List<MemberProcess> members : targets) {
      try {
        ServerSocket port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        ports.add(port);
        start(() -> accept(port, members));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  String endpoints() {
    return String.join(",", ports.stream().map(it -> "127.0.0.1:" + it.getLocalPort()).toList());
  }

  MemberProcess lastAsked() {
    return lastAsked;
  }

  /** Passes one more request, answers it late, and then drops all. Returns when it was passed. */
  long cutAfterNextRequest() {
    cut = new CompletableFuture<>();
    return cut.join();
  }

  void heal() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    cut = null;
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task, "network");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept(ServerSocket port, List<MemberProcess> members) {
    for (int turn = 0; !port.isClosed(); turn++) {
      MemberProcess member = members.get(turn % members.size());
      try {
        Socket client = port.accept();
        Socket server = new Socket();
        try {
          server.connect(new InetSocketAddress(port.getInetAddress(), member.clientPort()));
        } catch (IOException e) {
          client.close();
          continue;
        }
        start(() -> copy(client, server, () -> passesRequest(member)));
        start(() -> copy(server, client, this::passesAnswer));
      } catch (IOException e) {
        // The port was closed.
      }
    }
  }

  private void copy(Socket from, Socket to, BooleanSupplier passes) {
    sockets.add(from);
    try (from;
        to) {
      to.setTcpNoDelay(true);
      byte[] bytes = new byte[1 << 16];
      for (int count; (count = from.getInputStream().read(bytes)) > 0; ) {
        if (passes.getAsBoolean()) {
          to.getOutputStream().write(bytes, 0, count);
        }
      }
    } catch (IOException e) {
      // One side has gone, and so does the other.
    }
    sockets.remove(from);
  }

  private boolean passesRequest(MemberProcess member) {
    lastAsked = member;
    CompletableFuture<Long> planned = cut;
    return planned == null || planned.complete(System.nanoTime());
  }

  private boolean passesAnswer() {
    CompletableFuture<Long> planned = cut;
    if (planned == null || !planned.isDone()) {
      return true;
    }
    long sinceNanos = System.nanoTime() - planned.join();
    Conditions.letPass(LAST_ANSWER_DELAY.minusNanos(sinceNanos));
    return sinceNanos < LAST_ANSWER_MAX.toNanos();
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket port : ports) {
      port.close();
    }
    heal();
  }
}
