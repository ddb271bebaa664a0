package io.leasehold.server.route;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;

/**
 * Routes a batch of lease renewals to the leader when the in-memory fast path cannot serve them,
 * and retries the unanswered ones. Leases are independent: one that waits for the log does not
 * delay the others.
 *
 * <p>Any thread; the lock is never held during outside calls. At most {@link
 * RequestRouter#BATCH_LEASES_MAX} leases.
 */
final class RenewalRequest extends RoutedRequest {
  /** This many IDs take about as much memory as a request does. */
  private static final int LEASES_PER_UNIT = 16;

  /* States of a lease, in the order in which it passes them; from ASKED it may go back. */
  private static final byte OPEN = 0;
  private static final byte ASKED = 1;
  private static final byte ANSWERED = 2;

  private final long[] leaseIds;
  private final RenewalReply reply;

  @GuardedBy("this")
  private final byte[] states;

  @GuardedBy("this")
  private int unanswered;

  /** Whether the router holds this request for a retry. */
  @GuardedBy("this")
  private boolean isParked;

  RenewalRequest(RequestRouter router, long deadlineNanos, long[] leaseIds, RenewalReply reply) {
    super(router, deadlineNanos);
    this.leaseIds = leaseIds;
    this.reply = reply;
    this.states = new byte[leaseIds.length];
    this.unanswered = leaseIds.length;
  }

  @Override
  int size() {
    return leaseIds.length;
  }

  @Override
  int weight() {
    return 1 + leaseIds.length / LEASES_PER_UNIT;
  }

  @Override
  void attempt(LeaderOperations leader, long term) {
    int[] asked;
    synchronized (this) {
      isParked = false;
      asked = advance(OPEN, ASKED);
    }
    if (asked.length > 0) {
      leader.renew(idsOf(asked), new Attempt(asked));
    }
  }

  /** Receives the responses to one attempt; positions are relative to that attempt. */
  private final class Attempt implements RenewalReply {
    private final int[] asked;

    Attempt(int[] asked) {
      this.asked = asked;
    }

    @Override
    public void answered(int[] positions, long[] ttlMillis) {
      int[] known = new int[positions.length];
      long[] knownTtls = new long[positions.length];
      int count = 0;
      boolean isComplete;
      synchronized (RenewalRequest.this) {
        for (int i = 0; i < positions.length; i++) {
          int position = asked[positions[i]];
          if (states[position] != ANSWERED) { // else it has failed meanwhile
            states[position] = ANSWERED;
            known[count] = position;
            knownTtls[count++] = ttlMillis[i];
          }
        }
        unanswered -= count;
        isComplete = unanswered == 0;
      }
      if (isComplete) {
        giveUp();
      }
      if (count > 0) {
        boolean isAll = count == positions.length;
        reply.answered(
            isAll ? known : Arrays.copyOf(known, count),
            isAll ? knownTtls : Arrays.copyOf(knownTtls, count));
      }
    }

    @Override
    public void failed(int[] positions, RequestFailure why) {
      boolean isRetryDue = false;
      synchronized (RenewalRequest.this) {
        for (int position : positions) {
          if (states[asked[position]] == ASKED) {
            states[asked[position]] = OPEN;
            isRetryDue = !isParked;
          }
        }
        isParked |= isRetryDue;
      }
      if (isRetryDue) {
        park();
      }
    }
  }

  /** Stops retrying. In-flight responses are still delivered. */
  void giveUp() {
    tryComplete();
  }

  @Override
  void fail(RequestFailure failure) {
    int[] failed;
    synchronized (this) {
      failed = advance(ASKED, ANSWERED);
      unanswered = 0;
    }
    if (failed.length > 0) {
      reply.failed(failed, failure);
    }
  }

  /**
   * Moves the leases at or before state {@code from} to state {@code to}, and returns their
   * positions.
   */
  @GuardedBy("this")
  private int[] advance(byte from, byte to) {
    int[] positions = new int[states.length];
    int count = 0;
    for (int i = 0; i < states.length; i++) {
      if (states[i] <= from) {
        states[i] = to;
        positions[count++] = i;
      }
    }
    return count == positions.length ? positions : Arrays.copyOf(positions, count);
  }

  private long[] idsOf(int[] positions) {
    if (positions.length == leaseIds.length) {
      return leaseIds;
    }
    long[] ids = new long[positions.length];
    Arrays.setAll(ids, i -> leaseIds[positions[i]]);
    return ids;
  }
}
