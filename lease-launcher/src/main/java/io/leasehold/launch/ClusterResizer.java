package io.leasehold.launch;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Adds members to a cluster and removes them, through etcd's interface. A step that was interrupted
 * can be retried: a member is identified by its peer port, regardless of its state.
 */
final class ClusterResizer {
  private static final long CALL_SECONDS_MAX = 30;

  private final Members members;

  ClusterResizer(Members members) {
    this.members = members;
  }

  /** Adds a member that is not running yet. */
  void add(LaunchedMember added) throws LaunchException {
    if (find(added) == null) {
      String url = (LocalTls.ofCluster() == null ? "http" : "https") + "://" + peer(added);
      MemberAddRequest request = MemberAddRequest.newBuilder().addPeerURLs(url).build();
      var unused = ask(added, stub -> stub.memberAdd(request));
    }
  }

  /** Removes a member, whether or not it is running. */
  void remove(LaunchedMember removed) throws LaunchException {
    var known = find(removed);
    if (known != null) {
      MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(known.getID()).build();
      var unused = ask(removed, stub -> stub.memberRemove(request));
    }
  }

  /** Waits until an added member has caught up and is a voter, and reports it. */
  void awaitVote(LaunchedMember added, long secondsMax, PrintStream out) throws LaunchException {
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(secondsMax)) {
      if (!added.isRunning()) {
        throw new LaunchException("member " + added.name() + " exited while joining");
      }
      var known = find(added);
      if (known != null && !known.getName().isEmpty() && !known.getIsLearner()) {
        out.printf(
            Locale.ROOT,
            "%s has caught up and votes, after %.1f s%n",
            added.name(),
            (System.nanoTime() - startNanos) / 1e9);
        return;
      }
      Members.pause();
    }
    throw new LaunchException(
        "member " + added.name() + " does not vote after " + secondsMax + " s");
  }

  /** Returns what the cluster knows of a member; null if it does not belong to it. */
  private io.leasehold.api.etcdserverpb.@Nullable Member find(LaunchedMember wanted)
      throws LaunchException {
    MemberListRequest request = MemberListRequest.getDefaultInstance();
    for (var member : ask(wanted, stub -> stub.memberList(request)).getMembersList()) {
      if (member.getPeerURLsList().stream().anyMatch(url -> url.endsWith("//" + peer(wanted)))) {
        return member;
      }
    }
    return null;
  }

  private static String peer(LaunchedMember member) {
    return "127.0.0.1:" + member.peerPort();
  }

  private interface Call<T> {
    T on(ClusterGrpc.ClusterBlockingStub stub);
  }

  /** Sends the request to a remaining member: the removed one may never learn the outcome. */
  private <T> T ask(LaunchedMember changed, Call<T> call) throws LaunchException {
    MemberClient asked = members.currentLeader(Main.LEADER_SECONDS_MAX);
    if (asked.member().equals(changed)) {
      for (MemberClient other : members.statuses().keySet()) {
        asked = other.member().equals(changed) ? asked : other;
      }
    }
    try {
      return call.on(
          ClusterGrpc.newBlockingStub(asked.channel())
              .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS));
    } catch (StatusRuntimeException e) {
      Status status = e.getStatus();
      String why = status.getDescription();
      throw new LaunchException(
          asked.member().name() + " answered: " + (why == null ? status.getCode().name() : why));
    }
  }
}
