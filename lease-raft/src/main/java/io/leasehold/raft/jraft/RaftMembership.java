package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.member.Membership;
import io.leasehold.raft.PeerAddress;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.member.VoterChanges;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exposes the current voters and members, and on the leader reconciles Raft's configuration with
 * the member list in the replicated state. Changes are reported on the apply thread; any thread may
 * query.
 */
final class RaftMembership {
  private static final Logger LOG = LoggerFactory.getLogger(RaftMembership.class);

  private final Roster roster;
  private final Supplier<List<Membership>> recorded;
  private final Supplier<@Nullable Node> node;
  private final LeadershipTracker leadership;
  private final CommitIndexNotifier commitNotices;
  private final Executor workers;
  private final Voters voters;
  private final ConfigurationChanges changes;
  private final MembershipReconciler reconciler;
  private final ClusterVersionRaiser versionRaiser;

  /** The members last published. Apply thread. */
  private List<Membership> known = List.of();

  private volatile @Nullable Replicators replicators;

  /**
   * @param recorded returns the members in the applied state
   * @param node supplies no node while this member is not participating in Raft
   * @param log appends membership records
   * @param handOver transfers leadership
   * @param workers may wait for JRaft's locks
   */
  RaftMembership(
      Roster roster,
      Supplier<List<Membership>> recorded,
      IntSupplier clusterVersion,
      LongSupplier appliedIndex,
      Supplier<@Nullable Node> node,
      LeadershipTracker leadership,
      CommitIndexNotifier commitNotices,
      CommandLog log,
      Runnable handOver,
      Executor workers) {
    this.roster = roster;
    this.recorded = recorded;
    this.node = node;
    this.leadership = leadership;
    this.commitNotices = commitNotices;
    this.workers = workers;
    this.voters = new Voters(roster, node);
    this.changes = new ConfigurationChanges(node, voters, this::passOnVoters);
    this.reconciler =
        new MembershipReconciler(
            roster,
            recorded,
            clusterVersion,
            appliedIndex,
            node,
            changes,
            voters,
            leadership,
            log,
            handOver,
            workers);
    this.versionRaiser = new ClusterVersionRaiser(roster, clusterVersion, leadership, log, workers);
  }

  Voters voters() {
    return voters;
  }

  /** Returns the component that changes voters on the leader. */
  VoterChanges changes() {
    return changes;
  }

  /** As {@link MembershipReconciler#isCaughtUp}. */
  boolean isCaughtUp(Membership learner) {
    return reconciler.isCaughtUp(learner);
  }

  void start(ScheduledExecutorService timer) {
    reconciler.start(timer);
    versionRaiser.start(timer);
    standIfVoter();
  }

  void stop() {
    reconciler.stop();
    versionRaiser.stop();
  }

  /** Sets the replicators that send to followers. */
  void setReplicators(Replicators by) {
    replicators = by;
    reconciler.setReplicators(by);
    versionRaiser.setReplicators(by);
  }

  /**
   * On becoming leader, checks whether a previous leader left a change incomplete.
   *
   * @param isResumed whether a leadership transfer failed, after which replication must restart
   */
  void leads(boolean isResumed) {
    Replicators by = replicators;
    if (isResumed && by != null) {
      // Not on this thread: it may wait for the node's lock, whose holder may wait for this thread.
      workers.execute(
          () -> {
            voters.others().forEach(by::restore);
            learners().forEach(by::restoreLearner);
          });
    }
    reconciler.checkSoon();
  }

  /** Records the configuration that was applied. Apply thread. */
  void configured(Collection<PeerAddress> addresses) {
    voters.are(addresses);
    passOnVoters();
    LOG.info("voters are {}", voters.names());
    // Not on this thread: it may wait for a lock whose holder waits for this thread.
    workers.execute(this::standIfVoter);
  }

  private void standIfVoter() {
    Node current = node.get();
    if (current != null && voters.isOwnIncluded()) {
      ElectionTimerStarter.start(current);
    }
  }

  /** Publishes the current voters and followers to all components. Any thread. */
  void passOnVoters() {
    Set<PeerId> followers = new HashSet<>(voters.others());
    followers.addAll(learners());
    commitNotices.followersAre(followers);
    leadership.rounds().votersAre(voters.electorates());
  }

  /** Returns the learners, excluding this member. */
  private List<PeerId> learners() {
    return roster.present().stream()
        .filter(member -> member.isLearner() && member.id() != roster.own().id())
        .map(MembershipSteps::peer)
        .toList();
  }

  /**
   * Records that entries were applied, and returns whether they changed the membership. Apply
   * thread.
   */
  boolean applied() {
    List<Membership> now = recorded.get();
    if (known.equals(now)) {
      return false;
    }
    known = now;
    passOnVoters();
    if (node.get() instanceof NodeImpl current) {
      for (Membership member : now) {
        if (!member.isPresent()) {
          PeerId peer = MembershipSteps.peer(member);
          workers.execute(() -> disconnect(current, peer));
        }
      }
    }
    reconciler.checkSoon();
    return true;
  }

  private static void disconnect(NodeImpl from, PeerId peer) {
    boolean unused = from.getRpcService().disconnect(peer.getEndpoint());
  }
}
