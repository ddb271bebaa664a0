package io.leasehold.server.insight;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.KeyCalls.bytes;
import static io.leasehold.server.fake.KeyCalls.deleteRequest;
import static io.leasehold.server.fake.KeyCalls.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.authpb.Permission;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.AcquireRequest.Mode;
import io.leasehold.api.v1.ConnectionState;
import io.leasehold.api.v1.End;
import io.leasehold.api.v1.Event;
import io.leasehold.api.v1.EventPosition;
import io.leasehold.api.v1.EventsRequest;
import io.leasehold.api.v1.ExamineRequest;
import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.api.v1.WhyRequest;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.server.fake.ClientStream;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.Users;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests that why, lists, events and doctor agree with the lock table about who holds and who waits.
 */
@Execution(ExecutionMode.CONCURRENT)
final class LockDiagnosticsTest {
  private static final long MOVED = 0x694d8e2f1a3b5c07L;

  @AutoClose private final TestCluster cluster = TestCluster.startWithoutLeader("n1");
  private final InsightGrpc.InsightBlockingStub insight =
      InsightGrpc.newBlockingStub(cluster.sharedChannel("n1"))
          .withDeadlineAfter(20, TimeUnit.SECONDS);

  private void start(int clusterVersion) {
    cluster.replicas().setClusterVersion(clusterVersion);
    cluster.elect("n1");
    await().until(() -> cluster.replica("n1").barriers() > 0);
  }

  private void start() {
    start(ClusterVersion.NEWEST);
  }

  private void grant(long leaseId, long ttlSeconds) {
    LeaseCalls.grant(
        cluster.leases("n1").withInterceptors(ClientStream.header("leasehold-name", "c" + leaseId)),
        leaseId,
        ttlSeconds);
  }

  private final class LockStream extends ClientStream<LockRequests, LockResponses> {
    LockStream(AcquireRequest.Builder request) {
      super(true);
      LocksGrpc.newStub(cluster.sharedChannel("n1")).exchange(this);
      write(
          LockRequests.newBuilder()
              .addRequests(LockRequest.newBuilder().setAcquire(request))
              .build());
    }
  }

  /** Joins a queue through the service Locks, as the client c1 for the lease 1. */
  private LockStatus acquire(String name, Mode mode, long leaseId) {
    if (cluster.replica("n1").leases().get(leaseId) == null) {
      grant(leaseId, 600);
    }
    AcquireRequest.Builder request =
        AcquireRequest.newBuilder()
            .setName(bytes(name))
            .setMode(mode)
            .setLease(leaseId)
            .setAttempt(1)
            .setWaitMillis(-1);
    request
        .setPermits(mode == Mode.PERMIT ? 1 : 0)
        .setValue(bytes(mode == Mode.CANDIDATE ? "me" : ""));
    return new LockStream(request).next().getResponses(0).getStatus();
  }

  private void release(LockStatus status) {
    LocksGrpc.newBlockingStub(cluster.sharedChannel("n1"))
        .release(
            ReleaseRequest.newBuilder()
                .setKey(status.getKey())
                .setToken(status.getToken())
                .build());
  }

  /** Writes a key as etcd's clients do, without a name. */
  private void put(String key, String value, long leaseId) {
    if (leaseId != 0 && cluster.replica("n1").leases().get(leaseId) == null) {
      LeaseCalls.grant(cluster.leases("n1"), leaseId, 600);
    }
    cluster.keys("n1").put(putRequest(key, value).setLease(leaseId).build());
  }

  private void delete(String key) {
    cluster.keys("n1").deleteRange(deleteRequest(key).build());
  }

  private static WhyRequest.Builder about(String subject) {
    return WhyRequest.newBuilder().setSubject(subject);
  }

  private WhyResponse why(String subject) {
    return insight.why(about(subject).build());
  }

  private HoldsResponse list(HoldsRequest.Builder request) {
    return insight.holds(request.setWithAcquired(true).build());
  }

  private HoldsResponse search(String text) {
    return list(HoldsRequest.newBuilder().setSearch(text));
  }

  private List<Event> events(Event.Type... types) {
    List<Event> events = new ArrayList<>();
    insight
        .events(
            EventsRequest.newBuilder()
                .setAfter(EventPosition.getDefaultInstance())
                .addAllTypes(List.of(types))
                .setUntilNow(true)
                .build())
        .forEachRemaining(part -> events.addAll(part.getEventsList()));
    return events;
  }

  private static List<String> states(List<Hold> holds) {
    return holds.stream().map(hold -> hold.getLeaseId() + " " + hold.getState()).toList();
  }

  private static List<String> history(WhyResponse answer) {
    return states(answer.getEndsList().stream().map(End::getHold).toList());
  }

  @Test
  void everyPairOfKindsIsShownAsTheLockTableDecides() {
    start();
    for (Mode first : List.of(Mode.EXCLUSIVE, Mode.READ, Mode.WRITE, Mode.PERMIT)) {
      for (Mode second : List.of(Mode.EXCLUSIVE, Mode.READ, Mode.WRITE, Mode.PERMIT)) {
        String name = first + "-" + second;
        acquire(name, first, 1);
        boolean isHeld = acquire(name, second, 2).getState() == LockStatus.State.HELD;
        String state =
            isHeld ? "HOLDING" : name.equals("PERMIT-PERMIT") ? "HOLDING_OR_WAITING" : "WAITING";
        HoldsResponse.Group group = list(HoldsRequest.newBuilder().setContains(name)).getGroups(0);
        assertThat(states(why(name).getHoldsList()))
            .as(name)
            .containsExactly("1 HOLDING", "2 " + state)
            .isEqualTo(states(group.getHoldsList()));
        assertThat(why(name).getWaiting())
            .isEqualTo(group.getWaiting())
            .isEqualTo(state.equals("WAITING") ? 1 : 0);
      }
    }
    assertThat(why("EXCLUSIVE-READ").getSummary())
        .matches("c1 has held it since .*\\. 1 client is waiting\\.");
    assertThat(why("PERMIT-PERMIT").getSummary())
        .endsWith("1 other client holds or is waiting for a permit.");
  }

  @Test
  void aLockBehindAReaderIsAcquiredWhenTheReaderLeaves() {
    start();
    LockStatus reader = acquire("doc", Mode.READ, 1);
    acquire("doc", Mode.EXCLUSIVE, 2);
    assertThat(events(Event.Type.ACQUIRED)).isEmpty();
    grant(3, 600);
    release(reader);
    assertThat(events(Event.Type.LEASE_GRANTED, Event.Type.ACQUIRED))
        .extracting(event -> event.getType() + " " + event.getHold().getLeaseId())
        .endsWith("LEASE_GRANTED 3", "ACQUIRED 2");
  }

  @Test
  void anInstanceBesideAnElectionIsNotPartOfIt() {
    start();
    put("workers/7", "10.0.0.7:80", 9);
    acquire("workers", Mode.CANDIDATE, 1);
    acquire("workers", Mode.CANDIDATE, 2);
    acquire("zoo", Mode.EXCLUSIVE, 1);

    assertThat(states(why("workers").getHoldsList())).containsExactly("1 HOLDING", "2 WAITING");
    assertThat(why("workers").getSummary())
        .startsWith("c1 has been the leader since")
        .endsWith(
            "1 candidate is on standby. 1 other leased key under workers/ is not part of it.");
    assertThat(insight.why(about("workers").setKind(HoldKind.SERVICE).build()).getHoldsList())
        .extracting(Hold::getLeaseId)
        .containsExactly(9L);
    assertThat(why("workers/7").getKind()).isEqualTo(HoldKind.SERVICE);
    HoldsResponse page = list(HoldsRequest.newBuilder().setLimit(1));
    assertThat(page.getGroupsList())
        .extracting(group -> group.getKind() + " " + group.getCount())
        .containsExactly("ELECTION 2", "SERVICE 1");
    assertThat(page.getMore()).isTrue();
    assertThat(events(Event.Type.ACQUIRED))
        .extracting(event -> event.getName().toStringUtf8())
        .containsExactly("workers", "zoo");
  }

  @Test
  void aMovedKeyStillHoldsAndAKeyInDoubtIsNamed() {
    start();
    String moved = acquire("job", Mode.EXCLUSIVE, MOVED).getKey().toStringUtf8();
    put(moved, "", 1);
    acquire("job", Mode.EXCLUSIVE, 2);
    assertThat(states(why("job").getHoldsList())).containsExactly("1 HOLDING", "2 WAITING");
    assertThat(why("job").getSummary()).doesNotContain("counts as part");

    put("pool/7", "", 1);
    HoldsRequest.Builder pool = HoldsRequest.newBuilder().setContains("pool");
    assertThat(list(pool).getGroups(0).getKind()).isEqualTo(HoldKind.SERVICE);
    put("pool/7", "", 1);
    assertThat(acquire("pool", Mode.EXCLUSIVE, 2).getState()).isEqualTo(LockStatus.State.QUEUED);
    assertThat(list(pool).getGroups(0).getHoldsList())
        .extracting(Hold::getIsInDoubt)
        .containsExactly(true, false);
    assertThat(why("pool").getSummary())
        .contains("The key pool/7 counts as part of pool", "move it out of pool/");
  }

  @Test
  void aKeyThatBlocksEtcdsRecipeIsNamed() {
    start();
    put("sync/status", "done", 0);
    release(acquire("sync", Mode.EXCLUSIVE, 1));
    put("sync/2", "", 2);
    put("ours/status", "done", 0);
    acquire("ours", Mode.EXCLUSIVE, 1);

    WhyResponse blocked = why("sync");
    assertThat(states(blocked.getHoldsList())).containsExactly("2 WAITING");
    assertThat(blocked.getSummary())
        .contains("Nobody holds it now.", "waits for the key sync/status", "etcd's lock recipe");
    assertThat(why("ours").hasBlocker()).isFalse();
    assertThat(list(HoldsRequest.newBuilder()).getGroupsList())
        .extracting(group -> group.getWaiting() + " " + group.getBlocker().getKey().toStringUtf8())
        .containsExactly("0 ", "1 sync/status");
    assertThat(events(Event.Type.ACQUIRED))
        .extracting(event -> event.getHold().getLeaseId())
        .doesNotContain(2L);
    assertThat(insight.examine(ExamineRequest.getDefaultInstance()).getFindingsList())
        .filteredOn(finding -> finding.getText().contains("/status"))
        .singleElement()
        .satisfies(
            finding ->
                assertThat(finding.getSeverity() + finding.getRemedy())
                    .startsWith("PROBLEMmove that key out of sync/"));

    delete("sync/2");
    assertThat(history(why("sync"))).containsExactly("2 HOLDING_OR_WAITING", "1 HOLDING");
    put("sync/3", "", 3);
    delete("sync/status");
    assertThat(why("sync").getHolds(0).getState()).isEqualTo(Hold.State.HOLDING);
    assertThat(why("sync").getHolds(0).getAcquiredMillis()).as("not when it asked").isZero();
    assertThat(search("sync").getGroups(0).getHolds(0).getAcquiredMillis()).isZero();
    assertThat(history(why("sync"))).containsExactly("2 HOLDING_OR_WAITING", "1 HOLDING");
  }

  @Test
  void aBlockingKeyIsFoundBehindManyWaiters() {
    start();
    put("many/status", "done", 0);
    for (long lease = 1; lease <= 17; lease++) {
      put("many/" + Long.toHexString(lease), "", lease);
    }
    assertThat(list(HoldsRequest.newBuilder()).getGroups(0).getWaiting()).isEqualTo(17);
  }

  @Test
  void anEventHidesAFormerHolderThatTheUserMayNotRead() {
    start();
    LockStatus leader = acquire("cfg", Mode.CANDIDATE, 1);
    acquire("cfg", Mode.READ, 2);
    release(leader);
    Users users = new Users(cluster);
    users.add("app", Permission.Type.READ, "cfg/read/");
    users.enable();
    List<Event> seen = new ArrayList<>();
    InsightGrpc.newBlockingStub(users.as("app", "n1"))
        .events(
            EventsRequest.newBuilder()
                .setAfter(EventPosition.getDefaultInstance())
                .setUntilNow(true)
                .build())
        .forEachRemaining(part -> seen.addAll(part.getEventsList()));
    assertThat(seen)
        .anyMatch(event -> event.getHold().getLeaseId() == 2)
        .noneMatch(Event::hasFormer);
  }

  @Test
  void anUpgradeIsShownAsTheLockTableDecides() {
    start(ClusterVersion.ONE_QUEUE - 1);
    put("sync/status", "done", 0);
    assertThat(acquire("sync", Mode.EXCLUSIVE, 1).getState()).isEqualTo(LockStatus.State.QUEUED);
    assertThat(why("sync").getSummary())
        .contains("c1 waits for the key sync/status", "until all members run 0.7");
    acquire("doc", Mode.EXCLUSIVE, 1);
    acquire("doc", Mode.EXCLUSIVE, 2);
    assertThat(acquire("doc", Mode.WRITE, 3).getState()).isEqualTo(LockStatus.State.HELD);
    assertThat(states(why("doc").getHoldsList()))
        .containsExactly("1 HOLDING", "3 HOLDING", "2 WAITING");
    assertThat(why("doc").getSummary()).contains("do not exclude each other");

    cluster.replicas().setClusterVersion(ClusterVersion.ONE_QUEUE);
    await().until(() -> cluster.replica("n1").clusterVersion() == ClusterVersion.ONE_QUEUE);
    assertThat(states(why("sync").getHoldsList())).containsExactly("1 HOLDING");
    assertThat(states(why("doc").getHoldsList()))
        .containsExactly("1 HOLDING", "3 HOLDING", "2 WAITING");
  }

  @Test
  void aWriterHoldsFromTheEndOfTheReaderThatItWaitedFor() {
    start();
    LockStatus reader = acquire("doc", Mode.READ, 1);
    LockStatus writer = acquire("doc", Mode.WRITE, 2);
    long asked = why("doc").getHolds(1).getSinceMillis();
    await().until(() -> System.currentTimeMillis() > asked + 1);
    release(reader);
    long readerEnded = why("doc").getEnds(0).getMillis();
    assertThat(readerEnded).isGreaterThan(asked);
    assertThat(why("doc").getHolds(0).getAcquiredMillis()).isEqualTo(readerEnded);
    assertThat(list(HoldsRequest.newBuilder()).getGroups(0).getHolds(0).getAcquiredMillis())
        .isEqualTo(readerEnded);
    assertThat(
            list(HoldsRequest.newBuilder().setAfter(bytes("a")))
                .getGroups(0)
                .getHolds(0)
                .getAcquiredMillis())
        .isEqualTo(readerEnded);
    release(writer);
    assertThat(why("doc").getEnds(0).getHold().getAcquiredMillis()).isEqualTo(readerEnded);
  }

  @Test
  void aWaiterThatGaveUpOnASemaphoreIsNotSaidToHaveHeldIt() {
    start();
    LockStatus holder = acquire("pool", Mode.PERMIT, 1);
    release(acquire("pool", Mode.PERMIT, 2));
    assertThat(history(why("pool"))).containsExactly("2 HOLDING_OR_WAITING");
    assertThat(why("pool").getSummary())
        .startsWith("c2 left the queue at")
        .contains("cannot tell whether it held a permit or only waited");

    acquire("pool", Mode.PERMIT, 3);
    long asked = why("pool").getHolds(1).getSinceMillis();
    await().until(() -> System.currentTimeMillis() > asked + 1);
    release(holder);
    assertThat(history(why("pool"))).containsExactly("1 HOLDING", "2 HOLDING_OR_WAITING");
    assertThat(why("pool").getSummary())
        .as("it may have held a second permit before")
        .contains("c3 holds it.");
  }

  @Test
  void aSearchFindsFreeLocksInstancesAndLeases() {
    start();
    release(acquire("nightly", Mode.EXCLUSIVE, 1));
    acquire("held", Mode.EXCLUSIVE, 0xabc);
    put("web/blue", "10.0.0.1:80", 2);
    put("web/green", "10.0.0.2:80", 3);
    put("web/green", "10.0.0.9:80", 3);

    assertThat(search("nightly").getExact().getKind()).isEqualTo(HoldKind.LOCK);
    assertThat(search("night").hasExact()).isFalse();
    assertThat(search("held").hasExact()).isFalse();
    for (String text : List.of("GREEN", "10.0.0.9", "0000000000000003")) {
      assertThat(search(text).getGroupsList())
          .as(text)
          .extracting(group -> group.getMatch().getKey().toStringUtf8())
          .containsExactly("web/green");
    }
    for (String text : List.of("abc", "0000000000000abc", "2748")) {
      assertThat(search(text).getGroups(0).getName().toStringUtf8()).isEqualTo("held");
      assertThat(search(text).getExact().getSubject()).isEqualTo("0000000000000abc");
    }
    LeaseCalls.revoke(cluster.leases("n1"), 0xabc);
    assertThat(search("abc").getExact().getEndedMillis()).isPositive();
  }

  @Test
  void aSearchRevealsNothingThatTheUserMayNotRead() {
    start();
    release(acquire("secret", Mode.EXCLUSIVE, 1));
    release(acquire("app/job", Mode.EXCLUSIVE, 2));
    acquire("secret-too", Mode.EXCLUSIVE, 3);
    Users users = new Users(cluster);
    users.add("app", Permission.Type.READ, "app/");
    users.enable();
    InsightGrpc.InsightBlockingStub app = InsightGrpc.newBlockingStub(users.as("app", "n1"));
    assertThat(List.of("secret", "1", "3", "app/job"))
        .filteredOn(text -> app.holds(HoldsRequest.newBuilder().setSearch(text).build()).hasExact())
        .containsExactly("app/job");
  }

  @Test
  void allInstancesCanBeSeen() {
    start();
    for (int i = 0; i < 130; i++) {
      put("web/host-" + i, "10.0.0." + i + ":80", 1);
    }
    WhyResponse rest = insight.why(about("web").setOffset(100).build());
    assertThat(rest.getHoldsList()).hasSize(30).allMatch(hold -> hold.getSinceMillis() > 0);
    assertThat(rest.getHolds(0).getKey()).isEqualTo(bytes("web/host-100"));
    WhyResponse found = insight.why(about("web").setSearch("10.0.0.129").build());
    assertThat(found.getHoldsList())
        .extracting(Hold::getKey)
        .containsExactly(bytes("web/host-129"));
    assertThat(List.of(found.getMatching(), found.getCount())).containsExactly(1, 130);
  }

  @Test
  void aHolderThatRenewsOverHttpIsKnownToBeUnobserved() throws Exception {
    start();
    acquire("nightly", Mode.EXCLUSIVE, 1);
    assertThat(why("nightly").getSummary()).contains("cannot tell whether its process still runs");
    URI renew =
        URI.create("http://127.0.0.1:" + cluster.server("n1").clientPort() + "/v3/lease/keepalive");
    HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .build()
        .send(
            HttpRequest.newBuilder(renew)
                .timeout(Duration.ofSeconds(20))
                .POST(HttpRequest.BodyPublishers.ofString("{\"ID\":1}"))
                .build(),
            HttpResponse.BodyHandlers.discarding());
    assertThat(why("nightly").getHolds(0).getLastRenewal().getConnection())
        .isEqualTo(ConnectionState.UNOBSERVED);
    assertThat(why("nightly").getSummary()).contains("cannot observe its connection");

    KeepAliveClient.open(cluster.channel("n1")).renew(1);
    assertThat(why("nightly").getSummary()).doesNotContain("cannot observe");
  }

  @Test
  void anExpiryAfterAMissedHandOverSaysSo() {
    start();
    grant(1, 2);
    acquire("nightly", Mode.EXCLUSIVE, 1);
    LocksGrpc.newBlockingStub(cluster.sharedChannel("n1"))
        .handOver(
            HandOverRequest.newBuilder().setName(bytes("nightly")).setWithinMillis(1).build());
    await().until(() -> why("nightly").getHolds(0).getMissedHandOver());
    await().until(() -> why("nightly").getEndsCount() == 1);
    assertThat(why("nightly").getEnds(0).getHold().getMissedHandOver()).isTrue();
    assertThat(events(Event.Type.LEASE_EXPIRED).get(0).getHold().getMissedHandOver()).isTrue();
    assertThat(events(Event.Type.RELEASED).get(0).getFormer().getMissedHandOver()).isTrue();
    assertThat(events(Event.Type.ACQUIRED).get(0).getHold().getMissedHandOver()).isFalse();
  }
}
