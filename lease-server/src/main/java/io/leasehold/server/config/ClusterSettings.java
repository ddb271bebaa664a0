package io.leasehold.server.config;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Holds the settings with which a member forms or joins its cluster.
 *
 * @param isPeerPortTemporary the peer port was selected in place of port 0, for this start only
 * @param initialMembers peer addresses of all members by name, this one among them
 * @param isExisting the cluster has state already
 */
public record ClusterSettings(
    HttpUrl listenPeer,
    boolean isPeerPortTemporary,
    SortedMap<String, HttpUrl> initialMembers,
    boolean isExisting,
    String token,
    boolean isReplacement,
    boolean autoReplaces,
    boolean bootstrapsWithMajority) {
  public ClusterSettings {
    initialMembers = new TreeMap<>(initialMembers);
  }
}
