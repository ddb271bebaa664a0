package io.leasehold.server.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.v1.RenewBatchRequest;
import io.leasehold.api.v1.RenewBatchResponse;
import io.leasehold.core.lease.Renewer;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.SerializedWriter;
import io.leasehold.server.route.RenewalReply;
import io.leasehold.server.route.RequestFailure;
import io.leasehold.server.route.RequestRouter;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Serves one client's {@code leasehold.v1} renewal stream, in which each message renews a batch of
 * leases. Each batch gets one answer; one that must wait does not delay the others.
 *
 * <p>Batches arrive on the event loop and most are answered immediately. The others are answered by
 * whatever thread has the answer; {@link SerializedWriter} serializes the writes. At most {@link
 * #WINDOW} batches are without an answer, or answered but unread.
 *
 * <p>No other stream on the event loop waits for more than one full batch: once that many leases
 * have been renewed, the next message is read in the loop's next iteration. No lock is held during
 * outside calls.
 */
final class RenewBatchStream implements StreamObserver<RenewBatchRequest>, OpenStreams.OpenStream {
  /**
   * Maximum accepted batches whose responses are not yet written. A client with a million leases
   * can have a quarter of them in flight.
   */
  static final int WINDOW = 64;

  /**
   * How long the rest of a batch may wait after its first results: the time of a few commits. The
   * API documents this value.
   */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** One in this many in-memory batches is timed. */
  private static final int SAMPLE = 64;

  private static final long[] NONE = {};

  private final ServerCallStreamObserver<RenewBatchResponse> call;
  private final SerializedWriter<RenewBatchResponse> sender;
  private final Caller caller;
  private final RenewalContext shared;

  /** The client record that renewed leases store. */
  private final Renewer renewer;

  private final Executor nextTurn;

  /** Counts down to the next batch that is timed. Confined to the event loop. */
  private int untilSample = SAMPLE;

  /** Whether any renewal was allowed; if so, a denied one must not end the stream. */
  private volatile boolean isInUse;

  /** Leases renewed since this stream last yielded. */
  private int leasesThisTurn;

  @GuardedBy("this")
  private int unanswered;

  /** Whether a requested message has yet to arrive. */
  @GuardedBy("this")
  private boolean isAsked;

  /** Whether this stream yields before requesting the next message. */
  @GuardedBy("this")
  private boolean isYielding;

  @GuardedBy("this")
  private boolean isHalfClosed;

  /**
   * @param nextTurn runs on the event loop of this stream, after it has served other streams
   */
  RenewBatchStream(
      RenewalContext shared,
      Caller caller,
      ServerCallStreamObserver<RenewBatchResponse> call,
      Executor nextTurn) {
    this.shared = shared;
    this.caller = caller;
    this.call = call;
    this.sender = new SerializedWriter<>(call);
    this.renewer = shared.lastRenewals().renewer(caller);
    this.nextTurn = nextTurn;
  }

  /** Starts to read. Called while the service method runs. */
  void open(boolean requiresLeader) {
    call.disableAutoRequest();
    call.setOnCancelHandler(this::ended);
    call.setOnCloseHandler(this::ended);
    call.setOnReadyHandler(this::ask);
    shared.openStreams().add(this, requiresLeader);
    ask();
  }

  @Override
  public void onNext(RenewBatchRequest request) {
    int count = request.getLeaseIdsCount();
    synchronized (this) {
      isAsked = false;
      unanswered++;
    }
    if (count > RequestRouter.BATCH_LEASES_MAX) {
      cut(EtcdError.TOO_MANY_LEASES);
      return;
    }
    shared.metrics().clientBatch(count);
    admit(request);
    leasesThisTurn += count;
    if (leasesThisTurn >= RequestRouter.BATCH_LEASES_MAX) {
      leasesThisTurn = 0;
      yieldTurn();
    } else {
      ask();
    }
  }

  private static long[] leaseIds(RenewBatchRequest request) {
    long[] leaseIds = new long[request.getLeaseIdsCount()];
    for (int i = 0; i < leaseIds.length; i++) {
      leaseIds[i] = request.getLeaseIds(i);
    }
    return leaseIds;
  }

  /** Renews a batch at once if in-memory state shows that the client may renew all of it. */
  private void admit(RenewBatchRequest request) {
    long[] leaseIds = leaseIds(request);
    int admitted = shared.authorizer().sift(caller, leaseIds, leaseIds.length);
    if (admitted == leaseIds.length) {
      if (admitted > 0 && !isInUse) {
        isInUse = true;
      }
      boolean isSampled = --untilSample == 0;
      untilSample = isSampled ? SAMPLE : untilSample;
      renew(request, leaseIds, NONE, isSampled);
    } else if (caller.user().isEmpty()) {
      cut(caller.mustLogIn() ? EtcdError.LOG_IN_NOW : EtcdError.EMPTY_USER_NAME);
    } else {
      shared
          .authorizer()
          .decide(
              caller,
              Arrays.copyOfRange(leaseIds, admitted, leaseIds.length),
              (allowed, refused, missing) -> decided(request, refused, missing),
              this::cut);
    }
  }

  /** Renews the leases of a batch that the client may renew. Any thread. */
  private void decided(RenewBatchRequest request, long[] refused, long[] missing) {
    if (refused.length == request.getLeaseIdsCount() && !isInUse) {
      cut(EtcdError.PERMISSION_DENIED);
      return;
    }
    long[] notFound = LongStream.concat(Arrays.stream(refused), Arrays.stream(missing)).toArray();
    Set<Long> others = Arrays.stream(notFound).boxed().collect(Collectors.toSet());
    RenewBatchRequest.Builder rest =
        RenewBatchRequest.newBuilder().setSequence(request.getSequence());
    request.getLeaseIdsList().stream()
        .filter(leaseId -> !others.contains(leaseId))
        .forEach(rest::addLeaseIds);
    if (rest.getLeaseIdsCount() > 0) {
      isInUse = true;
    }
    RenewBatchRequest allowed = rest.build();
    renew(allowed, leaseIds(allowed), notFound, false);
    ask();
  }

  /**
   * Renews all leases of a batch.
   *
   * @param leaseIds the request's IDs; this method takes ownership
   * @param others further leases, which do not exist, or not for this client
   */
  private void renew(RenewBatchRequest request, long[] leaseIds, long[] others, boolean isSampled) {
    // Filled before renewing, so a client that resumes from this revision cannot miss a lease's
    // end.
    ResponseHeader header = shared.headers().current();
    long startNanos = isSampled ? shared.clock().nanoTime() : 0;
    // The results overwrite the IDs, which the request still has.
    long[] ttls = leaseIds;
    int renewed = shared.router().renewNow(renewer, leaseIds, leaseIds.length, ttls);
    if (renewed < ttls.length) {
      new WaitingBatch(header, request, others, ttls, renewed).start();
      return;
    }
    sender.send(answer(header, request, others, ttls).build());
    shared.metrics().renewedNow(renewed);
    if (isSampled) {
      shared.metrics().renewalAnswered(shared.clock().nanoTime() - startNanos);
    }
    answered();
  }

  /** Returns a response with the shortest positive TTL. */
  private static RenewBatchResponse.Builder answer(
      ResponseHeader header, RenewBatchRequest request, long[] others, long[] ttls) {
    long ttlMillisMin = Long.MAX_VALUE;
    for (long ttl : ttls) {
      ttlMillisMin = ttl > 0 ? Math.min(ttlMillisMin, ttl) : ttlMillisMin;
    }
    RenewBatchResponse.Builder answer =
        RenewBatchResponse.newBuilder()
            .setHeader(header)
            .setSequence(request.getSequence())
            .setTtlMillis(ttlMillisMin == Long.MAX_VALUE ? 0 : ttlMillisMin);
    for (long leaseId : others) {
      answer.addNotFound(leaseId);
    }
    return answer;
  }

  @Override
  public void onError(Throwable cause) {
    ended();
  }

  @Override
  public void onCompleted() {
    synchronized (this) {
      isHalfClosed = true;
    }
    completeIfOver();
  }

  @Override
  public boolean carriesRenewals() {
    return true;
  }

  @Override
  public void cut(EtcdError why) {
    sender.fail(why.status());
    ended();
  }

  private void ended() {
    shared.openStreams().remove(this);
  }

  private void answered() {
    synchronized (this) {
      unanswered--;
    }
    completeIfOver();
  }

  private void completeIfOver() {
    synchronized (this) {
      if (!isHalfClosed || unanswered > 0) {
        return;
      }
    }
    sender.complete();
    ended();
  }

  /** Requests the next message, if there is capacity and none is outstanding. Any thread. */
  private void ask() {
    synchronized (this) {
      if (isAsked || isYielding || unanswered >= WINDOW || !call.isReady()) {
        return;
      }
      isAsked = true;
    }
    call.request(1);
  }

  private void yieldTurn() {
    synchronized (this) {
      isYielding = true;
    }
    nextTurn.execute(
        () -> {
          synchronized (this) {
            isYielding = false;
          }
          ask();
        });
  }

  /**
   * Answers a batch of which some leases wait for another member, the log or a proof of leadership.
   *
   * <p>A lease that waits must not hold up the others for long: after the first results, the rest
   * has {@link #GRACE_NANOS} and is then reported as undecided.
   */
  private final class WaitingBatch implements RenewalReply {
    private final ResponseHeader header;
    private final RenewBatchRequest request;
    private final long[] others;
    private final long startNanos = shared.clock().nanoTime();

    /** Batch indexes of the leases passed to the router. */
    private final int[] positions;

    /** Result for each lease of the batch: its TTL, 0 if it does not exist, otherwise negative. */
    private final long[] ttls;

    /** The leases that the router was asked for. */
    private long[] asked = NONE;

    @GuardedBy("this")
    private int open;

    @GuardedBy("this")
    private boolean isGraceRunning;

    @GuardedBy("this")
    private boolean isAnswered;

    /** Gives up the leases that have no answer. */
    @GuardedBy("this")
    private Runnable giveUp = () -> {};

    /**
     * @param renewed how many of the TTLs are known
     */
    WaitingBatch(
        ResponseHeader header, RenewBatchRequest request, long[] others, long[] ttls, int renewed) {
      this.header = header;
      this.request = request;
      this.others = others;
      this.ttls = ttls;
      this.open = ttls.length - renewed;
      // A lease whose renewals have stopped would wait at the leader until it expires.
      this.positions =
          IntStream.range(0, ttls.length)
              .filter(
                  i -> ttls[i] <= 0 && !shared.router().areRenewalsStopped(request.getLeaseIds(i)))
              .toArray();
    }

    void start() {
      if (positions.length == 0) {
        shared.router().later(this::graceEnded, GRACE_NANOS);
        return;
      }
      long[] leaseIds = new long[positions.length];
      Arrays.setAll(leaseIds, i -> request.getLeaseIds(positions[i]));
      asked = leaseIds;
      Runnable rest = shared.router().renew(leaseIds, this);
      boolean isGraceDue;
      synchronized (this) {
        giveUp = rest;
        isGraceDue = isGraceDue();
      }
      if (isGraceDue) {
        shared.router().later(this::graceEnded, GRACE_NANOS);
      }
    }

    @Override
    public void answered(int[] answered, long[] ttlMillis) {
      shared.lastRenewals().note(renewer, asked, answered, ttlMillis);
      boolean isComplete;
      boolean isGraceDue;
      synchronized (this) {
        if (isAnswered) {
          return;
        }
        for (int i = 0; i < answered.length; i++) {
          ttls[positions[answered[i]]] = ttlMillis[i];
        }
        open -= answered.length;
        isComplete = open == 0;
        isAnswered = isComplete;
        isGraceDue = isGraceDue();
      }
      if (isComplete) {
        send();
      } else if (isGraceDue) {
        shared.router().later(this::graceEnded, GRACE_NANOS);
      }
    }

    /** Returns true once, when some but not all results are known. */
    @GuardedBy("this")
    private boolean isGraceDue() {
      boolean isDue = !isAnswered && !isGraceRunning && open < ttls.length;
      isGraceRunning |= isDue;
      return isDue;
    }

    private void graceEnded() {
      Runnable rest;
      synchronized (this) {
        if (isAnswered) {
          return;
        }
        isAnswered = true;
        rest = giveUp;
      }
      rest.run();
      send();
    }

    @Override
    public void failed(int[] failed, RequestFailure why) {
      boolean isAnythingKnown;
      synchronized (this) {
        if (isAnswered) {
          return;
        }
        isAnswered = true;
        isAnythingKnown = open < ttls.length;
      }
      if (isAnythingKnown) {
        send();
      } else {
        shared.metrics().renewedLater(0, 0, ttls.length);
        cut(EtcdError.of(why));
        RenewBatchStream.this.answered();
      }
    }

    /** Sends the known results. Called once, after which nothing changes any more. */
    private void send() {
      RenewBatchResponse.Builder answer = answer(header, request, others, ttls);
      for (int i = 0; i < ttls.length; i++) {
        if (ttls[i] == 0) {
          answer.addNotFound(request.getLeaseIds(i));
        } else if (ttls[i] < 0) {
          answer.addUndecided(request.getLeaseIds(i));
        }
      }
      sender.send(answer.build());
      int notFound = answer.getNotFoundCount();
      int undecided = answer.getUndecidedCount();
      int renewed = ttls.length + others.length - notFound - undecided;
      shared.metrics().renewedLater(renewed, notFound, undecided);
      shared.metrics().renewalAnswered(shared.clock().nanoTime() - startNanos);
      RenewBatchStream.this.answered();
      ask();
    }
  }
}
