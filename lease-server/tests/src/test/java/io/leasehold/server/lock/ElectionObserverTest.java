package io.leasehold.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ElectionObserverTest {
  private final FakeKeys keys = new FakeKeys();
  private final List<String> actOn = new ArrayList<>();
  private final ElectionObserver observation =
      new ElectionObserver(
          keys,
          ByteArray.utf8("post"),
          new ElectionObserver.Listener() {
            @Override
            public void leads(VersionedKeyValue first, long revision) {
              actOn.add(first.key() + "=" + first.value());
            }

            @Override
            public void failed(Throwable cause) {
              actOn.add("failed: " + cause);
            }
          });

  @BeforeEach
  void lease() {
    keys.lease(1);
    keys.lease(2);
  }

  @Test
  void observerReceivesEachLeaderAndEachProclaimedValue() {
    keys.put("post/1", "a", 1);
    observation.begin();
    keys.run();
    keys.put("post/2", "b", 2);
    keys.put("post/1", "a2", 1);
    keys.run();
    keys.end(1);
    keys.run();
    assertThat(actOn).containsExactly("post/1=a", "post/1=a2", "post/2=b");
  }

  @Test
  void startsWithoutALeader() {
    observation.begin();
    keys.run();
    assertThat(actOn).isEmpty();
    keys.put("post/2", "b", 2);
    keys.run();
    assertThat(actOn).containsExactly("post/2=b");
  }

  @Test
  void anotherElectionIsNotObserved() {
    observation.begin();
    keys.put("posts/1", "a", 1);
    keys.put("pos/1", "a", 1);
    keys.run();
    assertThat(actOn).isEmpty();
  }

  @Test
  void compactionSkipsToThePresent() {
    keys.put("post/1", "a", 1);
    observation.begin();
    keys.runOne();
    keys.put("post/1", "a2", 1);
    keys.put("post/1", "a3", 1);
    keys.compact();
    keys.run();
    assertThat(actOn).containsExactly("post/1=a", "post/1=a3");
    assertThat(keys.watches()).isEqualTo(1);
  }

  @Test
  void watchThatIsRefusedFailsOnceAndLeavesNothingOpen() {
    keys.refuseWatches(Status.RESOURCE_EXHAUSTED.withDescription("too many"));
    observation.begin();
    keys.run();
    assertThat(actOn).hasSize(1).first().asString().contains("RESOURCE_EXHAUSTED: too many");
    assertThat(keys.watches()).isZero();
  }

  @Test
  void closedObserverReceivesNothing() {
    observation.begin();
    keys.run();
    observation.close();
    keys.put("post/1", "a", 1);
    keys.run();
    assertThat(actOn).isEmpty();
    assertThat(keys.watches()).isZero();
  }

  @Test
  void largeValueOfAWaiterIsReadAtTheRevisionOfItsTurn() {
    String large = "b".repeat(10_000);
    keys.put("post/1", "a", 1);
    keys.put("post/2", large, 2);
    observation.begin();
    keys.run();
    keys.end(1);
    keys.put("post/2", "b2", 2);
    keys.run();
    assertThat(actOn).containsExactly("post/1=a", "post/2=" + ByteArray.utf8(large), "post/2=b2");
    assertThat(keys.watches()).isOne();
  }
}
