package io.leasehold.cluster;

import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.ReplaceRequest;
import io.leasehold.api.v1.ReplaceResponse;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Adds, replaces and removes members, retrying on a different member until it succeeds, since
 * leaders may crash meanwhile. Test thread only.
 */
final class MemberRequests {
  private static final Duration DONE_MAX = Duration.ofSeconds(90);
  private static final long CALL_SECONDS_MAX = 10;

  private final LoopbackCluster cluster;
  private int asked;

  MemberRequests(LoopbackCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns a running member, not always the same, and none that is not to be asked. */
  private MemberProcess any(MemberProcess notAsked) {
    List<MemberProcess> running =
        cluster.running().stream().filter(member -> !member.equals(notAsked)).toList();
    return running.get(asked++ % running.size());
  }

  private static ClusterGrpc.ClusterBlockingStub of(MemberProcess member) {
    return ClusterGrpc.newBlockingStub(member.channel())
        .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
  }

  private static String peerUrl(MemberProcess member) {
    return member.setting("--initial-advertise-peer-urls");
  }

  /** Returns what the cluster knows of a member; null if it does not belong to it. */
  private @Nullable Member known(MemberProcess wanted) {
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
    for (Member member : of(any(wanted)).memberList(request).getMembersList()) {
      if (member.getPeerURLsList().contains(peerUrl(wanted))) {
        return member;
      }
    }
    return null;
  }

  /** Has the cluster take a member that was prepared, which is then to be started. */
  void add(MemberProcess joiner) {
    MemberAddRequest request = MemberAddRequest.newBuilder().addPeerURLs(peerUrl(joiner)).build();
    Conditions.await(
        "the cluster takes " + joiner.name(),
        DONE_MAX,
        () -> {
          if (known(joiner) == null) {
            of(any(joiner)).memberAdd(request);
          }
          return true;
        });
  }

  void awaitVote(MemberProcess joiner) {
    Conditions.await(
        joiner.name() + " votes",
        DONE_MAX,
        () -> {
          Member member = known(joiner);
          return member != null && !member.getName().isEmpty() && !member.getIsLearner();
        });
  }

  /** Replaces a member with a prepared one; returns once the replacement has started. */
  ReplaceRequest beginToReplace(MemberProcess former, MemberProcess joiner) {
    Member known = Conditions.awaitValue("an ID", DONE_MAX, () -> known(former));
    ReplaceRequest request =
        ReplaceRequest.newBuilder().setMemberId(known.getID()).setPeerUrl(peerUrl(joiner)).build();
    Conditions.await(
        joiner.name() + " is to replace " + former.name(),
        DONE_MAX,
        () -> replace(former, request).getMemberId() != 0);
    return request;
  }

  private ReplaceResponse replace(MemberProcess former, ReplaceRequest request) {
    return MembersGrpc.newBlockingStub(any(former).channel())
        .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
        .replace(request);
  }

  void awaitReplaced(MemberProcess former, ReplaceRequest request) {
    Conditions.await(
        former.name() + " is replaced", DONE_MAX, () -> replace(former, request).getComplete());
  }

  /** Has the cluster remove a member, whose process then ends by itself. */
  void remove(MemberProcess removed) {
    Conditions.await(
        "the cluster removes " + removed.name(),
        DONE_MAX,
        () -> {
          Member member = known(removed);
          if (member != null) {
            of(any(removed))
                .memberRemove(MemberRemoveRequest.newBuilder().setID(member.getID()).build());
          }
          return true;
        });
  }
}
