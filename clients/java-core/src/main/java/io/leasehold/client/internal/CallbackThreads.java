package io.leasehold.client.internal;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs callbacks on daemon threads that it starts when all others are busy, up to a bound. Never
 * rejects a callback, even after close. Any thread.
 */
public final class CallbackThreads implements Executor, AutoCloseable {
  /** The number of callbacks that may block before the next one cannot start. */
  static final int THREADS_MAX = 128;

  private static final Logger LOG = LoggerFactory.getLogger(CallbackThreads.class);

  /** An idle thread ends after this. */
  private static final long IDLE_MILLIS = 10_000;

  private final String name;
  private final int threadsMax;
  private final ThreadFactory factory;

  /** Bounded by the calls in flight and by the events that each subscription holds. */
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  private int threads;

  /** Threads that wait for a callback, including those just woken for one. */
  private int idle;

  private long started;
  private boolean isClosed;

  CallbackThreads(String name, ThreadFactory factory) {
    this(name, THREADS_MAX, factory);
  }

  CallbackThreads(String name, int threadsMax, ThreadFactory factory) {
    this.name = name;
    this.threadsMax = threadsMax;
    this.factory = factory;
  }

  /** Creates an unbounded pool, for tasks that may all wait for a later task. */
  public static CallbackThreads unbounded(String name, ThreadFactory factory) {
    return new CallbackThreads(name, Integer.MAX_VALUE, factory);
  }

  /** Creates a pool of one thread. */
  public static CallbackThreads single(String name, ThreadFactory factory) {
    return new CallbackThreads(name, 1, factory);
  }

  @Override
  public void execute(Runnable task) {
    synchronized (this) {
      waiting.add(task);
      if (waiting.size() <= idle) {
        notify();
        return;
      }
      if (threads < threadsMax) {
        startThread();
      }
    }
  }

  private synchronized void startThread() {
    started++;
    try {
      Thread thread = factory.newThread(this::run);
      thread.setName(name + "-" + started);
      thread.setDaemon(true);
      thread.start();
      threads++;
    } catch (OutOfMemoryError e) {
      // The caller must not fail: it may be the thread that renews leases.
      LOG.warn("the system has no thread for a callback, which waits for the next one", e);
    }
  }

  private void run() {
    for (Runnable task; (task = next()) != null; ) {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        LOG.warn("a callback failed", e);
      }
      // An interrupt was meant for the callback alone.
      Thread.interrupted();
    }
  }

  /** Returns the next callback, or null if this thread is to end. */
  private synchronized @Nullable Runnable next() {
    boolean hasWaited = false;
    while (waiting.isEmpty()) {
      if (hasWaited || isClosed) {
        threads--;
        return null;
      }
      hasWaited = true;
      idle++;
      try {
        wait(IDLE_MILLIS);
      } catch (InterruptedException e) {
        LOG.trace("an idle thread was interrupted", e);
      } finally {
        idle--;
      }
    }
    return waiting.remove();
  }

  /** Lets threads end as soon as nothing is left to do. */
  @Override
  public synchronized void close() {
    isClosed = true;
    notifyAll();
  }
}
