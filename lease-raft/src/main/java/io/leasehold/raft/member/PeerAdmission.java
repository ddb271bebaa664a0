package io.leasehold.raft.member;

import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.raft.PeerAddress;
import io.leasehold.raft.Replica;
import io.leasehold.raft.jraft.rpc.InboundLinks;
import io.leasehold.raft.jraft.rpc.Peer;
import io.leasehold.raft.jraft.rpc.PeerGuard;
import io.leasehold.raft.proto.v1.RaftFrame;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Admits only the members of this history, each with the data directory that is on record for it,
 * and remembers how long each one's durable log was. Any thread; never blocks.
 */
public final class PeerAdmission implements PeerGuard {
  /** The highest durable index that a member has reported from one data directory. */
  private record Durable(String identity, AtomicLong index) {}

  private final DataDirectory directory;
  private final Roster roster;
  private final Replica replica;
  private final LogProgress log;
  private final InboundLinks links;
  private final HistoryCheck histories;
  private final ShortLog shortLog;

  /** By Raft address, of members that were admitted. */
  private final Map<PeerAddress, Durable> durable = new ConcurrentHashMap<>();

  public PeerAdmission(
      DataDirectory directory,
      Roster roster,
      Replica replica,
      LogProgress log,
      InboundLinks links,
      Quarantine quarantine,
      ShortLog shortLog) {
    this.directory = directory;
    this.roster = roster;
    this.replica = replica;
    this.log = log;
    this.links = links;
    this.histories = new HistoryCheck(directory, roster, replica, log, quarantine);
    this.shortLog = shortLog;
  }

  @Override
  public Peer.View viewFor(@Nullable PeerAddress peer) {
    Durable known = peer == null ? null : durable.get(peer);
    return new Peer.View(
        log.heldIndex(),
        directory.history(),
        replica.leadership().leader() != null,
        histories.recordedIdentity(peer),
        known == null || peer == null ? 0 : Math.max(known.index().get(), log.acknowledgedBy(peer)),
        known == null ? "" : known.identity());
  }

  @Override
  public @Nullable PeerAddress raftAddressOf(Peer peer) {
    return roster.raftAddressOf(peer.name(), peer.addedId());
  }

  @Override
  public @Nullable String otherHistory(Peer peer) {
    return histories.objection(peer);
  }

  @Override
  public int requiredVersion() {
    return Math.max(
        ClusterVersion.REQUEST_IDS, Math.max(directory.clusterVersion(), replica.clusterVersion()));
  }

  @Override
  public @Nullable String objection(Peer peer) {
    String why = firstObjection(peer);
    PeerAddress address = raftAddressOf(peer);
    if (why == null && address != null) {
      durable.compute(
          address,
          (key, known) ->
              known != null && known.identity().equals(peer.identity())
                  ? known
                  : new Durable(peer.identity(), new AtomicLong()));
      // A former leader may attribute the acknowledgements of a replaced member to its successor.
      if (peer.view().durableIndex() > log.heldIndex()
          && peer.view().durableIdentity().equals(directory.identity())
          && !directory.isJoining()) {
        shortLog.wasKnownUpTo(peer.view().durableIndex());
      }
    }
    return why;
  }

  private @Nullable String firstObjection(Peer peer) {
    String outdated = ClusterVersion.objection(peer.name(), peer.version(), requiredVersion());
    if (outdated != null) {
      return outdated;
    }
    String called = peer.called();
    if (called != null && !called.equals(roster.own().raftAddress().toString())) {
      return "this is member " + roster.own().name() + ", not the one that is known as " + called;
    }
    String foreign = otherHistory(peer);
    if (foreign != null) {
      return foreign;
    }
    if (roster.wasRemoved(roster.idOf(peer.name(), peer.addedId()))) {
      return MembershipService.removed(peer.name());
    }
    if (!mayKnowMore(peer)) {
      if (roster.named(peer.name()) == null) {
        return "no member of this cluster is named " + peer.name();
      }
      MemberRecord record = MemberRecord.named(replica.members(), peer.name());
      if (record != null && !record.identity().equals(peer.identity())) {
        return "member "
            + peer.name()
            + " is on record with another identity: its data directory was replaced";
      }
    }
    return links.objectionToCopy(peer.name(), peer.identity(), peer.peerUrl());
  }

  /**
   * Returns whether a member's log is ahead of what is applied here. The local records may then be
   * stale, and that member may be the one to update them.
   */
  private boolean mayKnowMore(Peer peer) {
    long own = directory.history();
    return peer.view().lastLogIndex() > log.appliedIndex()
        && (own == 0 || own == peer.view().history());
  }

  @Override
  public RaftFrame.Builder stamp(RaftFrame.Builder frame) {
    return frame.setHistory(directory.history()).setDurableIndex(log.durableIndex());
  }

  @Override
  public boolean accepts(@Nullable PeerAddress sender, RaftFrame frame) {
    long own = directory.history();
    if (own != 0 && frame.getHistory() != 0 && frame.getHistory() != own) {
      return false;
    }
    Durable known = sender == null ? null : durable.get(sender);
    if (known != null && frame.getDurableIndex() > known.index().get()) {
      known.index().accumulateAndGet(frame.getDurableIndex(), Math::max);
    }
    return true;
  }
}
