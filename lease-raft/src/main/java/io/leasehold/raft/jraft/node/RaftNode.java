package io.leasehold.raft.jraft.node;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.Remedies;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.VotingRight;
import io.leasehold.raft.jraft.log.BoundedLogManager;
import io.leasehold.raft.jraft.log.RaftLogStorage;
import io.leasehold.raft.jraft.log.StorageFault;
import io.leasehold.raft.jraft.log.TermTracker;
import io.leasehold.raft.jraft.rpc.MemberNodeOptions;
import io.leasehold.raft.jraft.rpc.RaftLinkService;
import io.leasehold.raft.jraft.snapshot.SnapshotAudit;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops JRaft's node, and reports the state of its log. Started and stopped on one
 * thread; any thread may query.
 */
public final class RaftNode {

  private final RaftMemberConfig config;
  private final DataDirectory directory;
  private final VotingRight votingRight;
  private final CandidateCheck candidates;
  private final VoteTimeout voteTimeout;
  private final StorageFault fault;
  private final TermTracker terms;
  private final Executor workers;
  private final RaftOptions raftOptions;
  private final MemberStorageFactory storages;

  private volatile @Nullable Node node;
  private volatile @Nullable NodeInternals internals;
  private volatile @Nullable BoundedLogManager log;
  private volatile @Nullable SnapshotAudit snapshotAudit;
  private volatile long logIndexAtStart;
  private @Nullable RaftLinkService links;

  public RaftNode(
      RaftMemberConfig config,
      DataDirectory directory,
      VotingRight votingRight,
      Supplier<LogPosition> applied,
      TermTracker terms,
      StorageFault fault,
      Executor workers,
      NanoClock clock,
      LongConsumer logWritten) {
    this.config = config;
    this.directory = directory;
    this.fault = fault;
    this.terms = terms;
    this.workers = workers;
    this.raftOptions = RaftSettings.raftOptions(config);
    this.storages =
        new MemberStorageFactory(terms, directory, fault, raftOptions, workers, clock, logWritten);
    this.votingRight = votingRight;
    this.candidates = new CandidateCheck(votingRight, applied);
    this.voteTimeout = new VoteTimeout(config.engine().electionTimeoutMillis(), this::syncMicros);
  }

  /**
   * Opens the log and starts the node.
   *
   * @param initialMembers the initial configuration; empty for a member that is added later
   * @param records supplies the member records in the applied state
   * @param transferLeadership runs when this member's own snapshot turns out to be damaged
   */
  public Node start(
      PeerId self,
      Collection<PeerAddress> initialMembers,
      StateMachine stateMachine,
      Supplier<List<MemberRecord>> records,
      RaftLinkService links,
      MemberNodeOptions options,
      Runnable transferLeadership)
      throws RaftStartException {
    Configuration initial = new Configuration();
    initialMembers.forEach(address -> initial.addPeer(RaftSettings.peer(address)));
    options.setRaftOptions(raftOptions);
    options.setCandidateCheck(candidates::accepts);
    RaftSettings.fill(options, config, directory, initial, stateMachine, storages);
    NodeManager.getInstance().addAddress(self.getEndpoint());
    Node started = RaftServiceFactory.createRaftNode(RaftSettings.GROUP, self);
    storages.beforeLog(
        storage -> prepareLog((NodeImpl) started, storage, records, options.transport().loops()));
    try {
      if (!started.init(options)) {
        throw new IllegalStateException("JRaft's node was not initialised");
      }
      logIndexAtStart = started.getLastLogIndex();
    } catch (IllegalStateException e) {
      NodeInternals.forgetUnopenedLog((NodeImpl) started);
      shutDown(started);
      throw new RaftStartException(
          directory.root()
              + ": cannot start Raft: "
              + fault.describe("see the errors above", Remedies.LOST_DATA),
          e);
    }
    this.links = links;
    NodeInternals parts = new NodeInternals((NodeImpl) started);
    parts.correctCommitIndex();
    internals = parts;
    node = started;
    links.registerProcessor(
        new VoteRequestProcessor(
            workers, this::configuration, candidates::accepts, options.tieBreaker()));
    voteTimeout.start(parts, terms);
    // A new term or a vote is written under the node's lock, and the disk may hang.
    links.start(term -> term == terms.term() && terms.write().pending() == 0);
    SnapshotAudit audit = new SnapshotAudit(storages.snapshots(), workers, transferLeadership);
    started.addReplicatorStateListener(audit);
    snapshotAudit = audit;
    return started;
  }

  private void prepareLog(
      NodeImpl starting,
      RaftLogStorage storage,
      Supplier<List<MemberRecord>> records,
      Executor sender) {
    NodeInternals.filterConfigurations(
        starting,
        entry ->
            votingRight.acceptsConfiguration(entry.getId().getIndex(), records.get())
                && !electsItselfTooEarly(starting.getServerId(), entry));
    BoundedLogManager manager =
        new BoundedLogManager(storage, () -> index(NodeInternals::committedIndex), sender);
    NodeInternals.replaceLogManager(starting, manager);
    log = manager;
  }

  /** An only voter sends no request for votes, which {@link CandidateCheck} could stop. */
  private boolean electsItselfTooEarly(PeerId self, ConfigurationEntry configuration) {
    return RaftSettings.isOnlyVoter(self, configuration) && missingEntry() != null;
  }

  public CandidateCheck candidates() {
    return candidates;
  }

  /** Returns the entry that a candidate needs, if this log ends before it. May read the disk. */
  public @Nullable LogPosition missingEntry() {
    // Read first, because the log receives each entry before it is synced or applied.
    LogPosition required = candidates.requiredEntry();
    return logEnd().isBefore(required) ? required : null;
  }

  /** Returns the last entry, synced or not, or else that of the snapshot. May read the disk. */
  public LogPosition logEnd() {
    BoundedLogManager current = log;
    LogId last = current == null ? new LogId() : current.getLastLogId(false);
    return new LogPosition(last.getTerm(), last.getIndex());
  }

  /** Returns the term of an entry; 0 if the log does not have it. May read the disk. */
  public long termOf(long index) {
    BoundedLogManager current = log;
    return current == null ? 0 : current.getTerm(index);
  }

  /** As {@link RaftLogStorage#replaceLostWal}. */
  public void replaceLostWal() {
    storages.replaceLostWal();
  }

  /** Returns the log; null before the start. */
  public @Nullable BoundedLogManager log() {
    return log;
  }

  /** Returns the node; null before the start and after the stop. */
  public @Nullable Node get() {
    return node;
  }

  /** Returns whether the node leads, without waiting for its lock. */
  public boolean isLeader() {
    Node current = node;
    return current != null && current.isLeader(false);
  }

  /** As {@link RaftLogStorage#syncedIndex}. */
  public long syncedIndex() {
    return storages.syncedIndex();
  }

  public long logIndexAtStart() {
    return logIndexAtStart;
  }

  /**
   * Returns the last configuration in the log; an empty one until {@link VotingRight} accepts one.
   * Takes no lock.
   */
  public ConfigurationEntry configuration() {
    NodeInternals current = internals;
    return current == null ? new ConfigurationEntry() : current.configuration();
  }

  /** Takes up a configuration that is accepted by now. Waits for the node's lock. */
  public void refreshConfiguration() {
    if (node instanceof NodeImpl current) {
      current.updateConfigurationAfterInstallingSnapshot();
    }
  }

  public VoteTimeout voteTimeout() {
    return voteTimeout;
  }

  /** Returns how long this member's syncs take; 0 before the first. */
  public long syncMicros() {
    return terms.syncTime().micros();
  }

  /** Reads an index without waiting for the node's lock; returns 0 before the start. */
  public long index(ToLongFunction<NodeInternals> reader) {
    NodeInternals current = internals;
    return current == null ? 0 : reader.applyAsLong(current);
  }

  /** As {@link NodeInternals#startElectionTimer}, while the node runs. */
  public void startElectionTimer() {
    NodeInternals current = internals;
    if (current != null && node != null) {
      current.startElectionTimer();
    }
  }

  /** As {@link NodeInternals#correctLeaderContact}. */
  public void correctLeaderContact() {
    NodeInternals current = internals;
    if (current != null) {
      current.correctLeaderContact();
    }
  }

  /** Steps down, unless a later term has begun. */
  public void stepDown() {
    NodeInternals current = internals;
    long term = terms.term();
    if (current != null && isLeader()) {
      current.stepDown(term);
    }
  }

  /** Identifies the write of the log that is in progress, or else that of the vote; 0 for none. */
  public long pendingWrite() {
    long append = storages.logWrite().pending();
    return append == 0 ? -terms.write().pending() : append;
  }

  /** Returns the last entry on disk; its term is 0 if the log is empty or not open. */
  public LogPosition lastEntry() {
    return node == null ? LogPosition.NONE : storages.lastEntry();
  }

  /** Returns how many files of this member's snapshot were found damaged. */
  public long damagedSnapshotFiles() {
    SnapshotAudit audit = snapshotAudit;
    return audit == null ? 0 : audit.damagedFiles();
  }

  /** Starts to write the log's memtable to disk if it is large. */
  public void flushLargeMemtable() {
    storages.flushLargeMemtable();
  }

  /** Returns the average time of the latest writes to the log. */
  public long logWriteMicros() {
    return storages.logWriteMicros();
  }

  /** Stops the node and waits for its threads. */
  public void stop() {
    Node stopped = node;
    node = null;
    if (stopped != null && links != null) {
      links.stop();
      shutDown(stopped);
    }
  }

  /** Waits regardless of interrupts: the state must not be closed under the node's threads. */
  private void shutDown(Node stopped) {
    boolean wasInterrupted = Thread.interrupted();
    stopped.shutdown();
    NodeManager.getInstance().removeAddress(stopped.getNodeId().getPeerId().getEndpoint());
    while (true) {
      try {
        stopped.join();
        break;
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    storages.closeLog();
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
