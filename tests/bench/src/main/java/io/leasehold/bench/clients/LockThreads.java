package io.leasehold.bench.clients;

import io.leasehold.bench.clients.LockClient.Mutex;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.harness.Conditions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Runs threads that lock and unlock in a loop, counts their locks, and checks mutual exclusion. */
final class LockThreads implements AutoCloseable {
  private static final Duration WAIT_MAX = Duration.ofSeconds(60);

  /** Two holders would hardly ever meet in an empty critical section, so a few holders linger. */
  private static final int LINGER_EVERY = 100;

  private static final long LINGER_NANOS = 1_000_000;

  private final ExecutorService executor = Executors.newCachedThreadPool();
  private final List<Future<?>> loops = new ArrayList<>();
  private final Set<String> held = ConcurrentHashMap.newKeySet();
  private final AtomicInteger active = new AtomicInteger();
  private final AtomicLong count = new AtomicLong();
  private final boolean isContended;
  private volatile boolean isStopped;

  LockThreads(boolean isContended) {
    this.isContended = isContended;
  }

  /** Starts a thread that takes one lock again and again. */
  void start(String name, LockClient client) {
    loops.add(
        executor.submit(
            () -> {
              Mutex mutex = client.mutex(name);
              mutex.runLocked(() -> hold(name));
              active.incrementAndGet();
              while (!isStopped) {
                mutex.runLocked(() -> hold(name));
              }
              return null;
            }));
  }

  private void hold(String name) {
    if (!held.add(name)) {
      throw new BenchException("two threads held " + name + " at the same time");
    }
    if (count.incrementAndGet() % LINGER_EVERY == 0 && isContended) {
      LockSupport.parkNanos(LINGER_NANOS);
    }
    held.remove(name);
  }

  /** Waits until every thread has held its lock, or a thread has failed. */
  void awaitActive() {
    Conditions.await(
        "every thread has held its lock",
        WAIT_MAX,
        () -> active.get() == loops.size() || hasFailed());
  }

  boolean hasFailed() {
    return loops.stream().anyMatch(Future::isDone);
  }

  /** Returns how many locks have been acquired so far. */
  long count() {
    return count.get();
  }

  /** Stops the threads, and throws if a thread has failed. */
  @Override
  public void close() {
    isStopped = true;
    try {
      for (Future<?> loop : loops) {
        loop.get(WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
      }
    } catch (ExecutionException e) {
      throw new BenchException("a locking thread failed: " + e.getCause(), e);
    } catch (TimeoutException e) {
      throw new BenchException("a locking thread did not stop", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BenchException("interrupted", e);
    } finally {
      executor.shutdownNow();
    }
  }
}
