package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.sim.Request.Kind;
import java.io.IOException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests calls that would lose a write, a lock or a renewal without a word. */
@Timeout(60)
final class SilentLossesTest {
  private static final Duration TTL = Duration.ofSeconds(9);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();

  private Session session() {
    return Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
  }

  private Hold take(String name) throws InterruptedException {
    return LeasedLocks.take(cluster.context, name, Duration.ZERO, TTL).orElseThrow();
  }

  /** Stands for a channel whose disk hangs: an interrupt closes it, and waits for its I/O. */
  private static final class HangingChannel extends AbstractInterruptibleChannel {
    final CompletableFuture<Void> isEntered = new CompletableFuture<>();
    final CompletableFuture<Void> isClosing = new CompletableFuture<>();
    final CompletableFuture<Void> disk = new CompletableFuture<>();

    void force() throws IOException {
      begin();
      isEntered.complete(null);
      disk.join();
      end(true);
    }

    @Override
    protected void implCloseChannel() {
      isClosing.complete(null);
      disk.join();
    }
  }

  @Test
  void anInterruptThatHangsDelaysNoRenewal() throws Exception {
    Hold other = take("other");
    Hold hung = take("hung");
    HangingChannel channel = new HangingChannel();
    var job =
        BackgroundCall.start(
            () ->
                hung.runWhileHeld(
                    hold -> {
                      channel.force();
                      return true;
                    }));
    channel.isEntered.join();
    try {
      hung.atMost(Duration.ofSeconds(1));
      cluster.pass(TTL.multipliedBy(2));
      channel.isClosing.join();
      cluster.pass(TTL.multipliedBy(2));
      assertThat(other.confirmHeld()).isTrue();
    } finally {
      channel.disk.complete(null);
    }
    assertThatThrownBy(job::get).hasStackTraceContaining("LeaseLostException");
  }

  @Test
  void aNestedReadLockFailsOnlyIfItWouldWait() throws Exception {
    DistributedReadWriteLock lock = session().readWriteLock("a");
    try (Hold outer = lock.read()) {
      lock.read().close();
      var writer = BackgroundCall.start(() -> session().readWriteLock("a").write());
      cluster.awaitThat("the writer waits", () -> cluster.queue("a/write/").size() == 1);
      assertThatThrownBy(lock::read)
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("wait for itself");
      assertThat(lock.tryRead(Duration.ZERO)).isEmpty();
      assertThat(outer.release()).isTrue();
      writer.get().close();
    }
  }

  @Test
  void aPutOnAKeptKeyIsRefusedUntilItIsClosed() throws Exception {
    Bytes key = Bytes.of("workers/7");
    KeyValue keys = cluster.context.keys();
    Hold hold = take("a");
    try (Registration kept = Registration.start(cluster.context, key, Bytes.of("old"), TTL)) {
      assertThatThrownBy(() -> keys.put(key, key)).hasMessageContaining("Registration.update");
      assertThatThrownBy(() -> hold.put(key, key)).hasMessageContaining("Registration.update");
      assertThatThrownBy(() -> keys.commit(Txn.when().then(new Operation.Put(key, key, 0))))
          .hasMessageContaining("Registration.update");
      assertThat(kept.isRegistered()).isTrue();
    }
    assertThat(keys.put(key, key)).isPositive();
  }

  @Test
  void oneHoldOfSeveralWritesNothingOnceAnotherIsGone() {
    MultiLockCall call =
        new MultiLockCall(name -> cluster.context, List.of("a", "b"), LockOptions.defaults());
    assertThatThrownBy(
            () ->
                call.run(
                    holds -> {
                      cluster.before(
                          Kind.COMMIT, () -> cluster.member.delete(holds.get("b").key().text()));
                      holds.get("a").put("balance", "1");
                      return true;
                    }))
        .isInstanceOf(LeaseLostException.class);
    assertThat(cluster.entry("balance")).isEmpty();
  }

  @Test
  void closingALostHoldFailsOnce() throws Exception {
    Hold hold = take("a");
    cluster.member.delete(hold.key().text());
    assertThatThrownBy(hold::close).isInstanceOf(LeaseLostException.class);
    hold.close();
  }

  @Test
  void releasesAndClosesAreNoLosses() throws Exception {
    take("a").close();
    session().close();
    cluster.settle();
    assertThat(cluster.client.statistics().leasesLost().values()).allMatch(count -> count == 0);
    Session lost = session();
    cluster.pause(TTL.multipliedBy(2));
    cluster.passUntil("the lease is lost", () -> lost.lossReason().isPresent());
    assertThat(
            cluster.client.statistics().leasesLost().values().stream()
                .mapToLong(count -> count)
                .sum())
        .isOne();
  }
}
