package io.leasehold.launch.rpc;

import io.grpc.MethodDescriptor;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import io.leasehold.cli.wire.WireException;
import io.leasehold.launch.LaunchException;
import io.leasehold.launch.Processes;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Adds members to a cluster and removes them, through etcd's interface. A step that was interrupted
 * can be retried: a member is identified by its peer port, regardless of its state.
 */
final class ClusterResizer {
  private static final Duration CALL_MAX = Duration.ofSeconds(30);

  private final Members members;

  ClusterResizer(Members members) {
    this.members = members;
  }

  /** Adds a member that is not running yet. */
  void add(MemberClient added) {
    if (find(added) == null) {
      String url = added.url(added.peerAddress());
      ask(
          added,
          ClusterGrpc.getMemberAddMethod(),
          MemberAddRequest.newBuilder().addPeerURLs(url).build());
    }
  }

  /** Removes a member, whether or not it is running. */
  void remove(MemberClient removed) {
    var known = find(removed);
    if (known != null) {
      MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(known.getID()).build();
      ask(removed, ClusterGrpc.getMemberRemoveMethod(), request);
    }
  }

  /** Waits until an added member has caught up and is a voter, and reports it. */
  void awaitVote(MemberClient added, long secondsMax, PrintStream out) {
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
      Processes.pause();
    }
    throw new LaunchException(
        "member " + added.name() + " does not vote after " + secondsMax + " s");
  }

  /** Returns what the cluster knows of a member; null if it does not belong to it. */
  private @Nullable Member find(MemberClient wanted) {
    MemberListRequest request = MemberListRequest.getDefaultInstance();
    for (var member : ask(wanted, ClusterGrpc.getMemberListMethod(), request).getMembersList()) {
      if (member.getPeerURLsList().stream()
          .anyMatch(url -> url.endsWith("//" + wanted.peerAddress()))) {
        return member;
      }
    }
    return null;
  }

  /** Sends the request to a remaining member: the removed one may never learn the outcome. */
  private <Q, A> A ask(MemberClient changed, MethodDescriptor<Q, A> method, Q request) {
    MemberClient asked = members.currentLeader();
    if (asked.equals(changed)) {
      for (MemberClient other : members.statuses().keySet()) {
        asked = other.equals(changed) ? asked : other;
      }
    }
    try {
      return asked.call(method, request, CALL_MAX);
    } catch (WireException e) {
      throw new LaunchException(asked.name() + " answered: " + e.getMessage());
    }
  }
}
