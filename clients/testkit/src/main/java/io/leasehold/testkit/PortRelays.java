package io.leasehold.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Simulates the network between one cluster's members and clients with loopback relays. One thread
 * runs all relays and owns their state. Any other thread may call these methods, which block until
 * done.
 */
final class PortRelays implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PortRelays.class);

  /** What waits for the thread of the wires. */
  interface Task {
    void run() throws IOException;
  }

  /** What a key of the selector belongs to. */
  interface Ready {
    void ready() throws IOException;

    /** Handles a channel failure by abandoning everything that depends on the channel. */
    void failed();
  }

  private final Selector selector;
  private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final List<PortRelay> wires = new ArrayList<>();
  private final Thread thread = new Thread(this::serve, "leasehold-wires");
  private volatile boolean isClosing;

  PortRelays() {
    try {
      selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    thread.setDaemon(true);
    thread.start();
  }

  /** Creates a relay from one port to another; it carries no traffic yet. */
  PortRelay lay(int fromPort, int toPort) {
    PortRelay wire = new PortRelay(this, selector, fromPort, toPort);
    call(() -> wires.add(wire));
    return wire;
  }

  /** Runs the task on the relay thread and waits for it. */
  void call(Task task) {
    if (isClosing) {
      throw new RejectedExecutionException("the wires are closed");
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    tasks.add(
        () -> {
          try {
            task.run();
            done.complete(null);
          } catch (IOException | RuntimeException e) {
            done.completeExceptionally(e);
          }
        });
    selector.wakeup();
    try {
      done.join();
    } catch (CompletionException e) {
      throw ClusterException.of(e);
    }
  }

  @Override
  public void close() {
    isClosing = true;
    selector.wakeup();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void serve() {
    try (selector) {
      while (!isClosing) {
        selector.select(PortRelays::serve);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
          task.run();
        }
      }
      wires.forEach(PortRelay::cutNow);
    } catch (IOException | ClosedSelectorException e) {
      LOG.error("the cluster has lost its network", e);
    }
  }

  private static void serve(SelectionKey key) {
    Ready ready = (Ready) key.attachment();
    try {
      if (key.isValid()) {
        ready.ready();
      }
    } catch (IOException e) {
      LOG.debug("a connection broke", e);
      ready.failed();
    }
  }
}
