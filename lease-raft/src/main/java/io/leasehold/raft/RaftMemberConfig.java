package io.leasehold.raft;

import io.leasehold.net.PeerAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Holds the settings of one member's Raft engine.
 *
 * @param name this member's name, one of those in {@code initialCluster}
 * @param listenPeer the address to bind for peers
 * @param initialCluster where each member's peer port is reached, by name; the same on all members
 *     when the cluster is formed
 * @param clusterToken distinguishes clusters with the same addresses
 * @param clientUrls where this member's clients reach it
 * @param replace whether this member's former data is permanently lost and a new identity may
 *     replace it
 * @param autoReplace whether a member without data replaces its former identity unasked
 * @param bootstrapsWithMajority whether an empty majority of the initial members may form the
 *     cluster, although they may have lost their disks
 */
public record RaftMemberConfig(
    String name,
    Path dataDirectory,
    PeerAddress listenPeer,
    SortedMap<String, PeerAddress> initialCluster,
    ClusterState initialClusterState,
    String clusterToken,
    List<String> clientUrls,
    EngineSettings engine,
    boolean replace,
    boolean autoReplace,
    boolean bootstrapsWithMajority) {

  /** The token of a member whose settings name none. */
  public static final String DEFAULT_TOKEN = "leasehold";

  /** Whether the cluster is about to be formed, or exists. */
  public enum ClusterState {
    NEW,
    EXISTING
  }

  public RaftMemberConfig {
    initialCluster = Collections.unmodifiableSortedMap(new TreeMap<>(initialCluster));
    clientUrls = List.copyOf(clientUrls);
    if (!initialCluster.containsKey(name)) {
      throw new IllegalArgumentException(
          "member " + name + " is not in the initial cluster " + initialCluster.keySet());
    }
    Set<PeerAddress> addresses = new HashSet<>();
    initialCluster.forEach(
        (member, address) -> {
          if (!addresses.add(address)) {
            throw new IllegalArgumentException(
                "two members have the peer address " + address + ", one of them " + member);
          }
        });
    engine.check();
  }

  /** Returns where this member's own peer port is reached. */
  public PeerAddress ownAddress() {
    PeerAddress address = initialCluster.get(name);
    if (address == null) {
      throw new IllegalStateException("checked at construction");
    }
    return address;
  }
}
