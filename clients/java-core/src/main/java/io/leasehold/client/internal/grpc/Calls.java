package io.leasehold.client.internal.grpc;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.leasehold.client.UnavailableException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends unary requests, and fails over to another member when one fails.
 *
 * <p>An idempotent request is retried until its timeout. Any other is retried only while no member
 * can have received it; after that, a lost response is an {@link
 * io.leasehold.client.OutcomeUnknownException}. Any thread; futures complete on gRPC's thread, so
 * their callbacks must not block.
 */
public final class Calls {
  /** Whether a request may be made twice. */
  public enum Repeat {
    /** It only reads: no answer leaves nothing unknown. */
    READ,
    SAFE,
    NEVER
  }

  /** Decides whether a request waits for its turn, and what closing the client does to it. */
  public enum Lane {
    /** It waits in the {@link CallQueue}, and fails when the client begins to close. */
    QUEUED,
    /** It is sent at once, as a lock needs, and fails when the client begins to close. */
    IMMEDIATE,
    /** It is sent at once, even while a closed client waits for its work and its revokes. */
    UNTIL_DISCONNECT
  }

  /** Holds a response and the time its request was sent. */
  record Answered<A>(A answer, long sentNanos) {}

  final Platform platform;
  final Transport.Settings settings;
  final Endpoints endpoints;
  final HolderHeaders holder;
  final OutageLog outage;
  final CallQueue queue;
  private final AtomicLong writesInDoubt = new AtomicLong();
  private volatile boolean isClosing;
  private volatile boolean isClosed;

  /** Aborts each pending request, and says what a close does to it. */
  private final Map<Runnable, Lane> unanswered = new ConcurrentHashMap<>();

  Calls(
      Platform platform,
      Transport.Settings settings,
      Endpoints endpoints,
      HolderHeaders holder,
      OutageLog outage) {
    this.platform = platform;
    this.settings = settings;
    this.endpoints = endpoints;
    this.holder = holder;
    this.outage = outage;
    this.queue = new CallQueue(platform, settings.requestTimeout());
  }

  /** Returns how many attempts had no response, and so may take effect later. */
  public long writesInDoubt() {
    return writesInDoubt.get();
  }

  /** Sends a request at once, for a caller that has exceptions of its own. */
  public <Q, A> CompletableFuture<A> send(
      MethodDescriptor<Q, A> method,
      Q request,
      Repeat repeat,
      Function<CallFailure, RuntimeException> exception) {
    return new Attempts<>(this, method, request, repeat, null, exception)
        .start(Lane.IMMEDIATE)
        .thenApply(Answered::answer);
  }

  <Q, A> CompletableFuture<Answered<A>> call(
      MethodDescriptor<Q, A> method, Q request, Repeat repeat) {
    return call(method, request, repeat, Lane.QUEUED, null);
  }

  /**
   * Sends a request. If an attempt may have taken effect and the next one gets NOT_FOUND, the
   * result is {@code whenGone}.
   */
  <Q, A> CompletableFuture<Answered<A>> call(
      MethodDescriptor<Q, A> method, Q request, Repeat repeat, Lane lane, @Nullable A whenGone) {
    return new Attempts<>(this, method, request, repeat, whenGone, Failures::exception).start(lane);
  }

  void countWriteInDoubt() {
    writesInDoubt.incrementAndGet();
  }

  boolean isClosed() {
    return isClosed;
  }

  boolean refuses(Lane lane) {
    return isClosed || (isClosing && lane != Lane.UNTIL_DISCONNECT);
  }

  void endWithClient(CompletableFuture<?> result, Lane lane, Runnable end) {
    unanswered.put(end, lane);
    var unused = result.whenComplete((answer, failure) -> unanswered.remove(end));
  }

  /** Sends a request to one member, once. A failure causes no failover. */
  <Q, A> CompletableFuture<A> callAt(Endpoint endpoint, MethodDescriptor<Q, A> method, Q request) {
    long mostNanos = Math.min(settings.requestTimeout().toNanos(), Attempts.ATTEMPT_MAX.toNanos());
    return callAt(endpoint, method, request, mostNanos, Failures::unanswered);
  }

  /** As above, with a timeout, for a caller that has exceptions of its own. */
  public <Q, A> CompletableFuture<A> callAt(
      Endpoint endpoint,
      MethodDescriptor<Q, A> method,
      Q request,
      long mostNanos,
      Function<Status, RuntimeException> exception) {
    CompletableFuture<A> result = new CompletableFuture<>();
    if (isClosed) {
      result.completeExceptionally(closed());
      return result;
    }
    endWithClient(result, Lane.IMMEDIATE, () -> result.completeExceptionally(closed()));
    platform
        .network()
        .begin(
            endpoint.channel(),
            () -> sendOnce(endpoint, method, request, mostNanos, exception, result));
    return result;
  }

  private <Q, A> void sendOnce(
      Endpoint endpoint,
      MethodDescriptor<Q, A> method,
      Q request,
      long mostNanos,
      Function<Status, RuntimeException> exception,
      CompletableFuture<A> result) {
    endpoint.channel().resetConnectBackoff();

    ClientCall<Q, A> call =
        endpoint.channel().newCall(method, platform.network().within(mostNanos));
    call.start(
        new ClientCall.Listener<A>() {
          @Override
          public void onMessage(A message) {
            result.complete(message);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            Status end =
                status.isOk()
                    ? Status.UNAVAILABLE.withDescription("the member ended the call unanswered")
                    : status;
            result.completeExceptionally(exception.apply(end));
          }
        },
        new Metadata());
    call.request(2);
    call.sendMessage(request);
    call.halfClose();
  }

  static UnavailableException closed() {
    return new UnavailableException("the client is closed", null);
  }

  /** Fails all further calls except those with {@link Lane#UNTIL_DISCONNECT}. */
  public void beginClose() {
    isClosing = true;
  }

  /** Makes all calls fail from now on. */
  public void close() {
    isClosed = true;
  }

  /**
   * Fails pending requests after connections and timers have shut down. A request that waits for a
   * retry would otherwise hang.
   */
  public void endAll() {
    unanswered.keySet().forEach(Runnable::run);
  }

  /** Fails pending requests except those with {@link Lane#UNTIL_DISCONNECT}. */
  public void endOrdinaryCalls() {
    unanswered.forEach(
        (end, lane) -> {
          if (lane != Lane.UNTIL_DISCONNECT) {
            end.run();
          }
        });
  }
}
