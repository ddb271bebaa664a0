package io.leasehold.raft.member;

import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.proto.v1.RegisterReply;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the members that answer as members of another cluster, and decides whether this member
 * is the odd one. One wrong member must not stop a majority. Holds one round of calls; used by one
 * thread.
 */
final class OtherClusters {
  private final MemberIdentity own;
  private final Collection<String> voters;

  /** What is wrong, by the name under which the member was called. */
  private final SortedMap<String, String> findings = new TreeMap<>();

  private @Nullable String successor;
  private boolean areVotersInDoubt;

  /**
   * @param voters the names of the voters in this member's cluster
   */
  OtherClusters(MemberIdentity own, Collection<String> voters) {
    this.own = own;
    this.voters = voters;
  }

  /** Records that another cluster answers at the address of a member. */
  void add(String peer, String finding) {
    findings.put(peer, finding);
  }

  /** Records that a member of another cluster has refused this one. */
  void add(String peer, RegisterReply reply, ClusterIdentity formed) {
    String finding = describe(peer, reply, formed);
    add(peer, finding);
    if (reply.getIsMember()
        && !reply.getLacksLeader()
        && formed.token().equals(own.cluster().token())) {
      successor = finding;
    }
  }

  /** Records that an unlisted member has not refused this one, so the voters may have changed. */
  void doubtVoters() {
    areVotersInDoubt = true;
  }

  private String describe(String peer, RegisterReply reply, ClusterIdentity formed) {
    ClusterIdentity cluster = own.cluster();
    if (formed.origin().equals(cluster.origin()) || !formed.token().equals(cluster.token())) {
      return reply.getDetail();
    }
    return String.format(
        "member %s belongs to cluster %016x, which began %s, and member %s to cluster %016x, which"
            + " began %s; restore all members from the same backup, or start the one that differs with an"
            + " empty data directory and --replace-member",
        own.name(), cluster.id(), beginning(cluster), peer, formed.id(), beginning(formed));
  }

  private static String beginning(ClusterIdentity cluster) {
    return cluster.origin().isEmpty() ? "empty" : "from " + cluster.origin();
  }

  /** Returns one of the findings, for the log; null if there is none. */
  @Nullable String finding() {
    return findings.isEmpty() ? null : findings.get(findings.firstKey());
  }

  /**
   * Returns why this member must stop: its cluster cannot get a majority, or another one with a
   * leader counts it as a member. Returns null otherwise.
   */
  @Nullable String verdict() {
    if (successor != null || areVotersInDoubt) {
      return successor;
    }
    long left = voters.stream().filter(name -> !findings.containsKey(name)).count();
    return left <= voters.size() / 2 ? finding() : null;
  }
}
