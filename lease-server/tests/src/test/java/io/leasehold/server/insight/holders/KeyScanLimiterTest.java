package io.leasehold.server.insight.holders;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.keys.KeyReads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyScanLimiterTest {
  @ParameterizedTest(name = "{0} MiB")
  @ValueSource(longs = {78, 96, 1024})
  void scansLeaveAThreadForRangeReads(long heapMebibytes) {
    CompletableFuture<Boolean> rangeRead = new CompletableFuture<>();
    try (KeyReads reads =
        new KeyReads(() -> null, 2, new MemoryPlan(heapMebibytes << 20), name -> Thread::new)) {
      KeyScanLimiter scans = new KeyScanLimiter(reads);
      for (int i = 0; i < 20; i++) {
        scans.read(view -> rangeRead.join(), answer -> {}, error -> {});
      }

      reads.read(false, view -> rangeRead.complete(true), error -> {});

      assertThat(rangeRead).succeedsWithin(Duration.ofSeconds(20));
    } finally {
      rangeRead.complete(false);
    }
  }
}
