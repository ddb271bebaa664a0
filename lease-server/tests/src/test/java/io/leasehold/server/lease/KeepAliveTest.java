package io.leasehold.server.lease;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.ClientStream.requiringLeader;
import static io.leasehold.server.fake.LeaseCalls.assertRefused;
import static io.leasehold.server.fake.LeaseCalls.grant;
import static io.leasehold.server.fake.LeaseCalls.revoke;
import static io.leasehold.server.fake.LeaseCalls.timeToLive;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status.Code;
import io.grpc.stub.MetadataUtils;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.server.fake.FakeCluster.Commits;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests renewals. A stream with a deadline goes through grpc-java; any other bypasses it. */
@ParameterizedClass
@EnumSource
@Execution(ExecutionMode.CONCURRENT)
final class KeepAliveTest {
  enum Carrier {
    FRAMES,
    GRPC
  }

  /* Only grpc-java says which compression it would take. */
  private static final Metadata.Key<String> SAID_BY_GRPC =
      Metadata.Key.of("grpc-accept-encoding", Metadata.ASCII_STRING_MARSHALLER);

  @Parameter Carrier carrier;
  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2");

  private LeaseGrpc.LeaseStub stub(String member) {
    LeaseGrpc.LeaseStub stub = LeaseGrpc.newStub(cluster.channel(member));
    return carrier == Carrier.GRPC ? stub.withDeadlineAfter(1, TimeUnit.HOURS) : stub;
  }

  @Test
  void streamUsesTheTransportUnderTest() throws Exception {
    grant(cluster.leases("n1"), 1, 30);
    AtomicReference<Metadata> headers = new AtomicReference<>();
    KeepAliveClient client =
        KeepAliveClient.open(
            stub("n1")
                .withInterceptors(
                    MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>())));
    assertThat(client.renew(1)).isEqualTo(30);
    assertThat(headers.get().containsKey(SAID_BY_GRPC)).isEqualTo(carrier == Carrier.GRPC);
  }

  @Test
  void renewalReturnsTheFullTtlOnEveryMember() throws Exception {
    grant(cluster.leases("n1"), 1, 30);
    for (String member : List.of("n1", "n2")) {
      KeepAliveClient client = KeepAliveClient.open(stub(member));
      client.send(1);
      LeaseKeepAliveResponse answer = client.next();
      assertThat(answer.getID()).isEqualTo(1);
      assertThat(answer.getTTL()).isEqualTo(30);
      assertThat(answer.getHeader().getMemberId())
          .isEqualTo(cluster.engine(member).memberId(member));
      assertThat(answer.getHeader().getRevision()).isEqualTo(1);
    }
  }

  @Test
  void leaseGrantedOnOneMemberIsRenewedOnTheOtherAtOnce() throws Exception {
    KeepAliveClient onLeader = KeepAliveClient.open(stub("n1"));
    KeepAliveClient onFollower = KeepAliveClient.open(stub("n2"));
    LeaseGrpc.LeaseBlockingStub leader = cluster.leases("n1");
    LeaseGrpc.LeaseBlockingStub follower = cluster.leases("n2");
    for (int id = 1; id <= 20; id++) {
      grant(follower, id, 30);
      assertThat(onLeader.renew(id)).isEqualTo(30);
      grant(leader, -id, 30);
      assertThat(onFollower.renew(-id)).isEqualTo(30);
    }
  }

  @Test
  void unknownLeaseIsTtlZeroAndTheStreamGoesOn() throws Exception {
    grant(cluster.leases("n1"), 1, 30);
    for (String member : List.of("n1", "n2")) {
      KeepAliveClient client = KeepAliveClient.open(stub(member));
      client.send(404);
      LeaseKeepAliveResponse answer = client.next();
      assertThat(answer.getID()).isEqualTo(404);
      assertThat(answer.getTTL()).isZero();
      assertThat(client.renew(1)).isEqualTo(30);
    }
  }

  @Test
  void manyLeasesOnOneStreamGetOneAnswerEach() throws Exception {
    LeaseGrpc.LeaseBlockingStub leader = cluster.leases("n1");
    for (int id = 1; id <= 50; id++) {
      grant(leader, id, 30);
    }
    for (String member : List.of("n1", "n2")) {
      KeepAliveClient client = KeepAliveClient.open(stub(member));
      int rounds = 100;
      for (int round = 0; round < rounds; round++) {
        for (int id = 1; id <= 50; id++) {
          client.send(id);
        }
      }
      client.halfClose();
      assertThat(client.end().isOk()).isTrue();
      assertThat(client.answered()).isEqualTo(rounds * 50);
    }
  }

  @Test
  void sameRequestTwiceThenHalfCloseIsTwoAnswersAndOk() throws Exception {
    grant(cluster.leases("n1"), 1, 30);
    for (String member : List.of("n1", "n2")) {
      KeepAliveClient client = KeepAliveClient.open(stub(member));
      client.send(1);
      client.send(1);
      client.halfClose();
      assertThat(client.end().isOk()).isTrue();
      assertThat(client.answered()).isEqualTo(2);
    }
  }

  @Test
  void halfCloseWithoutARequestIsOk() throws Exception {
    KeepAliveClient client = KeepAliveClient.open(stub("n1"));
    client.halfClose();
    assertThat(client.end().isOk()).isTrue();
  }

  @Test
  void clientCancelEndsTheStreamWithCancelled() throws Exception {
    KeepAliveClient client = KeepAliveClient.open(stub("n1"));
    client.abandon();
    assertThat(client.end().getCode()).isEqualTo(Code.CANCELLED);
  }

  @Test
  void renewalDuringARevokeWaitsAndReturnsTtlZero() throws Exception {
    grant(cluster.leases("n1"), 1, 30);
    grant(cluster.leases("n1"), 2, 30);
    cluster.replicas().commits(Commits.HELD);
    CompletableFuture<Void> revoked =
        CompletableFuture.runAsync(() -> revoke(cluster.leases("n2"), 1));
    KeepAliveClient probe = KeepAliveClient.open(stub("n1"));
    // The mark is set once renewals of this lease are not answered any more.
    await()
        .until(
            () -> {
              probe.send(1);
              probe.send(2);
              return nextIds(probe).equals(List.of(2L));
            });
    assertThat(probe.answered()).isZero();
    cluster.replicas().commits(Commits.AT_ONCE);
    revoked.join();
    assertThat(probe.next().getTTL()).isZero();
  }

  /* Reads answers until one is of lease 2, which is never held up. */
  private static List<Long> nextIds(KeepAliveClient client) {
    List<Long> ids = new ArrayList<>();
    do {
      ids.add(client.next().getID());
    } while (ids.get(ids.size() - 1) != 2);
    return ids;
  }

  @Test
  void withoutLeaderTheStreamFailsAtTheDeadline() throws Exception {
    cluster.elect(null);
    KeepAliveClient client = KeepAliveClient.open(stub("n2"));
    client.send(1);
    cluster.fastForwardDeadline();
    client.assertEnds(Code.UNAVAILABLE, "etcdserver: no leader");
  }

  @Test
  void memberWithoutLeaderRejectsRequireLeaderCalls() throws Exception {
    cluster.elect(null);
    KeepAliveClient client = KeepAliveClient.open(requiringLeader(stub("n2")));
    assertThat(client.end().getDescription()).isEqualTo("etcdserver: no leader");
    LeaseGrpc.LeaseBlockingStub unary = requiringLeader(cluster.leases("n2"));
    assertRefused(() -> grant(unary, 0, 5), Code.UNAVAILABLE, "etcdserver: no leader");
  }

  @Test
  void requireLeaderStreamEndsAfterTheLeaderIsLost() throws Exception {
    grant(cluster.leases("n1"), 1, 30);
    KeepAliveClient requiring = KeepAliveClient.open(requiringLeader(stub("n2")));
    KeepAliveClient patient = KeepAliveClient.open(stub("n2"));
    requiring.send(1);
    patient.send(1);
    assertThat(requiring.next().getTTL()).isEqualTo(30);
    assertThat(patient.next().getTTL()).isEqualTo(30);
    cluster.elect(null);
    requiring.assertEnds(Code.UNAVAILABLE, "etcdserver: no leader");
    cluster.elect("n1");
    assertThat(patient.renew(1)).isEqualTo(30);
  }

  @Test
  void revokedLeaseIsNotRenewed() throws Exception {
    grant(cluster.leases("n1"), 1, 30);
    revoke(cluster.leases("n2"), 1);
    for (String member : List.of("n1", "n2")) {
      KeepAliveClient client = KeepAliveClient.open(stub(member));
      assertThat(client.renew(1)).isZero();
    }
  }

  @Test
  void unrenewedLeaseExpires() {
    grant(cluster.leases("n2"), 1, 1);
    assertThat(timeToLive(cluster.leases("n2"), 1).getTTL()).isBetween(0L, 1L);
    LeaseGrpc.LeaseBlockingStub follower = cluster.leases("n2");
    await().until(() -> timeToLive(follower, 1).getTTL() == -1);
    assertThat(cluster.replica("n1").leases().size()).isZero();
  }

  @Test
  void renewalIsNotAcknowledgedBeforeLeadershipIsProven() throws Exception {
    grant(cluster.leases("n1"), 1, 30);
    cluster.replica("n1").certain(false);
    cluster.replica("n1").barriersPass(false);
    KeepAliveClient onLeader = KeepAliveClient.open(stub("n1"));
    KeepAliveClient onFollower = KeepAliveClient.open(stub("n2"));
    onLeader.send(1);
    onFollower.send(1);
    // Whatever is served in between does not need the proof.
    grant(cluster.leases("n2"), 2, 30);
    assertThat(onLeader.answered()).isZero();
    assertThat(onFollower.answered()).isZero();
    cluster.replica("n1").barriersPass(true);
    assertThat(onLeader.next().getTTL()).isEqualTo(30);
    assertThat(onFollower.next().getTTL()).isEqualTo(30);
  }

  @Test
  void renewalWaitsForAnElectedLeaderToBePromoted() throws Exception {
    grant(cluster.leases("n1"), 1, 30);
    KeepAliveClient onNew = KeepAliveClient.open(stub("n2"));
    KeepAliveClient onOld = KeepAliveClient.open(stub("n1"));
    cluster.replica("n2").holdPromotion(true);
    cluster.replicas().elect("n2");
    await().until(() -> cluster.replica("n1").leadership().leader() != null);
    onNew.send(1);
    onOld.send(1);
    await().until(() -> cluster.replica("n2").leadership().isLeader());
    assertThat(onNew.answered()).isZero();
    cluster.replica("n2").holdPromotion(false);
    assertThat(onNew.next().getTTL()).isEqualTo(30);
    assertThat(onOld.next().getTTL()).isEqualTo(30);
  }

  @Test
  void clientThatDoesNotReadGetsBackpressureWithoutAffectingOthers() throws Exception {
    grant(cluster.leases("n1"), 1, 30);
    KeepAliveClient lazy = KeepAliveClient.openUnread(stub("n1"));
    int sent = lazy.sendUntilBlocked(() -> lazy.send(1));
    KeepAliveClient other = KeepAliveClient.open(stub("n1"));
    assertThat(other.renew(1)).isEqualTo(30);

    lazy.read(sent);
    await().until(() -> lazy.answered() == sent);
  }

  @Test
  void stoppingMemberEndsStreamsWithServerStopped() throws Exception {
    grant(cluster.leases("n1"), 1, 30);
    KeepAliveClient client = KeepAliveClient.open(stub("n1"));
    assertThat(client.renew(1)).isEqualTo(30);
    cluster.server("n1").close();
    client.assertEnds(Code.UNAVAILABLE, "etcdserver: server stopped");
    assertThat(cluster.replica("n2").leadership().isLeader()).isTrue();
  }
}
