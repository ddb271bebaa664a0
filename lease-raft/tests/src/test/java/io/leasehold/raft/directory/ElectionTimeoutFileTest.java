package io.leasehold.raft.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which election timeout a member assumes after a restart. */
final class ElectionTimeoutFileTest {
  @TempDir Path root;

  private final AtomicLong nanos = new AtomicLong();

  private ElectionTimeoutFile start(int ownMillis) {
    ElectionTimeoutFile file = new ElectionTimeoutFile(root, ownMillis, nanos::get);
    file.update(0);
    return file;
  }

  private long millisAfterRestart(int ownMillis) {
    return Duration.ofNanos(start(ownMillis).startNanos()).toMillis();
  }

  @Test
  void aLoweredTimeoutCountsOnlyOnceTheFormerOneHasPassed() {
    assertThat(millisAfterRestart(5000)).isEqualTo(5000);
    assertThat(millisAfterRestart(1000)).isEqualTo(5000);
    assertThat(millisAfterRestart(1000)).isEqualTo(5000);

    ElectionTimeoutFile file = start(1000);
    nanos.addAndGet(Duration.ofSeconds(5).toNanos());
    file.update(1000);
    assertThat(millisAfterRestart(1000)).isEqualTo(1000);
  }

  @Test
  void aLeadersLongerTimeoutCountsToo() {
    ElectionTimeoutFile file = start(1000);
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    file.update(5000);
    assertThat(millisAfterRestart(1000)).isEqualTo(5000);
  }
}
