package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.event.StoredEvents;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.lessor.LessorConfig;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.member.Membership;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.core.state.History;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.core.state.RestoreMarker;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.EntryListener;
import io.leasehold.raft.Environment;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaObserver;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.DiskSpace;
import io.leasehold.raft.directory.LogProgress;
import io.leasehold.raft.jraft.apply.AppliedWaiters;
import io.leasehold.raft.jraft.apply.CommittedKeyChanges;
import io.leasehold.raft.jraft.apply.EntryAppender;
import io.leasehold.raft.jraft.apply.LeaseStateMachineAdapter;
import io.leasehold.raft.jraft.apply.ObservableCommitIndex;
import io.leasehold.raft.jraft.health.DiskSpaceGuard;
import io.leasehold.raft.jraft.health.EngineHealth;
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
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.member.VoterChanges;
import io.leasehold.raft.propose.ProposalBatcher;
import io.leasehold.raft.state.StateCopy;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.time.WallClock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Replica} with SOFAJRaft and RocksDB, by delegating each call to one of its
 * parts.
 *
 * <p>Roles change and entries are applied on JRaft's apply thread; everything else may be called
 * from any thread.
 */
public final class JraftReplica implements Replica {
  /** The maximum number of election timeouts between a leader's last action and the next leader. */
  private static final int LEADERLESS_ELECTIONS = 3;

  private final RaftMemberConfig config;
  private final Roster roster;
  private final OptionalLong formerClusterId;
  private final DataDirectory directory;
  private final ScheduledExecutorService timer;
  private final RaftNode node;
  private final WallClock wallClock;
  private final RocksStateStore store;
  private final CommittedKeyChanges keyChanges = new CommittedKeyChanges();
  private final LeaseStateMachine machine;
  private final RaftMembership membership;
  private final Voters voters;
  private final ClusterVersionRaiser versionRaiser;
  private final Snapshots snapshots;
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
      Environment environment,
      ScheduledExecutorService timer,
      Executor workers,
      TermTracker terms,
      LeaderStickiness stickiness,
      LeaderLease lease,
      ReplicaObserver observer,
      FatalErrorHandler fatal) {
    this.config = config;
    this.roster = roster;
    this.formerClusterId = roster.own().cluster().formerClusterId();
    this.directory = directory;
    this.wallClock = environment.wallClock();
    NanoClock clock = environment.clock();
    this.timer = timer;
    StorageFault fault = new StorageFault(directory.raftMeta());
    this.node = new RaftNode(config, directory, terms, fault, workers, clock, observer::logWritten);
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
            this::memberships,
            this::clusterVersion,
            this::appliedIndex,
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
            (int) (config.electionTimeoutMillis() * LeadershipTransfer.ANSWER_SHARE),
            this::appliedIndex);
    this.health =
        new EngineHealth(
            node,
            roster,
            voters,
            leadership,
            transfer,
            commitNotices,
            this::appliedIndex,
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
            LessorConfig.of(
                    config.electionTimeoutMillis() * 1_000_000L, checkpointEveryNanos(config))
                .withRevokeRate(config.revokeRatePerSecond()),
            this::leases,
            this,
            this::firstCommand,
            this::clusterVersion,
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

    this.store =
        RocksStateStore.open(
            directory.state(), () -> directory.clusterVersion() >= ClusterVersion.REQUEST_IDS);
    this.machine = new LeaseStateMachine(store, store.keys(), lessors, keyChanges);
    this.snapshots = new Snapshots(store, snapshotWriter, fatal);
    this.snapshotTrigger =
        new SnapshotTrigger(node::get, timer, config.snapshotEntries(), store.appliedIndex());
    this.stateMachine =
        new LeaseStateMachineAdapter(
            clock,
            machine,
            store,
            keyChanges,
            snapshots,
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
   * @param founders the initial configuration; empty for a member that is added later
   */
  public void start(
      Collection<PeerAddress> founders, RaftLinkService links, MemberNodeOptions options)
      throws RaftStartException {
    links.registerProcessor(new ReadIndexProcessor(readBarrier));
    Node started =
        node.start(ownPeer(), founders, stateMachine, links, options, this::transferLeadership);
    electionTuner.start(started);
    links.onLeaderDisconnected(electionTuner::leaderDisconnected);
    links.reportSpace(space::isShort);
    spaceGuard.start(timer);
    readBarrier.start(((NodeImpl) started).getRpcService());
    appender.start(started);
    membership.start(timer);
    versionRaiser.start(timer);
    health.start(timer, links);
  }

  // ---------------------------------------------------------------- state and leadership

  @Override
  public LeaseTable leases() {
    return machine.leases();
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
    RestoreMarker restoration = machine.restoration();
    if (restoration != null) {
      return new Command.CompleteRestore(
          restoration.revisionAfter(machine.revision(), wallClock.millis()));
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
  public KeyReadTransaction openKeys() {
    return store.openKeys();
  }

  @Override
  public long keysAbout(KeyBounds range) {
    return store.keysAbout(range);
  }

  @Override
  public void whenReadAhead(KeyBounds range, Runnable done) {
    store.whenReadAhead(range, done);
  }

  @Override
  public void onKeyChange(KeyListener listener) {
    keyChanges.listener(listener);
  }

  @Override
  public void onApply(EntryListener listener) {
    stateMachine.listener(listener);
  }

  @Override
  public void onEvents(Consumer<EntryEvents> listener) {
    stateMachine.eventListener(listener);
  }

  @Override
  public List<StoredEvents> eventsBefore(long beforeIndex, int bytesMax) {
    return store.eventsBefore(beforeIndex, bytesMax);
  }

  @Override
  public void whenPurged(long revision, Consumer<Boolean> done) {
    store.whenPurged(revision, done);
  }

  @Override
  public List<MemberRecord> members() {
    return applied().members();
  }

  /**
   * Returns the current and former members as applied here; the same list until they change. Empty
   * until the founding members are recorded.
   */
  public List<Membership> memberships() {
    return applied().memberships();
  }

  @Override
  public List<AlarmRecord> alarms() {
    return applied().alarms();
  }

  @Override
  public AuthState auth() {
    return stateMachine.auth();
  }

  @Override
  public int clusterVersion() {
    return applied().clusterVersion();
  }

  @Override
  public History history() {
    History history = applied().history();
    // After a crash, the state may lack the entry that the directory has seen applied.
    long id = history.isBound() ? history.id() : directory.history();
    return new History(id, history.predecessors()).after(formerClusterId);
  }

  @Override
  public void defragment() {
    store.defragment(directory.space().freeBytes());
  }

  @Override
  public StateCopy copyState() {
    ClusterIdentity cluster = roster.own().cluster();
    long clusterId = ClusterIdentity.ofNew(cluster.token(), cluster.raftAddresses()).id();
    return store.copy(clusterId, directory.space().freeBytes());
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

  @Override
  public long stateHash() {
    return applied().stateHash();
  }

  @Override
  public long revision() {
    return applied().revision();
  }

  /** Returns the index up to which this member has applied the log. Takes no lock. */
  private long appliedIndex() {
    return applied().index();
  }

  /** Returns how far the log reaches. */
  public LogProgress progress() {
    return new NodeProgress(node, this::appliedIndex, commitNotices);
  }

  @Override
  public @Nullable String stall() {
    return health.stall();
  }

  @Override
  public long backlog() {
    return health.backlog();
  }

  @Override
  public boolean leadsInRaft() {
    return node.isLeader();
  }

  @Override
  public Status status() {
    LeaseStateMachineAdapter.Applied applied = applied();
    return new Status(
        Math.max(leadership().term(), applied.term()),
        Math.max(node.index(NodeInternals::lastIndex), applied.index()),
        Math.max(node.index(NodeInternals::committedIndex), applied.index()),
        applied.index(),
        snapshotTrigger.index(),
        applied.stateHash(),
        applied.revision(),
        store.sizeBytes());
  }

  @Override
  public LogPosition lastEntry() {
    LeaseStateMachineAdapter.Applied applied = applied();
    LogPosition last = node.lastEntry();
    return last.term() == 0 || last.index() <= applied.index()
        ? new LogPosition(applied.term(), applied.index())
        : last;
  }

  /** Returns metrics of the state store and in-flight proposals, by name. Any thread. */
  @Override
  public Map<String, Long> figures() {
    Map<String, Long> figures = new TreeMap<>(node.figures());
    store.figures().forEach((name, value) -> figures.put("rocksdb_" + name, value));
    figures.put("snapshots_loaded", snapshots.loaded());
    figures.put("snapshots_saved", snapshots.saved());
    figures.put("disk_free_bytes", space.freeBytes());
    figures.put("proposals_queued", (long) proposals.queued());
    figures.put("proposal_entries_in_flight", (long) proposals.inFlight());
    return figures;
  }

  /** Returns the listener for appends sent to followers. */
  public AppendListener appends() {
    return commitNotices;
  }

  /** Sets the component that replicates this member's entries while it leads. */
  public void setReplicators(Replicators byJraft) {
    commitNotices.setReplicators(byJraft);
    leadership.rounds().setReplicators(byJraft);
    transfer.setReplicators(byJraft);
    spaceGuard.setReplicators(byJraft);
    membership.setReplicators(byJraft);
    versionRaiser.setReplicators(byJraft);
    health.setReplicators(byJraft);
    snapshotTrigger.postponeWhile(byJraft::isSendingSnapshot);
  }

  // ---------------------------------------------------------------- stopping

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
  public void close(Duration handOver) {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    if (!handOver.isZero() && leadership().isLeader() && voters.names().size() > 1) {
      transfer.handOver(voters.others(), leadership, handOver);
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
    store.close();
  }
}
