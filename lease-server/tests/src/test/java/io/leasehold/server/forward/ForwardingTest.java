package io.leasehold.server.forward;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.KeyCalls.bytes;
import static io.leasehold.server.fake.KeyCalls.op;
import static io.leasehold.server.fake.KeyCalls.putRequest;
import static io.leasehold.server.fake.KeyCalls.rangeRequest;
import static io.leasehold.server.fake.LeaseCalls.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.leasehold.api.etcdserverpb.CompactionRequest;
import io.leasehold.api.etcdserverpb.CompactionResponse;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.server.fake.FakeCluster.Commits;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests requests through followers during leader changes and connection failures. */
final class ForwardingTest {
  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2", "n3");

  private LeaseGrantResponse grant(String member, long leaseId) {
    return LeaseCalls.grant(
        LeaseGrpc.newBlockingStub(cluster.sharedChannel(member))
            .withDeadlineAfter(20, TimeUnit.SECONDS),
        leaseId,
        30);
  }

  private LeaseRevokeResponse revoke(String member, long leaseId) {
    return cluster
        .leases(member)
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(leaseId).build());
  }

  @Test
  void renewalsUnderWayAreAnsweredByTheNextLeader() throws Exception {
    grant("n1", 1);
    // Leadership cannot be proven: everything that comes waits.
    cluster.replica("n1").certain(false);
    cluster.replica("n1").barriersPass(false);
    KeepAliveClient client = KeepAliveClient.open(cluster.channel("n3"));
    for (int i = 0; i < 500; i++) {
      client.send(1);
    }
    cluster.elect("n2");
    for (int i = 0; i < 500; i++) {
      assertThat(client.next().getTTL()).isEqualTo(30);
    }
  }

  @Test
  void renewalsGoOnWhenConnectionsAreCut() throws Exception {
    grant("n1", 1);
    KeepAliveClient client = KeepAliveClient.open(cluster.channel("n2"));
    for (int round = 0; round < 10; round++) {
      for (int i = 0; i < 200; i++) {
        client.send(1);
      }
      cluster.engine("n2").cutConnections("n1");
      for (int i = 0; i < 200; i++) {
        assertThat(client.next().getTTL()).isEqualTo(30);
      }
    }
  }

  @Test
  void timeToLiveWaitsForTheNextLeader() {
    grant("n1", 1);
    cluster.elect(null);
    CompletableFuture<Long> ttl =
        CompletableFuture.supplyAsync(
            () ->
                cluster
                    .leases("n3")
                    .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(1).build())
                    .getGrantedTTL());
    cluster.elect("n2");
    assertThat(ttl.join()).isEqualTo(30);
  }

  @Test
  void grantWithoutLeaderWaitsForOne() {
    cluster.elect(null);
    CompletableFuture<LeaseGrantResponse> granted =
        CompletableFuture.supplyAsync(() -> grant("n3", 5));
    cluster.elect("n2");
    assertThat(granted.join().getID()).isEqualTo(5);
  }

  @Test
  void grantAndRevokeAreAnsweredAfterTheFollowerAppliedThem() {
    cluster.replica("n3").holdApply(true);
    CompletableFuture<LeaseGrantResponse> granted =
        CompletableFuture.supplyAsync(() -> grant("n3", 5));
    await().until(() -> cluster.replica("n1").leases().size() == 1);
    assertThat(granted).isNotDone();
    cluster.replica("n3").holdApply(false);
    granted.join();
    assertThat(cluster.replica("n3").leases().get(5)).isNotNull();
  }

  @Test
  void grantOfUnknownFateIsReportedAsUnknownWhenNoNewTermBegins() {
    cluster.replicas().commits(Commits.UNKNOWN_LOST);
    cluster.fastForwardDeadline();
    assertRefused(
        () -> grant("n1", 0),
        Code.UNAVAILABLE,
        "etcdserver: request timed out, possibly due to previous leader failure");
  }

  /** Makes a request whose leader never learns what became of it; the next leader is n2. */
  private <T> T withoutWordFromTheLeader(Commits fate, Supplier<T> request) {
    cluster.replicas().commits(fate);
    CompletableFuture<T> answer = CompletableFuture.supplyAsync(request);
    if (fate == Commits.UNKNOWN_LOST) {
      assertStaysOpen(answer);
    } else {
      answer.join();
    }
    cluster.replicas().commits(Commits.AT_ONCE);
    cluster.elect("n2");
    return answer.join();
  }

  @Test
  void writesApplyOnceWhenTheLeaderDoesNotLearnTheirOutcome() {
    for (String member : List.of("n1", "n3")) {
      for (Commits fate : List.of(Commits.UNKNOWN_APPLIED, Commits.UNKNOWN_LOST)) {
        long leases = cluster.replica("n1").leases().size();
        withoutWordFromTheLeader(fate, () -> grant(member, 0));
        await().until(() -> cluster.replica("n1").leases().size() == leases + 1);
        cluster.elect("n1");

        assertThat(withoutWordFromTheLeader(fate, () -> grant(member, 9)).getID()).isEqualTo(9);
        cluster.elect("n1");

        assertThat(withoutWordFromTheLeader(fate, () -> revoke(member, 9)).hasHeader()).isTrue();
        assertThat(cluster.replica(member).leases().get(9)).isNull();
        cluster.elect("n1");

        long version = put("n1", "a", "1").hasPrevKv() ? get("n1", "a").getVersion() : 1;
        PutResponse written = withoutWordFromTheLeader(fate, () -> put(member, "a", "2"));
        assertThat(written.getPrevKv().getVersion()).isEqualTo(version);
        assertThat(get("n1", "a").getVersion()).isEqualTo(version + 1);
        cluster.elect("n1");

        long revision = written.getHeader().getRevision();
        CompactionRequest compaction = CompactionRequest.newBuilder().setRevision(revision).build();
        CompactionResponse compacted =
            withoutWordFromTheLeader(fate, () -> cluster.keys(member).compact(compaction));
        assertThat(compacted.getHeader().getRevision()).isEqualTo(revision);
        cluster.elect("n1");
      }
    }
  }

  @Test
  void revokeThatWasAppliedDoesNotEndALeaseThatWasGrantedSince() {
    grant("n1", 9);
    cluster.replica("n3").holdApply(true);
    cluster.replicas().commits(Commits.UNKNOWN_APPLIED);
    CompletableFuture<LeaseRevokeResponse> revoked =
        CompletableFuture.supplyAsync(() -> revoke("n3", 9));
    await().until(() -> cluster.replica("n1").leases().get(9) == null);
    cluster.replicas().commits(Commits.AT_ONCE);
    cluster.elect("n2");
    grant("n2", 9);

    // The follower sees one leader change before it knows the outcome, and one after.
    cluster.replica("n3").holdApply(false);
    assertThat(revoked.join().hasHeader()).isTrue();
    cluster.elect("n1");
    grant("n3", 10);
    assertThat(cluster.replica("n3").leases().get(9)).isNotNull();
  }

  private PutResponse put(String member, String key, String value) {
    return cluster.keys(member).put(putRequest(key, value).setPrevKv(true).build());
  }

  private KeyValue get(String member, String key) {
    return cluster.keys(member).range(rangeRequest(key).build()).getKvs(0);
  }

  @Test
  void putWithoutLeaderWaitsForOne() {
    cluster.elect(null);
    CompletableFuture<PutResponse> answered =
        CompletableFuture.supplyAsync(() -> put("n3", "a", "1"));
    cluster.elect("n2");
    assertThat(answered.join().getHeader().getRevision()).isEqualTo(2);
  }

  @Test
  void putIsAnsweredAfterTheFollowerAppliedIt() {
    cluster.replica("n3").holdApply(true);
    CompletableFuture<PutResponse> answered =
        CompletableFuture.supplyAsync(() -> put("n3", "a", "1"));
    await().until(() -> cluster.replica("n1").revision() == 2);
    assertThat(answered).isNotDone();
    cluster.replica("n3").holdApply(false);
    answered.join();
    assertThat(cluster.replica("n3").revision()).isEqualTo(2);
  }

  @Test
  void largePutHasMoreTimeWhileALeaderIsKnown() throws Exception {
    KVGrpc.KVFutureStub keys = KVGrpc.newFutureStub(cluster.channel("n3"));
    cluster.replica("n3").holdApply(true);
    Future<PutResponse> large = keys.put(putRequest("a", "x".repeat(1_500_000)).build());
    await().until(() -> cluster.replica("n1").revision() == 2);
    Future<PutResponse> small = keys.put(putRequest("b", "x").build());
    await().until(() -> cluster.replica("n1").revision() == 3);
    cluster.fastForwardDeadline();
    await().until(small::isDone);

    cluster.replica("n3").holdApply(false);
    assertThat(large.get().getHeader().getRevision()).isEqualTo(2);
  }

  @Test
  void putsAreMadeOnceWhenTheConnectionBreaks() {
    for (int i = 0; i < 20; i++) {
      int round = i;
      CompletableFuture<PutResponse> answered =
          CompletableFuture.supplyAsync(() -> put("n2", "round" + round, "1"));
      cluster.engine("n2").cutConnections("n1");
      answered.join();
      assertThat(get("n1", "round" + round).getVersion()).isEqualTo(1);
    }
  }

  @Test
  void manyPutsThroughAFollowerAreAllAnsweredWithTheirOwnRevisions() {
    KVGrpc.KVFutureStub keys = KVGrpc.newFutureStub(cluster.channel("n3"));
    List<Future<PutResponse>> puts = new ArrayList<>();
    for (int i = 0; i < 2000; i++) {
      puts.add(keys.put(putRequest("many" + i % 10, "x".repeat(i)).build()));
    }
    assertThat(puts).extracting(put -> put.get().getHeader().getRevision()).doesNotHaveDuplicates();
  }

  /**
   * The follower asks for answers of many megabytes all the time, and renews all the time: no
   * renewal waits for as long as a single answer takes.
   */
  @Test
  void renewalsDoNotWaitBehindLargeAnswers() throws Exception {
    grant("n1", 1);
    String value = "x".repeat(1 << 20);
    TxnRequest.Builder large = TxnRequest.newBuilder();
    for (int i = 0; i < 16; i++) {
      put("n1", "large/" + i, value);
    }
    large
        .addSuccess(op(rangeRequest("large/").setRangeEnd(bytes("large0"))))
        .addSuccess(op(putRequest("small")));
    KVGrpc.KVBlockingStub keys = cluster.keys("n3").withMaxInboundMessageSize(64 << 20);
    KeepAliveClient client = KeepAliveClient.open(cluster.channel("n3"));
    int renewals = 0;
    for (int round = 0; round < 5; round++) {
      CompletableFuture<TxnResponse> answer =
          CompletableFuture.supplyAsync(() -> keys.txn(large.build()));
      while (!answer.isDone()) {
        assertThat(client.renew(1)).isEqualTo(30);
        renewals++;
      }
      assertThat(answer.join().getResponses(0).getResponseRange().getKvsCount()).isEqualTo(16);
    }
    // Behind the answers there would be one or two renewals to each.
    assertThat(renewals).isGreaterThan(25);
  }

  @Test
  void oneStreamCarriesRenewalsOfManyClientsInFewMessages() throws Exception {
    for (int id = 1; id <= 10; id++) {
      grant("n1", id);
    }
    List<KeepAliveClient> clients = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      clients.add(KeepAliveClient.open(cluster.channel("n2")));
    }
    int rounds = 200;
    for (int round = 0; round < rounds; round++) {
      for (KeepAliveClient client : clients) {
        for (int id = 1; id <= 10; id++) {
          client.send(id);
        }
      }
    }
    for (KeepAliveClient client : clients) {
      client.halfClose();
      assertThat(client.end().isOk()).isTrue();
      assertThat(client.answered()).isEqualTo(rounds * 10);
    }
  }

  /* The attempt was made, and nothing may be said about it in the same term. */
  private void assertStaysOpen(CompletableFuture<?> call) {
    KeepAliveClient probe = KeepAliveClient.open(cluster.channel("n3"));
    for (int i = 0; i < 5; i++) {
      assertThat(probe.renew(404)).isZero();
    }
    assertThat(call).isNotDone();
  }
}
