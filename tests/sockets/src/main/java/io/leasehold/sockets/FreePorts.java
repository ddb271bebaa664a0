package io.leasehold.sockets;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds consecutive free loopback ports below the ephemeral range, so that a member's ports are
 * still free when it restarts.
 */
public final class FreePorts {
  private static final int LOWEST = 7_000;

  /** The test kit and the launcher draw from the ports above, and know no reservations. */
  private static final int HIGHEST = 12_000;

  private static final int REFUSED_BY_BROWSERS = 10_080;
  private static final int TRIES_MAX = 500;

  /** More than one JVM uses at a time; older reservations are released. */
  private static final int RESERVED_PORTS_MAX = 400;

  private static final Deque<FileLock> RESERVATIONS = new ArrayDeque<>();

  /** A lock on byte N reserves port N against other test JVMs, also while its member is down. */
  private static final FileChannel PORTS = openPorts();

  private FreePorts() {}

  private static FileChannel openPorts() {
    Path file =
        Path.of(
            System.getProperty("java.io.tmpdir"),
            "leasehold-ports-" + System.getProperty("user.name"));
    try {
      return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the first of {@code count} free ports in a row. */
  public static int run(int count) {
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      int first = ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST - count);
      boolean areFree = reserve(first, count);
      for (int port = first; port < first + count && areFree; port++) {
        areFree = port != REFUSED_BY_BROWSERS && isUnused(port);
      }
      if (areFree) {
        return first;
      }
    }
    throw new IllegalStateException("no " + count + " free ports in a row");
  }

  /** macOS binds 127.0.0.1 even while a program, such as AirPlay, listens on all addresses. */
  private static boolean isUnused(int port) {
    return isFree(new HostPort("127.0.0.1", port)) && isFree(new HostPort("0.0.0.0", port));
  }

  private static synchronized boolean reserve(int first, int count) {
    while (RESERVATIONS.stream().mapToLong(FileLock::size).sum() > RESERVED_PORTS_MAX) {
      release(RESERVATIONS.remove());
    }
    return lock(first, count).map(RESERVATIONS::add).orElse(false);
  }

  /**
   * Reserves the address 127.0.0.{@code last} against other tests, for programs with fixed ports.
   * Returns the action that releases it, or nothing if it is reserved already.
   */
  public static Optional<Runnable> reserveLoopback(int last) {
    return lock(last, 1).map(lock -> () -> release(lock));
  }

  private static Optional<FileLock> lock(int first, int count) {
    try {
      return Optional.ofNullable(PORTS.tryLock(first, count, false));
    } catch (OverlappingFileLockException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void release(FileLock lock) {
    try {
      lock.release();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether a server could listen at an address. */
  public static boolean isFree(HostPort address) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(address.address());
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
