package io.leasehold.raft.jraft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.google.common.reflect.Reflection;
import io.leasehold.raft.jraft.FakeNode;
import org.junit.jupiter.api.Test;

class SnapshotTriggerTest {
  private static final long ENTRIES = 10;
  private static final long BYTES = 16 << 20;

  private final FakeNode fake = new FakeNode();
  private Node node = fake.node();
  private long seconds;
  private long roomBytes = Long.MAX_VALUE;
  private final SnapshotTrigger trigger =
      new SnapshotTrigger(() -> seconds * 1_000_000_000, () -> {});

  /** Returns how many snapshots have been started. */
  private int check(long entries, long bytes, long obsoleteBytes) {
    trigger.check(
        node,
        new LogLimits(ENTRIES, 256 << 20, roomBytes),
        () -> new SnapshotTrigger.Changes(entries, bytes, obsoleteBytes));
    return fake.asked.size();
  }

  @Test
  void snapshotIsTakenAfterTheConfiguredEntryCount() {
    assertThat(check(ENTRIES - 1, 0, 0)).isZero();
    assertThat(check(ENTRIES, 0, 0)).isOne();
  }

  @Test
  void snapshotIsTakenAfterASixteenthOfTheQuota() {
    assertThat(check(1, BYTES - 1, 0)).isZero();
    assertThat(check(1, BYTES, 0)).isOne();
  }

  @Test
  void snapshotIsTakenSoonerAsTheDiskFills() {
    assertThat(check(1, BYTES / 2, 0)).isZero();
    roomBytes = 128 << 20;
    assertThat(check(1, BYTES / 2, 0)).isOne();
  }

  @Test
  void snapshotIsTakenAfterTenMinutesIfAnythingWasApplied() {
    seconds = 599;
    assertThat(check(1, 0, 0)).isZero();
    seconds = 600;
    assertThat(check(0, 0, 0)).isZero();
    assertThat(check(1, 0, 0)).isOne();
  }

  @Test
  void snapshotThatKeepsObsoleteTablesIsReplacedAfterTheNextEntry() {
    assertThat(check(0, 0, BYTES)).isZero();
    assertThat(trigger.awaitsEntry()).isTrue();
    assertThat(check(1, 0, BYTES)).isOne();
    assertThat(trigger.awaitsEntry()).isFalse();
  }

  @Test
  void nextSnapshotWaitsUntilThePreviousOneEnds() {
    assertThat(check(ENTRIES, 0, 0)).isOne();
    assertThat(check(3 * ENTRIES, 0, 0)).isOne();
    fake.done.remove().run(Status.OK());
    assertThat(check(2 * ENTRIES, 0, 0)).isEqualTo(2);
  }

  @Test
  void failedSnapshotIsRetriedAfterASecond() {
    assertThat(check(ENTRIES, 0, 0)).isOne();
    fake.done.remove().run(new Status(1, "a test says so"));
    assertThat(check(ENTRIES, 0, 0)).isOne();
    seconds++;
    assertThat(check(ENTRIES, 0, 0)).isEqualTo(2);
  }

  @Test
  void snapshotIsRetriedAfterOneFailedToStart() {
    node =
        Reflection.newProxy(
            Node.class,
            (proxy, method, arguments) -> {
              throw new IllegalStateException("a test says so");
            });
    assertThat(check(ENTRIES, 0, 0)).isZero();
    node = fake.node();
    seconds++;
    assertThat(check(ENTRIES, 0, 0)).isOne();
  }
}
