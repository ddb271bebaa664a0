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
import io.leasehold.client.RefusedException;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.WaitWarnings;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.client.internal.protocol.LockProtocol;
import io.leasehold.client.internal.protocol.LockProtocol.HoldListener;
import io.leasehold.client.internal.protocol.LockProtocol.Listener;
import io.leasehold.client.internal.protocol.LockProtocol.Removal;
import io.leasehold.client.internal.protocol.LockProtocol.Request;
import io.leasehold.client.internal.protocol.Outcome;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Encodes one acquisition: acquires until the key is held, follows it on each later stream, and
 * releases it. Its state is confined to the network thread.
 */
final class LockTicket extends LockCall implements LockProtocol.Ticket {
  private static final String LEASE_EXISTS = "etcdserver: lease already exists";

  private final LockExchange exchange;
  private final Request request;
  private final Namespace namespace;
  private final DeadlineRule rule;
  private final long ttlSeconds;
  private final Listener listener;
  private volatile boolean isForgotten;

  /** The latest attempt that was sent; 0 before the first. */
  private long attempt;

  /** When the first attempt was sent that can have had an effect. */
  private long firstSentNanos;

  /** 0 until a response has the key's create revision. */
  private volatile long token;

  private boolean isHeld;

  LockTicket(
      LockExchange exchange,
      Request request,
      Listener listener,
      Namespace namespace,
      DeadlineRule rule) {
    this.listener = listener;
    this.exchange = exchange;
    this.request = request;
    this.namespace = namespace;
    this.rule = rule;
    Duration ttl = request.ttl();
    this.ttlSeconds = ttl == null ? 0 : GrpcLeases.secondsUp(ttl);
  }

  @Override
  public long token() {
    return token;
  }

  @Override
  public long backlog() {
    return exchange.backlog(this);
  }

  @Override
  public void followAgain(long revision) {
    exchange.replace(null, this);
  }

  @Override
  public void forget() {
    isForgotten = true;
  }

  @Override
  public CompletableFuture<Removal> release() {
    forget();
    Release release = new Release();
    exchange.replace(this, release);
    return release.result;
  }

  @Override
  LockRequest.Builder next(long number, long nowNanos) {
    WaitQueue queue = request.lock().queue();
    if (isHeld) {
      return LockRequest.newBuilder()
          .setFollow(FollowedLock.newBuilder().setKey(stored(request.key())).setToken(token));
    }
    if (token == 0 && !isInDoubt) {
      firstSentNanos = nowNanos;
    }
    // A key with its own lease is new. The cluster need not remember a first attempt that fails.
    attempt = ttlSeconds == 0 ? number : attempt + 1;
    return LockRequest.newBuilder()
        .setAcquire(
            AcquireRequest.newBuilder()
                .setName(stored(queue.name()))
                .setMode(mode(queue.mode()))
                .setPermits(queue.mode() == WaitQueue.Mode.PERMIT ? queue.permits() : 0)
                .setNumber(request.lock().number())
                .setValue(ClientMessages.bytes(request.lock().value()))
                .setLease(request.leaseId())
                .setTtl(ttlSeconds)
                .setWaitMillis(request.waits() ? -1 : 0)
                .setAttempt(attempt)
                .setToken(token)
                .setPriority(request.lock().priority())
                .setPriorityAfterMillis(request.lock().afterMillis()));
  }

  private ByteString stored(Bytes bytes) {
    return ClientMessages.bytes(namespace.inside(bytes));
  }

  private AcquireRequest.Mode mode(WaitQueue.Mode mode) {
    return switch (mode) {
      case EXCLUSIVE -> AcquireRequest.Mode.EXCLUSIVE;
      case READ -> AcquireRequest.Mode.READ;
      case WRITE -> AcquireRequest.Mode.WRITE;
      case PERMIT -> AcquireRequest.Mode.PERMIT;
      // The service rejects a candidate without a value; the keys of both modes are the same.
      case CANDIDATE ->
          request.lock().value().size() == 0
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
    if (!status.getWarning().isEmpty()) {
      WaitWarnings.warn(request.key(), status.getWarning());
    }
    switch (status.getState()) {
      case FOLLOWED -> listener.toHolder(HoldListener::followed);
      case QUEUED -> {
        join(status);
        listener.queued();
      }
      case HAND_OVER -> {
        PendingHandOver asked = status.getHandOver();
        Optional<Duration> within =
            Optional.of(Duration.ofMillis(asked.getWithinMillis())).filter(time -> !time.isZero());
        listener.toHolder(
            holder -> holder.asked(new HandOverRequest(asked.getReason(), asked.getBy(), within)));
      }
      case HELD -> {
        join(status);
        isHeld = true;
        listener.decided(Outcome.DONE);
      }
      case NOT_ACQUIRED -> listener.decided(Outcome.TAKEN);
      default -> {
        // Only a release can tell what another state has left behind.
        isInDoubt = true;
        if (isHeld) {
          listener.toHolder(HoldListener::gone);
        } else {
          listener.decided(Outcome.KEY_LOST);
        }
      }
    }
  }

  private void join(LockStatus status) {
    boolean bringsLease = token == 0 && ttlSeconds != 0;
    token = status.getToken();
    if (bringsLease) {
      long seconds = status.getTtl() == 0 ? ttlSeconds : status.getTtl();
      var lease = GrpcLeases.granted(request.leaseId(), seconds, firstSentNanos, rule);
      listener.granted(lease, isInDoubt);
    }
  }

  @Override
  void unsupported() {
    if (isHeld) {
      listener.toHolder(
          holder ->
              holder.unfollowed(
                  new RefusedException(
                      "UNIMPLEMENTED", "the member does not serve the stream of locks", null)));
    } else {
      listener.decided(Outcome.UNSUPPORTED);
    }
  }

  @Override
  void failed(LeaseholdException failure) {
    if (isHeld) {
      listener.toHolder(holder -> holder.unfollowed(failure));
    } else if (isInDoubt && LEASE_EXISTS.equals(failure.getMessage())) {
      // An earlier attempt has created key and lease, and the key was deleted since.
      listener.decided(Outcome.KEY_LOST);
    } else {
      listener.failed(failure);
    }
  }

  @Override
  void overdue(LeaseholdException failure) {
    if (isHeld) {
      listener.toHolder(holder -> holder.unfollowed(failure));
    }
  }

  @Override
  boolean endIfObsolete(long incarnation) {
    boolean isOfFormerIncarnation = !isHeld && incarnation != request.incarnation();
    if (isOfFormerIncarnation) {
      listener.decided(Outcome.FORMER_INCARNATION);
    }
    return isOfFormerIncarnation || isForgotten;
  }

  @Override
  boolean hasKey() {
    return token != 0;
  }

  /** Releases the key, and voids the attempts that are still on their way. */
  private final class Release extends LockCall {
    final CompletableFuture<Removal> result = new CompletableFuture<>();

    @Override
    boolean endIfObsolete(long incarnation) {
      return token == 0 && !LockTicket.this.isInDoubt && result.complete(Removal.NOT_NEEDED);
    }

    @Override
    LockRequest.Builder next(long number, long nowNanos) {
      return LockRequest.newBuilder()
          .setRelease(
              ReleaseRequest.newBuilder()
                  .setKey(stored(request.key()))
                  .setToken(token)
                  .setAttempt(attempt));
    }

    @Override
    boolean isOpenAfter(State state) {
      return false;
    }

    @Override
    void answered(LockStatus status) {
      result.complete(status.getState() == State.RELEASED ? Removal.RELEASED : Removal.WAS_GONE);
    }

    @Override
    void unsupported() {
      result.complete(Removal.BY_DELETE);
    }

    @Override
    void failed(LeaseholdException failure) {
      result.completeExceptionally(failure);
    }
  }
}
