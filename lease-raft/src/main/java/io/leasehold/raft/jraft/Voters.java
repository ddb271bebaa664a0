package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.raft.PeerAddress;
import io.leasehold.raft.jraft.HeartbeatRounds.Electorate;
import io.leasehold.raft.member.Roster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks Raft's voting members: those of the last applied configuration and, during a change, those
 * of the next.
 *
 * <p>JRaft reports a configuration when the joint-consensus entry is applied. From before that
 * entry until the change ends, {@link #electorates} returns both voter sets. Any thread.
 */
final class Voters {
  private final Roster roster;
  private final Supplier<@Nullable Node> node;

  /** The voters of the last configuration that was applied. Guarded by this for writing. */
  private volatile List<PeerAddress> applied;

  /** The voters of the previous and next configurations that may be in effect. Guarded by this. */
  private final Set<List<PeerAddress>> changing = new HashSet<>();

  /**
   * @param node supplies no node while this member is not participating in Raft
   */
  Voters(Roster roster, Supplier<@Nullable Node> node) {
    this.roster = roster;
    this.node = node;
    // JRaft reports voters only when they change.
    this.applied = sorted(roster.own().cluster().raftAddresses().values());
  }

  /**
   * Records the applied configuration. Apply thread. Only the previous one may still be in effect,
   * since Raft runs one change at a time.
   */
  synchronized void are(Collection<PeerAddress> addresses) {
    changing.clear();
    boolean unused = changing.add(applied);
    applied = sorted(addresses);
    removeApplied();
  }

  /** Records that this member, as the leader, is about to change the voters to these. */
  synchronized void changeTo(Collection<PeerAddress> addresses) {
    boolean unused = changing.add(sorted(addresses));
    removeApplied();
  }

  private void removeApplied() {
    boolean unused = changing.remove(applied);
  }

  /** Sorted, so that the same members give equal lists. */
  private static List<PeerAddress> sorted(Collection<PeerAddress> addresses) {
    return addresses.stream().sorted(Comparator.comparing(PeerAddress::toString)).toList();
  }

  /** Records that only the last applied configuration is in effect. */
  synchronized void settled() {
    changing.clear();
  }

  /** Returns whether another configuration may be in force, too. */
  synchronized boolean isChanging() {
    return !changing.isEmpty();
  }

  /** Returns the configurations of which each needs a majority to prove leadership. */
  synchronized List<Electorate> electorates() {
    List<Electorate> electorates = new ArrayList<>();
    electorates.add(electorate(applied));
    changing.forEach(addresses -> electorates.add(electorate(addresses)));
    return electorates;
  }

  private Electorate electorate(Collection<PeerAddress> addresses) {
    return new Electorate(others(addresses), addresses.contains(roster.own().raftAddress()));
  }

  private List<PeerId> others(Collection<PeerAddress> addresses) {
    return addresses.stream()
        .filter(address -> !address.equals(roster.own().raftAddress()))
        .map(RaftSettings::peer)
        .toList();
  }

  /** Returns the names of all voters, in order. */
  List<String> names() {
    return applied.stream().map(roster::nameOf).sorted().toList();
  }

  /** Returns all voters except this member. */
  List<PeerId> others() {
    return others(applied);
  }

  /** Returns whether this member votes. */
  boolean isOwnIncluded() {
    return applied.contains(roster.own().raftAddress());
  }

  /**
   * Returns the names of the voters that responded to this member recently, in order, itself
   * included; none when it does not lead. May wait for JRaft's lock.
   */
  List<String> answering() {
    Node current = node.get();
    if (current == null) {
      return List.of();
    }
    try {
      return current.listAlivePeers().stream()
          .map(peer -> roster.nameOf(new PeerAddress(peer.getIp(), peer.getPort())))
          .sorted()
          .toList();
    } catch (IllegalStateException e) {
      return List.of(); // it does not lead
    }
  }

  /** Throws when there is no such member in the cluster, voting or not. */
  PeerId peerOf(String name) {
    return RaftSettings.peer(roster.raftAddressOf(name));
  }
}
