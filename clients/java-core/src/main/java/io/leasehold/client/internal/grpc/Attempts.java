package io.leasehold.client.internal.grpc;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.MessageLite;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.client.OutcomeUnknownException;
import io.leasehold.client.internal.grpc.Calls.Answered;
import io.leasehold.client.internal.grpc.Calls.Repeat;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.client.internal.time.Backoff;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one request of {@link Calls} across retries. Any thread; each attempt hands the fields to
 * the next.
 */
final class Attempts<Q, A> implements CallQueue.Call {

  /** The number of slow attempts of one request that stay open. */
  private static final int SLOW_ATTEMPTS_MAX = 3;

  /** After this time an attempt is slow, and the next member is asked as well. */
  static final Duration ATTEMPT_MAX = Duration.ofSeconds(3);

  private static final Duration USUAL_TIMEOUT_MAX = Duration.ofSeconds(10);

  private final Calls calls;
  private final Platform platform;
  private final MonotonicClock clock;
  private final Transport.Settings settings;
  private final Endpoints endpoints;

  private final CompletableFuture<Answered<A>> result = new CompletableFuture<>();
  private final MethodDescriptor<Q, A> method;
  private final Q request;
  private final Repeat repeat;
  private final @Nullable A whenGone;

  private final Function<CallFailure, RuntimeException> exception;
  private Calls.Lane lane = Calls.Lane.QUEUED;
  private HolderHeaders holder;
  private long deadlineNanos;
  private int failures;
  private volatile boolean mayHaveTakenEffect;

  /** Whether an attempt is in flight. */
  private volatile boolean isUnderWay;

  /** Each member's last failure; at most one per endpoint. */
  private final Map<String, Status> problems = Collections.synchronizedMap(new LinkedHashMap<>());

  /** The latest attempt and the slow ones. */
  private final List<Answer> open = new CopyOnWriteArrayList<>();

  Attempts(
      Calls calls,
      MethodDescriptor<Q, A> method,
      Q request,
      Repeat repeat,
      @Nullable A whenGone,
      Function<CallFailure, RuntimeException> exception) {
    this.calls = calls;
    this.platform = calls.platform;
    this.clock = platform.clock();
    this.settings = calls.settings;
    this.endpoints = calls.endpoints;
    this.exception = exception;
    this.method = method;
    this.request = request;
    this.repeat = repeat;
    this.whenGone = whenGone;
    this.holder = calls.holder;
  }

  /** Replaces the client's description in a grant. Call before {@link #start}. */
  @CanIgnoreReturnValue
  Attempts<Q, A> describedAs(HolderHeaders other) {
    holder = other;
    return this;
  }

  CompletableFuture<Answered<A>> start(Calls.Lane lane) {
    return start(lane, settings.requestTimeout().toNanos());
  }

  /** The timeout applies to a request that does not wait in the queue. */
  CompletableFuture<Answered<A>> start(Calls.Lane lane, long timeoutNanos) {
    this.lane = lane;
    calls.endWithClient(result, lane, this::endAsClosed);
    var unused = result.whenComplete((answer, failure) -> open.forEach(Answer::cancel));
    if (lane == Calls.Lane.QUEUED && !calls.refuses(lane)) {
      calls.queue.add(this);
    } else {
      send(timeoutNanos);
    }
    return result;
  }

  @Override
  public CompletableFuture<?> result() {
    return result;
  }

  @Override
  public int requestBytes() {
    return ((MessageLite) request).getSerializedSize();
  }

  @Override
  public void send(long timeoutNanos) {
    platform
        .network()
        .begin(
            endpoints.current().channel(),
            () -> {
              deadlineNanos = clock.nanoTime() + timeoutNanos;
              try {
                next();
              } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
              }
            });
  }

  @Override
  public void leaveSilentMember() {
    // Any other request moves on by itself when its attempt becomes slow.
    if (repeat == Repeat.NEVER) {
      open.forEach(attempt -> endpoints.leave(attempt.endpoint));
    }
  }

  private void next() {
    if (result.isDone()) {
      return;
    }
    if (calls.refuses(lane)) {
      endAsClosed();
      return;
    }
    isUnderWay = true;
    long now = clock.nanoTime();
    long leftNanos = deadlineNanos - now;
    boolean hasWholeTimeout = repeat == Repeat.NEVER || (isUnary() && mayBeCostly());
    boolean staysOpen = hasWholeTimeout || open.size() < SLOW_ATTEMPTS_MAX;
    long attemptNanos = staysOpen ? leftNanos : Math.min(leftNanos, ATTEMPT_MAX.toNanos());
    Endpoint endpoint = endpoints.current();
    Departure departure = new Departure(clock, now);
    ClientCall<Q, A> call =
        endpoint
            .channel()
            .newCall(
                method, platform.network().within(attemptNanos).withStreamTracerFactory(departure));
    boolean isGrant = method.equals(LeaseGrpc.getLeaseGrantMethod());
    Answer attempt = new Answer(call, endpoint, departure);
    call.start(attempt, isGrant ? holder.metadata() : new Metadata());
    call.request(2);
    call.sendMessage(request);
    if (isUnary()) {
      call.halfClose();
    }
    attempt.track(!hasWholeTimeout && attemptNanos > ATTEMPT_MAX.toNanos());
  }

  /** Returns whether an attempt without a response may have changed something. */
  private boolean isInDoubt() {
    return (repeat != Repeat.READ && open.stream().anyMatch(Answer::isUnanswered))
        || mayHaveTakenEffect;
  }

  /**
   * Returns whether an operator expects a lone member to work long, which a repeat would add to.
   */
  private boolean mayBeCostly() {
    return settings.isCommand()
        && endpoints.size() == 1
        && settings.requestTimeout().compareTo(USUAL_TIMEOUT_MAX) > 0;
  }

  private boolean isUnary() {
    return method.getType() == MethodDescriptor.MethodType.UNARY;
  }

  private void fail(CallFailure.Kind kind, Endpoint endpoint) {
    CallFailure failure;
    synchronized (problems) {
      failure =
          new CallFailure(
              kind, method.getFullMethodName(), endpoint.address(), new LinkedHashMap<>(problems));
    }
    if (kind == CallFailure.Kind.TIMED_OUT || kind == CallFailure.Kind.TIMED_OUT_IN_DOUBT) {
      calls.outage.unanswered(Failures.outOfTime(failure));
    }
    fail(exception.apply(failure));
  }

  private void fail(RuntimeException failure) {
    result.completeExceptionally(failure);
  }

  private void endAsClosed() {
    boolean isUnknown = repeat != Repeat.READ && (isInDoubt() || isUnderWay);
    fail(
        isUnknown
            ? new OutcomeUnknownException(
                "the client was closed before "
                    + method.getFullMethodName()
                    + " was answered, which may have taken effect",
                null)
            : Calls.closed());
  }

  private void failed(Status status, Endpoint endpoint, boolean hasLeft) {
    isUnderWay = false;
    if (repeat == Repeat.NEVER && hasLeft) {
      problems.put(endpoint.address(), status);
    } else {
      problems.merge(endpoint.address(), status, Failures::lastCause);
    }
    boolean canHaveNoEffect = repeat == Repeat.READ || !hasLeft;
    if (Failures.isRefusal(status) || (canHaveNoEffect && !Failures.isTransient(status))) {
      refused(status, endpoint);
      return;
    }
    endpoints.note(endpoint, status);
    endpoints.leave(endpoint);
    failures++;
    if (repeat != Repeat.READ && hasLeft && !Failures.isTurnedAway(status)) {
      mayHaveTakenEffect = true;
      calls.countWriteInDoubt();
    }
    if (mayHaveTakenEffect && repeat == Repeat.NEVER) {
      fail(CallFailure.Kind.IN_DOUBT, endpoint);
      return;
    }
    if (calls.isClosed()) {
      endAsClosed();
      return;
    }
    long pauseNanos = pauseNanos();
    long at = clock.nanoTime() + pauseNanos;
    if (at - deadlineNanos >= 0) {
      fail(
          isInDoubt() ? CallFailure.Kind.TIMED_OUT_IN_DOUBT : CallFailure.Kind.TIMED_OUT, endpoint);
    } else if (pauseNanos == 0) {
      next();
    } else {
      platform.after(pauseNanos, this::next);
    }
  }

  private void refused(Status status, Endpoint endpoint) {
    calls.outage.answered(endpoint.address());
    if (isInDoubt() && whenGone != null && status.getCode() == Status.Code.NOT_FOUND) {
      result.complete(new Answered<>(whenGone, clock.nanoTime()));
    } else if (isInDoubt() && !Failures.isLeaseNotFound(status)) {
      // The earlier attempt may have taken effect. Only a missing lease proves that its effects
      // are gone.
      fail(CallFailure.Kind.IN_DOUBT, endpoint);
    } else {
      fail(CallFailure.Kind.REFUSED, endpoint);
    }
  }

  /** Tries each member once without delay, then backs off further with each round. */
  private long pauseNanos() {
    int members = endpoints.size();
    return failures % members != 0
        ? 0
        : Backoff.REQUEST.pauseNanos(failures / members - 1, platform.jitter());
  }

  /** Receives the response to one attempt. */
  private final class Answer extends ClientCall.Listener<A> {
    private final ClientCall<Q, A> call;
    private final Endpoint endpoint;
    private final Departure departure;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Cleared by the end of the call or by its timer, whichever continues the request. */
    private final AtomicBoolean isLatest = new AtomicBoolean(true);

    private volatile boolean hasHeaders;
    private @Nullable A answer;

    Answer(ClientCall<Q, A> call, Endpoint endpoint, Departure departure) {
      this.call = call;
      this.endpoint = endpoint;
      this.departure = departure;
    }

    /** Counts this as open until its call ends, which may have happened already. */
    void track(boolean canBeSlow) {
      open.add(this);
      var unused = closed.thenRun(() -> open.remove(this));
      if (result.isDone()) {
        cancel();
      } else if (canBeSlow) {
        Future<?> timer = platform.after(ATTEMPT_MAX.toNanos(), this::becomeSlow);
        unused = closed.thenRun(() -> timer.cancel(false));
      }
    }

    private void becomeSlow() {
      // A copy of an operator's large read would share the link with it.
      boolean isArriving = hasHeaders && isUnary() && settings.isCommand() && endpoints.size() == 1;
      if (!isArriving && !result.isDone() && isLatest.getAndSet(false)) {
        if (repeat != Repeat.READ) {
          calls.countWriteInDoubt();
        }
        // Whether it has left is asked later, since it still can.
        failed(Status.DEADLINE_EXCEEDED, endpoint, false);
      }
    }

    boolean isUnanswered() {
      return departure.hasLeft && !closed.isDone();
    }

    /** Returns whether a response grants a lease of which half the time is over. */
    private boolean isStaleGrant(A message) {
      return message instanceof LeaseGrantResponse grant
          && clock.nanoTime() - departure.sentNanos > DeadlineRule.ttlNanos(grant.getTTL()) / 2;
    }

    void cancel() {
      call.cancel("no longer needed", null);
    }

    @Override
    public void onHeaders(Metadata headers) {
      hasHeaders = true;
    }

    @Override
    public void onMessage(A message) {
      calls.outage.answered(endpoint.address());
      if (!isLatest.get()) {
        endpoints.respondedLate();
        if (!settings.isCommand() && isStaleGrant(message)) {
          // A later attempt brings a younger lease.
          return;
        }
      }
      answer = message;
      if (!isUnary()) {
        // Only one response is needed. Closing the stream earlier could prevent it.
        result.complete(new Answered<>(message, departure.sentNanos));
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      boolean isSlow = !isLatest.getAndSet(false);
      if (isSlow && repeat != Repeat.READ && departure.hasLeft) {
        mayHaveTakenEffect = true;
      }
      closed.complete(null);
      if (result.isDone()) {
        return;
      }
      if (answer != null) {
        // It is the answer, however the stream ended.
        result.complete(new Answered<>(answer, departure.sentNanos));
      } else if (isSlow) {
        if (!status.isOk()) {
          problems.merge(endpoint.address(), status, Failures::lastCause);
        }
        if (Failures.isRefusal(status)) {
          refused(status, endpoint);
        }
      } else {
        failed(
            status.isOk()
                ? Status.UNAVAILABLE.withDescription("the member ended the call unanswered")
                : status,
            endpoint,
            departure.hasLeft);
      }
    }
  }
}
