package io.leasehold.raft.cluster;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves loopback ports below the ephemeral range, so that they stay free while a member is down.
 *
 * <p>A UDP socket with the same number excludes other instances, in any JVM. Thread-safe.
 */
final class ReservedPorts implements AutoCloseable {
  private final List<DatagramSocket> reservations = new CopyOnWriteArrayList<>();

  int next() throws IOException {
    return firstFrom(ThreadLocalRandom.current().nextInt(12_000, 31_000));
  }

  int firstFrom(int lowest) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    for (int port = lowest; ; port++) {
      try {
        // Reserved first: probing another cluster's port could fail the start of its member.
        reservations.add(new DatagramSocket(port, loopback));
        new ServerSocket(port, 1, loopback).close();
        return port;
      } catch (BindException taken) {
        // The next one may be free.
      }
    }
  }

  @Override
  public void close() {
    reservations.forEach(DatagramSocket::close);
  }
}
