package io.leasehold.server.cluster;

import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberAddResponse;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.MemberPromoteRequest;
import io.leasehold.api.etcdserverpb.MemberPromoteResponse;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveResponse;
import io.leasehold.api.etcdserverpb.MemberUpdateRequest;
import io.leasehold.api.etcdserverpb.MemberUpdateResponse;
import io.leasehold.core.member.MemberChange;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.UnaryAnswer;
import io.leasehold.server.route.RequestRouter;
import java.util.List;

/** Serves etcd's Cluster service, which lists, adds and removes members. */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {
  private final ClusterMembers members;
  private final MemberChangeHandler changes;
  private final RequestRouter router;
  private final ResponseHeaders headers;
  private final PeerUrls peerUrls;

  /**
   * @param isPeerTls whether members speak TLS with each other
   */
  public ClusterService(
      ClusterMembers members, RequestRouter router, ResponseHeaders headers, boolean isPeerTls) {
    this.members = members;
    this.changes = new MemberChangeHandler(members);
    this.router = router;
    this.headers = headers;
    this.peerUrls = new PeerUrls(isPeerTls);
  }

  @Override
  public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> observer) {
    UnaryAnswer<MemberListResponse> answer = new UnaryAnswer<>(observer);
    if (!request.getLinearizable()) {
      answer.send(list());
      return;
    }
    router.readBarrier(() -> answer.send(list()), answer::failRouting);
  }

  private MemberListResponse list() {
    return MemberListResponse.newBuilder()
        .setHeader(headers.withoutRevision())
        .addAllMembers(messages())
        .build();
  }

  @Override
  public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> observer) {
    UnaryAnswer<MemberAddResponse> answer = new UnaryAnswer<>(observer);
    String peerUrl = PeerUrls.onlyRecorded(request.getPeerURLsList());
    if (peerUrl == null) {
      answer.refuse(refusal(request.getPeerURLsList()));
      return;
    }
    changes.change(
        members.adding(peerUrl, request.getIsLearner(), 0),
        false,
        answer,
        memberId -> {
          MemberAddResponse.Builder response =
              MemberAddResponse.newBuilder().setHeader(headers.withoutRevision());
          for (Member member : messages()) {
            response.addMembers(member);
            if (member.getID() == memberId) {
              response.setMember(member);
            }
          }
          answer.send(response.build());
        });
  }

  private static EtcdError refusal(List<String> peerUrls) {
    boolean isEachGood = peerUrls.stream().allMatch(url -> PeerUrls.recorded(url) != null);
    return peerUrls.size() > 1 && isEachGood ? EtcdError.ONE_PEER_URL : EtcdError.BAD_MEMBER_URLS;
  }

  @Override
  public void memberRemove(
      MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> observer) {
    UnaryAnswer<MemberRemoveResponse> answer = new UnaryAnswer<>(observer);
    changes.change(
        new MemberChange.Remove(request.getID()),
        false,
        answer,
        memberId ->
            answer.send(
                MemberRemoveResponse.newBuilder()
                    .setHeader(headers.withoutRevision())
                    .addAllMembers(messages())
                    .build()));
  }

  @Override
  public void memberUpdate(
      MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> observer) {
    UnaryAnswer<MemberUpdateResponse> answer = new UnaryAnswer<>(observer);
    String peerUrl = PeerUrls.onlyRecorded(request.getPeerURLsList());
    if (peerUrl == null) {
      answer.refuse(refusal(request.getPeerURLsList()));
      return;
    }
    changes.change(
        new MemberChange.Update(request.getID(), peerUrl),
        false,
        answer,
        memberId ->
            answer.send(
                MemberUpdateResponse.newBuilder()
                    .setHeader(headers.withoutRevision())
                    .addAllMembers(messages())
                    .build()));
  }

  @Override
  public void memberPromote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> observer) {
    UnaryAnswer<MemberPromoteResponse> answer = new UnaryAnswer<>(observer);
    changes.change(
        new MemberChange.Promote(request.getID()),
        false,
        answer,
        memberId ->
            answer.send(
                MemberPromoteResponse.newBuilder()
                    .setHeader(headers.withoutRevision())
                    .addAllMembers(messages())
                    .build()));
  }

  /** Returns the members in etcd's format: one without a name has not started yet. */
  private List<Member> messages() {
    return members.list().stream()
        .map(
            member ->
                Member.newBuilder()
                    .setID(member.id())
                    .setName(member.name())
                    .addPeerURLs(peerUrls.shown(member.peerUrl()))
                    .addAllClientURLs(member.clientUrls())
                    .setIsLearner(member.isLearner())
                    .build())
        .toList();
  }
}
