package io.leasehold.server.history;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.config.HistoryRetention;
import io.leasehold.server.fake.RoutedReplicas;
import io.leasehold.server.quota.SpaceQuota;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests which history is compacted and when, with a test-controlled clock. */
final class AutoCompactorTest {
  private static final HistoryRetention TEN_SECONDS = new HistoryRetention(10_000, 0, 10_000);

  @AutoClose private final RoutedReplicas members = new RoutedReplicas("n1", "n2");
  private final AtomicLong nanos = new AtomicLong();

  private AutoCompactor compactor(String name, HistoryRetention retention) {
    SpaceQuota quota = members.quota(name, 1, Long.MAX_VALUE, true);
    return new AutoCompactor(
        name,
        retention,
        members.replica(name),
        members.router(name),
        quota,
        new HistoryGrowth(),
        nanos::get,
        Runnable::run);
  }

  private void passSeconds(long seconds) {
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
  }

  /** Checks until that has led to a compaction, which must be at this revision. */
  private void awaitCompaction(AutoCompactor compactor, long revision) {
    long before = members.compactedRevision("n1");
    await()
        .until(
            () -> {
              compactor.check();
              return members.compactedRevision("n1") > before;
            });
    assertThat(members.compactedRevision("n1")).isEqualTo(revision);
  }

  @Test
  void historyWithinTheRetentionIsKept() {
    AutoCompactor compactor = compactor("n1", TEN_SECONDS);
    long old = members.put("n1", "a", 1);
    compactor.check();
    passSeconds(5);
    long young = members.put("n1", "a", 1);
    compactor.check();
    passSeconds(4);
    compactor.check();
    passSeconds(1);
    awaitCompaction(compactor, old);

    passSeconds(9);
    compactor.check();
    passSeconds(1);
    awaitCompaction(compactor, young);
  }

  @Test
  void configuredNumberOfRevisionsIsKept() {
    AutoCompactor compactor = compactor("n1", new HistoryRetention(0, 3, 5000));
    long newest = 0;
    for (int i = 0; i < 10; i++) {
      newest = members.put("n1", "a", 1);
    }
    compactor.check();
    passSeconds(5);
    awaitCompaction(compactor, newest - 3);
  }

  @Test
  void minimumRevisionsAreKeptBeyondTheTimeRetention() {
    AutoCompactor compactor = compactor("n1", new HistoryRetention(1000, 3, 1000));
    long newest = 0;
    for (int i = 0; i < 10; i++) {
      newest = members.put("n1", "a", 1);
    }
    compactor.check();
    passSeconds(3600);
    awaitCompaction(compactor, newest - 3);
  }

  @Test
  void newLeaderCompactsFromRevisionsItSampledAsFollower() {
    AutoCompactor compactor = compactor("n2", TEN_SECONDS);
    long old = members.put("n2", "a", 1);
    compactor.check();
    passSeconds(10);
    long none = members.compactedRevision("n2");
    compactor.check();
    // Had the follower asked for a compaction, it would stand before this put in the log.
    assertThat(members.put("n2", "a", 1)).isGreaterThan(old);
    assertThat(members.compactedRevision("n2")).isEqualTo(none);

    members.elect("n2");
    awaitCompaction(compactor, old);
  }

  @Test
  void disabledCompactorNeverChecks() {
    ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1);
    try {
      compactor("n1", HistoryRetention.OFF).start(executor);
      assertThat(executor.getTaskCount()).isZero();
      compactor("n1", TEN_SECONDS).start(executor);
      assertThat(executor.getTaskCount()).isPositive();
    } finally {
      executor.shutdownNow();
    }
  }
}
