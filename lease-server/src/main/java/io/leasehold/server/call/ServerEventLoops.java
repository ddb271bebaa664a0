package io.leasehold.server.call;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.leasehold.net.NettyEventLoops;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Provides the event loops of the client port: one that accepts connections, and those that serve
 * them.
 */
public final class ServerEventLoops {
  private final EventLoopGroup acceptor = NettyEventLoops.group("client-accept", 1);
  private final EventLoopGroup workers = NettyEventLoops.group("client-io", 0);

  public EventLoopGroup acceptor() {
    return acceptor;
  }

  public EventLoopGroup workers() {
    return workers;
  }

  /** Returns the calling event loop. */
  public EventExecutor current() {
    if (currentOrDirect() instanceof EventExecutor loop) {
      return loop;
    }
    throw new IllegalStateException("called outside of the event loops");
  }

  /** Returns the calling event loop, or a direct executor on any other thread. */
  public Executor currentOrDirect() {
    for (EventExecutor loop : workers) {
      if (loop.inEventLoop()) {
        return loop;
      }
    }
    return Runnable::run;
  }

  /**
   * Returns an executor that runs tasks in the calling event loop's next iteration, after it has
   * served other connections. Tasks submitted after the loop has closed are dropped.
   */
  public Executor nextTurn() {
    EventExecutor loop = current();
    return task -> inNextTurn(loop, task);
  }

  /**
   * Runs a task once the calling event loop has read what else has arrived on its connections; at
   * once when another thread calls.
   */
  public void afterReads(Runnable task) {
    currentOrDirect().execute(task);
  }

  private static void inNextTurn(EventExecutor loop, Runnable task) {
    try {
      // A plain task could still run in this iteration; a loop checks its timers once per
      // iteration.
      var unused = loop.schedule(task, 0, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      // The port was closed, and every stream with it.
      return;
    }
  }

  /**
   * Shuts the loops down asynchronously, once idle for {@code quietMillis} and after {@code
   * graceMillis} at the latest. The thread that sent the last response may still be finishing after
   * it is written.
   */
  public void close(long quietMillis, long graceMillis) {
    var unusedAcceptor = acceptor.shutdownGracefully(0, graceMillis, TimeUnit.MILLISECONDS);
    var unusedWorkers = workers.shutdownGracefully(quietMillis, graceMillis, TimeUnit.MILLISECONDS);
  }
}
