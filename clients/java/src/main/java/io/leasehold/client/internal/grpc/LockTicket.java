package io.leasehold.client.internal.grpc;

import com.google.protobuf.ByteString;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.FollowedLock;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LockStatus.State;
import io.leasehold.api.v1.PendingHandOver;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.client.Bytes;
import io.leasehold.client.HandOverRequest;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.internal.LockService;
import io.leasehold.client.internal.LockService.Outcome;
import io.leasehold.client.internal.LockService.Position;
import io.leasehold.client.internal.LockService.Request;
import io.leasehold.client.internal.LockService.Wait;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Encodes one acquisition: acquires until the key is held, follows it on each later stream, and
 * releases it. Its state is confined to the network thread.
 */
final class LockTicket extends LockCall implements LockService.Ticket {
  private final LockExchange exchange;
  private final Request request;
  private final Namespace namespace;
  private final DeadlineRule rule;
  private final long ttlSeconds;
  private final CompletableFuture<Position> joined = new CompletableFuture<>();
  private final CompletableFuture<Outcome> decided = new CompletableFuture<>();
  private final CompletableFuture<Outcome> ended = new CompletableFuture<>();
  private final CompletableFuture<HandOverRequest> handOver = new CompletableFuture<>();
  private volatile boolean isForgotten;

  /** The latest attempt that was sent; 0 before the first. */
  private long attempt;

  /** When the first attempt was sent that can have had an effect. */
  private long firstSentNanos;

  /** 0 until a response has the key's create revision. */
  private volatile long token;

  private boolean isHeld;

  LockTicket(LockExchange exchange, Request request, Namespace namespace, DeadlineRule rule) {
    this.exchange = exchange;
    this.request = request;
    this.namespace = namespace;
    this.rule = rule;
    Duration ttl = request.ttl();
    this.ttlSeconds = ttl == null ? 0 : GrpcLeases.secondsUp(ttl);
  }

  @Override
  public CompletableFuture<Position> joined() {
    return joined;
  }

  @Override
  public CompletableFuture<Outcome> decided() {
    return decided;
  }

  @Override
  public CompletableFuture<Outcome> ended() {
    return ended;
  }

  @Override
  public long token() {
    return token;
  }

  @Override
  public CompletableFuture<HandOverRequest> handOver() {
    return handOver;
  }

  @Override
  public void forget() {
    isForgotten = true;
  }

  @Override
  public CompletableFuture<Outcome> release() {
    forget();
    Release release = new Release();
    exchange.replace(this, release);
    return release.result;
  }

  @Override
  LockRequest.Builder next(long number, long nowNanos) {
    LockService.Key key = request.key();
    if (isHeld) {
      return LockRequest.newBuilder()
          .setFollow(FollowedLock.newBuilder().setKey(stored(key.bytes())).setToken(token));
    }
    if (token == 0 && !isInDoubt) {
      firstSentNanos = nowNanos;
    }
    // A key with its own lease is new. The cluster need not remember a first attempt that fails.
    attempt = ttlSeconds == 0 ? number : attempt + 1;
    return LockRequest.newBuilder()
        .setAcquire(
            AcquireRequest.newBuilder()
                .setName(stored(key.name()))
                .setMode(mode(key.mode()))
                .setPermits(key.mode() == LockService.Mode.PERMIT ? key.permits() : 0)
                .setNumber(key.number())
                .setValue(ClientMessages.bytes(request.value()))
                .setLease(key.leaseId())
                .setTtl(ttlSeconds)
                .setWaitMillis(request.waiting() == Wait.NONE ? 0 : -1)
                .setAttempt(attempt)
                .setToken(token)
                .setPriority(request.priority())
                .setPriorityAfterMillis(request.afterMillis()));
  }

  private ByteString stored(Bytes bytes) {
    return ClientMessages.bytes(namespace.inside(bytes));
  }

  private AcquireRequest.Mode mode(LockService.Mode mode) {
    return switch (mode) {
      case EXCLUSIVE -> AcquireRequest.Mode.EXCLUSIVE;
      case READ -> AcquireRequest.Mode.READ;
      case WRITE -> AcquireRequest.Mode.WRITE;
      case PERMIT -> AcquireRequest.Mode.PERMIT;
      // The service rejects a candidate without a value; the keys of both modes are the same.
      case CANDIDATE ->
          request.value().size() == 0
              ? AcquireRequest.Mode.EXCLUSIVE
              : AcquireRequest.Mode.CANDIDATE;
    };
  }

  @Override
  boolean isOpenAfter(State state) {
    return state == State.QUEUED
        || state == State.HELD
        || state == State.FOLLOWED
        || state == State.HAND_OVER;
  }

  @Override
  void answered(LockStatus status) {
    switch (status.getState()) {
      case FOLLOWED -> {}
      case QUEUED -> join(status);
      case HAND_OVER -> {
        PendingHandOver asked = status.getHandOver();
        Optional<Duration> within =
            Optional.of(Duration.ofMillis(asked.getWithinMillis())).filter(time -> !time.isZero());
        boolean unused =
            handOver.complete(new HandOverRequest(asked.getReason(), asked.getBy(), within));
      }
      case HELD -> {
        join(status);
        isHeld = true;
        boolean unused = decided.complete(Outcome.HELD);
      }
      case NOT_ACQUIRED -> end(Outcome.NOT_ACQUIRED);
      default -> {
        // Only a release can tell what another state has left behind.
        isInDoubt = true;
        end(Outcome.LOST);
      }
    }
  }

  private void join(LockStatus status) {
    token = status.getToken();
    if (!joined.isDone()) {
      long seconds = status.getTtl() == 0 ? ttlSeconds : status.getTtl();
      var lease = GrpcLeases.granted(request.key().leaseId(), seconds, firstSentNanos, rule);
      boolean unused = joined.complete(new Position(lease, isInDoubt));
    }
  }

  private void end(Outcome outcome) {
    boolean unused = (isHeld ? ended : decided).complete(outcome);
  }

  @Override
  void unsupported() {
    end(Outcome.UNSUPPORTED);
  }

  @Override
  void failed(LeaseholdException failure) {
    if (isHeld) {
      unsupported();
    } else {
      boolean unused = decided.completeExceptionally(failure);
    }
  }

  @Override
  boolean endIfObsolete(long history) {
    boolean isOfFormerHistory = !isHeld && history != request.history();
    if (isOfFormerHistory) {
      end(Outcome.FORMER_HISTORY);
    }
    return isOfFormerHistory || isForgotten;
  }

  @Override
  boolean isQueued() {
    return token != 0;
  }

  @Override
  boolean outlastsOutages() {
    return request.waiting() == Wait.THROUGH_OUTAGES;
  }

  /** Releases the key, and voids the attempts that are still on their way. */
  private final class Release extends LockCall {
    final CompletableFuture<Outcome> result = new CompletableFuture<>();

    @Override
    boolean endIfObsolete(long history) {
      return token == 0 && !LockTicket.this.isInDoubt && result.complete(Outcome.NOT_ACQUIRED);
    }

    @Override
    LockRequest.Builder next(long number, long nowNanos) {
      return LockRequest.newBuilder()
          .setRelease(
              ReleaseRequest.newBuilder()
                  .setKey(stored(request.key().bytes()))
                  .setToken(token)
                  .setAttempt(attempt));
    }

    @Override
    boolean isOpenAfter(State state) {
      return false;
    }

    @Override
    void answered(LockStatus status) {
      boolean unused =
          result.complete(status.getState() == State.RELEASED ? Outcome.RELEASED : Outcome.LOST);
    }

    @Override
    void unsupported() {
      boolean unused = result.complete(Outcome.UNSUPPORTED);
    }

    @Override
    void failed(LeaseholdException failure) {
      boolean unused = result.completeExceptionally(failure);
    }
  }
}
