package io.leasehold.jepsen.cluster;

import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.ReplaceRequest;
import io.leasehold.harness.Cluster;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import java.time.Duration;
import java.util.Optional;

/** Adds, replaces and removes members, and retries until the cluster has done so. */
public record MemberChanges(Cluster<?> cluster) {
  private static final Duration DONE_MAX = Duration.ofSeconds(60);

  /** Adds a member, starts it, and waits until it votes. */
  public void add(MemberProcess member) {
    var request = MemberAddRequest.newBuilder().addPeerURLs(member.peerUrl()).build();
    Conditions.await(
        "the cluster adds " + member,
        DONE_MAX,
        () ->
            find(member).isPresent()
                || cluster.leader().ask(ClusterGrpc.getMemberAddMethod(), request).hasMember());
    join(member);
  }

  /** Replaces a member with one that it starts, and deletes the old one. */
  public void replace(MemberProcess former, MemberProcess successor) {
    Conditions.await(
        successor + " is to replace " + former,
        DONE_MAX,
        () -> {
          var request =
              ReplaceRequest.newBuilder()
                  .setMemberId(find(former).orElseThrow().getID())
                  .setPeerUrl(successor.peerUrl());
          cluster.leader().ask(MembersGrpc.getReplaceMethod(), request.build());
          return true;
        });
    join(successor);
    Conditions.await(former + " is replaced", DONE_MAX, () -> find(former).isEmpty());
    former.kill();
    former.wipe();
  }

  /** Removes a member if it belongs to the cluster, and deletes it. */
  public void remove(MemberProcess member) {
    Conditions.await(
        "the cluster removes " + member,
        DONE_MAX,
        () -> {
          find(member)
              .map(known -> MemberRemoveRequest.newBuilder().setID(known.getID()).build())
              .ifPresent(
                  request -> cluster.leader().ask(ClusterGrpc.getMemberRemoveMethod(), request));
          return true;
        });
    member.kill();
    member.wipe();
  }

  private void join(MemberProcess member) {
    member.start("--initial-cluster-state=existing");
    Conditions.await(
        member + " votes",
        DONE_MAX,
        () -> find(member).filter(it -> !it.getName().isEmpty() && !it.getIsLearner()).isPresent());
  }

  private Optional<Member> find(MemberProcess member) {
    var request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return cluster
        .leader()
        .ask(ClusterGrpc.getMemberListMethod(), request)
        .getMembersList()
        .stream()
        .filter(known -> known.getPeerURLsList().contains(member.peerUrl()))
        .findFirst();
  }
}
