package io.leasehold.server.lease;

import io.grpc.Status;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.core.lease.Renewer;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.route.RenewalReply;
import io.leasehold.server.route.RequestFailure;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves one client's LeaseKeepAlive stream, independent of the transport. Each request gets one
 * answer; one that must wait does not delay the others.
 *
 * <p>Requests arrive on the event loop, which answers most of them immediately. The others are
 * answered by whatever thread has the answer.
 */
abstract class KeepAliveStream implements OpenStreams.OpenStream {
  /**
   * Maximum requests that are unanswered, or whose responses are unread, before reading pauses.
   * Applies backpressure to a client that does not read.
   */
  static final int WINDOW = 1024;

  /** Request capacity is used in chunks, since each use has overhead. */
  static final int PORTION = 64;

  /** One in this many in-memory renewals is timed. */
  static final int SAMPLE = 64;

  final RenewalContext shared;
  private final Caller caller;

  /** The client record that renewed leases store. */
  final Renewer renewer;

  /** Whether any renewal was allowed; if so, a denied one must not end the stream. */
  private volatile boolean isInUse;

  /** Pending renewals, plus one while the client may still send. */
  private final AtomicInteger open = new AtomicInteger(1);

  KeepAliveStream(RenewalContext shared, Caller caller) {
    this.shared = shared;
    this.caller = caller;
    this.renewer = shared.lastRenewals().renewer(caller);
  }

  /**
   * Sends responses. Any thread.
   *
   * @param positions indexes into {@code leaseIds}
   * @param ttlMillis TTL for each position; 0 if there is no such lease
   */
  abstract void answer(ResponseHeader header, long[] leaseIds, int[] positions, long[] ttlMillis);

  /** Ends the stream after all that was sent before. Any thread. */
  abstract void end(Status status);

  /** Call before the first request is taken. */
  final void opened(boolean requiresLeader) {
    shared.openStreams().add(this, requiresLeader);
  }

  /** Call when the stream ends for any reason. Idempotent. */
  final void ended() {
    shared.openStreams().remove(this);
  }

  /**
   * Moves the leases that the client may renew to the front, and handles the rest.
   *
   * @return how many may be renewed at once
   */
  final int admit(ResponseHeader header, long[] leaseIds, int count) {
    int admitted = shared.authorizer().sift(caller, leaseIds, count);
    if (admitted > 0 && !isInUse) {
      isInUse = true;
    }
    if (admitted < count) {
      decide(header, Arrays.copyOfRange(leaseIds, admitted, count));
    }
    return admitted;
  }

  /** Checks which leases the client may renew, then renews them. */
  private void decide(ResponseHeader header, long[] leaseIds) {
    if (caller.user().isEmpty()) {
      cut(caller.mustLogIn() ? EtcdError.LOG_IN_NOW : EtcdError.EMPTY_USER_NAME);
      return;
    }
    open.addAndGet(leaseIds.length);
    shared
        .authorizer()
        .decide(
            caller,
            leaseIds,
            (allowed, refused, missing) -> {
              if (allowed.length > 0) {
                isInUse = true;
                renewLater(header, allowed);
              }
              if (missing.length > 0) {
                shared.metrics().renewedLater(0, missing.length, 0);
                answerZero(header, missing);
              }
              if (refused.length > 0) {
                refuse(header, refused);
              }
              close(leaseIds.length);
            },
            error -> {
              cut(error);
              close(leaseIds.length);
            });
  }

  /**
   * Clients treat the end of a stream as the loss of all its leases, and a TTL of 0 as the loss of
   * one.
   */
  private void refuse(ResponseHeader header, long[] leaseIds) {
    if (isInUse) {
      answerZero(header, leaseIds);
    } else {
      cut(EtcdError.PERMISSION_DENIED);
    }
  }

  private void answerZero(ResponseHeader header, long[] leaseIds) {
    int[] positions = new int[leaseIds.length];
    Arrays.setAll(positions, i -> i);
    answer(header, leaseIds, positions, new long[leaseIds.length]);
  }

  /** Renews leases that need more than memory. */
  final void renewLater(ResponseHeader header, long[] leaseIds) {
    open.addAndGet(leaseIds.length);
    long startNanos = shared.clock().nanoTime();
    shared.router().renew(leaseIds, new WaitingRenewals(header, leaseIds, startNanos));
  }

  /** Call when the client sends no more. The stream ends after the last answer. */
  final void inputEnded() {
    close(1);
  }

  @Override
  public final boolean carriesRenewals() {
    return true;
  }

  @Override
  public final void cut(EtcdError why) {
    end(why.status());
    ended();
  }

  private void close(int count) {
    if (open.addAndGet(-count) == 0) {
      end(Status.OK);
      ended();
    }
  }

  /** Answers renewals that wait for another member, the log or a proof of leadership. */
  private final class WaitingRenewals implements RenewalReply {
    private final ResponseHeader header;
    private final long[] leaseIds;
    private final long startNanos;

    WaitingRenewals(ResponseHeader header, long[] leaseIds, long startNanos) {
      this.header = header;
      this.leaseIds = leaseIds;
      this.startNanos = startNanos;
    }

    @Override
    public void answered(int[] positions, long[] ttlMillis) {
      shared.lastRenewals().note(renewer, leaseIds, positions, ttlMillis);
      answer(header, leaseIds, positions, ttlMillis);
      long nanos = shared.clock().nanoTime() - startNanos;
      int renewed = 0;
      for (long ttl : ttlMillis) {
        renewed += ttl > 0 ? 1 : 0;
        shared.metrics().renewalAnswered(nanos);
      }
      shared.metrics().renewedLater(renewed, positions.length - renewed, 0);
      close(positions.length);
    }

    @Override
    public void failed(int[] positions, RequestFailure why) {
      shared.metrics().renewedLater(0, 0, positions.length);
      cut(EtcdError.of(why));
      close(positions.length);
    }
  }
}
