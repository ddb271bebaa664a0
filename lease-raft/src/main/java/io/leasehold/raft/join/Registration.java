package io.leasehold.raft.join;

import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.directory.Quarantine;
import io.leasehold.raft.proto.v1.HelloReply;
import io.leasehold.raft.proto.v1.RegisterReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Asks one member after the other to have the leader record this one. Blocks. */
record Registration(
    JoinContext join, Adoption adoption, Quarantine quarantine, IncarnationTally tally) {
  /** After so long, a starting member also asks those that its roster lacks. */
  private static final long UNLISTED_NANOS = 3_000_000_000L;

  /**
   * Runs one round of calls, and returns the leader's decision; null if there is none yet.
   *
   * @param replace whether this member replaces its previous identity
   * @throws RaftStartException if this member must stop
   */
  @Nullable RegisterReply ask(boolean replace) throws RaftStartException {
    List<String> voters = join.log.voters();
    OtherClusters others = new OtherClusters(join, voters.isEmpty() ? join.named() : voters);
    // Once Raft runs, this member may be the leader that has to answer.
    for (String member : join.isRaftRunning ? join.peersAndSelf() : peersOfChosenIncarnation()) {
      RegisterReply reply = ask(member, replace, others);
      if (isDecision(reply, member, others)) {
        return reply;
      }
    }
    // Removed members may be silent, and must not delay an ordinary start.
    if (join.elapsedNanos() > UNLISTED_NANOS || others.verdict() != null) {
      for (String url : join.calls.unlistedUrls()) {
        RegisterReply reply = join.calls.registerUnlisted(url, replace, join.isRaftRunning);
        if (isDecision(reply, url, others)) {
          return reply;
        }
        if (reply != null && reply.getResult() == RegisterReply.Result.TRY_AGAIN) {
          others.doubtVoters();
        }
      }
    }
    join.stopIfOdd(others);
    return null;
  }

  /** Returns the answering peers that a new directory may ask: see {@link IncarnationTally}. */
  private List<String> peersOfChosenIncarnation() {
    List<String> asked = join.peers();
    Map<String, Long> incarnations = new TreeMap<>();
    for (String peer : asked) {
      HelloReply hello = join.calls.hello(peer, refusing -> {});
      if (hello != null) {
        boolean isCalled =
            hello.getName().equals(peer) && hello.getClusterId() == join.cluster.id();
        incarnations.put(peer, isCalled ? hello.getHistory() : IncarnationTally.NONE);
      }
    }
    long chosen = tally.count(incarnations.values(), asked.size());
    if (chosen == IncarnationTally.NONE && tally.hasCandidate()) {
      // If only a member of another cluster were asked meanwhile, its refusal would decide.
      return List.of();
    }
    List<String> peers = new ArrayList<>();
    incarnations.forEach(
        (peer, incarnation) -> {
          if (incarnation == IncarnationTally.NONE || incarnation == chosen) {
            peers.add(peer);
          } else if (IncarnationTally.differ(incarnations.values())) {
            join.report(
                "members {} answer for different incarnations; if that lasts, check DNS",
                String.join(", ", incarnations.keySet()));
            join.calls.reconnect(peer);
          }
        });
    return peers;
  }

  /** Returns a member's reply; null if it gives none, or if another process has its address. */
  private @Nullable RegisterReply ask(String member, boolean replace, OtherClusters others) {
    HelloReply hello = join.calls.hello(member, refusing -> others.add(member, refusing));
    if (hello == null) {
      return null;
    }
    if (hello.getName().equals(member)) {
      return join.calls.register(member, replace, join.isRaftRunning);
    }
    others.misdirected(member, hello.getName());
    if (hello.getClusterId() != join.cluster.id() || !join.isRaftRunning || replace) {
      return null;
    }
    // It has not refused this incarnation, so it has only moved, and may be the only way to the
    // leader.
    RegisterReply reply = join.calls.register(member, false, true);
    return reply != null && reply.getResult() == RegisterReply.Result.DONE ? reply : null;
  }

  private boolean isDecision(@Nullable RegisterReply reply, String peer, OtherClusters others)
      throws RaftStartException {
    if (reply == null) {
      return false;
    }
    switch (reply.getResult()) {
      case DONE, ON_RECORD, CONFLICT -> {
        return true;
      }
      case RUNS_ELSEWHERE -> throw new RaftStartException(quarantine.mark(reply.getDetail()));
      case REFUSED -> adoption.refused(peer, reply, others);
      default -> others.answered(peer);
    }
    return false;
  }
}
