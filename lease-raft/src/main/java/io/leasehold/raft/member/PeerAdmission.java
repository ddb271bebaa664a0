package io.leasehold.raft.member;

import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.LogProgress;
import io.leasehold.raft.directory.Quarantine;
import io.leasehold.raft.directory.VotingRight;
import io.leasehold.raft.proto.v1.RaftFrame;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Admits only the members of this incarnation, each with the data directory that is on record for
 * it, and remembers how long each one's durable log was. Any thread; never blocks.
 */
public final class PeerAdmission implements PeerGuard {
  /** A member as it was last admitted. */
  private static final class Admitted {
    private final Peer peer;

    /** The highest durable index that it has reported from its data directory. */
    private final AtomicLong durableIndex;

    /** The member records against which it was checked last; null before the log was replayed. */
    private volatile @Nullable List<MemberRecord> checked;

    private volatile boolean isRefused;

    Admitted(Peer peer, AtomicLong durableIndex, @Nullable List<MemberRecord> checked) {
      this.peer = peer;
      this.durableIndex = durableIndex;
      this.checked = checked;
    }
  }

  private final DataDirectory directory;
  private final Roster roster;
  private final ReplicatedLog log;
  private final ReplicatedState state;
  private final LogProgress progress;
  private final InboundLinks links;
  private final IncarnationCheck incarnations;
  private final Quarantine quarantine;
  private final VotingRight votingRight;

  /** By Raft address. */
  private final Map<PeerAddress, Admitted> admitted = new ConcurrentHashMap<>();

  public PeerAdmission(
      DataDirectory directory,
      Roster roster,
      ReplicatedLog log,
      ReplicatedState state,
      LogProgress progress,
      InboundLinks links,
      Quarantine quarantine,
      VotingRight votingRight) {
    this.directory = directory;
    this.roster = roster;
    this.log = log;
    this.state = state;
    this.progress = progress;
    this.links = links;
    this.incarnations = new IncarnationCheck(directory, roster, log, state, progress, quarantine);
    this.quarantine = quarantine;
    this.votingRight = votingRight;
  }

  @Override
  public Peer.View viewFor(@Nullable PeerAddress peer) {
    Admitted known = peer == null ? null : admitted.get(peer);
    return new Peer.View(
        progress.heldIndex(),
        directory.incarnation(),
        log.leadership().leader() != null,
        incarnations.recordedIdentity(peer),
        known == null || peer == null
            ? 0
            : Math.max(known.durableIndex.get(), progress.acknowledgedBy(peer)),
        known == null ? "" : known.peer.identity(),
        incarnations.label(peer));
  }

  @Override
  public @Nullable PeerAddress raftAddressOf(Peer peer) {
    return roster.raftAddressOf(peer.name(), peer.addedId());
  }

  @Override
  public @Nullable String otherIncarnation(Peer peer) {
    return incarnations.objection(peer);
  }

  @Override
  public boolean yieldsToOtherCluster(Peer peer) {
    return incarnations.yieldsToOtherCluster(peer);
  }

  @Override
  public @Nullable String objection(Peer peer) {
    List<MemberRecord> records = progress.isReplayed() ? state.members() : null;
    String why = firstObjection(peer);
    PeerAddress address = raftAddressOf(peer);
    if (why == null && address != null) {
      admitted.compute(
          address,
          (key, known) ->
              new Admitted(
                  peer,
                  known != null && known.peer.identity().equals(peer.identity())
                      ? known.durableIndex
                      : new AtomicLong(),
                  records));
      if (claimsMore(peer)) {
        votingRight.wasKnownUpTo(peer.view().durableIndex());
      }
    }
    return why;
  }

  /** Returns whether a member has known this member's durable log to be longer than it is. */
  private boolean claimsMore(Peer peer) {
    // A former leader may attribute the acknowledgements of a replaced member to its successor.
    return peer.view().durableIndex() > progress.heldIndex()
        && peer.view().durableIdentity().equals(directory.identity())
        && !directory.isJoining();
  }

  /**
   * Returns whether this directory is an old copy from when its member was the only voter. Such a
   * member elects itself without asking. An only voter misses no entry, so it knows every member.
   */
  private boolean isOutdatedOnlyVoter(Peer peer) {
    boolean isOfThisIncarnation =
        peer.view().recordedIdentity().equals(directory.identity())
            || (directory.incarnation() != 0
                && directory.incarnation() == peer.view().incarnation());
    return isOfThisIncarnation
        && progress.isReplayed()
        && (roster.withId(roster.idOf(peer.name(), peer.addedId())) == null || claimsMore(peer))
        && log.voters().equals(List.of(roster.own().name()));
  }

  private @Nullable String firstObjection(Peer peer) {
    int version = Math.max(directory.clusterVersion(), state.clusterVersion());
    String outdated = ClusterVersion.objection(peer.name(), peer.version(), version);
    if (outdated != null) {
      return outdated;
    }
    if (!peer.addresses(roster.own().raftAddress())) {
      return "this is member " + roster.own().name() + ", not " + peer.called();
    }
    String foreign = otherIncarnation(peer);
    if (foreign != null) {
      return foreign;
    }
    if (isOutdatedOnlyVoter(peer)) {
      String why =
          String.format(
              "it is an old copy from when %s was the only voter: member %s at %s has a newer log",
              roster.own().name(), peer.name(), PeerAddress.shown(peer.peerUrl()));
      quarantine.markAndStop(
          why + ". Move it aside, and start the member once with --replace-member");
      return "the data directory of " + roster.own().name() + " is an old copy";
    }
    if (roster.wasRemoved(roster.idOf(peer.name(), peer.addedId()))) {
      return MembershipService.removed(peer.name());
    }
    if (!mayKnowMore(peer)) {
      if (roster.named(peer.name()) == null) {
        return "no member of this cluster is named " + peer.name();
      }
      MemberRecord record = MemberRecord.named(state.members(), peer.name());
      if (record != null && !record.identity().equals(peer.identity())) {
        return "member "
            + peer.name()
            + " is registered with another identity: its data directory was replaced";
      }
    }
    return links.objectionToCopy(peer.name(), peer.identity(), peer.peerUrl());
  }

  /**
   * Returns whether a member's log is ahead of what is applied here. The local records may then be
   * stale, and that member may be the one to update them.
   */
  private boolean mayKnowMore(Peer peer) {
    long own = directory.incarnation();
    return peer.view().lastLogIndex() > progress.appliedIndex()
        && (own == 0 || own == peer.view().incarnation());
  }

  @Override
  public RaftFrame.Builder stamp(RaftFrame.Builder frame) {
    return frame
        .setHistory(directory.incarnation())
        .setDurableIndex(progress.durableIndex())
        .setDiskIdle(!progress.isWriting())
        .setSyncMicros(progress.syncMicros());
  }

  @Override
  public boolean accepts(@Nullable PeerAddress sender, RaftFrame frame) {
    long own = directory.incarnation();
    if (own != 0 && frame.getHistory() != 0 && frame.getHistory() != own) {
      return false;
    }
    Admitted known = sender == null ? null : admitted.get(sender);
    if (known == null) {
      return true;
    }
    if (frame.getDurableIndex() > known.durableIndex.get()) {
      known.durableIndex.accumulateAndGet(frame.getDurableIndex(), Math::max);
    }
    if (known.checked == null && !progress.isReplayed()) {
      return true;
    }
    // The member may have been removed or replaced by entries that were applied since.
    List<MemberRecord> records = state.members();
    if (!records.equals(known.checked)) {
      known.isRefused = firstObjection(known.peer) != null;
    }
    known.checked = records; // the same list compares at no cost

    return !known.isRefused;
  }
}
