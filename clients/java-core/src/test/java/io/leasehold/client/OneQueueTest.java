package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.internal.protocol.WaitQueue.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a name is one lock, whatever its kind, and that no other key takes part in it. */
@Timeout(60)
@ParameterizedClass
@EnumSource(Way.class)
final class OneQueueTest {
  private static final Duration TTL = Duration.ofMinutes(1);
  private static final List<Mode> MODES =
      List.of(Mode.EXCLUSIVE, Mode.READ, Mode.WRITE, Mode.PERMIT);

  @AutoClose private final SimulatedCluster cluster;

  OneQueueTest(Way way) {
    cluster = new SimulatedCluster(way);
  }

  static Stream<Arguments> differentKinds() {
    return MODES.stream()
        .flatMap(
            first ->
                MODES.stream()
                    .filter(second -> second != first)
                    .map(second -> Arguments.of(first, second)));
  }

  private Optional<Hold> take(Mode mode, Duration wait) throws InterruptedException {
    if (mode == Mode.EXCLUSIVE) {
      return LeasedLocks.take(cluster.context, "x", wait, TTL);
    }
    Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
    return Hold.within(session, WaitQueue.of("x", mode, mode == Mode.PERMIT ? 3 : 1), wait);
  }

  @ParameterizedTest
  @MethodSource("differentKinds")
  void kindsOfLockWaitForEachOther(Mode first, Mode second) throws Exception {
    Hold holder = take(first, Duration.ZERO).orElseThrow();
    assertThat(take(second, Duration.ZERO)).isEmpty();
    var waiter = BackgroundCall.start(() -> take(second, TTL));
    cluster.awaitThat("it waits", () -> cluster.hasWaiterBehind(holder.key()));
    assertThat(LockHolders.find(cluster.context.keys(), "x").orElseThrow().key())
        .isEqualTo(holder.key());

    holder.close();

    assertThat(waiter.get().orElseThrow().confirmHeld()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("differentKinds")
  void workCannotWaitForItsOwnNameUnderAnotherKind(Mode outer, Mode inner) throws Exception {
    Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
    try (Hold hold = take(outer, Duration.ZERO).orElseThrow()) {
      assertThatIllegalStateException()
          .isThrownBy(
              () ->
                  hold.runWhileHeld(
                      own ->
                          Hold.await(
                              session, WaitQueue.of("x", inner, inner == Mode.PERMIT ? 3 : 1))))
          .withMessageContaining("would wait for itself");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"EXCLUSIVE", "READ", "WRITE", "PERMIT"})
  void theUsersOwnKeysNeitherHoldALockNorAreBroken(Mode mode) throws Exception {
    long lease = cluster.member.grant(600);
    List<String> keys = List.of("x/status", "x/7", "x/write/status", "x/blue");
    cluster.member.put(keys.get(0), "done");
    keys.stream().skip(1).forEach(key -> cluster.member.put(key, "host-1", lease));
    try (LeaderView view = LeaderView.start(cluster.context.observableKeys(), "x", any -> {})) {
      assertThat(view.leader()).isEmpty();
    }
    assertThat(LockHolders.find(cluster.context.keys(), "x")).isEmpty();
    assertThat(LockHolders.breakLock(cluster.context.keys(), "x")).isFalse();

    assertThat(take(mode, Duration.ZERO).orElseThrow().confirmHeld()).isTrue();

    assertThat(LockHolders.breakLock(cluster.context.keys(), "x")).isTrue();
    assertThat(cluster.queue("x/")).extracting(one -> one.key().text()).isEqualTo(keys);
  }

  @Test
  void aKeyThatCloseNotBeforeHasMovedKeepsEveryKindOut() throws Exception {
    Bytes key = Bytes.of("x/694d8e2f1a3b5c07");
    cluster.member.put(key.text(), "", cluster.member.grant(600));
    cluster.member.put(key.text(), "", cluster.member.grant(600));

    for (Mode mode : MODES) {
      assertThat(take(mode, Duration.ZERO)).as("%s", mode).isEmpty();
    }
    assertThat(LockHolders.breakLock(cluster.context.keys(), "x")).isTrue();
  }

  @Test
  void aKeyInDoubtBlocksTheLockAndIsNotBroken() throws Exception {
    long lease = cluster.member.grant(600);
    cluster.member.put("x/7", "", lease);
    cluster.member.put("x/7", "", lease);

    assertThat(take(Mode.EXCLUSIVE, Duration.ZERO)).isEmpty();
    assertThatIllegalStateException()
        .isThrownBy(() -> LockHolders.breakLock(cluster.context.keys(), "x"))
        .withMessageContaining("x/7");
    assertThat(cluster.entry("x/7")).isPresent();
  }
}
