package io.leasehold.server.watch;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.KeyCalls.bytes;
import static io.leasehold.server.fake.KeyCalls.deleteRequest;
import static io.leasehold.server.fake.KeyCalls.putRequest;
import static io.leasehold.server.fake.WatchClient.folder;
import static io.leasehold.server.fake.WatchClient.key;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.leasehold.api.etcdserverpb.CompactionRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchCreateRequest.FilterType;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.mvccpb.Event;
import io.leasehold.api.mvccpb.Event.EventType;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.WatchClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests watches over the network, on the leader and on a follower. */
final class WatchServiceTest {
  @AutoClose private static final TestCluster cluster = TestCluster.start("n1", "n2");

  private static long delete(String key) {
    return cluster.keys("n1").deleteRange(deleteRequest(key).build()).getHeader().getRevision();
  }

  private static List<String> texts(WatchResponse response) {
    return response.getEventsList().stream()
        .map(
            event ->
                event.getType()
                    + " "
                    + event.getKv().getKey().toStringUtf8()
                    + " "
                    + event.getKv().getValue().toStringUtf8())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void watcherIsCreatedThenReceivesLaterEvents(String member) throws Exception {
    long before = cluster.put("n1", "live", "0");
    await().until(() -> cluster.replica(member).revision() >= before);
    WatchClient client = WatchClient.open(cluster.channel(member));
    WatchResponse created = client.created(key("live", 0));
    assertThat(created.getCreated()).isTrue();
    assertThat(created.getCanceled()).isFalse();
    assertThat(created.getWatchId()).isZero();
    assertThat(created.getHeader().getRevision()).isGreaterThanOrEqualTo(before);
    assertThat(created.getHeader().getMemberId())
        .isEqualTo(cluster.engine(member).memberId(member));
    long revision = cluster.put("n1", "live", "1");
    WatchResponse event = client.next();
    assertThat(texts(event)).containsExactly("PUT live 1");
    assertThat(event.getHeader().getRevision()).isEqualTo(revision);
    assertThat(event.getEvents(0).getKv().getModRevision()).isEqualTo(revision);
    client.abandon();
  }

  @Test
  void pastIsReplayedFromTheStartRevisionOn() throws Exception {
    long first = cluster.put("n1", "past/a", "1");
    long second = delete("past/a");
    WatchClient client = WatchClient.open(cluster.channel("n2"));
    await().until(() -> cluster.replica("n2").revision() >= second);
    client.created(folder("past/", first));
    assertThat(texts(client.next())).containsExactly("PUT past/a 1", "DELETE past/a ");
    client.created(folder("past/", first + 1));
    assertThat(texts(client.next())).containsExactly("DELETE past/a ");
    client.abandon();
  }

  @Test
  void compactedStartIsCreatedThenCanceled() throws Exception {
    long first = cluster.put("n1", "old", "1");
    cluster.put("n1", "old", "2");
    long last = cluster.put("n1", "old", "3");
    cluster.keys("n1").compact(CompactionRequest.newBuilder().setRevision(last).build());
    WatchClient client = WatchClient.open(cluster.channel("n1"));
    WatchResponse created = client.created(key("old", first));
    assertThat(created.getCreated()).isTrue();
    assertThat(created.getCanceled()).isFalse();
    WatchResponse canceled = client.next();
    assertThat(canceled.getWatchId()).isEqualTo(created.getWatchId());
    assertThat(canceled.getCreated()).isFalse();
    assertThat(canceled.getCanceled()).isTrue();
    assertThat(canceled.getCompactRevision()).isEqualTo(last);
    client.abandon();
  }

  @Test
  void invalidCreateRequestsAreCanceledWithEtcdsErrors() throws Exception {
    WatchClient client = WatchClient.open(cluster.channel("n1"));
    client.created(key("bad", 0).setWatchId(7));
    assertRefused(
        client.created(key("bad", -1)), "etcdserver: mvcc: required revision has been compacted");
    assertRefused(
        client.created(key("bad", 0).setWatchId(7)),
        "mvcc: duplicate watch ID provided on the WatchStream");
    assertRefused(
        client.created(key("b", 0).setRangeEnd(bytes("a"))), "mvcc: watcher range is empty");
    client.abandon();
  }

  private static void assertRefused(WatchResponse response, String reason) {
    assertThat(response.getCreated()).isTrue();
    assertThat(response.getCanceled()).isTrue();
    assertThat(response.getWatchId()).isEqualTo(-1);
    assertThat(response.getCancelReason()).isEqualTo(reason);
  }

  @Test
  void cancelIsAnsweredOnceAndEmptyOrUnknownRequestsAreIgnored() throws Exception {
    WatchClient client = WatchClient.open(cluster.channel("n1"));
    client.created(key("cancel", 0));
    client.sendNothing();
    client.cancel(404);
    client.cancel(0);
    client.cancel(0);
    WatchResponse canceled = client.next();
    assertThat(canceled.getCanceled()).isTrue();
    assertThat(canceled.getCompactRevision()).isZero();
    cluster.put("n1", "cancel", "1");
    // An answer to a later request shows that nothing else came before.
    assertThat(client.created(key("cancel", 0)).getCreated()).isTrue();
    client.abandon();
  }

  @Test
  void revokeIsOneResponseUnlessFragmentsAreRequested() throws Exception {
    long lease = 92;
    LeaseCalls.grant(cluster.leases("n1"), lease, 60);
    for (int i = 3; i >= 0; i--) {
      cluster.keys("n1").put(putRequest("big/" + i, "x".repeat(600_000)).setLease(lease).build());
    }
    WatchClient whole = WatchClient.open(cluster.channel("n1"));
    whole.created(folder("big/", 0).setPrevKv(true));
    WatchClient parts = WatchClient.open(cluster.channel("n1"));
    parts.created(folder("big/", 0).setPrevKv(true).setFragment(true));
    cluster.leases("n1").leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    List<String> deletes =
        List.of("DELETE big/0 ", "DELETE big/1 ", "DELETE big/2 ", "DELETE big/3 ");
    WatchResponse all = whole.next();
    assertThat(texts(all)).isEqualTo(deletes);
    assertThat(all.getFragment()).isFalse();
    WatchResponse first = parts.next();
    assertThat(first.getFragment()).isTrue();
    assertThat(texts(first)).isEqualTo(deletes.subList(0, 2));
    WatchResponse second = parts.next();
    assertThat(second.getFragment()).isFalse();
    assertThat(texts(second)).isEqualTo(deletes.subList(2, 4));
    assertThat(second.getHeader().getRevision()).isEqualTo(first.getHeader().getRevision());
    whole.abandon();
    parts.abandon();
  }

  @Test
  void filtersAndPrevKvAreApplied() throws Exception {
    WatchClient client = WatchClient.open(cluster.channel("n1"));
    client.created(key("filter", 0).addFilters(FilterType.NOPUT).setPrevKv(true));
    client.created(key("filter", 0).addFilters(FilterType.NODELETE).setPrevKv(true));
    cluster.put("n1", "filter", "1");
    WatchResponse created = client.next();
    assertThat(created.getWatchId()).isEqualTo(1);
    assertThat(created.getEvents(0).hasPrevKv()).isFalse();
    cluster.put("n1", "filter", "2");
    assertThat(client.next().getEvents(0).getPrevKv().getValue().toStringUtf8()).isEqualTo("1");
    delete("filter");
    Event deleted = client.next().getEvents(0);
    assertThat(deleted.getType()).isEqualTo(EventType.DELETE);
    assertThat(deleted.getPrevKv().getValue().toStringUtf8()).isEqualTo("2");
    assertThat(deleted.getKv().getValue().isEmpty()).isTrue();
    client.abandon();
  }

  @Test
  void progressIsSentForAllWatchersTogether() throws Exception {
    WatchClient client = WatchClient.open(cluster.channel("n1"));
    client.requestProgress(); // none without a watcher
    client.created(key("sync", 0));
    long revision = cluster.put("n1", "other", "1");
    client.requestProgress();
    WatchResponse progress = client.next();
    assertThat(progress.getWatchId()).isEqualTo(-1);
    assertThat(progress.getEventsCount()).isZero();
    assertThat(progress.getHeader().getRevision()).isGreaterThanOrEqualTo(revision);
    client.abandon();
  }

  @Test
  void idleWatcherReceivesPeriodicProgress() throws Exception {
    WatchClient client = WatchClient.open(cluster.channel("n1"));
    client.created(key("idle", 0).setProgressNotify(true));
    for (int i = 0; i < 2; i++) {
      WatchResponse progress = client.next();
      assertThat(progress.getWatchId()).isZero();
      assertThat(progress.getEventsCount()).isZero();
      assertThat(progress.getCreated()).isFalse();
    }
    client.abandon();
  }

  @Test
  void aWatchThatRequiresALeaderAndOpensDuringAnElectionLivesOn() throws Exception {
    try (TestCluster electing = TestCluster.start("n1", "n2")) {
      // A member creates no watch before a leader has told it the current revision once.
      WatchClient.open(electing.channel("n2")).created(key("caught up", 0));
      electing.elect(null);
      WatchClient requiring = WatchClient.openRequiringLeader(electing.channel("n2"));
      assertThat(requiring.created(key("electing", 0)).getCanceled()).isFalse();
      electing.elect("n1");
      electing.put("n1", "electing", "1");
      assertThat(requiring.next().getEventsCount()).isOne();
    }
  }

  @Test
  void memberWithoutLeaderRejectsAndEndsRequireLeaderStreams() throws Exception {
    try (TestCluster lonely = TestCluster.start("n1", "n2")) {
      WatchClient requiring = WatchClient.openRequiringLeader(lonely.channel("n2"));
      requiring.created(key("lone", 0));
      WatchClient patient = WatchClient.open(lonely.channel("n2"));
      patient.created(key("lone", 0));
      lonely.elect(null);
      requiring.assertEnds(Code.UNAVAILABLE, "etcdserver: no leader");
      assertThat(WatchClient.openRequiringLeader(lonely.channel("n2")).end().getDescription())
          .isEqualTo("etcdserver: no leader");
      assertThat(patient.created(key("lone", 0)).getCreated()).isTrue();
    }
  }

  @Test
  void stoppingMemberEndsStreamsWithServerStopped() throws Exception {
    WatchClient client;
    try (TestCluster stopping = TestCluster.start("n1")) {
      client = WatchClient.open(stopping.channel("n1"));
      client.created(key("a", 0));
      stopping.server("n1").close();
      client.assertEnds(Code.UNAVAILABLE, "etcdserver: server stopped");
    }
  }

  @Test
  void watchersOutliveTheEndOfTheClientsRequests() throws Exception {
    WatchClient client = WatchClient.open(cluster.channel("n1"));
    client.created(key("half", 0));
    client.halfClose();
    cluster.put("n1", "half", "1");
    assertThat(texts(client.next())).containsExactly("PUT half 1");
    client.abandon();
  }

  @Test
  void emptyKeyWithRangeEndOfZeroByteWatchesAllKeys() throws Exception {
    WatchClient client = WatchClient.open(cluster.channel("n1"));
    client.created(WatchCreateRequest.newBuilder().setRangeEnd(ByteString.copyFrom(new byte[1])));
    cluster.put("n1", "everything", "1");
    assertThat(texts(client.next())).containsExactly("PUT everything 1");
    client.abandon();
  }

  @Test
  void clientThatDoesNotReadGetsEverythingOnceItDoes() throws Exception {
    WatchClient slow = WatchClient.openUnread(cluster.channel("n1"));
    slow.create(folder("slow/", 0));
    slow.read(1);
    slow.next();
    WatchClient quick = WatchClient.open(cluster.channel("n1"));
    quick.created(folder("slow/", 0));
    String value = "x".repeat(20_000);
    int count = 300;
    for (int i = 0; i < count; i++) {
      cluster.put("n1", "slow/" + i, value);
    }
    assertThat(received(quick, count)).isEqualTo(expected(count));
    slow.read(Integer.MAX_VALUE);
    assertThat(received(slow, count)).isEqualTo(expected(count));
    slow.abandon();
    quick.abandon();
  }

  private static List<String> expected(int count) {
    return IntStream.range(0, count).mapToObj(i -> "slow/" + i).toList();
  }

  private static List<String> received(WatchClient client, int count) {
    List<String> keys = new ArrayList<>();
    while (keys.size() < count) {
      for (Event event : client.next().getEventsList()) {
        keys.add(event.getKv().getKey().toStringUtf8());
      }
    }
    return keys;
  }

  @Test
  void clientThatDoesNotReadGetsBackpressure() throws Exception {
    WatchClient client = WatchClient.openUnread(cluster.channel("n1"));
    // All but the first are refused, with an answer each.
    int sent = client.sendUntilBlocked(() -> client.create(key("k", 0).setWatchId(1)));
    assertThat(sent).isGreaterThan(WatchStream.WINDOW);
    client.read(Integer.MAX_VALUE);
    for (int i = 0; i < sent; i++) {
      assertThat(client.next().getCreated()).isTrue();
    }
    client.abandon();
  }
}
