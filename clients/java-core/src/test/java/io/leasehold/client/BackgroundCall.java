package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs a blocking call on its own thread. */
final class BackgroundCall<T> {
  private static final long SECONDS_MAX = 20;

  private final CompletableFuture<T> result = new CompletableFuture<>();
  private final Thread thread;
  private volatile boolean wasInterrupted;

  private BackgroundCall(Callable<T> what) {
    thread =
        new Thread(
            () -> {
              try {
                T value = what.call();
                wasInterrupted = Thread.currentThread().isInterrupted();
                boolean unused = result.complete(value);
              } catch (Exception | AssertionError e) {
                wasInterrupted = Thread.currentThread().isInterrupted();
                boolean unused = result.completeExceptionally(e);
              }
            });
    thread.setDaemon(true);
  }

  static <T> BackgroundCall<T> start(Callable<T> what) {
    BackgroundCall<T> call = new BackgroundCall<>(what);
    call.thread.start();
    return call;
  }

  static BackgroundCall<Boolean> run(Action what) {
    return start(
        () -> {
          what.run();
          return true;
        });
  }

  /** Counts a latch down, and then blocks until the thread is interrupted. */
  static boolean beginAndBlock(CountDownLatch begun) throws InterruptedException {
    begun.countDown();
    new CountDownLatch(1).await();
    return true;
  }

  /** What may throw. */
  @FunctionalInterface
  interface Action {
    void run() throws Exception;
  }

  /** Waits for a latch in real time; false if it is not in time, or the thread is interrupted. */
  static boolean await(CountDownLatch latch, Duration most) {
    try {
      return latch.await(most.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  void interrupt() {
    thread.interrupt();
  }

  boolean isDone() {
    return result.isDone();
  }

  /** Whether the thread was marked as interrupted at the end. */
  boolean wasInterrupted() {
    return wasInterrupted;
  }

  T get() throws InterruptedException, TimeoutException {
    try {
      return result.get(SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new AssertionError("it failed", e.getCause());
    }
  }

  <X extends Throwable> X failure(Class<X> type) throws InterruptedException, TimeoutException {
    try {
      T value = result.get(SECONDS_MAX, TimeUnit.SECONDS);
      throw new AssertionError("it did not fail, but came to " + value);
    } catch (ExecutionException e) {
      assertThat(e.getCause()).isInstanceOf(type);
      return type.cast(e.getCause());
    }
  }
}
