package io.leasehold.bench.wire;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Maintains a benchmark client's connection to one member, and reconnects when it breaks. Confined
 * to its event loop, except for {@link #open} and {@link #close}.
 */
public final class ReconnectingLink implements AutoCloseable {
  private static final long RETRY_MILLIS = 20;

  private final EventLoop loop;
  private final InetSocketAddress address;
  private final @Nullable SslContext tls;
  private final List<Runnable> onReconnected = new ArrayList<>();
  private @Nullable BenchConnection connection;
  private boolean isConnecting;
  private boolean isClosed;

  private ReconnectingLink(EventLoop loop, InetSocketAddress address, @Nullable SslContext tls) {
    this.loop = loop;
    this.address = address;
    this.tls = tls;
  }

  /**
   * Opens one; the future completes when it is connected, and fails when it cannot be.
   *
   * @param tls null for plain text
   */
  public static CompletableFuture<ReconnectingLink> open(
      EventLoop loop, InetSocketAddress address, @Nullable SslContext tls) {
    ReconnectingLink link = new ReconnectingLink(loop, address, tls);
    return LoadEventLoops.connect(loop, address, tls)
        .thenApply(
            connection -> {
              link.connection = connection;
              return link;
            });
  }

  public EventLoop eventLoop() {
    return loop;
  }

  public InetSocketAddress address() {
    return address;
  }

  /** Returns a usable connection. If there is none, returns null and tries to reconnect. */
  public @Nullable BenchConnection connection() {
    BenchConnection current = connection;
    if (current != null && current.isOpen()) {
      return current;
    }
    if (!isConnecting && !isClosed) {
      isConnecting = true;
      connect();
    }
    return null;
  }

  private void connect() {
    CompletableFuture<BenchConnection> unusedAttempt =
        LoadEventLoops.connect(loop, address, tls)
            .whenComplete(
                (connected, failure) -> {
                  if (isClosed) {
                    isConnecting = false;
                    if (connected != null) {
                      connected.close();
                    }
                  } else if (connected == null) {
                    var unused = loop.schedule(this::connect, RETRY_MILLIS, TimeUnit.MILLISECONDS);
                  } else {
                    isConnecting = false;
                    connection = connected;
                    onReconnected.forEach(Runnable::run);
                  }
                });
  }

  /** Runs a callback on the event loop after each reconnect. */
  public void onReconnected(Runnable told) {
    onReconnected.add(told);
  }

  /** From any thread. */
  @Override
  public void close() {
    loop.execute(
        () -> {
          isClosed = true;
          if (connection != null) {
            connection.close();
          }
        });
  }
}
