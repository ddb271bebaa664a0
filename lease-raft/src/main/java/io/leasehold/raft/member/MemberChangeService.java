package io.leasehold.raft.member;

import io.grpc.stub.StreamObserver;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.member.MemberChange;
import io.leasehold.raft.codec.CorruptEntryException;
import io.leasehold.raft.codec.MemberCodec;
import io.leasehold.raft.proto.v1.MemberChangeReply;
import io.leasehold.raft.proto.v1.MemberChangeReply.Result;
import io.leasehold.raft.proto.v1.MemberChangeRequest;
import io.leasehold.raft.proto.v1.MemberChangesGrpc;

/**
 * Receives membership changes that other members forward to the leader. Any thread; never blocks.
 *
 * <p>The peer port allows only registered members to call it.
 */
public final class MemberChangeService extends MemberChangesGrpc.MemberChangesImplBase {
  private final LeaderMemberChanges changes;

  public MemberChangeService(LeaderMemberChanges changes) {
    this.changes = changes;
  }

  @Override
  public void change(MemberChangeRequest request, StreamObserver<MemberChangeReply> answers) {
    MemberChange change;
    try {
      change = MemberCodec.change(request.getChange());
    } catch (CorruptEntryException | IllegalArgumentException e) {
      answer(
          answers,
          MemberChangeReply.newBuilder()
              .setResult(Result.REFUSED)
              .setDetail(String.valueOf(e.getMessage()))
              .build());
      return;
    }
    changes.change(
        change,
        new ClientIdentity(request.getClient().getUser(), request.getClient().getAddress()),
        request.getForced(),
        reply -> answer(answers, reply));
  }

  private static void answer(StreamObserver<MemberChangeReply> answers, MemberChangeReply reply) {
    answers.onNext(reply);
    answers.onCompleted();
  }
}
