package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.member.Membership;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.EntryListener;
import io.leasehold.raft.FatalError;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.ElectionTimeoutFile;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.jraft.apply.LeaseStateMachineAdapter;
import io.leasehold.raft.jraft.health.EngineHealth;
import io.leasehold.raft.jraft.health.NodeProgress;
import io.leasehold.raft.jraft.rpc.AppendListener;
import io.leasehold.raft.jraft.rpc.HeartbeatListener;
import io.leasehold.raft.jraft.rpc.MemberNodeOptions;
import io.leasehold.raft.jraft.rpc.RaftLinkService;
import io.leasehold.raft.jraft.rpc.ReadIndexProcessor;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.leaderlease.LeaderLease;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import io.leasehold.raft.leaderlease.VoteWindow;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.member.VoterChanges;
import io.leasehold.raft.time.PeriodicCheck;
import io.leasehold.raft.time.Pulse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a {@link Replica} from SOFAJRaft and RocksDB, and implements its log by delegating each
 * call to one of its parts.
 *
 * <p>The parts are built in this order, and each group uses only earlier ones: {@link StateParts},
 * {@link NodeParts}, {@link WritePath}, {@link LeaderParts}, and the state machine that JRaft
 * calls.
 *
 * <p>Roles change and entries are applied on JRaft's apply thread; everything else may be called
 * from any thread.
 */
public final class JraftReplica implements Replica, ReplicatedLog {
  private static final long FILE_CHECK_MILLIS = 1_000;

  private final ReplicaContext context;
  private final ElectionTimeoutFile timeoutFile;
  private final StateParts applied;
  private final NodeParts raft;
  private final WritePath writes;
  private final LeaderParts leader;
  private final NodeProgress progress;
  private final EngineHealth health;
  private final LogCompactor logCompactor;
  private final PeriodicCheck fileCheck;
  private final LeaseStateMachineAdapter stateMachine;
  private final JraftState state;
  private final JraftMaintenance maintenance;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile BooleanSupplier hasWaiters = () -> true;
  private volatile IntSupplier leaderElectionMillis = () -> 0;

  /**
   * Opens the state in the data directory. {@link #start} must follow before the replica
   * participates in Raft.
   */
  public JraftReplica(ReplicaContext context, MemberIdentity member) {
    this.context = context;
    // First, so that the time without votes after a start passes while the state loads.
    timeoutFile =
        new ElectionTimeoutFile(
            context.directory().root(), context.electionMillis(), context.clock());
    LeaderStickiness stickiness =
        new LeaderStickiness(context.clock(), VoteWindow.longest(timeoutFile.startNanos()));
    applied = new StateParts(context, member);
    raft = new NodeParts(context, applied, stickiness);
    writes = new WritePath(context, applied, raft);
    leader = new LeaderParts(context, applied, raft, writes);
    progress =
        new NodeProgress(
            raft.node, applied::appliedIndex, applied.local::steps, writes.commitNotices);
    health =
        new EngineHealth(
            progress,
            applied.roster,
            raft.voters,
            raft.replicators,
            raft.leadership,
            leader.transfer,
            context.clock(),
            context.electionMillis(),
            context.workers());
    logCompactor = new LogCompactor(context, applied, raft, writes);
    fileCheck = new PeriodicCheck(context.workers(), () -> true, this::checkFiles);
    stateMachine =
        new LeaseStateMachineAdapter(
            context.clock(),
            applied.local,
            applied.observableIndex,
            applied.waiters,
            new RoleChangeDispatcher(
                context.directory(), applied, raft, writes, leader, logCompactor),
            context.observer(),
            context.fatal(),
            raft.fault,
            raft.node::termOf);
    ClusterIdentity cluster = member.cluster();
    state =
        new JraftState(applied.local, stateMachine, context.directory(), cluster.formerClusterId());
    maintenance =
        new JraftMaintenance(
            context, raft, state, progress, health, logCompactor, writes.proposals, cluster);
  }

  @Override
  public ReplicatedLog log() {
    return this;
  }

  @Override
  public ReplicatedState state() {
    return state;
  }

  @Override
  public ReplicaMaintenance maintenance() {
    return maintenance;
  }

  public LeaderStickiness stickiness() {
    return raft.stickiness;
  }

  public LeaderLease leaderLease() {
    return raft.lease;
  }

  /** Returns how long the answer to a vote request may take. */
  public int voteMillis() {
    return raft.node.voteTimeout().millis();
  }

  /**
   * Starts the Raft node.
   *
   * @param initialMembers the initial configuration; empty for a member that is added later
   */
  public void start(
      Collection<PeerAddress> initialMembers,
      RaftLinkService links,
      MemberNodeOptions options,
      Pulse pulse)
      throws RaftStartException {
    new LostDataCheck(context, raft.self, applied.local.applied()).run(initialMembers);
    leaderElectionMillis = links::leaderElectionMillis;
    timeoutFile.update(0);
    links.registerProcessor(new ReadIndexProcessor(leader.readBarrier, writes.commitNotices));
    Node started =
        raft.node.start(
            raft.self,
            initialMembers,
            stateMachine,
            state::members,
            links,
            options,
            this::transferLeadership);
    raft.electionTuner.start(started);
    links.onLeaderDisconnected(raft.electionTuner::leaderDisconnected);
    links.reportSpace(context.directory().space()::isShort);
    links.reportWaiters(() -> hasWaiters.getAsBoolean());
    writes.spaceGuard.start(pulse);
    leader.readBarrier.start(((NodeImpl) started).getRpcService());
    writes.appender.start(started);
    leader.membership.start(pulse);
    leader.versionRaiser.start(pulse);
    logCompactor.start(pulse);
    health.start(pulse, links);
    fileCheck.start(pulse, FILE_CHECK_MILLIS);
  }

  private void checkFiles() {
    try {
      raft.node.replaceLostWal();
      raft.missingEntries.check();
      timeoutFile.update(leaderElectionMillis.getAsInt());
    } catch (RuntimeException e) {
      if (!closed.get()) {
        context.fatal().fail(FatalError.of("the Raft log failed", e));
      }
    }
  }

  @Override
  public @Nullable Lessor lessor() {
    return raft.leadership.lessor();
  }

  @Override
  public Leadership leadership() {
    return raft.leadership.leadership();
  }

  @Override
  public void onLeadershipChange(Consumer<Leadership> listener) {
    raft.leadership.onChange(listener);
  }

  @Override
  public boolean isCertainlyLeader(long term) {
    return raft.leadership.isCertain(term);
  }

  @Override
  public void leaderBarrier(long term, Consumer<Boolean> done) {
    raft.leadership.barrier(term, done);
  }

  @Override
  public void readBarrier(Consumer<Boolean> done) {
    leader.readBarrier.pass(done);
  }

  @Override
  public void whenApplied(long index, Runnable done) {
    applied.waiters.whenApplied(index, done);
  }

  @Override
  public void propose(Command command, long term, Callback callback) {
    writes.propose(command, term, callback);
  }

  @Override
  public void propose(LoggedCommand command, long term, Callback callback) {
    writes.propose(command, term, callback);
  }

  @Override
  public void reportWaiters(BooleanSupplier test) {
    hasWaiters = test;
  }

  @Override
  public void onApply(EntryListener listener) {
    stateMachine.listener(listener);
  }

  /**
   * Returns the current and former members as applied here; the same list until they change. Empty
   * until the initial members are recorded.
   */
  public List<Membership> memberships() {
    return applied.local.memberships();
  }

  @Override
  public List<String> voters() {
    return raft.voters.names();
  }

  @Override
  public List<String> answeringVoters() {
    return raft.voters.answering();
  }

  /** Returns the component that changes voters on the leader. */
  public VoterChanges voterChanges() {
    return leader.membership.changes();
  }

  /** Returns whether a learner has caught up with this member, if it leads. */
  public boolean isCaughtUp(Membership learner) {
    return leader.membership.isCaughtUp(learner);
  }

  /** Returns how far the log reaches. */
  public NodeProgress progress() {
    return progress;
  }

  /** Returns the listener for appends sent to followers. */
  public AppendListener appends() {
    return writes.commitNotices;
  }

  /** Returns the listener for heartbeats that followers have acknowledged. */
  public HeartbeatListener heartbeats() {
    return raft.leadership::acknowledged;
  }

  public Replicators replicators() {
    return raft.replicators;
  }

  public Roster roster() {
    return applied.roster;
  }

  @Override
  public void resign(Duration timeout) {
    if (!timeout.isZero() && leadership().isLeader() && raft.voters.names().size() > 1) {
      leader.transfer.resign(raft.voters.others(), raft.leadership, timeout);
    }
  }

  private void transferLeadership() {
    leader.transfer.start(raft.voters.others());
  }

  @Override
  public boolean transferLeadership(String member) {
    return !member.equals(context.config().name())
        && raft.voters.names().contains(member)
        && leader.transfer.start(List.of(raft.voters.peerOf(member)));
  }

  @Override
  public void close(Duration transferMax) {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    resign(transferMax);
    stop();
  }

  @Override
  public void close() {
    close(Duration.ZERO);
  }

  private void stop() {
    leader.lessors.stop();
    writes.proposals.close();
    writes.appender.stop();
    leader.readBarrier.stop();
    raft.electionTuner.stop();
    writes.spaceGuard.stop();
    leader.membership.stop();
    leader.versionRaiser.stop();
    logCompactor.stop();
    fileCheck.stop();
    health.stop();
    raft.node.stop();
    leader.lessors.end("this member is stopping");
    applied.close();
  }
}
