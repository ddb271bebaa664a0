package io.leasehold.raft.member;

import io.leasehold.core.member.Membership;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.LogProgress;
import io.leasehold.raft.directory.Quarantine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recognises a member of another incarnation, and stops this member if its own bootstrap was a
 * mistake.
 *
 * <p>Initial members with empty directories bootstrap the cluster again. The real cluster then has
 * their names on record under other identities, while they have never seen its members. That
 * asymmetry shows which side is the mistake. Any thread; never blocks.
 */
final class IncarnationCheck {
  /** Stands in for the identity of a member that was removed. */
  private static final String REMOVED = "removed";

  private final DataDirectory directory;
  private final Roster roster;
  private final ReplicatedLog log;
  private final ReplicatedState state;
  private final LogProgress progress;
  private final Quarantine quarantine;

  IncarnationCheck(
      DataDirectory directory,
      Roster roster,
      ReplicatedLog log,
      ReplicatedState state,
      LogProgress progress,
      Quarantine quarantine) {
    this.directory = directory;
    this.roster = roster;
    this.log = log;
    this.state = state;
    this.progress = progress;
    this.quarantine = quarantine;
  }

  /** Returns the identity on record for the member with a Raft address; empty if there is none. */
  String recordedIdentity(@Nullable PeerAddress peer) {
    Membership member = peer == null ? null : roster.at(peer);
    if (member == null) {
      return peer != null && roster.wasRemoved(peer) ? REMOVED : "";
    }
    MemberRecord record = MemberRecord.named(state.members(), member.name());
    return record == null ? "" : record.identity();
  }

  /** Returns why a member belongs to another incarnation; null if it may belong to this one. */
  @Nullable String objection(Peer peer) {
    Peer.View view = peer.view();
    long own = directory.incarnation();
    if (own != 0 && own == view.incarnation()) {
      return null;
    }
    String recorded = view.recordedIdentity();
    boolean knowsAnother = !recorded.isEmpty() && !recorded.equals(directory.identity());
    boolean isStranger = isStranger(peer);
    boolean differ = own != 0 && view.incarnation() != 0;
    // Without both IDs: only a replacement has had another identity in its own incarnation.
    if (!differ
        && !(knowsAnother && isStranger && !recorded.equals(REMOVED) && hasBootstrapped())) {
      return null;
    }
    if (knowsAnother && peer.addresses(roster.own().raftAddress()) && isUnfinishedBootstrap()) {
      if (isStranger && progress.isReplayed()) {
        stopAsMistaken(peer);
      } else if (view.hasLeader() && !hasLeader()) {
        quarantine.stop(peer.supersedes(roster.own().name()));
      }
    }
    return String.format(
        "members %s and %s belong to different incarnations, which were bootstrapped or restored separately",
        peer.name(), roster.own().name());
  }

  /** Identifies a member across bootstraps, by the token and its name; empty if it is unknown. */
  String label(@Nullable PeerAddress peer) {
    Membership member = peer == null ? null : roster.at(peer);
    return member == null ? "" : label(member.name());
  }

  private String label(String name) {
    return Integer.toHexString((roster.own().cluster().token() + "\n" + name).hashCode());
  }

  /**
   * Stops this member if it has bootstrapped a cluster although the caller's cluster expects it,
   * and returns whether it stops. The cluster IDs differ if the caller's cluster was restored, or
   * was bootstrapped by other members or at other addresses.
   */
  boolean yieldsToOtherCluster(Peer peer) {
    boolean isExpected =
        peer.view().recipient().equals(label(roster.own().name()))
            && !List.of("", REMOVED, directory.identity()).contains(peer.view().recordedIdentity());
    boolean beganEmpty = roster.own().cluster().origin().isEmpty();
    if (isExpected
        && beganEmpty
        && isStranger(peer)
        && progress.isReplayed()
        && isUnfinishedBootstrap()) {
      stopAsMistaken(peer);
      return true;
    }
    return false;
  }

  private boolean isStranger(Peer peer) {
    return recordedIdentity(roster.raftAddressOf(peer.name(), peer.addedId())).isEmpty();
  }

  private void stopAsMistaken(Peer peer) {
    quarantine.markAndStop(
        String.format(
            "its incarnation was bootstrapped by mistake, from an empty or restored directory: member %s at %s belongs to"
                + " an older one, which knows %s with another data directory. Move this one"
                + " aside, and start the member once with --replace-member and the older"
                + " cluster's members in --initial-cluster. If the older cluster was given up, stop"
                + " its members instead",
            peer.name(), PeerAddress.shown(peer.peerUrl()), roster.own().name()));
  }

  private boolean hasLeader() {
    return log.leadership().leader() != null;
  }

  private boolean hasBootstrapped() {
    return progress.isReplayed() && isInitialMember();
  }

  private boolean isInitialMember() {
    return !roster.own().isAdded() && !directory.isReplacementOnRecord();
  }

  /**
   * Returns whether this member is a lone initial member, or one of a bootstrap that an initial
   * member never joined. No other member stops on one peer's word.
   */
  private boolean isUnfinishedBootstrap() {
    return progress.isOpen()
        && isInitialMember()
        && (state.members().size() <= 1
            || roster.own().cluster().raftAddresses().values().stream()
                .anyMatch(initialMember -> recordedIdentity(initialMember).isEmpty()));
  }
}
