package io.leasehold.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberAddResponse;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberPromoteRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import io.leasehold.api.etcdserverpb.MemberUpdateRequest;
import io.leasehold.api.v1.ForceRemoveRequest;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.ReplaceRequest;
import io.leasehold.api.v1.ReplaceResponse;
import io.leasehold.core.member.MemberChange;
import io.leasehold.raft.ClusterMembers.Answer;
import io.leasehold.server.fake.FakeMembers;
import io.leasehold.server.fake.TestCluster;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ClusterServiceTest {
  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2");
  private final FakeMembers members = cluster.engine("n1").members();
  private final ManagedChannel channel = cluster.channel("n1");
  private final ClusterGrpc.ClusterBlockingStub service = ClusterGrpc.newBlockingStub(channel);
  private final MembersGrpc.MembersBlockingStub own = MembersGrpc.newBlockingStub(channel);

  private List<Member> list() {
    return service.memberList(MemberListRequest.getDefaultInstance()).getMembersList();
  }

  private MemberAddResponse add(String... peerUrls) {
    return service.memberAdd(
        MemberAddRequest.newBuilder().addAllPeerURLs(List.of(peerUrls)).build());
  }

  private long id(String name) {
    return cluster.engine("n1").memberId(name);
  }

  @Test
  void memberIsAddedMovedPromotedAndRemoved() {
    MemberAddResponse added = add("http://n3:2380");
    long id = added.getMember().getID();
    assertThat(added.getMembersList()).hasSize(3).contains(added.getMember());
    assertThat(added.getMember().getName()).isEmpty();
    assertThat(added.getMember().getIsLearner()).isTrue();
    assertThat(
            service
                .memberUpdate(
                    MemberUpdateRequest.newBuilder()
                        .setID(id)
                        .addPeerURLs("http://moved:2380")
                        .build())
                .getMembersList())
        .last()
        .extracting(member -> member.getPeerURLs(0))
        .isEqualTo("http://moved:2380");
    assertThat(
            service
                .memberPromote(MemberPromoteRequest.newBuilder().setID(id).build())
                .getMembersList())
        .last()
        .extracting(Member::getIsLearner)
        .isEqualTo(false);
    assertThat(
            service
                .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build())
                .getMembersList())
        .isEqualTo(list())
        .hasSize(2);
  }

  @Test
  void unconnectableUrlsAreRefused() {
    for (String url : List.of("n3:2380", "http://n3", "ftp://n3:2380", "http://n3:2380/x", "")) {
      assertThatThrownBy(() -> add(url))
          .as(url)
          .hasMessage("INVALID_ARGUMENT: etcdserver: given member URLs are invalid");
    }
    assertThatThrownBy(() -> add("http://n3:2380", "http://n4:2380"))
        .hasMessage("INVALID_ARGUMENT: leasehold: a member has one peer URL");
    assertThat(list()).hasSize(2);
  }

  @Test
  void errorsUseEtcdsTextAndNameUnresponsiveMembers() {
    members.refuse(Answer.UNHEALTHY, "without n2, 2 of 2 voters must answer, and n3 does not");
    assertThatThrownBy(
            () -> service.memberRemove(MemberRemoveRequest.newBuilder().setID(id("n2")).build()))
        .hasMessage(
            "FAILED_PRECONDITION: etcdserver: re-configuration failed due to not enough started"
                + " members: without n2, 2 of 2 voters must answer, and n3 does not");
    members.refuse(Answer.URL_TAKEN, "");
    assertThatThrownBy(() -> add("http://n2:2380"))
        .hasMessage("FAILED_PRECONDITION: etcdserver: Peer URLs already exists");
    members.refuse(Answer.NOT_LEVEL, "");
    assertThatThrownBy(
            () -> service.memberPromote(MemberPromoteRequest.newBuilder().setID(1).build()))
        .hasMessage(
            "FAILED_PRECONDITION: etcdserver: can only promote a learner member which is in sync"
                + " with leader");
    // Another command makes the change all the same.
    own.forceRemove(ForceRemoveRequest.newBuilder().setMemberId(id("n2")).build());
    assertThat(members.forced()).containsExactly(new MemberChange.Remove(id("n2")));
    assertThat(list()).hasSize(1);
  }

  @Test
  void replaceReportsThatItIsIncomplete() {
    ReplaceResponse begun =
        own.replace(
            ReplaceRequest.newBuilder().setMemberId(id("n2")).setPeerUrl("http://n3:2380").build());
    assertThat(begun.getComplete()).isFalse();
    assertThat(members.list()).last().extracting(member -> member.replacedId()).isEqualTo(id("n2"));
  }
}
