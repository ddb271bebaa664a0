package io.leasehold.server.watch;

import static io.leasehold.server.fake.KeyCalls.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.etcdserverpb.CompactionRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.WatchClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests watches through a member that has not yet applied changes that clients of other members
 * have seen.
 */
final class LaggingMemberTest {
  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2");

  @BeforeEach
  void start() throws Exception {
    cluster.replica("n2").holdApply(true);
  }

  @Test
  void aWatchAtARevisionThatWasCompactedIsCancelled() throws Exception {
    long first = cluster.put("n1", "a", "a");
    long last = cluster.put("n1", "a", "a");
    cluster.keys("n1").compact(CompactionRequest.newBuilder().setRevision(last).build());
    WatchClient watch = WatchClient.open(cluster.channel("n2"));
    watch.create(WatchClient.key("a", first));
    // Stands behind the other, and needs nothing of the past.
    watch.create(WatchClient.key("b", 0).setWatchId(7));
    cluster.replica("n2").holdApply(false);
    assertThat(watch.next().getCreated()).isTrue();
    WatchResponse second = watch.next();
    WatchResponse third = watch.next();
    boolean isCancelledFirst = second.getCanceled();
    assertThat((isCancelledFirst ? second : third).getCompactRevision()).isEqualTo(last);
    assertThat((isCancelledFirst ? third : second).getWatchId()).isEqualTo(7);
  }

  @Test
  void watchOfAPastRevisionIsServedLocallyWithoutALeader() throws Exception {
    long first = cluster.put("n1", "a", "a");
    cluster.replica("n2").holdApply(false);
    cluster.keys("n2").put(putRequest("b").build());
    cluster.elect(null);
    WatchClient watch = WatchClient.open(cluster.channel("n2"));
    assertThat(watch.created(WatchClient.key("a", first)).getCreated()).isTrue();
    assertThat(watch.next().getEvents(0).getKv().getModRevision()).isEqualTo(first);
  }
}
