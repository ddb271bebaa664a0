package io.leasehold.testkit;

import io.leasehold.core.time.RandomSource;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds free loopback ports below the ephemeral range, so that a killed member finds its ports
 * still free on restart. Confined to one thread.
 *
 * <p>A port is not bound until its member starts. To keep clusters in other JVMs from choosing it
 * meanwhile, this holds the UDP port of the same number.
 */
final class PortAllocator implements AutoCloseable {
  private static final int LOWEST = 12_000;
  private static final int HIGHEST = 32_000;
  private static final int TRIES_MAX = 1000;

  private final RandomSource random;
  private final List<DatagramSocket> reservations = new ArrayList<>();

  PortAllocator(RandomSource random) {
    this.random = random;
  }

  /** Returns a port that was free a moment ago, and reserves it until this is closed. */
  int next() {
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      int port = LOWEST + Math.floorMod(random.nextLong(), HIGHEST - LOWEST);
      if (reserveIfFree(port)) {
        return port;
      }
    }
    throw new ClusterException("no free port from " + LOWEST + " to " + HIGHEST + " on loopback");
  }

  private boolean reserveIfFree(int port) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    try (ServerSocket socket = new ServerSocket()) {
      // The reservation comes first, so that the probe never occupies another cluster's port.
      reservations.add(new DatagramSocket(address));
      socket.setReuseAddress(true);
      socket.bind(address);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    reservations.forEach(DatagramSocket::close);
  }
}
