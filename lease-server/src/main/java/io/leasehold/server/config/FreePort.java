package io.leasehold.server.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Selects a port for a URL that must be known before the member listens on it. Stateless. */
final class FreePort {
  private FreePort() {}

  /**
   * Returns a free port, and leaves a connection to it in the state TIME_WAIT. For a minute, the
   * system then assigns the port to no other process, while a listener with SO_REUSEADDR may bind
   * it.
   */
  static int reserve(String host) throws IOException {
    InetAddress address = InetAddress.getAllByName(host)[0];
    InetAddress target = address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address;
    try (ServerSocket listener = new ServerSocket(0, 1, address);
        Socket client = new Socket(target, listener.getLocalPort())) {
      // The side that closes first stays in TIME_WAIT.
      listener.accept().close();
      return client.getPort();
    }
  }
}
