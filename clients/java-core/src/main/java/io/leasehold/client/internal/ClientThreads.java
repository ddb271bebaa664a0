package io.leasehold.client.internal;

import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the daemon threads of one client, and awaits their end, since a living thread keeps the
 * class loader of an undeployed application. Any thread.
 */
public final class ClientThreads implements ThreadFactory {
  private static final Logger LOG = LoggerFactory.getLogger(ClientThreads.class);
  private static final Duration END_MAX = Duration.ofMillis(500);

  /** A thread is reachable for as long as it runs. */
  private final Set<Thread> threads = Collections.newSetFromMap(new WeakHashMap<>());

  @Override
  public Thread newThread(Runnable task) {
    return adopt(new Thread(task));
  }

  /** Takes a thread that has not started. */
  public synchronized Thread adopt(Thread thread) {
    thread.setDaemon(true);
    threads.add(thread);
    return thread;
  }

  private synchronized List<Thread> others() {
    return threads.stream()
        .filter(thread -> thread.isAlive() && !thread.equals(Thread.currentThread()))
        .toList();
  }

  /** Waits briefly for all threads but the caller's, and names the remaining ones in a warning. */
  public void awaitEnd(MonotonicClock clock) {
    long endNanos = clock.nanoTime() + END_MAX.toNanos();
    try {
      for (List<Thread> left = others(); !left.isEmpty(); left = others()) {
        long leftNanos = endNanos - clock.nanoTime();
        if (leftNanos <= 0) {
          LOG.warn(
              "the client is closed, but these threads still run: {}",
              left.stream().map(Thread::getName).sorted().toList());
          return;
        }
        TimeUnit.NANOSECONDS.timedJoin(left.get(0), leftNanos);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
