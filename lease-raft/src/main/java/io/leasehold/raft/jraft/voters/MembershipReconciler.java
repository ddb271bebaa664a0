package io.leasehold.raft.jraft.voters;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.core.command.Command;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.Membership;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.jraft.apply.LocalState.Applied;
import io.leasehold.raft.jraft.lead.LeadershipTracker;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.jraft.voters.MembershipSteps.Step;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.time.PeriodicCheck;
import io.leasehold.raft.time.Pulse;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles Raft's configuration with the recorded members, one step at a time, while this member
 * leads. A new leader continues where the previous one stopped.
 *
 * <p>JRaft cannot promote a learner directly, so it is removed as a learner and then added as a
 * voter. If a leader stops in between, the next one adds it as a learner again.
 *
 * <p>A timer checks periodically; the steps run serially on the executor.
 */
final class MembershipReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipReconciler.class);

  private static final long CHECK_MILLIS = 200;

  private final Replicators replicators;
  private final Roster roster;
  private final Supplier<Applied> applied;

  private final Supplier<@Nullable Node> node;
  private final ConfigurationChanges changes;

  private final LeadershipTracker leadership;
  private final CommandLog log;
  private final Runnable resign;
  private final Executor workers;
  private final LearnerProgress progress;
  private final PeriodicCheck check;

  /** Whether a member is between being a learner and being a voter. */
  private volatile boolean isPromoting;

  /** The term in which {@link #progress} was polled. Used by the check alone. */
  private long askedTerm;

  /**
   * @param applied returns the members in the applied state
   * @param node supplies no node while this member is not participating in Raft
   * @param log appends membership records
   * @param resign transfers leadership
   * @param workers may wait for JRaft's locks
   */
  MembershipReconciler(
      Roster roster,
      Supplier<Applied> applied,
      Supplier<@Nullable Node> node,
      ConfigurationChanges changes,
      Replicators replicators,
      LeadershipTracker leadership,
      CommandLog log,
      Runnable resign,
      Executor workers) {
    this.replicators = replicators;
    this.roster = roster;
    this.applied = applied;

    this.node = node;
    this.changes = changes;

    this.leadership = leadership;
    this.log = log;
    this.resign = resign;
    this.workers = workers;
    this.progress = new LearnerProgress(() -> applied.get().index());
    this.check = new PeriodicCheck(workers, this::isDue, this::check);
  }

  void start(Pulse pulse) {
    check.start(pulse, CHECK_MILLIS);
  }

  void stop() {
    check.stop();
  }

  /** Returns whether a learner had caught up at its last response to this leader. */
  boolean isCaughtUp(Membership learner) {
    return progress.level().contains(MembershipSteps.peer(learner));
  }

  /** Schedules a check on the executor unless one is in progress. Any thread; does not block. */
  void checkSoon() {
    check.runSoon();
  }

  private boolean isDue() {
    return leadership.lessor() != null && (!isSteady() || changes.isBusy());
  }

  private void check() {
    Lessor led = leadership.lessor();
    Node current = node.get();
    if (led == null || current == null) {
      return;
    }
    if (changes.isBusy()) {
      proposeNoOp(led.term());
      return;
    }
    // JRaft completes a change that a former leader began by itself.
    if (isPromoting || changes.isChanging()) {
      return;
    }
    if (applied.get().memberships().isEmpty()) {
      propose(new MemberChange.Bootstrap(roster.present()), led.term());
      return;
    }
    List<PeerId> learners;
    List<PeerId> peers;
    List<PeerId> answering;
    try {
      learners = current.listLearners();
      peers = current.listPeers();
      answering = current.listAlivePeers();
    } catch (IllegalStateException e) {
      return; // it does not lead
    }
    if (askedTerm != led.term()) {
      askedTerm = led.term();
      progress.startOver();
    }
    Step step =
        new MembershipSteps(
                applied.get().memberships(),
                peers,
                learners,
                answering,
                progress.level(),
                RaftSettings.peer(roster.own().raftAddress()))
            .next();
    progress.ask(replicators, learners);
    if (step != null) {
      take(step, led.term());
    }
  }

  /**
   * Appends a no-op. JRaft detects that a new voter has caught up when the voter acknowledges an
   * entry, but misses a response that arrives before it starts waiting. On an idle cluster the
   * change would never finish.
   */
  private void proposeNoOp(long term) {
    log.propose(new Command.NoOp(), term, result -> {});
  }

  /** Returns whether all members are recorded as voters, in which case JRaft is not queried. */
  private boolean isSteady() {
    List<Membership> members = applied.get().memberships();
    return !members.isEmpty()
        && members.stream()
            .allMatch(member -> !member.isPresent() || member.role() == Membership.Role.VOTER);
  }

  private void take(Step step, long term) {
    if (step instanceof Step.AddLearner add) {
      LOG.info("adding {} as a learner", described(add.member()));
      changes.change(
          configuration -> configuration.addLearner(add.peer()), why -> ended(add.member(), why));
    } else if (step instanceof Step.RemoveLearner remove) {
      LOG.info("removing {} from the learners", described(remove.member()));
      changes.change(
          configuration -> configuration.removeLearner(remove.peer()),
          why -> ended(remove.member(), why));
    } else if (step instanceof Step.RemoveVoter remove) {
      LOG.info("removing {} from the voters", described(remove.member()));
      changes.change(
          configuration -> configuration.removePeer(remove.peer()),
          why -> ended(remove.member(), why));
    } else if (step instanceof Step.Promote promote) {
      promote(promote);
    } else if (step instanceof Step.TransferLeadership) {
      LOG.info("transferring leadership, because this member is being removed from the voters");
      resign.run();
    } else if (step instanceof Step.Propose propose) {
      propose(propose.change(), term);
    }
  }

  /** JRaft cannot change a member directly between learner and voter. */
  private void promote(Step.Promote promote) {
    PeerId peer = promote.peer();
    PeerId replaced = promote.replaced();
    LOG.info(
        "{} has caught up; promoting it to voter{}",
        described(promote.member()),
        replaced == null ? "" : " to replace another member");
    isPromoting = true;
    changes.change(
        configuration -> configuration.removeLearner(peer),
        why -> {
          if (why != null) {
            ended(promote.member(), why);
            return;
          }
          workers.execute(
              () ->
                  changes.change(
                      configuration ->
                          configuration.addPeer(peer)
                              && (replaced == null || configuration.removePeer(replaced)),
                      failure -> ended(promote.member(), failure)));
        });
  }

  private void ended(Membership member, @Nullable String why) {
    isPromoting = false;
    if (why != null) {
      LOG.info("retrying the membership change of {}: {}", described(member), why);
    }
    checkSoon();
  }

  private void propose(MemberChange change, long term) {
    log.propose(new Command.ChangeMembers(change), term, result -> {});
  }

  private static String described(Membership member) {
    return member.name().isEmpty()
        ? "the member at " + PeerAddress.shown(member.peerUrl())
        : "member " + member.name();
  }
}
