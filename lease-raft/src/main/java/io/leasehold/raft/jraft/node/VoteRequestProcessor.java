package io.leasehold.raft.jraft.node;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.google.protobuf.Message;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.jraft.rpc.PreVoteTieBreaker;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Passes vote requests to the Raft node, and has it answer the pre-vote of a candidate outside its
 * configuration (Raft dissertation, section 4.1).
 *
 * <p>JRaft refuses such a pre-vote, so a member that missed the addition of a voter would never
 * elect it. A pre-vote changes no state, so it is passed on under the name of a known voter. The
 * candidate still needs the longer log. A removed member has no link to send it on.
 */
final class VoteRequestProcessor extends RequestVoteRequestProcessor {
  private final Supplier<ConfigurationEntry> configuration;
  private final Predicate<LogPosition> acceptsCandidate;
  private final PreVoteTieBreaker tieBreaker;

  VoteRequestProcessor(
      Executor executor,
      Supplier<ConfigurationEntry> configuration,
      Predicate<LogPosition> acceptsCandidate,
      PreVoteTieBreaker tieBreaker) {
    super(executor);
    this.acceptsCandidate = acceptsCandidate;
    this.configuration = configuration;
    this.tieBreaker = tieBreaker;
  }

  @Override
  public Message processRequest0(
      RaftServerService node, RequestVoteRequest request, RpcRequestClosure done) {
    return request.getPreVote()
        ? tieBreaker.answer(request, () -> decide(node, request, done))
        : decide(node, request, done);
  }

  private Message decide(
      RaftServerService node, RequestVoteRequest request, RpcRequestClosure done) {
    if (!acceptsCandidate.test(
        new LogPosition(request.getLastLogTerm(), request.getLastLogIndex()))) {
      return answer(request, false);
    }
    ConfigurationEntry known = configuration.get();
    if (!request.getPreVote() || known.contains(PeerId.parsePeer(request.getServerId()))) {
      return super.processRequest0(node, request, done);
    }
    if (known.isEmpty()) {
      // The vote itself compares the logs.
      return answer(request, true);
    }
    RequestVoteRequest passed =
        request.toBuilder().setServerId(known.getConf().getPeers().get(0).toString()).build();
    return super.processRequest0(node, passed, done);
  }

  private static Message answer(RequestVoteRequest request, boolean isGranted) {
    return RequestVoteResponse.newBuilder()
        .setTerm(request.getTerm() - 1)
        .setGranted(isGranted)
        .build();
  }
}
