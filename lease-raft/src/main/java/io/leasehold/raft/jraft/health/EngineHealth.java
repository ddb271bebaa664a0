package io.leasehold.raft.jraft.health;

import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.core.member.Membership;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.jraft.lead.CommitIndexNotifier;
import io.leasehold.raft.jraft.lead.LeadershipTracker;
import io.leasehold.raft.jraft.lead.LeadershipTransfer;
import io.leasehold.raft.jraft.node.NodeInternals;
import io.leasehold.raft.jraft.node.RaftNode;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.jraft.rpc.DiskReport;
import io.leasehold.raft.jraft.rpc.RaftLinkService;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.jraft.voters.MembershipSteps;
import io.leasehold.raft.jraft.voters.Voters;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.time.PeriodicCheck;
import io.leasehold.raft.time.Pulse;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports whether this member's engine makes progress, and runs the {@link LeaderWatchdog} on it.
 * Any thread.
 */
public final class EngineHealth implements LeaderWatchdog.Engine {
  private final Replicators replicators;
  private final RaftNode node;
  private final Roster roster;
  private final Voters voters;
  private final LeadershipTracker leadership;
  private final LeadershipTransfer transfer;
  private final CommitIndexNotifier commitNotices;
  private final StallMonitor stalls;
  private final NodeProgress own;
  private final int electionTimeoutMillis;
  private final PeriodicCheck watchdog;
  private volatile @Nullable RaftLinkService links;

  /**
   * @param workers may wait for JRaft's locks
   */
  public EngineHealth(
      NodeProgress progress,
      Roster roster,
      Voters voters,
      Replicators replicators,
      LeadershipTracker leadership,
      LeadershipTransfer transfer,
      NanoClock clock,
      int electionTimeoutMillis,
      Executor workers) {
    this.replicators = replicators;
    this.node = progress.node();
    this.roster = roster;
    this.voters = voters;
    this.leadership = leadership;
    this.transfer = transfer;
    this.commitNotices = progress.commitNotices();
    this.own = progress;
    this.electionTimeoutMillis = electionTimeoutMillis;
    this.stalls =
        new StallMonitor(
            clock,
            electionTimeoutMillis,
            node::pendingWrite,
            this::appliedIndex,
            progress.applySteps(),
            this::committedIndex);
    this.watchdog = new PeriodicCheck(workers, () -> true, new LeaderWatchdog(this)::check);
  }

  public void start(Pulse pulse, RaftLinkService inbound) {
    links = inbound;
    node.voteTimeout()
        .includePeers(() -> otherDisks().mapToLong(DiskReport::syncMicros).max().orElse(0));
    inbound.spareDiskWhile(stalls::isDiskHanging);
    watchdog.start(pulse, Math.max(1, electionTimeoutMillis / LeaderWatchdog.CHECKS_PER_ELECTION));
  }

  public void stop() {
    watchdog.stop();
  }

  /** As {@link io.leasehold.raft.ReplicaMaintenance#stall}. */
  public @Nullable String stall() {
    return stalls.check();
  }

  /** As {@link io.leasehold.raft.ReplicaMaintenance#backlog}. */
  public long backlog() {
    return Math.max(0, committedIndex() - appliedIndex());
  }

  /** As {@link io.leasehold.raft.ReplicaMaintenance#isReplaying}. */
  public boolean isReplaying() {
    return !own.isReplayed();
  }

  /** JRaft's index moves only after a whole replay; the state's omits changes of configuration. */
  private long appliedIndex() {
    return Math.max(own.appliedIndex(), node.index(NodeInternals::appliedIndex));
  }

  /** Without a leader, the entries that this log lacks cannot be expected. */
  private long committedIndex() {
    RaftLinkService inbound = links;
    boolean hasLeader = leadership.leadership().leader() != null;
    return Math.max(
        inbound != null && hasLeader ? inbound.announcedCommitIndex() : 0,
        node.index(NodeInternals::committedIndex));
  }

  @Override
  public boolean isLeader() {
    return node.isLeader();
  }

  @Override
  public void pingLeader() {
    String name = leadership.leadership().leader();
    Membership leader = name == null ? null : roster.named(name);
    if (leader != null && leader.id() != roster.ownId()) {
      replicators.ping(MembershipSteps.peer(leader));
    }
  }

  @Override
  public List<PeerId> silentMajority() {
    RaftLinkService inbound = links;
    Set<PeerAddress> heard = inbound == null ? Set.of() : inbound.takeSenders();
    List<PeerId> others = voters.others();
    List<PeerId> silent =
        others.stream()
            .filter(replicators::isConnected)
            .filter(peer -> !heard.contains(RaftSettings.address(peer)))
            .toList();
    return silent.size() >= majority() ? silent : List.of();
  }

  @Override
  public boolean isStalled() {
    return stall() != null;
  }

  @Override
  public long lastIndex() {
    return node.index(NodeInternals::lastIndex);
  }

  @Override
  public long durableIndex() {
    return own.durableIndex();
  }

  @Override
  public long durableIndexOfMajority() {
    return otherDisks()
        .map(DiskReport::durableIndex)
        .sorted(Comparator.reverseOrder())
        .skip(majority() - 1L)
        .findFirst()
        .orElse(0L);
  }

  @Override
  public boolean waitsForDisks() {
    long idle = otherDisks().filter(DiskReport::isIdle).count() + (own.isWriting() ? 0 : 1);
    return idle < majority() || replicators.isSendingSnapshot();
  }

  private Stream<DiskReport> otherDisks() {
    return replicators.disks(voters.others());
  }

  private int majority() {
    return (voters.others().size() + 1) / 2 + 1;
  }

  @Override
  public boolean hasUncommittedEntries() {
    return lastIndex() > node.index(NodeInternals::committedIndex);
  }

  @Override
  public long progress() {
    return node.index(NodeInternals::committedIndex)
        + voters.others().stream().mapToLong(commitNotices::acknowledgedBy).sum()
        + voters.others().stream().mapToLong(replicators::arrivalReports).sum();
  }

  @Override
  public void transferLeadership(List<PeerId> candidates) {
    transfer.start(candidates);
  }

  @Override
  public void yieldToMajority() {
    transfer.start(voters.others(), majority());
  }

  @Override
  public void stepDown() {
    node.stepDown();
  }
}
