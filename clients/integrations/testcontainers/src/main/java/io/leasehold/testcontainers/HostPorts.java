package io.leasehold.testcontainers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/** Finds free local ports below the ephemeral range. Any thread. */
final class HostPorts {
  private static final int LOWEST = 12_000;
  private static final int COUNT = 20_000;

  /** Prevents two containers that have not started yet from getting the same port. */
  private static final AtomicInteger GIVEN = new AtomicInteger();

  private HostPorts() {}

  /** Returns a port that was free a moment ago, not the one that was returned last. */
  static int next() {
    // Other processes begin elsewhere.
    long begin = ProcessHandle.current().pid() * 7;
    for (int tries = 0; tries < COUNT; tries++) {
      int port = LOWEST + (int) ((begin + GIVEN.getAndIncrement()) % COUNT);
      if (isFree(port)) {
        return port;
      }
    }
    throw new IllegalStateException("there is no free port from " + LOWEST + " on");
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
