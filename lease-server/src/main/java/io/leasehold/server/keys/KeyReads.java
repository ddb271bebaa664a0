package io.leasehold.server.keys;

import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.call.EtcdError;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs reads of keys on three small thread pools: for single keys, for permission checks, and for
 * everything else. Large range reads therefore delay neither small reads nor renewals.
 *
 * <p>Owns its threads. Any thread may call.
 */
public final class KeyReads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KeyReads.class);

  /** Reads that wait for a thread; more are refused. */
  private static final int QUEUE_MAX = 16_384;

  /**
   * Large-read threads per single-key thread. Large reads share the CPUs fairly, and a read of a
   * few keys in a wide range, as by lock waiters, rarely finds all threads busy.
   */
  private static final int LARGE_FACTOR = 4;

  private static final int THREADS_MIN = 2;

  private final Supplier<KeyReadTransaction> keys;
  private final ExecutorService small;
  private final ThreadPoolExecutor large;
  private final ExecutorService checks;

  /**
   * @param keys opens a view of the keys as of now
   * @param named returns the factory for the threads with a name
   */
  public KeyReads(
      Supplier<KeyReadTransaction> keys,
      int processors,
      MemoryPlan plan,
      Function<String, ThreadFactory> named) {
    this.keys = keys;
    int threads = Math.max(THREADS_MIN, processors);
    int threadsMax = plan.readThreads();
    this.small = pool(Math.min(threads, threadsMax), named.apply("key-reads"));
    this.large = pool(Math.min(threads * LARGE_FACTOR, threadsMax), named.apply("key-scans"));
    this.checks = pool(threads * LARGE_FACTOR, named.apply("key-checks"));
  }

  private static ThreadPoolExecutor pool(int threads, ThreadFactory factory) {
    return new ThreadPoolExecutor(
        threads, threads, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QUEUE_MAX), factory);
  }

  /**
   * Runs a read on its own view, and retries once if the view is invalidated.
   *
   * @param isSmall whether it reads at most a few keys
   * @param failed called if it cannot run or complete
   */
  public void read(boolean isSmall, Consumer<KeyReadTransaction> read, Consumer<EtcdError> failed) {
    readOn(isSmall ? small : large, read, failed);
  }

  /** As {@link #read}, for a permission check, which looks at keys but not at their values. */
  public void check(Consumer<KeyReadTransaction> check, Consumer<EtcdError> failed) {
    readOn(checks, check, failed);
  }

  /** Returns how many large reads can run at once. */
  public int largeReadsMax() {
    return large.getMaximumPoolSize();
  }

  private void readOn(
      ExecutorService pool, Consumer<KeyReadTransaction> read, Consumer<EtcdError> failed) {
    try {
      pool.execute(() -> run(read, failed));
    } catch (RejectedExecutionException e) {
      failed.accept(pool.isShutdown() ? EtcdError.STOPPED : EtcdError.TOO_MANY_REQUESTS);
    }
  }

  /** Runs a slow task that needs no view; on the calling thread if the pool is full. */
  public void execute(Runnable task) {
    try {
      large.execute(task);
    } catch (RejectedExecutionException e) {
      task.run();
    }
  }

  private void run(Consumer<KeyReadTransaction> read, Consumer<EtcdError> failed) {
    try {
      readMaybeAnew(read, failed);
    } catch (RuntimeException e) {
      // The caller must not wait forever.
      LOG.error("a read failed", e);
      failed.accept(EtcdError.FAILED);
    }
  }

  private void readMaybeAnew(Consumer<KeyReadTransaction> read, Consumer<EtcdError> failed) {
    try {
      readOnce(read);
    } catch (StateStoreException ended) {
      // A snapshot from the leader replaced the state during the read: read the new state.
      LOG.debug("retrying key read", ended);
      try {
        readOnce(read);
      } catch (StateStoreException e) {
        LOG.error("keys could not be read", e);
        failed.accept(EtcdError.STOPPED);
      }
    }
  }

  private void readOnce(Consumer<KeyReadTransaction> read) {
    try (KeyReadTransaction view = keys.get()) {
      read.accept(view);
    }
  }

  @Override
  public void close() {
    small.shutdownNow();
    large.shutdownNow();
    checks.shutdownNow();
  }
}
