package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.member.Membership;
import io.leasehold.raft.PeerAddress;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.member.Roster;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects the {@link LeaderWatchdog} to the parts of this member's engine. */
final class WatchedEngine implements LeaderWatchdog.Engine {
  private final RaftNode node;
  private final Roster roster;
  private final Voters voters;
  private final LeadershipTracker leadership;
  private final LeadershipTransfer transfer;
  private final CommitIndexNotifier commitNotices;
  private final StallMonitor stalls;
  private volatile @Nullable Replicators replicators;
  private volatile Supplier<Set<PeerAddress>> senders = Set::of;

  WatchedEngine(
      RaftNode node,
      Roster roster,
      Voters voters,
      LeadershipTracker leadership,
      LeadershipTransfer transfer,
      CommitIndexNotifier commitNotices,
      StallMonitor stalls) {
    this.node = node;
    this.roster = roster;
    this.voters = voters;
    this.leadership = leadership;
    this.transfer = transfer;
    this.commitNotices = commitNotices;
    this.stalls = stalls;
  }

  void setReplicators(Replicators by) {
    replicators = by;
  }

  /** Sets the source of the members that have sent a frame since it was last asked. */
  void setSenders(Supplier<Set<PeerAddress>> source) {
    senders = source;
  }

  @Override
  public boolean isLeader() {
    return node.isLeader();
  }

  @Override
  public void pingLeader() {
    String name = leadership.leadership().leader();
    Membership leader = name == null ? null : roster.named(name);
    Replicators by = replicators;
    if (leader != null && by != null && leader.id() != roster.own().id()) {
      by.ping(MembershipSteps.peer(leader));
    }
  }

  @Override
  public List<PeerId> silentMajority() {
    Set<PeerAddress> heard = senders.get();
    Replicators by = replicators;
    List<PeerId> others = voters.others();
    // A member of an earlier release sends no pings, and one that is down has no version.
    List<PeerId> silent =
        others.stream()
            .filter(peer -> by != null && by.version(peer) >= ClusterVersion.HISTORIES)
            .filter(peer -> !heard.contains(RaftSettings.address(peer)))
            .toList();
    return silent.size() > (others.size() + 1) / 2 ? silent : List.of();
  }

  @Override
  public boolean isStalled() {
    return stalls.check() != null;
  }

  @Override
  public boolean hasUncommittedEntries() {
    return node.index(NodeInternals::lastIndex) > node.index(NodeInternals::committedIndex);
  }

  @Override
  public long progress() {
    return node.index(NodeInternals::committedIndex)
        + voters.others().stream().mapToLong(commitNotices::acknowledgedBy).sum();
  }

  @Override
  public void transferLeadership(List<PeerId> candidates) {
    boolean unused = transfer.start(candidates.isEmpty() ? voters.others() : candidates);
  }

  @Override
  public void stepDown() {
    node.stepDown();
  }
}
