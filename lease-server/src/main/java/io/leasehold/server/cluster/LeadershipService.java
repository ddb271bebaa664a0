package io.leasehold.server.cluster;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.v1.LeadershipGrpc;
import io.leasehold.api.v1.TransferLeadershipRequest;
import io.leasehold.api.v1.TransferLeadershipResponse;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.proto.v1.BeginTransferRequest;
import io.leasehold.raft.proto.v1.LeaderTransferGrpc;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.UnaryAnswer;
import io.leasehold.server.call.UnaryObserver;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Serves clients' leadership transfer requests on any member, and forwards them to the leader. Runs
 * on event loops.
 */
public final class LeadershipService extends LeadershipGrpc.LeadershipImplBase {
  private static final long ANSWER_MILLIS = 1000;

  private final ReplicatedLog log;
  private final MoveLeaderHandler transfers;
  private final Function<String, Channel> channels;
  private final ResponseHeaders headers;

  /**
   * @param channels gives the channel to the peer port of the member of that name
   */
  public LeadershipService(
      ReplicatedLog log,
      MoveLeaderHandler transfers,
      Function<String, Channel> channels,
      ResponseHeaders headers) {
    this.log = log;
    this.transfers = transfers;
    this.channels = channels;
    this.headers = headers;
  }

  @Override
  public void transfer(
      TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> observer) {
    UnaryAnswer<TransferLeadershipResponse> answer = new UnaryAnswer<>(observer);
    Leadership now = log.leadership();
    String leader = now.leader();
    if (leader == null) {
      answer.fail(EtcdError.NO_LEADER);
    } else if (!log.voters().contains(request.getTo())) {
      answer.refuse(EtcdError.BAD_LEADER_TRANSFEREE);
    } else if (now.term() != request.getTerm()) {
      answer.refuse(EtcdError.LEADER_CHANGED);
    } else {
      transfers.transferTo(
          request.getTo(),
          refused -> begin(now.isLeader(), leader, request, refused),
          isLeading -> {
            if (isLeading) {
              answer.send(
                  TransferLeadershipResponse.newBuilder()
                      .setHeader(headers.withoutRevision())
                      .build());
            } else {
              answer.fail(EtcdError.LEADER_TRANSFER_TIMED_OUT);
            }
          });
    }
  }

  private void begin(
      boolean isHere, String leader, TransferLeadershipRequest request, Runnable refused) {
    if (isHere) {
      if (!log.transferLeadership(request.getTo())) {
        refused.run();
      }
      return;
    }
    BeginTransferRequest question =
        BeginTransferRequest.newBuilder().setTo(request.getTo()).setTerm(request.getTerm()).build();
    Channel channel;
    try {
      channel = channels.apply(leader);
    } catch (IllegalArgumentException e) {
      refused.run(); // it has just left the cluster
      return;
    }
    // Continue even if the client cancels. The leadership change signals success.
    Context.ROOT.run(
        () ->
            LeaderTransferGrpc.newStub(channel)
                .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .begin(question, new UnaryObserver<>(begun -> {}, refused)));
  }
}
