package io.leasehold.server.forward;

import io.leasehold.raft.proto.v1.ForwardAnswers;
import io.leasehold.raft.proto.v1.ForwardRequests;
import io.leasehold.raft.proto.v1.Refusal;
import io.leasehold.server.route.LocalLeader;
import io.leasehold.server.route.RenewalReply;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestFailure;
import java.util.Arrays;

/**
 * Answers the renewals and lease queries that one follower forwards to the leader. The renewals of
 * a message are served together, the rest one by one. Runs on the thread that read the message.
 */
final class ForwardedLeaseRequests {
  private final LocalLeader leader;
  private final AnswerQueue<ForwardAnswers> answers;

  ForwardedLeaseRequests(LocalLeader leader, AnswerQueue<ForwardAnswers> answers) {
    this.leader = leader;
    this.answers = answers;
  }

  void serve(ForwardRequests requests) {
    ForwardAnswers.Builder atOnce = ForwardAnswers.newBuilder().setBatchesTaken(1);
    renew(requests, atOnce);
    answers.send(atOnce.build());
    for (int i = 0; i < requests.getRemainingCorrelationsCount(); i++) {
      long correlation = requests.getRemainingCorrelations(i);
      leader.remaining(
          requests.getRemainingLeaseIds(i),
          Reply.of(
              left -> answerRemaining(correlation, left.remainingMillis(), left.ttlMillis()),
              why -> answerRemaining(correlation, Refusal.REFUSAL_NOT_LEADING_VALUE, 0)));
    }
  }

  private void renew(ForwardRequests requests, ForwardAnswers.Builder atOnce) {
    int count = requests.getRenewCorrelationsCount();
    long[] leaseIds = new long[count];
    for (int i = 0; i < count; i++) {
      leaseIds[i] = requests.getRenewLeaseIds(i);
    }
    // The results overwrite the IDs, which the message still has.
    long[] ttls = leaseIds;
    int waiting = count - leader.renew(leaseIds, count, ttls);
    long[] waitingIds = new long[waiting];
    long[] correlations = new long[waiting];
    int next = 0;
    for (int i = 0; i < count; i++) {
      long correlation = requests.getRenewCorrelations(i);
      if (ttls[i] > 0) {
        atOnce.addRenewCorrelations(correlation).addRenewTtlMillis(ttls[i]);
      } else {
        waitingIds[next] = requests.getRenewLeaseIds(i);
        correlations[next++] = correlation;
      }
    }
    if (waiting > 0) {
      leader.renew(waitingIds, new LateRenewals(correlations));
    }
  }

  /** Sends the responses to renewals that could not be served from memory. */
  private final class LateRenewals implements RenewalReply {
    private final long[] correlations;

    LateRenewals(long[] correlations) {
      this.correlations = correlations;
    }

    @Override
    public void answered(int[] positions, long[] ttlMillis) {
      ForwardAnswers.Builder renewals = ForwardAnswers.newBuilder();
      for (int i = 0; i < positions.length; i++) {
        renewals
            .addRenewCorrelations(correlations[positions[i]])
            .addRenewTtlMillis(
                ttlMillis[i] == NO_LEASE ? Refusal.REFUSAL_NOT_FOUND_VALUE : ttlMillis[i]);
      }
      answers.add(renewals.build());
    }

    @Override
    public void failed(int[] positions, RequestFailure why) {
      long[] refusals = new long[positions.length];
      Arrays.fill(refusals, Refusal.REFUSAL_NOT_LEADING_VALUE);
      answered(positions, refusals);
    }
  }

  /**
   * @param remainingMillis -1, which is {@link Refusal#REFUSAL_NOT_FOUND}, for no lease
   */
  private void answerRemaining(long correlation, long remainingMillis, long ttlMillis) {
    answers.add(
        ForwardAnswers.newBuilder()
            .addRemainingCorrelations(correlation)
            .addRemainingMillis(remainingMillis)
            .addGrantedTtlMillis(ttlMillis)
            .build());
  }
}
