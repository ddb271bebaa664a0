package io.leasehold.server.route;

import static io.leasehold.server.fake.KeyCalls.rangeRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.api.v1.EventsRequest;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.server.fake.FakeReplica;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.WatchClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a follower catches up for its first reader, and reports readers to its leader. */
final class LocalReadersTest {
  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2");
  private final FakeReplica follower = cluster.replica("n2");

  @BeforeEach
  void catchUp() {
    assertThat(cluster.keys("n2").range(rangeRequest("a").build()).getCount()).isZero();
    await().until(() -> !follower.hasWaiters());
  }

  @Test
  void serializableReaderCountsAsAWaiterAndIsServedWithoutCatchingUp() {
    follower.holdApply(true);
    cluster.put("n1", "a", "1");

    assertThat(cluster.keys("n2").range(rangeRequest("a").setSerializable(true).build()).getCount())
        .isZero();
    assertThat(follower.hasWaiters()).isTrue();
  }

  @Test
  void watcherCountsAsAWaiter() {
    WatchClient.open(cluster.channel("n2")).created(WatchClient.key("a", 0));

    assertThat(follower.hasWaiters()).isTrue();
  }

  @Test
  void readerOfPastEventsCountsAsAWaiter() {
    InsightGrpc.newBlockingStub(cluster.channel("n2"))
        .events(EventsRequest.newBuilder().setUntilNow(true).build())
        .forEachRemaining(response -> {});

    assertThat(follower.hasWaiters()).isTrue();
  }

  @Test
  void subscriberOfEventsCountsAsAWaiterForLongerThanAReader() {
    AtomicLong skippedNanos = new AtomicLong();
    try (TestCluster timed =
        TestCluster.startAt(() -> System.nanoTime() + skippedNanos.get(), "n1", "n2")) {
      InsightGrpc.newBlockingStub(timed.channel("n2"))
          .events(EventsRequest.newBuilder().setProgressNotify(true).build())
          .next();
      skippedNanos.set(LocalReaders.RECENT_NANOS);

      assertThat(timed.replica("n2").hasWaiters()).isTrue();
    }
  }

  @Test
  void writerCountsAsAWaiterUntilItIsAnswered() {
    follower.holdApply(true);
    CompletableFuture<Long> put = CompletableFuture.supplyAsync(() -> cluster.put("n2", "a", "1"));
    await().until(follower::hasWaiters);

    follower.holdApply(false);
    await().until(put::isDone);
    assertThat(follower.hasWaiters()).isFalse();
  }

  @Test
  void readersWaitForTheLeaderOnlyAfterAMinuteWithoutAny() {
    // Its threads never start, so that no reader times out.
    var stoppedTimer = new ScheduledThreadPoolExecutor(1, task -> null);
    AtomicLong nanos = new AtomicLong();
    AtomicInteger reads = new AtomicInteger();
    LocalReaders readers = new LocalReaders(follower, nanos::get, stoppedTimer);

    for (int round = 0; round < 2; round++) {
      reads.set(0);
      follower.holdApply(true);
      cluster.put("n1", "a", "1");
      readers.whenCurrent(reads::incrementAndGet);
      readers.whenCurrent(reads::incrementAndGet);
      assertThat(reads).hasValue(0);
      follower.holdApply(false);
      await().until(() -> reads.get() == 2);

      readers.whenCurrent(reads::incrementAndGet);
      assertThat(reads).hasValue(3);
      nanos.addAndGet(LocalReaders.RECENT_NANOS);
      assertThat(readers.hasRecentReader()).isFalse();
    }
  }
}
