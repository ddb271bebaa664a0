package io.leasehold.server.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.memory.MemoryPlan;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyReadsTest {
  @ParameterizedTest(name = "{0} processors, {1} MiB")
  @CsvSource({"1, 1024, 2, 8", "8, 1024, 8, 32", "64, 410, 12, 12", "2, 78, 2, 2", "64, 31, 2, 2"})
  void processorsAndHeapLimitTheThreads(
      int processors, long heapMebibytes, int forKeys, int forRanges) {
    AtomicInteger small = new AtomicInteger();
    AtomicInteger large = new AtomicInteger();
    try (KeyReads reads =
        new KeyReads(
            () -> null,
            processors,
            new MemoryPlan(heapMebibytes << 20),
            name -> counting(name.equals("key-reads") ? small : large))) {
      // Until a pool is complete, each task starts a thread.
      for (int i = 0; i < 300; i++) {
        reads.read(true, view -> {}, error -> {});
        reads.read(false, view -> {}, error -> {});
      }
    }
    assertThat(small).hasValue(forKeys);
    assertThat(large).hasValue(forRanges);
  }

  @Test
  void permissionChecksDoNotWaitForReads() {
    CompletableFuture<Boolean> checked = new CompletableFuture<>();
    try (KeyReads reads =
        new KeyReads(() -> null, 2, new MemoryPlan(78 << 20), name -> Thread::new)) {
      for (int i = 0; i < 20; i++) {
        reads.read(true, view -> checked.join(), error -> {});
        reads.read(false, view -> checked.join(), error -> {});
      }

      reads.check(view -> checked.complete(true), error -> {});

      assertThat(checked).succeedsWithin(Duration.ofSeconds(20));
    } finally {
      checked.complete(false);
    }
  }

  private static ThreadFactory counting(AtomicInteger threads) {
    return task -> {
      threads.incrementAndGet();
      return new Thread(task);
    };
  }
}
