package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.lessor.LessorConfig;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.member.Membership;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.core.state.RestoreMarker;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.EntryListener;
import io.leasehold.raft.Environment;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.raft.ReplicaObserver;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.DiskSpace;
import io.leasehold.raft.directory.VotingRight;
import io.leasehold.raft.jraft.apply.AppliedWaiters;
import io.leasehold.raft.jraft.apply.CommittedKeyChanges;
import io.leasehold.raft.jraft.apply.EntryAppender;
import io.leasehold.raft.jraft.apply.LeaseStateMachineAdapter;
import io.leasehold.raft.jraft.apply.LocalState;
import io.leasehold.raft.jraft.apply.ObservableCommitIndex;
import io.leasehold.raft.jraft.health.DiskSpaceGuard;
import io.leasehold.raft.jraft.health.EngineHealth;
import io.leasehold.raft.jraft.health.NodeProgress;
import io.leasehold.raft.jraft.lead.CommitIndexNotifier;
import io.leasehold.raft.jraft.lead.ElectionTimeoutTuner;
import io.leasehold.raft.jraft.lead.LeadershipTracker;
import io.leasehold.raft.jraft.lead.LeadershipTransfer;
import io.leasehold.raft.jraft.lead.LessorLifecycle;
import io.leasehold.raft.jraft.lead.ReadBarrier;
import io.leasehold.raft.jraft.log.StorageFault;
import io.leasehold.raft.jraft.log.TermTracker;
import io.leasehold.raft.jraft.node.NodeInternals;
import io.leasehold.raft.jraft.node.RaftNode;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.jraft.rpc.AppendListener;
import io.leasehold.raft.jraft.rpc.MemberNodeOptions;
import io.leasehold.raft.jraft.rpc.RaftLinkService;
import io.leasehold.raft.jraft.rpc.ReadIndexProcessor;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.jraft.snapshot.SnapshotTrigger;
import io.leasehold.raft.jraft.snapshot.Snapshots;
import io.leasehold.raft.jraft.voters.ClusterVersionRaiser;
import io.leasehold.raft.jraft.voters.RaftMembership;
import io.leasehold.raft.jraft.voters.Voters;
import io.leasehold.raft.leaderlease.LeaderLease;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import io.leasehold.raft.leaderlease.VoteWindow;
import io.leasehold.raft.member.Refusals;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.member.VoterChanges;
import io.leasehold.raft.propose.ProposalBatcher;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.time.Pulse;
import io.leasehold.raft.time.WallClock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a {@link Replica} from SOFAJRaft and RocksDB, and implements its log by delegating each
 * call to one of its parts.
 *
 * <p>Roles change and entries are applied on JRaft's apply thread; everything else may be called
 * from any thread.
 */
public final class JraftReplica implements Replica, ReplicatedLog {
  /** The maximum number of election timeouts between a leader's last action and the next leader. */
  private static final int LEADERLESS_ELECTIONS = 3;

  private final RaftMemberConfig config;
  private final Roster roster;

  private final RaftNode node;
  private final WallClock wallClock;
  private final LocalState local;
  private final JraftState state;
  private final JraftMaintenance maintenance;
  private final LeaderStickiness stickiness;
  private final LeaderLease lease;
  private final RaftMembership membership;
  private final Voters voters;
  private final ClusterVersionRaiser versionRaiser;

  private final SnapshotTrigger snapshotTrigger;
  private final LeaseStateMachineAdapter stateMachine;
  private final AppliedWaiters waiters = new AppliedWaiters();
  private final EntryAppender appender = new EntryAppender();
  private final ProposalBatcher proposals;
  private final LeadershipTracker leadership;
  private final ObservableCommitIndex observableIndex = new ObservableCommitIndex();
  private final ReadBarrier readBarrier;
  private final LessorLifecycle lessors;
  private final ElectionTimeoutTuner electionTuner;
  private final CommitIndexNotifier commitNotices;
  private final LeadershipTransfer transfer;
  private final EngineHealth health;
  private final DiskSpace space;
  private final DiskSpaceGuard spaceGuard;
  private final ExecutorService snapshotWriter =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("snapshot-writer", true));
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * Opens the state in the data directory. {@link #start} must follow before the replica
   * participates in Raft.
   *
   * @param roster knows the members, this one among them
   */
  public JraftReplica(
      RaftMemberConfig config,
      Roster roster,
      DataDirectory directory,
      VotingRight votingRight,
      Refusals refusals,
      Environment environment,
      ScheduledExecutorService timer,
      Executor workers,
      ReplicaObserver observer,
      FatalErrorHandler fatal) {
    this.config = config;
    this.roster = roster;

    this.wallClock = environment.wallClock();
    NanoClock clock = environment.clock();

    long electionNanos = config.electionTimeoutMillis() * 1_000_000L;
    TermTracker terms = new TermTracker(clock);
    this.stickiness = new LeaderStickiness(clock, VoteWindow.longest(electionNanos));
    this.lease =
        new LeaderLease(
            clock, terms::term, config.usesLeaderLease(), new VoteWindow(electionNanos));
    StorageFault fault = new StorageFault(directory.raftMeta());
    this.node =
        new RaftNode(
            config, directory, votingRight, terms, fault, workers, clock, observer::logWritten);
    this.proposals = new ProposalBatcher(appender, this::entryMillis);
    this.commitNotices = new CommitIndexNotifier(ownPeer(), observableIndex, proposals);
    this.leadership =
        new LeadershipTracker(
            config.name(),
            lease,
            stickiness,
            terms::term,
            node::isLeader,
            workers,
            timer,
            config.electionTimeoutMillis());
    this.membership =
        new RaftMembership(
            roster,
            this::applied,
            node,
            leadership,
            commitNotices,
            this,
            this::transferLeadership,
            workers);
    this.voters = membership.voters();
    this.versionRaiser =
        new ClusterVersionRaiser(
            roster, this::applied, environment.random(), leadership, this, workers);
    this.space = directory.space();
    this.spaceGuard =
        new DiskSpaceGuard(space, voters::others, () -> leadership().isLeader(), workers);
    this.transfer =
        new LeadershipTransfer(
            node::get,
            workers,
            timer,
            this::voteMillis,
            () -> node.index(NodeInternals::lastIndex),
            () -> propose(Command.SetClusterVersion.noOp(), terms.term(), result -> {}),
            proposals::holdUntil);
    this.health =
        new EngineHealth(
            progress(),
            roster,
            voters,
            leadership,
            transfer,
            clock,
            config.electionTimeoutMillis(),
            workers);
    this.readBarrier =
        new ReadBarrier(
            leadership,
            observableIndex,
            waiters,
            voters::peerOf,
            ownPeer(),
            config.electionTimeoutMillis(),
            timer,
            this::proposeNoOp);
    this.lessors =
        new LessorLifecycle(
            LessorConfig.of(electionNanos, checkpointEveryNanos(config))
                .withExpiry(
                    config.revokeRatePerSecond(),
                    TimeUnit.MILLISECONDS.toNanos(config.expiryMarginMillis())),
            new LessorLifecycle.State(
                () -> state().leases(), this::clusterVersion, this::firstCommand),
            this,
            leadership,
            environment.leaseClock(),
            timer,
            observer,
            fatal);
    this.electionTuner =
        new ElectionTimeoutTuner(
            clock,
            stickiness,
            terms::term,
            config.name(),
            config.electionTimeoutMillis(),
            timer,
            leadership::leadership,
            voters::names);

    RocksStateStore store =
        RocksStateStore.open(
            directory.state(), () -> directory.clusterVersion() >= ClusterVersion.REQUEST_IDS);
    CommittedKeyChanges keyChanges = new CommittedKeyChanges();
    this.local =
        new LocalState(
            new LeaseStateMachine(store.records(), store.keys(), lessors, keyChanges),
            store,
            keyChanges,
            new Snapshots(store, snapshotWriter, fatal));
    this.snapshotTrigger =
        new SnapshotTrigger(node::get, timer, config.snapshotEntries(), store.appliedIndex());
    this.stateMachine =
        new LeaseStateMachineAdapter(
            clock,
            local,
            observableIndex,
            waiters,
            new RoleChangeDispatcher(
                roster,
                directory,
                leadership,
                lessors,
                membership,
                commitNotices,
                snapshotTrigger,
                this::applied),
            observer,
            fatal,
            fault);
    waiters.applied(store.appliedIndex());
    ClusterIdentity cluster = roster.own().cluster();
    this.state = new JraftState(local, stateMachine, directory, cluster.formerClusterId());
    this.maintenance =
        new JraftMaintenance(
            node,
            state,
            leadership,
            health,
            snapshotTrigger,
            proposals,
            cluster,
            () -> votingRight.reasonWithheld(progress().heldIndex(), voters.names()),
            refusals);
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
    return stickiness;
  }

  public LeaderLease leaderLease() {
    return lease;
  }

  /** Returns how long the answer to a vote request may take. */
  public int voteMillis() {
    return node.voteTimeout().millis();
  }

  private int clusterVersion() {
    return applied().clusterVersion();
  }

  /** Returns the timestamp for a new entry; 0 while members of an earlier release may read it. */
  private long entryMillis() {
    return clusterVersion() >= ClusterVersion.EVENTS ? wallClock.millis() : 0;
  }

  private LeaseStateMachineAdapter.Applied applied() {
    return stateMachine.applied();
  }

  private PeerId ownPeer() {
    return RaftSettings.peer(roster.own().raftAddress());
  }

  /**
   * Returns the lessor's checkpoint period. A leader change extends a lease by the age of its
   * checkpoint at the next promotion, including the time without a leader. To keep that within the
   * configured interval, checkpoints are taken that much earlier, as far as the interval allows.
   */
  private static long checkpointEveryNanos(RaftMemberConfig config) {
    long intervalMillis = config.checkpointIntervalMillis();
    long leaderlessMillis = LEADERLESS_ELECTIONS * (long) config.electionTimeoutMillis();
    return Math.max(intervalMillis / 2, intervalMillis - leaderlessMillis) * 1_000_000L;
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
    links.registerProcessor(new ReadIndexProcessor(readBarrier));
    Node started =
        node.start(
            ownPeer(),
            initialMembers,
            stateMachine,
            state::members,
            links,
            options,
            this::transferLeadership);
    electionTuner.start(started);
    links.onLeaderDisconnected(electionTuner::leaderDisconnected);
    links.reportSpace(space::isShort);
    spaceGuard.start(pulse);
    readBarrier.start(((NodeImpl) started).getRpcService());
    appender.start(started);
    membership.start(pulse);
    versionRaiser.start(pulse);
    health.start(pulse, links);
  }

  @Override
  public @Nullable Lessor lessor() {
    return leadership.lessor();
  }

  @Override
  public Leadership leadership() {
    return leadership.leadership();
  }

  @Override
  public void onLeadershipChange(Consumer<Leadership> listener) {
    leadership.onChange(listener);
  }

  @Override
  public boolean isCertainlyLeader(long term) {
    return leadership.isCertain(term);
  }

  @Override
  public void leaderBarrier(long term, Consumer<Boolean> done) {
    leadership.barrier(term, done);
  }

  @Override
  public void readBarrier(Consumer<Boolean> done) {
    readBarrier.pass(done);
  }

  private void proposeNoOp() {
    lessors.proposeNoOp();
  }

  /**
   * Returns the command to apply before serving clients, or null if there is none. Apply thread.
   */
  private @Nullable Command firstCommand() {
    RestoreMarker restoration = local.machine().restoration();
    if (restoration != null) {
      return new Command.CompleteRestore(
          restoration.revisionAfter(local.machine().revision(), wallClock.millis()));
    }
    return versionRaiser.firstCommand();
  }

  @Override
  public void whenApplied(long index, Runnable done) {
    waiters.whenApplied(index, done);
  }

  @Override
  public void propose(Command command, long term, Callback callback) {
    propose(LoggedCommand.of(command), term, callback);
  }

  @Override
  public void propose(LoggedCommand command, long term, Callback callback) {
    if (spaceGuard.refuses(command.command())) {
      callback.complete(new ProposalResult.Rejected(ProposalResult.Rejection.NO_SPACE));
    } else {
      proposals.propose(command, term, callback);
    }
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
    return applied().memberships();
  }

  @Override
  public List<String> voters() {
    return voters.names();
  }

  @Override
  public List<String> answeringVoters() {
    return voters.answering();
  }

  /** Returns the component that changes voters on the leader. */
  public VoterChanges voterChanges() {
    return membership.changes();
  }

  /** Returns whether a learner has caught up with this member, if it leads. */
  public boolean isCaughtUp(Membership learner) {
    return membership.isCaughtUp(learner);
  }

  /** Returns the index up to which this member has applied the log. Takes no lock. */
  private long appliedIndex() {
    return applied().index();
  }

  /** Returns how far the log reaches. */
  public NodeProgress progress() {
    return new NodeProgress(node, this::appliedIndex, commitNotices);
  }

  /** Returns the listener for appends sent to followers. */
  public AppendListener appends() {
    return commitNotices;
  }

  /** Sets the component that replicates this member's entries while it leads. */
  public void setReplicators(Replicators byJraft) {
    commitNotices.setReplicators(byJraft);
    leadership.setReplicators(byJraft);
    transfer.setReplicators(byJraft);
    spaceGuard.setReplicators(byJraft);
    membership.setReplicators(byJraft);
    versionRaiser.setReplicators(byJraft);
    health.setReplicators(byJraft);
    snapshotTrigger.postponeWhile(byJraft::isSendingSnapshot);
  }

  @Override
  public void transferLeadership() {
    boolean unused = transfer.start(voters.others());
  }

  @Override
  public boolean transferLeadership(String member) {
    return !member.equals(config.name())
        && voters.names().contains(member)
        && transfer.start(List.of(voters.peerOf(member)));
  }

  @Override
  public void close(Duration transferMax) {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    if (!transferMax.isZero() && leadership().isLeader() && voters.names().size() > 1) {
      transfer.resign(voters.others(), leadership, transferMax);
    }
    stop();
  }

  @Override
  public void close() {
    close(Duration.ZERO);
  }

  private void stop() {
    lessors.stop();
    proposals.close();
    appender.stop();
    readBarrier.stop();
    electionTuner.stop();
    spaceGuard.stop();
    membership.stop();
    versionRaiser.stop();
    health.stop();
    node.stop();
    lessors.end("this member is stopping");
    snapshotWriter.shutdown();
    local.store().close();
  }
}
