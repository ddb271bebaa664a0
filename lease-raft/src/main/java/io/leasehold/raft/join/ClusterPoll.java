package io.leasehold.raft.join;

import io.leasehold.net.PeerAddress;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.MemberIdentity;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides from its peers' answers whether an empty member may take a cluster for its own. One wrong
 * address can lead into a neighbour that has the same token and member names.
 *
 * @param name of this member
 * @param configured the cluster that its settings describe
 * @param answers the cluster of each peer that has data, by the peer's name
 */
record ClusterPoll(String name, ClusterIdentity configured, Map<String, ClusterIdentity> answers) {
  /** The defaults of a member, of the compose files, of the chart of 0.6, and of etcd's manual. */
  private static final Pattern COMMON_TOKEN =
      Pattern.compile(RaftMemberConfig.DEFAULT_TOKEN + "|compose|kubernetes|etcd-cluster.*");

  /** Returns why the member must wait, for its log; null if it may take the identity. */
  @Nullable String doubtAbout(MemberIdentity identity, PeerAddress ownAddress) {
    ClusterIdentity cluster = identity.cluster();
    boolean hasOwnToken = hasOwnToken(cluster);
    boolean isDisputed =
        answers.values().stream()
            .anyMatch(other -> !other.equals(cluster) && (!hasOwnToken || hasOwnToken(other)));
    if (isDisputed) {
      return disagreement();
    }
    boolean isProven =
        beganWithOwnAddress(cluster)
            || identity.members().stream().anyMatch(one -> one.peerUrl().equals(ownAddress.url()))
            || (hasOwnToken && !COMMON_TOKEN.matcher(cluster.token()).matches())
            || (votesFor(cluster) > 1 && 2 * votesFor(cluster) > peers().size());
    if (isProven) {
      return null;
    }
    return String.format(
        "cluster %016x has no member at %s, and only %s answered for that cluster; check the addresses in --initial-cluster. If they are right, announce this address: leasectl member update %s --peer-urls=%s",
        cluster.id(),
        ownAddress,
        String.join(
            ", ", peers().stream().filter(peer -> cluster.equals(answers.get(peer))).toList()),
        name,
        ownAddress.url());
  }

  private String disagreement() {
    Comparator<ClusterIdentity> likelihood =
        Comparator.comparing(this::hasOwnToken)
            .thenComparing(this::beganWithOwnAddress)
            .thenComparingInt(this::votesFor);
    ClusterIdentity likeliest = Collections.max(answers.values(), likelihood);
    // In a tie, any of them may be the wrong one.
    boolean isTie =
        answers.values().stream()
            .anyMatch(
                other -> !other.equals(likeliest) && likelihood.compare(other, likeliest) == 0);
    List<String> differing =
        answers.keySet().stream()
            .filter(peer -> isTie || !likeliest.equals(answers.get(peer)))
            .toList();
    return String.format(
        "its peers answer for different clusters (%s); check the address of %s in --initial-cluster and in DNS",
        answers.entrySet().stream()
            .map(answer -> "%s: %016x".formatted(answer.getKey(), answer.getValue().id()))
            .collect(Collectors.joining(", ")),
        String.join(" and ", differing));
  }

  private List<String> peers() {
    return configured.raftAddresses().keySet().stream().filter(peer -> !peer.equals(name)).toList();
  }

  private int votesFor(ClusterIdentity cluster) {
    return Collections.frequency(answers.values(), cluster);
  }

  private boolean hasOwnToken(ClusterIdentity cluster) {
    return cluster.token().equals(configured.token());
  }

  private boolean beganWithOwnAddress(ClusterIdentity cluster) {
    return Objects.equals(cluster.raftAddresses().get(name), configured.raftAddresses().get(name));
  }
}
