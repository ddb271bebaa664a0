package io.leasehold.sockets;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Relays the connections to one port through a filter each. Thread-safe; a connection has two
 * threads.
 */
public final class TcpRelay implements Closeable {
  private static final int BUFFER_BYTES = 128 << 10;

  /** Members reconnect to a stopped peer many times a second, so connections reuse threads. */
  private static final Executor THREADS = Executors.newCachedThreadPool(TcpRelay::daemon);

  private final ServerSocket listener;
  private final Thread acceptor;
  private final Map<Filter, List<Socket>> connections = new ConcurrentHashMap<>();

  /** Decides what becomes of one connection. */
  public interface Filter {
    /** Returns where the connection leads; throws to refuse it. */
    HostPort target() throws IOException;

    /**
     * Returns whether bytes pass or are dropped. Blocks to hold them, and throws to break the
     * connection.
     *
     * @param length -1 for the end of the stream
     */
    boolean passes(boolean isFromCaller, byte[] bytes, int length)
        throws IOException, InterruptedException;

    /** Returns how late the bytes that have passed arrive. They do not hold up later bytes. */
    default Duration delay(boolean isFromCaller) {
      return Duration.ZERO;
    }
  }

  /**
   * Listens at an address, where port 0 means any, and asks for a new filter for each connection.
   */
  public TcpRelay(HostPort address, Supplier<Filter> filters) {
    try {
      listener = new ServerSocket(address.port(), 0, address.address().getAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(address.toString(), e);
    }
    acceptor = daemon(() -> accept(filters));
    acceptor.start();
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** Returns the sockets of the open connections: one to the caller and one to the target each. */
  public List<Socket> sockets() {
    return connections.values().stream().flatMap(List::stream).toList();
  }

  /** Breaks the open connections whose filters match. */
  public void disconnect(Predicate<Filter> which) {
    connections.keySet().stream().filter(which).forEach(this::end);
  }

  private void accept(Supplier<Filter> filters) {
    try {
      while (true) {
        Socket caller = listener.accept();
        Socket called = new Socket();
        Filter filter = filters.get();
        connections.put(filter, List.of(caller, called));
        THREADS.execute(() -> serve(filter, caller, called));
      }
    } catch (IOException closed) {
      disconnect(filter -> true);
    }
  }

  private void serve(Filter filter, Socket caller, Socket called) {
    try {
      called.connect(filter.target().address());
      THREADS.execute(() -> copy(filter, false, called, caller));
      copy(filter, true, caller, called);
    } catch (IOException refused) {
      end(filter);
    }
  }

  private void copy(Filter filter, boolean isFromCaller, Socket from, Socket to) {
    byte[] buffer = new byte[BUFFER_BYTES];
    CompletableFuture<?> late = CompletableFuture.completedFuture(null);
    try {
      to.setTcpNoDelay(true);
      for (int length = 0; length >= 0; ) {
        length = from.getInputStream().read(buffer);
        if (filter.passes(isFromCaller, buffer, length) && length > 0) {
          Duration delay = filter.delay(isFromCaller);
          if (delay.isZero() && late.isDone()) {
            to.getOutputStream().write(buffer, 0, length);
          } else {
            late = writeLate(to, Arrays.copyOf(buffer, length), delay, late);
          }
        }
      }
    } catch (IOException | InterruptedException e) {
      // One end is gone, and the other is closed below.
    } finally {
      late.join();
      end(filter);
    }
  }

  private static CompletableFuture<?> writeLate(
      Socket to, byte[] bytes, Duration delay, CompletableFuture<?> previous) {
    Runnable write =
        () -> {
          try {
            to.getOutputStream().write(bytes);
          } catch (IOException e) {
            closeQuietly(to);
          }
        };
    CompletableFuture<Boolean> due =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, delay.toNanos(), TimeUnit.NANOSECONDS);
    return previous.runAfterBothAsync(due, write, THREADS);
  }

  private void end(Filter filter) {
    connections.getOrDefault(filter, List.of()).forEach(TcpRelay::closeQuietly);
    connections.remove(filter);
  }

  /** Breaks all connections, and frees the port. */
  @Override
  public void close() {
    closeQuietly(listener);
    try {
      // A closed port is free only once its thread has left accept.
      acceptor.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "relay");
    thread.setDaemon(true);
    return thread;
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // It is closed either way.
    }
  }
}
