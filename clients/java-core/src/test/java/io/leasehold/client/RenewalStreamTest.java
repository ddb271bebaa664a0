package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.leasehold.api.v1.RenewBatchRequest;
import io.leasehold.api.v1.RenewBatchResponse;
import io.leasehold.client.LeaseEvent.Lost;
import io.leasehold.client.LeaseEvent.Renewed;
import io.leasehold.client.sim.Request;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the messages of renewals, against members with and without batches. */
@Timeout(60)
final class RenewalStreamTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final Collection<LeaseEvent> events = new ConcurrentLinkedQueue<>();
  private final List<List<Long>> batches = new CopyOnWriteArrayList<>();
  private volatile boolean hasBatches = true;

  private void serve(Request request) {
    if (request.message() instanceof RenewBatchRequest batch) {
      batches.add(batch.getLeaseIdsList());
      if (!hasBatches) {
        request.fail(Status.UNIMPLEMENTED);
        return;
      }
    }
    request.serve();
  }

  private List<Long> grant(int count, long seconds) {
    return Stream.generate(() -> cluster.member.grant(seconds)).limit(count).toList();
  }

  /** Keeps leases of which half the time is over: all are due, and wait for the stream. */
  private void keepDue(List<Long> ids, long seconds) {
    cluster.network.setReady(false);
    Duration ttl = Duration.ofSeconds(seconds);
    long untilNanos = cluster.time.nanoTime() + ttl.toNanos() / 2;
    ids.forEach(
        id ->
            cluster
                .context
                .leasing()
                .leases()
                .keepAlive(new GrantedLease(id, ttl, untilNanos), events::add));
  }

  private void renew() {
    cluster.always(Kind.RENEW, this::serve);
    cluster.settle();
    cluster.network.setReady(true);
    cluster.pass(Duration.ofSeconds(2));
  }

  private Stream<Long> renewedWith(long seconds) {
    return events.stream()
        .filter(event -> event instanceof Renewed one && one.ttl().toSeconds() == seconds)
        .map(LeaseEvent::leaseId)
        .distinct();
  }

  @Test
  void leasesWithTheSameTtlShareBatches() {
    List<Long> longer = grant(5000, 90);
    keepDue(longer, 90);
    keepDue(grant(3000, 60), 60);
    renew();
    assertThat(renewedWith(90)).hasSize(5000);
    assertThat(renewedWith(60)).hasSize(3000);
    assertThat(batches)
        .hasSizeBetween(3, 99)
        .allMatch(ids -> ids.stream().map(id -> id <= longer.get(4999)).distinct().count() == 1);
  }

  @Test
  void aLeaseWithAnUnknownTtlIsSentInItsOwnBatch() {
    renew();
    Stream.of(31, 32, 33)
        .forEach(
            ttl ->
                cluster
                    .context
                    .leasing()
                    .leases()
                    .keepAlive(cluster.member.grant(ttl), events::add));
    renew();
    assertThat(batches).hasSize(3).allMatch(ids -> ids.size() == 1);
    assertThat(List.of(31, 32, 33)).allMatch(ttl -> renewedWith(ttl).count() == 1);
  }

  @Test
  void rejectedLeasesInABatchAreLostAndUndecidedOnesAreRetried() {
    List<Long> ids = grant(100, 60);
    var response = RenewBatchResponse.newBuilder().setSequence(1).setTtlMillis(60_000);
    response.addNotFound(ids.get(7)).addUndecided(ids.get(8));
    cluster.script(Kind.RENEW).add(request -> request.call().send(response.build()));
    keepDue(ids, 60);
    renew();
    assertThat(renewedWith(60)).hasSize(99);
    assertThat(events).contains(new Lost(ids.get(7), LossReason.REVOKED));
    assertThat(batches).containsExactly(List.of(ids.get(8)));
  }

  @Test
  void anUnexpectedTtlIsALowerBoundForAllAndIsThenLearnedAgain() {
    keepDue(grant(2, 60), 60);
    keepDue(grant(1, 3), 60);
    renew();
    assertThat(renewedWith(3)).hasSize(3);
    assertThat(renewedWith(60)).hasSize(2);
    assertThat(batches).extracting(List::size).startsWith(3, 1, 1, 1);
  }

  @Test
  void aMemberWithoutBatchesGetsSingleRenewalsUntilItRestarts() {
    for (boolean has : List.of(false, true, false, true)) {
      hasBatches = has;
      cluster.network.breakStreams();
      events.clear();
      int before = cluster.asked(Kind.RENEW);
      keepDue(grant(50, 60), 60);
      renew();
      assertThat(renewedWith(60)).hasSize(50);
      assertThat(cluster.asked(Kind.RENEW) - before).isEqualTo(has ? 1 : 51);
    }
  }
}
