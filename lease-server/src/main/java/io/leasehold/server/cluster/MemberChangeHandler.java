package io.leasehold.server.cluster;

import io.grpc.Status;
import io.leasehold.core.member.MemberChange;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.raft.ClusterMembers.ChangeResult;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.UnaryAnswer;
import java.util.function.LongConsumer;

/** Submits clients' membership changes, and maps refusals to etcd's errors. Any thread. */
final class MemberChangeHandler {
  private final ClusterMembers members;

  MemberChangeHandler(ClusterMembers members) {
    this.members = members;
  }

  /**
   * Makes a change on behalf of the current caller.
   *
   * @param answer is failed when the change is refused
   * @param done gets the ID of the member that was changed
   */
  void change(MemberChange change, boolean isForced, UnaryAnswer<?> answer, LongConsumer done) {
    members.change(
        change,
        Caller.current().identity(),
        isForced,
        result -> {
          if (result.answer() == ClusterMembers.Answer.DONE) {
            done.accept(result.memberId());
          } else {
            answer.sendError(refusal(result));
          }
        });
  }

  private static Status refusal(ChangeResult result) {
    return switch (result.answer()) {
      case NOT_FOUND -> EtcdError.MEMBER_NOT_FOUND.status();
      case URL_TAKEN -> EtcdError.PEER_URL_EXISTS.status();
      case NOT_A_LEARNER -> EtcdError.MEMBER_NOT_LEARNER.status();
      case NOT_LEVEL -> EtcdError.LEARNER_NOT_READY.status();
      case UNHEALTHY -> EtcdError.NOT_ENOUGH_MEMBERS.because(result.detail());
      case NO_RIGHT -> EtcdError.PERMISSION_DENIED.status();
      case TIMED_OUT, DONE -> EtcdError.TIMED_OUT.status();
      case REFUSED -> Status.FAILED_PRECONDITION.withDescription("leasehold: " + result.detail());
    };
  }
}
