package io.leasehold.raft.jraft.voters;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.member.Membership;
import io.leasehold.raft.jraft.apply.LocalState.Applied;
import io.leasehold.raft.jraft.lead.CommitIndexNotifier;
import io.leasehold.raft.jraft.lead.LeadershipTracker;
import io.leasehold.raft.jraft.lead.LeadershipTransfer;
import io.leasehold.raft.jraft.node.RaftNode;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.member.VoterChanges;
import io.leasehold.raft.time.PeriodicCheck;
import io.leasehold.raft.time.Pulse;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks changes of the voters and members, and on the leader reconciles Raft's configuration with
 * the member list in the replicated state. Changes are reported on the apply thread; any thread may
 * query.
 */
public final class RaftMembership {
  private static final Logger LOG = LoggerFactory.getLogger(RaftMembership.class);

  /** JRaft does not report that a configuration was appended, truncated or installed. */
  private static final long CONFIGURATION_CHECK_MILLIS = 200;

  private final Replicators replicators;
  private final Supplier<Applied> applied;
  private final RaftNode node;

  private final CommitIndexNotifier commitNotices;
  private final Executor workers;
  private final Voters voters;
  private final ConfigurationChanges changes;
  private final MembershipReconciler reconciler;
  private final PeriodicCheck configurationCheck;

  /** The configuration that {@link #configured} saw last. */
  private volatile @Nullable LogId configurationId;

  private List<String> loggedVoters = List.of();

  /** The members last published. Apply thread. */
  private List<Membership> known = List.of();

  /**
   * @param applied returns the members in the applied state
   * @param log appends membership records
   * @param workers may wait for JRaft's locks
   */
  public RaftMembership(
      Roster roster,
      Supplier<Applied> applied,
      RaftNode node,
      Voters voters,
      Replicators replicators,
      LeadershipTracker leadership,
      CommitIndexNotifier commitNotices,
      CommandLog log,
      LeadershipTransfer transfer,
      Executor workers) {
    this.replicators = replicators;

    this.applied = applied;
    this.node = node;

    this.commitNotices = commitNotices;
    this.workers = workers;
    this.voters = voters;
    this.changes = new ConfigurationChanges(node::get, voters);
    this.reconciler =
        new MembershipReconciler(
            roster,
            applied,
            node::get,
            changes,
            replicators,
            leadership,
            log,
            () -> transfer.start(voters.others()),
            workers);
    this.configurationCheck =
        new PeriodicCheck(
            workers,
            () ->
                node.configuration().isEmpty()
                    || !node.configuration().getId().equals(configurationId),
            this::configured);
  }

  /** Returns the component that changes voters on the leader. */
  public VoterChanges changes() {
    return changes;
  }

  /** As {@link MembershipReconciler#isCaughtUp}. */
  public boolean isCaughtUp(Membership learner) {
    return reconciler.isCaughtUp(learner);
  }

  public void start(Pulse pulse) {
    reconciler.start(pulse);
    configurationCheck.start(pulse, CONFIGURATION_CHECK_MILLIS);
    configurationCheck.runSoon();
  }

  public void stop() {
    reconciler.stop();
    configurationCheck.stop();
  }

  /**
   * On becoming leader, checks whether a previous leader left a change incomplete.
   *
   * @param isResumed whether a leadership transfer failed, after which replication must restart
   */
  public void leads(boolean isResumed) {
    if (isResumed) {
      // Not on this thread: it may wait for the node's lock, whose holder may wait for this thread.
      workers.execute(
          () -> {
            voters.others().forEach(replicators::restore);
            voters.learners().forEach(replicators::restoreLearner);
          });
    }
    reconciler.checkSoon();
  }

  /** Ensures that a leader that has stepped down during a change of voters can be elected again. */
  public void leaderStopped() {
    if (voters.isChanging()) {
      workers.execute(node::correctLeaderContact);
    }
  }

  /** Updates what depends on the configuration. One worker at a time. */
  private void configured() {
    if (node.configuration().isEmpty()) {
      node.refreshConfiguration();
    }
    configurationId = node.configuration().getId();
    Set<PeerId> followers = new HashSet<>(voters.others());
    followers.addAll(voters.learners());
    commitNotices.followersAre(followers);
    if (!node.configuration().isEmpty()) {
      node.startElectionTimer();
    }
    List<String> names = voters.names();
    if (!names.equals(loggedVoters)) {
      loggedVoters = names;
      LOG.info("voters are {}", names);
    }
  }

  /**
   * Records that entries were applied, and returns whether they changed the membership. Apply
   * thread.
   */
  public boolean applied() {
    List<Membership> now = applied.get().memberships();
    if (known.equals(now)) {
      return false;
    }
    known = now;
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
    from.getRpcService().disconnect(peer.getEndpoint());
  }
}
