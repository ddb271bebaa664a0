package io.leasehold.bench.clients;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.harness.Conditions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
final class LockThreadsTest {
  /** Grants every lock at once. */
  private static final class BrokenClient implements LockClient {
    @Override
    public Mutex mutex(String name) {
      return Runnable::run;
    }

    @Override
    public long queueLength(String name) {
      return 0;
    }

    @Override
    public void close() {}
  }

  @Test
  void failsIfTwoThreadsHoldOneLock() {
    LockThreads threads = new LockThreads(true);
    threads.start("job", new BrokenClient());
    threads.start("job", new BrokenClient());
    Conditions.until(Duration.ofSeconds(20), threads::hasFailed);

    assertThatThrownBy(threads::close).hasMessageContaining("two threads held job");
  }
}
