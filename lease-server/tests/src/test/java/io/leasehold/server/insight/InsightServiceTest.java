package io.leasehold.server.insight;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.ClientStream.header;
import static io.leasehold.server.fake.KeyCalls.bytes;
import static io.leasehold.server.fake.KeyCalls.op;
import static io.leasehold.server.fake.KeyCalls.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.v1.EndCause;
import io.leasehold.api.v1.Event;
import io.leasehold.api.v1.EventPosition;
import io.leasehold.api.v1.EventsRequest;
import io.leasehold.api.v1.EventsResponse;
import io.leasehold.api.v1.ExamineRequest;
import io.leasehold.api.v1.ExpiryLoadRequest;
import io.leasehold.api.v1.ExpiryLoadResponse;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.OverviewRequest;
import io.leasehold.api.v1.OverviewResponse;
import io.leasehold.api.v1.WhyRequest;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.raft.proto.v1.ConnectionRecord;
import io.leasehold.raft.proto.v1.ContactRecord;
import io.leasehold.raft.proto.v1.ContactsRequest;
import io.leasehold.raft.proto.v1.MemberInsightGrpc;
import io.leasehold.server.fake.FakeMembers;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.insight.holders.KeyScanLimiter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests holder queries through any member, with real servers over fake replicas. */
@Execution(ExecutionMode.CONCURRENT)
final class InsightServiceTest {
  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2", "n3");

  private InsightGrpc.InsightBlockingStub insight(String member) {
    return InsightGrpc.newBlockingStub(cluster.sharedChannel(member))
        .withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  private void grant(String member, long leaseId, String name) {
    grant(member, leaseId, name, 60);
  }

  private void grant(String member, long leaseId, String name, long ttlSeconds) {
    LeaseCalls.grant(
        cluster
            .leases(member)
            .withInterceptors(
                header("leasehold-name", name), header("leasehold-labels", "host=h%2C1")),
        leaseId,
        ttlSeconds);
  }

  private void take(String member, String key, long leaseId) {
    cluster.keys(member).put(putRequest(key).setLease(leaseId).build());
  }

  private static void renew(Channel channel, long leaseId) {
    KeepAliveClient client = KeepAliveClient.open(channel);
    client.renew(leaseId);
    client.halfClose();
  }

  private void revoke(String member, long leaseId) {
    cluster.leases(member).leaseRevoke(LeaseRevokeRequest.newBuilder().setID(leaseId).build());
  }

  private WhyResponse why(String member, String subject) {
    return insight(member).why(WhyRequest.newBuilder().setSubject(subject).build());
  }

  @Test
  void holderWaiterAndFormerHolderAreReported() {
    grant("n1", 0xa, "web-1");
    grant("n2", 0xb, "web-2");
    take("n1", "nightly/a", 0xa);
    take("n2", "nightly/b", 0xb);
    renew(cluster.channel("n3"), 0xa);

    WhyResponse before = why("n2", "nightly");
    assertThat(before.getKind()).isEqualTo(HoldKind.LOCK);
    assertThat(before.getHoldsList())
        .extracting(hold -> hold.getHolder().getName())
        .containsExactly("web-1", "web-2");
    assertThat(before.getHolds(0).getHolder().getLabelsMap()).containsEntry("host", "h,1");
    assertThat(before.getHolds(0).getLastRenewal().getMember()).isEqualTo("n3");
    assertThat(before.getRemainingMillis()).isBetween(1L, 61_000L);
    assertThat(before.getSilentMembersList()).isEmpty();

    revoke("n1", 0xa);
    WhyResponse after = why("n3", "nightly");
    assertThat(after.getHoldsList())
        .extracting(hold -> hold.getHolder().getName())
        .containsExactly("web-2");
    assertThat(after.getEndsList()).hasSize(1);
    assertThat(after.getEnds(0).getCause()).isEqualTo(EndCause.REVOKED);
    assertThat(after.getEnds(0).getHold().getHolder().getName()).isEqualTo("web-1");
    assertThat(after.getSummary())
        .contains("web-1")
        .contains("web-2 was next in the queue and took over");
  }

  @Test
  void formerWaiterIsNotAFormerHolder() {
    grant("n1", 0xa, "web-1");
    grant("n1", 0xb, "web-2");
    take("n1", "nightly/a", 0xa);
    take("n1", "nightly/b", 0xb);
    revoke("n1", 0xb);
    assertThat(why("n1", "nightly").getEndsList()).isEmpty();
    revoke("n1", 0xa);
    assertThat(why("n1", "nightly").getEndsList())
        .extracting(end -> end.getHold().getHolder().getName())
        .containsExactly("web-1");
  }

  @Test
  void anEndedLeaseIsFoundByItsIdAfterALeaderChange() {
    grant("n1", 0xabc, "web-1");
    revoke("n1", 0xabc);
    cluster.elect("n2");
    cluster.elect("n3");
    WhyResponse answer = why("n1", "0000000000000abc");
    assertThat(answer.getHoldsList()).isEmpty();
    assertThat(answer.getEndsList()).hasSize(1);
  }

  @Test
  void holderStateIsKeptAndSharedWithOtherMembers() {
    grant("n1", 0xa, "web-1", 3);
    grant("n1", 0xb, "web-2", 3);
    take("n1", "gone/a", 0xa);
    take("n1", "alive/b", 0xb);
    ManagedChannel ends = cluster.channel("n3");
    ManagedChannel endsLater = cluster.channel("n3");
    renew(ends, 0xa);
    renew(endsLater, 0xb);
    ends.shutdownNow();
    ContactsRequest both = ContactsRequest.newBuilder().addLeaseIds(0xa).addLeaseIds(0xb).build();
    MemberInsightGrpc.MemberInsightBlockingStub other =
        MemberInsightGrpc.newBlockingStub(cluster.engine("n2").channel("n1"));
    await().until(() -> other.contacts(both).getContactsCount() == 2);
    // Its process still runs when the lease expires, and ends long afterwards.
    endsLater.shutdownNow();
    await().until(endsLater::isTerminated);
    assertThat(other.contacts(both).getContactsList())
        .allMatch(contact -> contact.getMember().equals("n3"))
        .extracting(ContactRecord::getConnection)
        .containsExactly(ConnectionRecord.CONNECTION_CLOSED, ConnectionRecord.CONNECTION_ANSWERS);
    assertThat(why("n3", "gone").getSummary()).contains("its process probably exited");
    assertThat(why("n3", "alive").getSummary()).contains("Its process was still responding");
  }

  @Test
  void namesAreListedInPages() {
    grant("n1", 0xa, "web-1");
    for (String name : List.of("c", "a", "b")) {
      take("n1", name + "/a", 0xa);
    }
    take("n1", "services/web/1", 0xa);
    HoldsRequest two = HoldsRequest.newBuilder().setKind(HoldKind.LOCK).setLimit(2).build();
    HoldsResponse page = insight("n2").holds(two);
    assertThat(page.getGroupsList())
        .extracting(group -> group.getName().toStringUtf8())
        .containsExactly("a", "b");
    assertThat(page.getMore()).isTrue();
    HoldsResponse rest =
        insight("n2").holds(two.toBuilder().setAfter(page.getGroups(1).getName()).build());
    assertThat(rest.getGroupsList())
        .extracting(group -> group.getName().toStringUtf8())
        .containsExactly("c");
    assertThat(rest.getMore()).isFalse();
  }

  private List<String> names(HoldsRequest.Builder request) {
    return insight("n2").holds(request.build()).getGroupsList().stream()
        .map(group -> group.getName().toStringUtf8())
        .toList();
  }

  @Test
  void theNamesWithTheMostWaitersComeFirst() {
    grant("n1", 0xa, "web-1");
    grant("n1", 0xb, "Web-2");
    grant("n2", 0xc, "batch-1");
    take("n2", "quiet/a", 0xa);
    take("n2", "stuck/a", 0xa);
    take("n2", "stuck/b", 0xb);
    take("n2", "stuck/c", 0xc);
    take("n2", "busy/b", 0xb);
    take("n2", "busy/c", 0xc);
    for (int instance = 0; instance < 5; instance++) {
      take("n2", "services/" + instance, 0xa);
    }
    HoldsRequest.Builder request =
        HoldsRequest.newBuilder().setOrder(HoldsRequest.Order.BY_WAITERS);
    assertThat(names(request)).containsExactly("stuck", "busy", "quiet", "services");
    assertThat(names(request.setLimit(2))).containsExactly("stuck", "busy");
    assertThat(insight("n2").holds(request.build()).getMore()).isTrue();
    assertThat(insight("n2").holds(request.build()).getGroups(0).getHolds(0).getDisplayName())
        .isEqualTo("web-1");
  }

  @Test
  void aSearchFindsNamesByTheirHoldersAndWaiters() {
    grant("n1", 0xa, "web-1");
    grant("n1", 0xb, "Batch-2");
    take("n2", "nightly/a", 0xa);
    take("n2", "nightly/b", 0xb);
    take("n2", "Reports/a", 0xa);
    assertThat(names(HoldsRequest.newBuilder().setSearch("batch"))).containsExactly("nightly");
    assertThat(names(HoldsRequest.newBuilder().setSearch("reports"))).containsExactly("Reports");
    assertThat(names(HoldsRequest.newBuilder().setSearch("H,1")))
        .containsExactly("Reports", "nightly");
    assertThat(names(HoldsRequest.newBuilder().setSearch("web").setAfter(bytes("Reports"))))
        .containsExactly("nightly");
    // The whole queue is reported, not just the matching entries.
    HoldsResponse found = insight("n2").holds(HoldsRequest.newBuilder().setSearch("batch").build());
    assertThat(found.getGroups(0).getHoldsList())
        .extracting(hold -> hold.getDisplayName())
        .containsExactly("web-1", "Batch-2");
  }

  @Test
  void namesAreFoundAmongVeryManyOtherKeys() {
    grant("n1", 0xa, "web-1");
    grant("n1", 0xb, "web-2");
    var keys = cluster.keys("n1");
    // More than are looked at for one name stand before the second key of the queue.
    for (int part = 0; part < 100; part++) {
      TxnRequest.Builder many = TxnRequest.newBuilder();
      for (int i = 0; i < 101; i++) {
        many.addSuccess(op(putRequest("jobs/a/" + part + "-" + i)));
      }
      keys.txn(many.build());
    }
    take("n1", "jobs/a", 0xa);
    take("n1", "jobs/b", 0xb);
    HoldsResponse found =
        insight("n1")
            .holds(HoldsRequest.newBuilder().setOrder(HoldsRequest.Order.BY_WAITERS).build());
    assertThat(found.getGroupsList()).hasSize(1);
    assertThat(found.getGroups(0).getHoldsList())
        .extracting(hold -> hold.getDisplayName())
        .containsExactly("web-1", "web-2");
  }

  @Test
  void concurrentKeyScansAreLimitedAndExcessIsRejected() throws Exception {
    grant("n1", 0xa, "web-1");
    take("n1", "nightly/a", 0xa);
    cluster.replica("n1").holdReads(true);
    InsightGrpc.InsightFutureStub insight = InsightGrpc.newFutureStub(cluster.channel("n1"));
    List<Future<HoldsResponse>> answers = new ArrayList<>();
    int most = KeyScanLimiter.RUNNING_MAX + KeyScanLimiter.WAITING_MAX;
    for (int i = 0; i <= most; i++) {
      answers.add(insight.holds(HoldsRequest.getDefaultInstance()));
    }
    await().until(() -> answers.stream().anyMatch(Future::isDone));
    cluster.replica("n1").holdReads(false);
    int refused = 0;
    for (Future<HoldsResponse> answer : answers) {
      try {
        assertThat(answer.get(20, TimeUnit.SECONDS).getGroupsCount()).isEqualTo(1);
      } catch (ExecutionException e) {
        refused++;
        assertThat(Status.fromThrowable(e).getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      }
    }
    assertThat(refused).isEqualTo(1);
  }

  @Test
  void anOverviewNamesMembersLeaderAndCaller() {
    grant("n2", 0xa, "web-1");
    OverviewResponse overview = insight("n2").overview(OverviewRequest.getDefaultInstance());
    assertThat(overview.getMember()).isEqualTo("n2");
    assertThat(overview.getLeader()).isEqualTo("n1");
    assertThat(overview.getTerm()).isEqualTo(cluster.replica("n1").leadership().term());
    assertThat(overview.getLeases()).isEqualTo(1);
    assertThat(overview.getChecksRights()).isFalse();
    assertThat(overview.getMembersList())
        .extracting(OverviewResponse.Member::getName)
        .containsExactly("n1", "n2", "n3");
    assertThat(overview.getMembersList())
        .allMatch(OverviewResponse.Member::getIsAnswering)
        .noneMatch(OverviewResponse.Member::getIsLearner);
    assertThat(overview.getMembers(1).getClientUrlsList()).containsExactly("http://n2:1");
  }

  @Test
  void anOverviewNamesMembersThatHaveNotStartedYet() {
    FakeMembers members = cluster.engine("n2").members();
    members.change(
        members.adding("http://n4:2380", false, 0), ClientIdentity.NONE, false, result -> {});
    OverviewResponse overview = insight("n2").overview(OverviewRequest.getDefaultInstance());
    assertThat(overview.getMembersList())
        .extracting(OverviewResponse.Member::getName)
        .containsExactly("n1", "n2", "n3", "");
    assertThat(overview.getMembers(3).getPeerAddress()).isEqualTo("n4:2380");
    assertThat(overview.getMembers(3).getIsAnswering()).isFalse();
  }

  @Test
  void leasesThatEndAreCountedOnEachMember() {
    grant("n1", 0xa, "web-1");
    grant("n1", 0xb, "web-2");
    revoke("n1", 0xb);
    await()
        .until(
            () -> {
              ExpiryLoadResponse load =
                  insight("n2").expiryLoad(ExpiryLoadRequest.getDefaultInstance());
              return load.getRevokedList().stream().mapToInt(Integer::intValue).sum() == 1
                  && load.getDueList().stream().mapToInt(Integer::intValue).sum() <= 1
                  && load.getDueCount() == 60;
            });
  }

  @Test
  void eventStreamFiltersByTypeAndStartsWithTheLastEvents() {
    for (long leaseId = 1; leaseId <= 4; leaseId++) {
      grant("n1", leaseId, "web-" + leaseId);
    }
    revoke("n1", 4);
    EventsRequest request =
        EventsRequest.newBuilder()
            .addTypes(Event.Type.LEASE_GRANTED)
            .setLast(2)
            .setUntilNow(true)
            .build();
    List<Event> events = new ArrayList<>();
    List<EventsResponse> parts = new ArrayList<>();
    insight("n1").events(request).forEachRemaining(parts::add);
    parts.forEach(part -> events.addAll(part.getEventsList()));
    assertThat(events)
        .extracting(event -> event.getHold().getDisplayName())
        .containsExactly("web-3", "web-4");
    assertThat(parts).noneMatch(EventsResponse::getMissed);
  }

  @Test
  void progressPassesTheEventsThatAStreamOmits() {
    grant("n1", 1, "web-1");
    EventPosition start = EventPosition.getDefaultInstance();
    EventsRequest request =
        EventsRequest.newBuilder()
            .addTypes(Event.Type.LEASE_REVOKED)
            .setAfter(start)
            .setProgressNotify(true)
            .build();
    EventsResponse response = insight("n1").events(request).next();
    assertThat(eventsBehind("n1", start)).isNotEmpty();
    assertThat(eventsBehind("n1", response.getProgress())).isEmpty();
  }

  private List<Event> eventsBehind(String member, EventPosition after) {
    List<Event> events = new ArrayList<>();
    insight(member)
        .events(EventsRequest.newBuilder().setAfter(after).setUntilNow(true).build())
        .forEachRemaining((EventsResponse part) -> events.addAll(part.getEventsList()));
    return events;
  }

  @Test
  void eventStreamResumesOnAnotherMember() {
    grant("n1", 0xa, "web-1");
    take("n1", "nightly/a", 0xa);
    grant("n1", 0xb, "web-2");
    take("n1", "nightly/b", 0xb);
    List<Event> first = eventsBehind("n1", EventPosition.getDefaultInstance());
    assertThat(first)
        .extracting(Event::getType)
        .endsWith(Event.Type.LEASE_GRANTED, Event.Type.ACQUIRED, Event.Type.LEASE_GRANTED);

    revoke("n1", 0xa);
    EventPosition last = first.get(first.size() - 1).getPosition();
    List<Event> next = new ArrayList<>();
    await().until(() -> next.addAll(eventsBehind("n3", last)));
    assertThat(next)
        .extracting(Event::getType)
        .containsExactly(Event.Type.LEASE_REVOKED, Event.Type.HANDED_OVER);
    assertThat(next.get(1).getFormer().getHolder().getName()).isEqualTo("web-1");
    assertThat(next.get(1).getHold().getHolder().getName()).isEqualTo("web-2");
  }

  @Test
  void examinationSuggestsAFixForEachProblem() {
    assertThat(insight("n1").examine(ExamineRequest.getDefaultInstance()).getFindingsList())
        .allSatisfy(
            finding -> {
              assertThat(finding.getText()).isNotEmpty();
              assertThat(finding.getRemedy()).isNotEmpty();
            });
  }

  @Test
  void readersBehindAWriterWait() {
    grant("n1", 0xa, "web-1");
    grant("n1", 0xb, "web-2");
    for (String key : List.of("read/a-1", "read/a-2", "write/a-3", "read/a-4")) {
      take("n1", "doc/" + key, 0xa);
    }
    take("n1", "doc/read/b-1", 0xb);
    revoke("n1", 0xb);
    WhyResponse answer = why("n1", "doc");
    assertThat(answer.getWaiting()).isEqualTo(2);
    assertThat(answer.getSummary()).endsWith("1 other client shares it. 2 clients are waiting.");
    assertThat(answer.getEndsList()).isEmpty();
  }

  @Test
  void allWaitersOfALongQueueAreCounted() {
    for (long id = 1; id <= 120; id++) {
      grant("n1", id, "web");
      take("n1", "nightly/" + Long.toHexString(id), id);
    }
    assertThat(why("n1", "nightly").getSummary()).endsWith("119 clients are waiting.");
  }

  @Test
  void aWaiterAcquiresWhenItsPredecessorEnds() {
    grant("n1", 0xa, "web-1", 2);
    grant("n1", 0xb, "web-2");
    take("n1", "nightly/a", 0xa);
    take("n1", "nightly/b", 0xb);
    await().until(() -> why("n1", "nightly").getEndsCount() == 1);
    WhyResponse answer = why("n1", "nightly");
    HoldsResponse page =
        insight("n1").holds(HoldsRequest.newBuilder().setWithAcquired(true).build());
    assertThat(answer.getEnds(0).getMillis())
        .isGreaterThan(answer.getHolds(0).getSinceMillis())
        .isEqualTo(answer.getHolds(0).getAcquiredMillis())
        .isEqualTo(page.getGroups(0).getHolds(0).getAcquiredMillis());
  }

  @Test
  void aResumedStreamHasTheEventsOfAllLocks() {
    grant("n1", 0xa, "web-1");
    for (int i = 0; i < 1100; i++) {
      take("n1", "lock-" + i + "/a", 0xa);
    }
    assertThat(eventsBehind("n1", EventPosition.getDefaultInstance()))
        .filteredOn(event -> event.getType() == Event.Type.ACQUIRED)
        .hasSize(1100);
  }
}
