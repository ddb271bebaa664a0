package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.Message;
import io.leasehold.core.time.NanoClock;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of two members campaigns when their pre-votes cross. Both would be granted, so both
 * members would vote for themselves, and the split vote would cost an election timeout.
 *
 * <p>A member yields when it grants a pre-vote to a member whose address sorts first. It discards
 * the grants for the pre-votes that it has requested so far, or requests shortly afterwards. It
 * yields only once per term, because the other member may be unable to reach a majority. A member
 * that alone can win then loses one round at most.
 *
 * <p>Safety does not depend on this class: a discarded grant is like a lost message.
 *
 * <p>Any thread that may wait for JRaft's lock and for the disk. JRaft answers pre-votes and counts
 * grants under this object's lock, so a member either yields before it counts a grant, or is
 * already a candidate when it answers.
 */
public final class PreVoteTieBreaker {
  /** Shorter than the delay between members that campaign in turn. */
  private static final double YIELD_SHARE = 0.2;

  private final NanoClock clock;
  private final long yieldNanos;
  private long yieldsUntilNanos;
  private long yieldedTerm;

  public PreVoteTieBreaker(NanoClock clock, int electionTimeoutMillis) {
    this.clock = clock;
    this.yieldNanos = (long) (electionTimeoutMillis * 1_000_000L * YIELD_SHARE);
    this.yieldsUntilNanos = clock.nanoTime();
  }

  /** Returns the decision on another member's pre-vote, and yields if the rule says so. */
  public synchronized Message answer(RequestVoteRequest preVote, Supplier<Message> decision) {
    Message answer = decision.get();
    boolean sortsFirst = preVote.getServerId().compareTo(preVote.getPeerId()) < 0;
    if (sortsFirst && preVote.getTerm() > yieldedTerm && letsCampaign(preVote, answer)) {
      yieldedTerm = preVote.getTerm();
      yieldsUntilNanos = clock.nanoTime() + yieldNanos;
    }
    return answer;
  }

  /** A grant in the requested term does not count: it makes the other member follow that term. */
  private static boolean letsCampaign(RequestVoteRequest preVote, Message answer) {
    return answer instanceof RequestVoteResponse response
        && response.getGranted()
        && response.getTerm() < preVote.getTerm();
  }

  /** Wraps the callback of a pre-vote that this member requests now. Does not block. */
  InvokeCallback requested(RequestVoteRequest preVote, InvokeCallback callback) {
    long sentNanos = clock.nanoTime();
    return new InvokeCallback() {
      @Override
      public void complete(@Nullable Object result, @Nullable Throwable error) {
        if (result instanceof RequestVoteResponse grant && letsCampaign(preVote, grant)) {
          count(grant, sentNanos, callback);
        } else {
          callback.complete(result, error);
        }
      }

      @Override
      public Executor executor() {
        return callback.executor();
      }
    };
  }

  private synchronized void count(
      RequestVoteResponse grant, long sentNanos, InvokeCallback callback) {
    boolean yields = sentNanos - yieldsUntilNanos < 0;
    callback.complete(grant.toBuilder().setGranted(!yields).build(), null);
  }
}
