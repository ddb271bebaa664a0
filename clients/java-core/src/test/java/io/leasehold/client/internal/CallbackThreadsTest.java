package io.leasehold.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class CallbackThreadsTest {
  private static final long SECONDS_MAX = 20;

  @Test
  void unboundedPoolRunsMoreBlockedCallbacksThanTheThreadLimit() throws Exception {
    int count = CallbackThreads.THREADS_MAX + 1;
    CompletableFuture<Boolean> last = new CompletableFuture<>();
    CountDownLatch ended = new CountDownLatch(count);
    try (CallbackThreads threads = CallbackThreads.unbounded("test", Thread::new)) {
      for (int i = 0; i < count; i++) {
        threads.execute(
            () -> {
              boolean unused = last.join();
              ended.countDown();
            });
      }
      threads.execute(() -> last.complete(true));
      assertThat(ended.await(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void aThreadThatCannotStartFailsNoCallerAndLosesNoCallback() throws Exception {
    AtomicBoolean isOut = new AtomicBoolean(true);
    CountDownLatch ended = new CountDownLatch(2);
    try (CallbackThreads threads =
        new CallbackThreads(
            "test",
            1,
            task -> {
              if (isOut.get()) {
                throw new OutOfMemoryError("unable to create native thread");
              }
              return new Thread(task);
            })) {
      threads.execute(ended::countDown);
      isOut.set(false);
      threads.execute(ended::countDown);
      assertThat(ended.await(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
    }
  }
}
