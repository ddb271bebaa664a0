package io.leasehold.raft.join;

import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.proto.v1.HelloReply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a member with a new directory bootstraps the cluster together with the others.
 * Blocks.
 */
record Bootstrap(JoinContext join, Adoption adoption) {
  private static final String MAJORITY_HINT =
      ". If this cluster has never run, --bootstrap-with-majority lets a majority suffice";

  /**
   * Waits until enough members answer, and returns whether all that did are new, so that this one
   * may bootstrap the cluster with them.
   */
  boolean bootstrapsCluster() throws RaftStartException {
    // An empty majority may have lost its disks, while an absent member still has the data.
    int members = join.peers().size() + 1;
    int needed = join.config.bootstrapsWithMajority() ? members / 2 + 1 : members;
    while (true) {
      List<String> silent = new ArrayList<>();
      int reached = 1;
      OtherClusters others = new OtherClusters(join, join.cluster.raftAddresses().keySet());
      for (String peer : join.peers()) {
        HelloReply reply = hello(peer, others);
        if (reply == null) {
          silent.add(peer);
        } else if (!reply.getFresh()) {
          return false;
        } else {
          reached++;
        }
      }
      if (reached >= needed) {
        return true;
      }
      join.stopIfOdd(others);
      join.report(
          "{} members must be up to bootstrap the cluster; waiting for {}{}",
          needed,
          String.join(", ", silent),
          reached > members / 2 ? MAJORITY_HINT : "");
      join.pause();
    }
  }

  private @Nullable HelloReply hello(String peer, OtherClusters others) throws RaftStartException {
    HelloReply reply = join.calls.hello(peer, refusing -> {});
    if (reply == null) {
      return null;
    }
    if (!reply.getName().equals(peer)) {
      others.misdirected(peer, reply.getName());
      // Even so, a member that has data under this cluster ID rules out a bootstrap.
      return !reply.getFresh() && reply.getClusterId() == join.cluster.id() ? reply : null;
    }
    ClusterIdentity formed = ClusterIdentity.of(reply.getCluster());
    if (formed != null && adoption.joinsUnasked(formed)) {
      return reply;
    }
    if (formed != null && formed.hasMembersOf(join.cluster)) {
      MemberIdentity identity = MemberIdentity.ofInitialMember(formed, join.config.name());
      if (!adoption.isUndisputed(identity)) {
        return null;
      }
      adoption.adopt(identity);
    }
    if (reply.getClusterId() != join.cluster.id()) {
      others.add(
          peer,
          String.format(
              "%s is member %s of cluster %016x, not member %s of cluster %016x;"
                  + " check --initial-cluster and --initial-cluster-token",
              join.config.initialCluster().get(peer),
              reply.getName(),
              reply.getClusterId(),
              peer,
              join.cluster.id()));
      return null;
    }
    return reply;
  }
}
