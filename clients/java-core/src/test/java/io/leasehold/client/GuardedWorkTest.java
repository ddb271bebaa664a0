package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests work under a lock whose lease becomes at risk. */
@Timeout(60)
final class GuardedWorkTest {
  private static final Duration TTL = Duration.ofSeconds(6);

  /** Longer than two thirds of the TTL. */
  private static final Duration UNTIL_RISK = Duration.ofMillis(4100);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
  private final DistributedLock lock = session.lock("l");
  private final CountDownLatch begun = new CountDownLatch(1);
  private final CountDownLatch noticed = new CountDownLatch(1);

  /** Returns when the thread is interrupted. */
  private void workUntilInterrupted() {
    begun.countDown();
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      noticed.countDown();
    }
  }

  private void bringToRisk() throws InterruptedException {
    begun.await();
    cluster.fallSilent();
    cluster.pass(UNTIL_RISK);
  }

  @Test
  void workThatSwallowsItsInterruptFailsWithLeaseLost() throws Exception {
    BackgroundCall<String> working =
        BackgroundCall.start(
            () ->
                lock.runWhileHeld(
                    own -> {
                      workUntilInterrupted();
                      return "half";
                    }));
    bringToRisk();
    noticed.await();
    cluster.speak();
    assertThat(working.failure(LeaseLostException.class)).hasMessageContaining("at risk");
    assertThat(working.wasInterrupted()).isFalse();
  }

  static Stream<Exception> endsOfInterruptedWork() {
    return Stream.of(
        new InterruptedException("on purpose"),
        new ClosedByInterruptException(),
        new InterruptedIOException("on purpose"),
        new CallInterruptedException(new InterruptedException("on purpose")),
        new IllegalStateException(new InterruptedException("on purpose")));
  }

  @ParameterizedTest
  @MethodSource("endsOfInterruptedWork")
  void exceptionOfInterruptedWorkIsSuppressedUnderLeaseLost(Exception thrown) throws Exception {
    BackgroundCall<String> working =
        BackgroundCall.start(
            () ->
                lock.runWhileHeld(
                    own -> {
                      workUntilInterrupted();
                      throw thrown;
                    }));
    bringToRisk();
    noticed.await();
    cluster.speak();
    assertThat(working.failure(LeaseLostException.class).getSuppressed()).contains(thrown);
  }

  @Test
  void externalInterruptStaysSetOnTheThread() throws Exception {
    BackgroundCall<Boolean> working =
        BackgroundCall.run(
            () ->
                lock.runWhileHeld(
                    own -> {
                      workUntilInterrupted();
                      while (!Thread.currentThread().isInterrupted()) {
                        Thread.onSpinWait();
                      }
                      return true;
                    }));
    bringToRisk();
    noticed.await();
    cluster.pass(Duration.ofMillis(100));
    working.interrupt();
    cluster.speak();
    assertThat(working.failure(LeaseLostException.class)).isNotNull();
    assertThat(working.wasInterrupted()).isTrue();
  }

  @Test
  void workThatThrowsAfterAPauseFailsWithLeaseLost() {
    IllegalStateException thrown = new IllegalStateException("refused by the resource");
    assertThatThrownBy(
            () ->
                lock.runWhileHeld(
                    own -> {
                      cluster.pause(TTL.plusSeconds(1));
                      throw thrown;
                    }))
        .isInstanceOf(LeaseLostException.class)
        .hasSuppressedException(thrown);
  }

  @Test
  void leaseLossPreservesAnExternalInterrupt() throws Exception {
    BackgroundCall<Boolean> working =
        BackgroundCall.run(
            () ->
                lock.runWhileHeld(
                    own -> {
                      cluster.pause(TTL.plusSeconds(1));
                      throw new InterruptedException("by another");
                    }));
    assertThat(working.failure(LeaseLostException.class)).isNotNull();
    assertThat(working.wasInterrupted()).isTrue();
  }

  @Test
  void requireHeldStopsWorkOnceTheLeaseIsAtRisk() throws Exception {
    AtomicBoolean hasStepped = new AtomicBoolean();
    CountDownLatch checked = new CountDownLatch(1);
    BackgroundCall<Boolean> working =
        BackgroundCall.start(
            () ->
                lock.runWhileHeld(
                    hold -> {
                      assertThat(hold.requireHeld()).isEqualTo(hold.fencingToken());
                      workUntilInterrupted();
                      try {
                        assertThat(hold.isHeld()).isTrue();
                        hold.requireHeld();
                        return hasStepped.getAndSet(true);
                      } finally {
                        checked.countDown();
                      }
                    }));
    bringToRisk();
    // An answer to the waiting renewal ends the risk, and then this hold is usable again.
    checked.await();
    cluster.speak();
    assertThat(working.failure(LeaseLostException.class)).hasMessageContaining("at risk");
    assertThat(hasStepped).isFalse();
  }

  @Test
  void workDoesNotStartWhileTheLeaseIsAtRisk() throws Exception {
    Hold hold = session.semaphore("s", 1).acquire();
    AtomicBoolean hasBegun = new AtomicBoolean();
    cluster.fallSilent();
    cluster.pass(UNTIL_RISK);
    assertThat(hold.isHeld()).isTrue();
    assertThatThrownBy(() -> hold.runWhileHeld(own -> hasBegun.getAndSet(true)))
        .isInstanceOf(LeaseLostException.class);
    assertThat(hasBegun).isFalse();
    assertThat(Thread.currentThread().isInterrupted()).isFalse();
  }

  @Test
  void workThatIsDoneInTimeReturnsItsResult() throws Exception {
    assertThat(lock.<List<Long>>runWhileHeld(hold -> List.of(hold.requireHeld()))).hasSize(1);
    assertThat(lock.isHeld()).isFalse();
  }
}
