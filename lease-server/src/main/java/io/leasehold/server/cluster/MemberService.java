package io.leasehold.server.cluster;

import io.grpc.stub.StreamObserver;
import io.leasehold.api.v1.ForceAddRequest;
import io.leasehold.api.v1.ForceAddResponse;
import io.leasehold.api.v1.ForceRemoveRequest;
import io.leasehold.api.v1.ForceRemoveResponse;
import io.leasehold.api.v1.LogRequest;
import io.leasehold.api.v1.LogResponse;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.ReplaceRequest;
import io.leasehold.api.v1.ReplaceResponse;
import io.leasehold.api.v1.VersionRequest;
import io.leasehold.api.v1.VersionResponse;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.member.MemberChange;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.UnaryAnswer;
import io.leasehold.server.config.Version;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the member calls that etcd lacks: release version, log progress and replacement. Runs on
 * event loops; the log is read on the executor.
 */
public final class MemberService extends MembersGrpc.MembersImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(MemberService.class);

  private final String name;
  private final Replica replica;
  private final ClusterMembers members;
  private final MemberChangeHandler changes;
  private final Executor reads;

  /**
   * @param name of this member
   * @param reads may wait for the disk
   */
  public MemberService(String name, Replica replica, ClusterMembers members, Executor reads) {
    this.name = name;
    this.replica = replica;
    this.members = members;
    this.changes = new MemberChangeHandler(members);
    this.reads = reads;
  }

  @Override
  public void version(VersionRequest request, StreamObserver<VersionResponse> observer) {
    new UnaryAnswer<>(observer)
        .send(
            VersionResponse.newBuilder()
                .setLeasehold(Version.leasehold())
                .setEtcd(Version.ETCD)
                .setClusterVersion(replica.state().clusterVersion())
                .setNewestClusterVersion(ClusterVersion.NEWEST)
                .build());
  }

  @Override
  public void replace(ReplaceRequest request, StreamObserver<ReplaceResponse> observer) {
    UnaryAnswer<ReplaceResponse> answer = new UnaryAnswer<>(observer);
    String peerUrl = PeerUrls.recorded(request.getPeerUrl());
    if (request.getMemberId() == 0) {
      answer.refuse(EtcdError.MEMBER_NOT_FOUND);
    } else if (peerUrl == null) {
      answer.refuse(EtcdError.BAD_MEMBER_URLS);
    } else {
      changes.change(
          members.adding(peerUrl, false, request.getMemberId()),
          false,
          answer,
          memberId -> answer.send(progress(memberId, request.getMemberId())));
    }
  }

  private ReplaceResponse progress(long memberId, long replacedId) {
    ReplaceResponse.Builder response = ReplaceResponse.newBuilder().setMemberId(memberId);
    boolean isReplacedThere = false;
    boolean isVoting = false;
    for (ClusterMembers.Member member : members.list()) {
      isReplacedThere |= member.id() == replacedId;
      if (member.id() == memberId) {
        response.setName(member.name());
        isVoting = !member.isLearner();
      }
    }
    return response.setComplete(isVoting && !isReplacedThere).build();
  }

  @Override
  public void forceAdd(ForceAddRequest request, StreamObserver<ForceAddResponse> observer) {
    UnaryAnswer<ForceAddResponse> answer = new UnaryAnswer<>(observer);
    String peerUrl = PeerUrls.recorded(request.getPeerUrl());
    if (peerUrl == null) {
      answer.refuse(EtcdError.BAD_MEMBER_URLS);
      return;
    }
    changes.change(
        members.adding(peerUrl, request.getLearner(), 0),
        true,
        answer,
        memberId -> answer.send(ForceAddResponse.newBuilder().setMemberId(memberId).build()));
  }

  @Override
  public void forceRemove(
      ForceRemoveRequest request, StreamObserver<ForceRemoveResponse> observer) {
    UnaryAnswer<ForceRemoveResponse> answer = new UnaryAnswer<>(observer);
    changes.change(
        new MemberChange.Remove(request.getMemberId()),
        true,
        answer,
        memberId -> answer.send(ForceRemoveResponse.getDefaultInstance()));
  }

  @Override
  public void log(LogRequest request, StreamObserver<LogResponse> observer) {
    UnaryAnswer<LogResponse> answer = new UnaryAnswer<>(observer);
    reads.execute(() -> readLog(answer));
  }

  private void readLog(UnaryAnswer<LogResponse> answer) {
    ReplicaMaintenance.LogPosition last;
    ReplicaMaintenance.LogPosition missing;
    try {
      last = replica.maintenance().lastEntry();
      missing = replica.maintenance().missingEntry();
    } catch (RuntimeException e) {
      LOG.error("the log cannot be read", e);
      answer.fail(EtcdError.FAILED);
      return;
    }
    answer.send(
        LogResponse.newBuilder()
            .setMember(name)
            .setLastTerm(last.term())
            .setLastIndex(last.index())
            .setMissingTerm(missing == null ? 0 : missing.term())
            .setMissingIndex(missing == null ? 0 : missing.index())
            .setAppliedIndex(replica.maintenance().status().appliedIndex())
            .setWithheldVote(Objects.requireNonNullElse(replica.maintenance().withheldVote(), ""))
            .setLeader(Objects.requireNonNullElse(replica.log().leadership().leader(), ""))
            .build());
  }
}
