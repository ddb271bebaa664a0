package io.leasehold.raft.jraft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.google.common.reflect.Reflection;
import io.leasehold.raft.jraft.FakeNode;
import org.junit.jupiter.api.Test;

class SnapshotTriggerTest {
  private static final long ENTRIES = 10;

  private final FakeNode fake = new FakeNode();
  private Node node = fake.node();
  private boolean isPostponed;
  private final SnapshotTrigger turns =
      new SnapshotTrigger(() -> node, () -> isPostponed, Runnable::run, ENTRIES, 100);

  @Test
  void snapshotIsTakenAfterTheConfiguredEntryCount() {
    turns.applied(109);
    assertThat(fake.asked).isEmpty();
    assertThat(turns.index()).isEqualTo(100);
    turns.applied(110);
    assertThat(fake.asked).containsExactly("snapshot");
    assertThat(turns.index()).isEqualTo(110);
  }

  @Test
  void snapshotIsPostponedWhileAFollowerCopiesOne() {
    isPostponed = true;
    turns.applied(150);
    assertThat(fake.asked).isEmpty();
    isPostponed = false;
    turns.applied(151);
    assertThat(fake.asked).containsExactly("snapshot");
  }

  @Test
  void nextSnapshotWaitsUntilThePreviousOneEnds() {
    turns.applied(110);
    turns.applied(130);
    assertThat(fake.asked).hasSize(1);
    fake.done.remove().run(new Status(1, "a test says so"));
    turns.applied(131);
    assertThat(fake.asked).hasSize(2);
    assertThat(turns.index()).isEqualTo(131);
  }

  @Test
  void snapshotIsPostponedUntilTheNodeHasStarted() {
    node = null;
    turns.applied(110);
    node = fake.node();
    turns.applied(120);
    assertThat(fake.asked).containsExactly("snapshot");
  }

  @Test
  void snapshotIsRetriedAfterOneFailedToStart() {
    node =
        Reflection.newProxy(
            Node.class,
            (proxy, method, arguments) -> {
              throw new IllegalStateException("a test says so");
            });
    turns.applied(110);
    node = fake.node();
    turns.applied(120);
    assertThat(fake.asked).containsExactly("snapshot");
  }
}
