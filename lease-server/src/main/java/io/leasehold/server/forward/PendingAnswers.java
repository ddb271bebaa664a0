package io.leasehold.server.forward;

import io.leasehold.raft.proto.v1.ForwardAnswers;
import io.leasehold.raft.proto.v1.Refusal;
import io.leasehold.server.route.RenewalReply;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestFailure;
import io.leasehold.server.route.TimeLeft;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Tracks the outstanding responses to renewals or TTL queries that were forwarded to the leader
 * together. Guarded by the stream's lock until the stream ends, except for the methods that
 * respond.
 */
abstract class PendingAnswers {
  /** Returns how many answers it takes. */
  int size() {
    return 1;
  }

  /** Records the response for a position; false if it is a duplicate. */
  boolean takeNote(int position) {
    return true;
  }

  /** Returns whether all answers have come. */
  boolean isAnswered() {
    return true;
  }

  /** The stream ended before all answers came. */
  abstract void lost();

  static final class Renewals extends PendingAnswers {
    private final RenewalReply reply;
    private final boolean[] isNoted;
    private int open;

    Renewals(int size, RenewalReply reply) {
      this.reply = reply;
      this.isNoted = new boolean[size];
      this.open = size;
    }

    @Override
    int size() {
      return isNoted.length;
    }

    @Override
    boolean takeNote(int position) {
      if (position >= isNoted.length || isNoted[position]) {
        return false;
      }
      isNoted[position] = true;
      open--;
      return true;
    }

    @Override
    boolean isAnswered() {
      return open == 0;
    }

    /** Delivers the responses in an index range of a message, end exclusive. */
    void answer(ForwardAnswers message, int from, int to) {
      int[] positions = new int[to - from];
      long[] ttlMillis = new long[to - from];
      int known = 0;
      int refusedFrom = to - from;
      for (int i = from; i < to; i++) {
        int position = ForwardStream.position(message.getRenewCorrelations(i));
        long ttl = message.getRenewTtlMillis(i);
        if (ttl > 0 || ttl == Refusal.REFUSAL_NOT_FOUND_VALUE) {
          positions[known] = position;
          ttlMillis[known++] = Math.max(ttl, RenewalReply.NO_LEASE);
        } else {
          positions[--refusedFrom] = position;
        }
      }
      if (known == positions.length) {
        reply.answered(positions, ttlMillis);
        return;
      }
      if (known > 0) {
        reply.answered(Arrays.copyOf(positions, known), Arrays.copyOf(ttlMillis, known));
      }
      reply.failed(
          Arrays.copyOfRange(positions, known, positions.length), RequestFailure.NO_LEADER);
    }

    @Override
    void lost() {
      int[] unanswered = IntStream.range(0, isNoted.length).filter(i -> !isNoted[i]).toArray();
      reply.failed(unanswered, RequestFailure.NO_LEADER);
    }
  }

  static final class Remaining extends PendingAnswers {
    private final Reply<TimeLeft> reply;

    Remaining(Reply<TimeLeft> reply) {
      this.reply = reply;
    }

    void answer(long remainingMillis, long ttlMillis) {
      if (remainingMillis >= 0) {
        reply.answered(new TimeLeft(remainingMillis, ttlMillis));
      } else if (remainingMillis == Refusal.REFUSAL_NOT_FOUND_VALUE) {
        reply.answered(TimeLeft.NO_LEASE);
      } else {
        lost();
      }
    }

    @Override
    void lost() {
      reply.failed(RequestFailure.NO_LEADER);
    }
  }
}
