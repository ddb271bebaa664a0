package io.leasehold.raft.join;

import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.member.Peer;
import io.leasehold.raft.proto.v1.RegisterReply;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides from one round of calls whether this member is the odd one among members of other
 * clusters or incarnations.
 *
 * <p>Only an answer under the name that was called counts. Once Raft runs, it also needs this
 * cluster's token. Used by one thread.
 */
final class OtherClusters {
  private final JoinContext join;
  private final MemberIdentity own;
  private final Collection<String> voters;

  /** What is wrong, by the name under which the member was called. */
  private final NavigableMap<String, String> findings = new TreeMap<>();

  /** The members that have answered without a refusal. */
  private final Set<String> answering = new HashSet<>();

  /** A finding that is logged, but is no evidence. */
  private @Nullable String stranger;

  private @Nullable String successor;
  private boolean areVotersInDoubt;

  /**
   * @param voters the names of the voters in this member's cluster
   */
  OtherClusters(JoinContext join, Collection<String> voters) {
    this.join = join;
    this.own = join.roster.own();
    this.voters = voters;
  }

  /** Records that another cluster answers at the address of a member. */
  void add(String peer, String finding) {
    findings.put(peer, finding);
    join.calls.reconnect(peer);
  }

  /** Records that a member of another incarnation has refused this one. */
  void add(String peer, Peer refusing) {
    boolean knowsAnother =
        !List.of("", join.directory.identity()).contains(refusing.view().recordedIdentity());
    if (join.isRaftRunning
        && refusing.name().equals(peer)
        && refusing.view().hasLeader()
        && knowsAnother) {
      add(peer, join.directory.root() + ": " + refusing.supersedes(own.name()));
    }
  }

  /** Records that a member of another cluster has refused this one. */
  void add(String peer, RegisterReply reply, ClusterIdentity formed) {
    String finding = describe(peer, reply, formed);
    boolean hasToken = formed.token().equals(own.cluster().token());
    if (join.isRaftRunning && !hasToken) {
      ignore(peer, finding);
      return;
    }
    add(peer, finding);

    if (hasToken
        && mayDescendFromOwn(reply, formed)
        && reply.getIsMember()
        && !reply.getLacksLeader()) {
      successor = finding;
    }
  }

  /**
   * Only a restore or a recovery of its own incarnation takes the place of a cluster that has run.
   */
  private boolean mayDescendFromOwn(RegisterReply reply, ClusterIdentity formed) {
    long incarnation = join.directory.incarnation();
    return !join.isRaftRunning
        || (incarnation == 0
            ? !formed.origin().isEmpty()
            : reply.getPredecessorsList().contains(incarnation));
  }

  /** Records that the address of a member leads to a process with another name. */
  void misdirected(String peer, String name) {
    ignore(
        peer,
        "the address of member %s leads to a member named %s; if that lasts, check DNS and --initial-cluster"
            .formatted(peer, name));
  }

  private void ignore(String peer, String finding) {
    stranger = finding;
    join.calls.reconnect(peer);
  }

  void answered(String peer) {
    answering.add(peer);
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
            + " began %s; restore all members from the same backup, or move the data directory of the one that differs aside, and start it with --replace-member",
        own.name(), cluster.id(), beginning(cluster), peer, formed.id(), beginning(formed));
  }

  private static String beginning(ClusterIdentity cluster) {
    return cluster.origin().isEmpty() ? "empty" : "from " + cluster.origin();
  }

  /** Returns a line for the log, without advice that would need proof; null if nothing is wrong. */
  @Nullable String warning() {
    if (findings.isEmpty()) {
      return stranger;
    }
    String peer = findings.firstKey();
    return join.isRaftRunning
        ? "another cluster answers at the address of member "
            + peer
            + "; if that lasts, check DNS and --initial-cluster"
        : findings.get(peer);
  }

  /**
   * Returns why this member must stop; null if it need not. It never must while its majority
   * answers. Otherwise it does if a successor of its cluster counts it as a member, or if other
   * clusters leave it no majority.
   */
  @Nullable String verdict() {
    int majority = voters.size() / 2 + 1;
    if (join.isRaftRunning && voters.stream().filter(answering::contains).count() >= majority) {
      return null;
    }
    if (successor != null || areVotersInDoubt) {
      return successor;
    }
    long foreign = voters.stream().filter(findings::containsKey).count();
    // Of two voters with data, either may be the odd one.
    int witnessesMin = join.isRaftRunning ? 2 : 1;
    return foreign >= witnessesMin && voters.size() - foreign < majority
        ? findings.get(findings.firstKey())
        : null;
  }
}
