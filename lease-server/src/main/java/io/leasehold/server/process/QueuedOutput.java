package io.leasehold.server.process;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * Writes lines to a stream on a thread of its own, so that callers never wait for the reader. A
 * full queue drops its oldest lines, since the newest ones explain an exit. Any thread.
 */
final class QueuedOutput extends OutputStream {
  private final OutputStream target;
  private final int bytesMax;

  /* Guarded by this. */
  private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();
  private final ArrayDeque<byte[]> queue = new ArrayDeque<>();
  private long queuedBytes;
  private long droppedLines;
  private CompletableFuture<Void> drained = new CompletableFuture<>();

  QueuedOutput(OutputStream target, int bytesMax) {
    this.target = target;
    this.bytesMax = bytesMax;
  }

  void start(String threadName) {
    Thread thread = new Thread(this::run, threadName);
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    unfinished.write(bytes, offset, length);
    if (length > 0 && (bytes[offset + length - 1] == '\n' || unfinished.size() >= bytesMax)) {
      enqueue();
    }
  }

  private synchronized void enqueue() {
    queuedBytes += unfinished.size();
    while (queuedBytes > bytesMax && !queue.isEmpty()) {
      queuedBytes -= queue.element().length;
      countDropped(queue.remove());
    }
    queue.add(unfinished.toByteArray());
    unfinished.reset();
    if (drained.isDone()) {
      drained = new CompletableFuture<>();
    }
    notifyAll();
  }

  private synchronized void countDropped(byte[] lines) {
    for (byte next : lines) {
      droppedLines += next == '\n' ? 1 : 0;
    }
  }

  synchronized long droppedLines() {
    return droppedLines;
  }

  private void run() {
    try {
      while (true) {
        byte[] lines = next();
        try {
          target.write(lines);
        } catch (IOException e) {
          countDropped(lines);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized byte[] next() throws InterruptedException {
    while (queue.isEmpty()) {
      drained.complete(null);
      wait();
    }
    queuedBytes -= queue.element().length;
    return queue.remove();
  }

  /** Ends the current line, and returns a future that completes when everything is written. */
  synchronized CompletableFuture<Void> drained() {
    if (unfinished.size() > 0) {
      enqueue();
    }
    return drained;
  }
}
