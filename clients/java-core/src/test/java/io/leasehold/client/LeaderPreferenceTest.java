package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.sim.SimulatedCall;
import io.leasehold.client.sim.SimulatedNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the lock stream of a client moves to the leader, and when it returns. */
@Timeout(60)
final class LeaderPreferenceTest {
  private static final Duration TTL = Duration.ofMinutes(1);

  /** The member that the client begins with. */
  private static final long USUAL = 2;

  private static final int BUSY = 20;

  @AutoClose private SimulatedCluster cluster = new SimulatedCluster();
  private SimulatedNetwork network = cluster.network;
  private int locks;

  private CompletableFuture<Boolean> takeAndRelease() {
    return Acquisition.start(
            cluster.context,
            cluster.context.identity().lockSpec(WaitQueue.of("l" + locks++), 0),
            LeaseSource.own(cluster.context.leasing(), TTL),
            WaitTimeout.of(cluster.time, Duration.ZERO))
        .future()
        .thenCompose(held -> held.orElseThrow().releaseAsync(true));
  }

  private void takeLocks(int perSecond, int seconds) {
    List<CompletableFuture<Boolean>> all = new ArrayList<>();
    for (int second = 0; second < seconds; second++) {
      Stream.generate(this::takeAndRelease).limit(perSecond).forEach(all::add);
      cluster.pass(Duration.ofSeconds(1));
    }
    assertThat(all).allMatch(wasHeld -> wasHeld.getNow(false));
  }

  private SimulatedCall<?, ?> stream(String method) {
    assertThat(network.streams(method)).hasSize(1);
    return network.streams(method).get(0);
  }

  private void moveTo(long leader) {
    network.elect(leader);
    takeLocks(BUSY, 7);
    assertThat(stream("Exchange").memberId).isEqualTo(leader);
  }

  @Test
  void onlyTheLockStreamFollowsEachLeaderAndKeepsHoldersAndWaiters() throws Exception {
    Hold held = LeasedLocks.take(cluster.context, "kept", TTL, TTL).orElseThrow();
    var waiter = cluster.takeAsync("kept", TTL, TTL);
    cluster.settle();
    long position = cluster.queue("kept/").get(1).createRevision();
    network.latency = Duration.ofMillis(100);
    moveTo(3);
    moveTo(1);
    assertThat(stream("Renew").memberId).isEqualTo(USUAL);

    network.latency = Duration.ZERO;
    assertThat(held.release()).isTrue();
    assertThat(waiter.get().orElseThrow().fencingToken()).isEqualTo(position);
  }

  @Test
  void aQuietClientAndASingleBurstStay() {
    network.elect(3);
    takeLocks(9, 10);
    takeLocks(200, 1);
    takeLocks(1, 10);
    assertThat(network.statusCalls).hasValue(0);
    assertThat(stream("Exchange").memberId).isEqualTo(USUAL);
  }

  @Test
  void theOptionTurnsTheSearchOff() {
    cluster.close();
    cluster = new SimulatedCluster(SimulatedCluster.Way.SERVICE, false);
    network = cluster.network;
    network.elect(3);
    takeLocks(BUSY, 7);
    assertThat(network.statusCalls).hasValue(0);
  }

  @ParameterizedTest
  @ValueSource(longs = {USUAL, 4})
  void aClientAtTheLeaderOrWithoutItsEndpointSearchesOnce(long leader) {
    network.elect(leader);
    takeLocks(BUSY, 45);
    assertThat(network.statusCalls).hasValue(3);
    assertThat(network.lockStreams).hasValue(1);
  }

  @Test
  void aLeaderBehindASlowerLinkIsNotUsed() {
    network.beforeStatus =
        call -> call.stall(Duration.ofMillis(call.memberId == 3 ? 50 : 1).toNanos());
    network.elect(3);
    takeLocks(BUSY, 10);
    assertThat(network.lockStreams).hasValue(1);
    moveTo(1);
  }

  @Test
  void anEndpointThatFailsIsAskedOnceMore() {
    network.beforeStatus = call -> call.end(Status.UNAVAILABLE);
    network.elect(3);
    takeLocks(BUSY, 20);
    assertThat(network.statusCalls).hasValue(6);

    network.elect(3);
    takeLocks(BUSY, 4);
    network.beforeStatus = call -> {};
    takeLocks(BUSY, 6);
    assertThat(stream("Exchange").memberId).isEqualTo(3);
  }

  @Test
  void aSilentLeaderIsLeftAfterASecondAndTriedAgainAfterAPause() {
    moveTo(3);
    stream("Exchange").silence();
    var taken = takeAndRelease();
    cluster.pass(Duration.ofMillis(1200));
    assertThat(taken).isCompletedWithValue(true);
    takeLocks(BUSY, 20);
    assertThat(stream("Exchange").memberId).isEqualTo(USUAL);
    takeLocks(BUSY, 12);
    assertThat(stream("Exchange").memberId).isEqualTo(3);
  }
}
