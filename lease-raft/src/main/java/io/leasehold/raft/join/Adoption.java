package io.leasehold.raft.join;

import io.leasehold.core.member.Membership;
import io.leasehold.raft.FatalError;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.member.MembershipService;
import io.leasehold.raft.proto.v1.HelloReply;
import io.leasehold.raft.proto.v1.KnownMember;
import io.leasehold.raft.proto.v1.RegisterReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides whether a member with a new directory takes the identity of the cluster that refused it.
 */
record Adoption(JoinContext join) {
  /** How long a starting member waits to be added. */
  private static final long ADDED_NANOS = 15_000_000_000L;

  /** Acts on a refused registration. Returns if the member is to ask again. */
  void refused(String peer, RegisterReply reply, OtherClusters others) throws RaftStartException {
    ClusterIdentity formed = ClusterIdentity.of(reply.getCluster());
    if (formed == null) {
      throw refusal(reply);
    }
    boolean isOfAnother = formed.id() != join.cluster.id();
    // As in etcd, a member that is added needs no token: "member add" prints none.
    boolean mayBeAdded =
        join.config.initialClusterState() == ClusterState.EXISTING || joinsUnasked(formed);
    boolean needsToken = !mayBeAdded || (reply.getIsMember() && !isAddedAtOwnUrl(reply));
    boolean hasAdopted = !join.roster.own().members().isEmpty();
    boolean mayAdopt =
        !join.isRaftRunning
            && !hasAdopted
            && (!needsToken || formed.token().equals(join.cluster.token()));
    if (!mayAdopt && isOfAnother) {
      others.add(peer, reply, formed);
    } else if (!mayAdopt) {
      throw refusal(reply);
    } else if (reply.getLacksLeader()) {
      // It may be left over from a cluster that was recovered without it.
      join.report(
          "member {} is waiting for {}'s cluster to elect a leader", join.config.name(), peer);
    } else if (reply.getIsMember() || formed.hasMembersOf(join.cluster)) {
      var identity =
          new MemberIdentity(formed, join.config.name(), reply.getMemberId(), members(reply));
      if (isUndisputed(identity)) {
        adopt(identity);
        throw refusal(reply);
      }
    } else if (!mayBeAdded && isOfAnother) {
      others.add(peer, reply, formed);
    } else if (!mayBeAdded || join.elapsedNanos() > ADDED_NANOS) {
      // Until then, the queried member may not know yet that this one was added.
      throw mayBeAdded ? new RaftStartException(notAdded(formed)) : refusal(reply);
    }
  }

  private static RaftStartException refusal(RegisterReply reply) {
    return new RaftStartException(
        MembershipService.isRemoval(reply) ? FatalError.Kind.REMOVED : FatalError.Kind.EXPECTED,
        reply.getDetail());
  }

  /**
   * Returns whether a running cluster is this member's, although its initial members may be others.
   */
  boolean joinsUnasked(ClusterIdentity formed) {
    return join.config.autoReplace() && formed.token().equals(join.cluster.token());
  }

  /** Asks all peers whether a cluster is this member's. If it is in doubt, reports why. Blocks. */
  boolean isUndisputed(MemberIdentity identity) {
    if (identity.cluster().id() == join.cluster.id()) {
      return true;
    }
    Map<String, ClusterIdentity> answers = new TreeMap<>();
    for (String peer : join.peers()) {
      HelloReply hello = join.calls.hello(peer, refusing -> {});
      ClusterIdentity its = hello == null ? null : ClusterIdentity.of(hello.getCluster());
      if (hello != null && its != null && hello.getName().equals(peer)) {
        answers.put(peer, its);
      }
    }
    String doubt =
        new ClusterPoll(join.config.name(), join.cluster, answers)
            .doubtAbout(identity, join.config.ownAddress());
    if (doubt != null) {
      join.peers().forEach(join.calls::reconnect);
      join.warn("member " + join.config.name() + " is waiting, because " + doubt);
    }
    return doubt == null;
  }

  /**
   * Aborts a start under the wrong cluster identity if this member does belong to the cluster: its
   * settings list the current members and addresses instead of the initial ones. Only an operator
   * can distinguish that from another cluster with the same member names.
   */
  void adopt(MemberIdentity identity) throws RaftStartException {
    ClusterIdentity formed = identity.cluster();
    boolean isKnown =
        formed.id() == join.cluster.id() && identity.addedId() == join.roster.own().addedId();
    if (join.isRaftRunning || !join.directory.isFresh() || isKnown) {
      return;
    }
    // A replacement may have been begun by a former start.
    boolean isOfExisting =
        join.directory.isJoining() || join.config.initialClusterState() == ClusterState.EXISTING;
    if (!isOfExisting && !joinsUnasked(formed)) {
      throw new RaftStartException(
          String.format(
              "cluster %016x has %s, and was %s; if member %s"
                  + " belongs to it, start it with --initial-cluster-state existing; otherwise check"
                  + " --initial-cluster and --initial-cluster-token",
              formed.id(),
              identity.isAdded() ? "a member at " + join.config.ownAddress() : "these members",
              formed.origin().isEmpty()
                  ? "bootstrapped at different addresses"
                  : "restored from a backup",
              join.config.name()));
    }
    throw new OtherClusterException(
        String.format(
            "member %s belongs to cluster %016x, not %016x; check --initial-cluster",
            join.config.name(), formed.id(), join.cluster.id()),
        identity);
  }

  /** The name alone is no proof: another cluster may have a member of that name. */
  private boolean isAddedAtOwnUrl(RegisterReply reply) {
    return reply.getMembersList().stream()
        .anyMatch(
            member ->
                member.getId() == reply.getMemberId()
                    && member.getPeerUrl().equals(join.config.ownAddress().url()));
  }

  private String notAdded(ClusterIdentity formed) {
    String url = join.calls.ownPeerUrl();
    return String.format(
        "cluster %016x has no member at %s; add it first: leasectl member add %s --peer-urls=%s",
        formed.id(), url, join.config.name(), url);
  }

  private static List<Membership> members(RegisterReply reply) {
    List<Membership> members = new ArrayList<>();
    for (KnownMember member : reply.getMembersList()) {
      members.add(
          Membership.ofInitialMember(
              member.getId(), member.getName(), member.getRaftAddress(), member.getPeerUrl()));
    }
    return members;
  }
}
