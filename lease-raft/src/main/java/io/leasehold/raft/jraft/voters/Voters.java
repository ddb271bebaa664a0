package io.leasehold.raft.jraft.voters;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.raft.jraft.lead.HeartbeatRounds.Electorate;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.member.Roster;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the voters from the last configuration in JRaft's log, which is their only source. JRaft's
 * callback {@code onConfigurationCommitted} misses a snapshot taken during a change.
 *
 * <p>There are no voters before the node has started, and on a member that has not received the log
 * yet. Any thread.
 */
public final class Voters {
  private final Roster roster;
  private final Supplier<@Nullable Node> node;
  private final Supplier<ConfigurationEntry> configuration;

  /**
   * @param node supplies no node while this member is not participating in Raft
   * @param configuration takes no lock
   */
  public Voters(
      Roster roster, Supplier<@Nullable Node> node, Supplier<ConfigurationEntry> configuration) {
    this.roster = roster;
    this.node = node;
    this.configuration = configuration;
  }

  /** Returns whether the configuration is joint: the former voters count too. */
  boolean isChanging() {
    return !configuration.get().isStable();
  }

  /** Returns the configurations of which each needs a majority to prove leadership. */
  public List<Electorate> electorates() {
    ConfigurationEntry entry = configuration.get();
    return Stream.of(entry.getConf(), entry.getOldConf())
        .filter(voters -> !voters.isEmpty())
        .map(voters -> new Electorate(others(voters), voters.contains(own())))
        .toList();
  }

  private List<PeerId> others(Configuration voters) {
    PeerId own = own();
    return voters.getPeers().stream().filter(peer -> !peer.equals(own)).toList();
  }

  private PeerId own() {
    return RaftSettings.peer(roster.own().raftAddress());
  }

  /** Returns the names of all voters, in order; during a change, those of the next voters. */
  public List<String> names() {
    return names(configuration.get().getConf().getPeers());
  }

  private List<String> names(List<PeerId> peers) {
    return peers.stream().map(peer -> roster.nameOf(RaftSettings.address(peer))).sorted().toList();
  }

  /** Returns all voters except this member. */
  public List<PeerId> others() {
    return others(configuration.get().getConf());
  }

  /** Returns the learners except this member. */
  List<PeerId> learners() {
    PeerId own = own();
    return configuration.get().getConf().getLearners().stream()
        .filter(peer -> !peer.equals(own))
        .toList();
  }

  /**
   * Returns the names of the voters that responded to this member recently, in order, itself
   * included; none when it does not lead. May wait for JRaft's lock.
   */
  public List<String> answering() {
    Node current = node.get();
    if (current == null || !current.isLeader(false)) {
      return List.of();
    }
    try {
      return names(current.listAlivePeers());
    } catch (IllegalStateException e) {
      return List.of(); // it does not lead
    }
  }

  /** Throws when there is no such member in the cluster, voting or not. */
  public PeerId peerOf(String name) {
    return RaftSettings.peer(roster.raftAddressOf(name));
  }
}
