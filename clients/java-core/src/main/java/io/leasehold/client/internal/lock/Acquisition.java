package io.leasehold.client.internal.lock;

import static java.util.Objects.requireNonNull;

import io.leasehold.client.GrantedLease;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.LossReason;
import io.leasehold.client.NotAcquiredException;
import io.leasehold.client.UnavailableException;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.EnclosingTransactions;
import io.leasehold.client.internal.SerialExecutor;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.cluster.OpenSessions;
import io.leasehold.client.internal.protocol.LockProtocol;
import io.leasehold.client.internal.protocol.LockSpec;
import io.leasehold.client.internal.protocol.Outcome;
import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.internal.time.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Acquires one lock, permit or leadership: gets a lease, claims a key, asks a {@link LockProtocol},
 * and starts over until the wait has ended.
 *
 * <p>{@link #next} has all transitions. Events are handled one at a time, on the threads that bring
 * them, so nothing here blocks.
 */
public final class Acquisition implements OpenSessions.Open {
  /** A caller that does not wait gets this many rounds, even beyond {@link #TRY_MAX}. */
  private static final int TRY_ROUNDS = 2;

  /** How long a caller that does not wait for the lock waits for a usable lease. */
  private static final Duration TRY_MAX = Duration.ofSeconds(2);

  private enum State {
    /** Waits until the last round is undone, and for the back-off. */
    PAUSED,
    LEASING,
    /** Waits until an earlier key of the same name is gone. */
    CLAIMING,
    /** Waits for the response, and then in the queue. */
    ASKING,
    ENDED
  }

  private final LockContext context;
  private final LockSpec lock;
  private final LeaseSource leases;
  private final WaitTimeout timeout;
  private final long firstIncarnation;
  private final SerialExecutor events = new SerialExecutor(Runnable::run);
  private final CompletableFuture<Optional<HeldKey>> result = new CompletableFuture<>();
  private final CompletableFuture<Void> finished = new CompletableFuture<>();

  private final FirstResponse firstResponse;
  private State state = State.PAUSED;
  private Round round;
  private int rounds;
  private boolean needsRecipe;

  /** Whether the current round has found another holder. */
  private volatile boolean isBusy;

  private volatile @Nullable Throwable lastFailure;

  /** Completes when the first attempt to undo the last round has ended. */
  private CompletableFuture<?> undone = CompletableFuture.completedFuture(null);

  private Acquisition(LockContext context, LockSpec lock, LeaseSource leases, WaitTimeout timeout) {
    this.context = context;
    this.lock = lock;
    this.leases = leases;
    this.timeout = timeout;
    this.firstResponse =
        new FirstResponse(context.scheduler(), context.connectAllowance(), timeout);
    this.firstIncarnation = context.leasing().incarnations().moves();
    this.round = new Round();
  }

  /** Starts to acquire. The caller ends a timed wait, through the result. */
  public static PendingLock start(
      LockContext context, LockSpec lock, LeaseSource leases, WaitTimeout timeout) {
    Acquisition acquisition = new Acquisition(context, lock, leases, timeout);
    Round first = acquisition.round;
    context.leasing().sessions().add(acquisition);
    first.decided(Outcome.DONE);
    return new PendingLock(
        context.scheduler(),
        timeout,
        acquisition.result,
        acquisition.finished,
        acquisition.firstResponse,
        acquisition::stop,
        acquisition::whyNot);
  }

  /**
   * As {@link #start}, for a caller that will block its thread. It must not wait for its own work,
   * or be in a transaction.
   */
  public static PendingLock startBlocking(
      LockContext context, LockSpec lock, LeaseSource leases, WaitTimeout timeout) {
    if (lock.guardsDatabase()) {
      EnclosingTransactions.requireNoneForLock(lock.queue().name());
    }
    if (timeout.isUnlimited()) {
      EnclosingWork.ofThisThread().requireNotBlocking(context, lock.queue());
    }
    return start(context, lock, leases, timeout);
  }

  private LeaseholdException whyNot() {
    String problem = context.service().problem();
    Throwable cause = lastFailure;
    if (problem.isEmpty() && cause != null) {
      problem = String.valueOf(cause.getMessage());
    }
    String detail = problem.isEmpty() ? "" : "; " + problem;
    // A waiter that has lost its member cannot know whether the lock is still taken.
    return isBusy && problem.isEmpty()
        ? new NotAcquiredException("lock " + lock.queue().name() + " was not free within the wait")
        : new UnavailableException(
            "no member answered the request for lock " + lock.queue().name() + " in time" + detail,
            cause);
  }

  private State next(Outcome outcome, @Nullable Throwable failure) {
    return switch (outcome) {
      case DONE ->
          switch (state) {
            case PAUSED -> lease();
            case LEASING -> claim();
            case CLAIMING -> ask();
            case ASKING -> hold();
            case ENDED -> State.ENDED;
          };
      case TAKEN -> waits() ? startOver() : giveUp(null);
      case KEY_LOST, LEASE_LOST -> leases.survivesLoss() ? startOver() : giveUp(lost(outcome));
      case FORMER_INCARNATION -> startOverAfter(0);
      case UNSUPPORTED -> {
        needsRecipe = true;
        yield startOverAfter(0);
      }
      case UNANSWERED ->
          switch (timeout.kind) {
            case NONE -> giveUp(null);
            case TIMED -> startOver();
            // A caller without a timeout learns that its request had no response.
            case ENDLESS ->
                leases.survivesLoss() || state != State.ASKING ? startOver() : giveUp(failure);
          };
      case FAILED -> giveUp(failure);
      case STOPPED -> giveUp(null);
    };
  }

  /** Replaces an outcome that the client's own knowledge has overtaken. */
  private Outcome checked(Outcome outcome) {
    if (outcome == Outcome.STOPPED || outcome == Outcome.FAILED) {
      return outcome;
    }
    if (round.lease != null && round.lease.isLost()) {
      return Outcome.LEASE_LOST;
    }
    return round.entry != null && round.incarnation != context.leasing().incarnations().moves()
        ? Outcome.FORMER_INCARNATION
        : outcome;
  }

  private void handle(Outcome outcome, @Nullable Throwable failure) {
    if (state == State.ENDED) {
      return;
    }
    isBusy |= outcome == Outcome.TAKEN;
    if (state == State.ASKING && (outcome == Outcome.DONE || outcome == Outcome.TAKEN)) {
      context.connectAllowance().end();
    }
    if (failure != null) {
      lastFailure = failure;
    }
    try {
      state = context.isClosed() ? giveUp(closed()) : next(checked(outcome), failure);
    } catch (RuntimeException e) {
      state = giveUp(e);
    }
  }

  private State lease() {
    round.isByService = !needsRecipe && context.service().isAvailable();
    needsRecipe = false;
    if (round.isByService && ownsLease()) {
      return claim();
    }
    round.await(leases.next().get());
    return State.LEASING;
  }

  private State claim() {
    OwnedLease lease = round.lease;
    long leaseId = lease == null ? context.service().newLeaseId() : lease.id();
    QueueEntry entry =
        new QueueEntry(
            context.leasing(),
            lock.queue().key(leaseId, lock.number()),
            leaseId,
            ownsLease(),
            lease);
    round.entry = entry;
    round.incarnation = context.leasing().incarnations().moves();
    if (lease == null || ownsLease()) {
      return ask();
    }
    round.continueAfter(lease.keys().claim(lock.queue(), entry, round.incarnation));
    return State.CLAIMING;
  }

  private State ask() {
    QueueEntry entry = requireNonNull(round.entry);
    Duration ttl = round.lease == null ? leases.ttl() : null;
    var request =
        new LockProtocol.Request(lock, entry.leaseId, entry.key, ttl, waits(), round.incarnation);
    LockProtocol protocol =
        round.isByService ? context.service() : Recipe.protocol(context.observableKeys());
    entry.ticket = protocol.acquire(request, round);
    firstResponse.ticket = entry.ticket;
    return State.ASKING;
  }

  private State hold() {
    HeldKey held = new HeldKey(context, lock, requireNonNull(round.entry), round.incarnation);
    round.monitor = held.track();
    round.over.complete(null);
    return finish(held, null);
  }

  private State startOver() {
    firstResponse.endWait();
    if (++rounds >= TRY_ROUNDS && !waits() && timeout.elapsedNanos() >= TRY_MAX.toNanos()) {
      return giveUp(null);
    }
    return startOverAfter(
        rounds == 1 ? 0 : Backoff.TASK.pauseNanos(rounds - 2, context.scheduler().jitter()));
  }

  private State startOverAfter(long pauseNanos) {
    undo();
    isBusy = false;
    round = new Round();
    round.continueAfter(
        undone.thenCompose(
            ended -> context.scheduler().within(pauseNanos, new CompletableFuture<>())));
    return State.PAUSED;
  }

  private State giveUp(@Nullable Throwable failure) {
    undo();
    return finish(null, failure);
  }

  private void undo() {
    round.over.complete(null);
    QueueEntry entry = round.entry;
    if (entry != null) {
      CompletableFuture<Boolean> attempt = entry.remove().exceptionally(failure -> false);
      undone = ownsLease() ? entry.removed : attempt;
    } else if (round.lease != null && ownsLease()) {
      undone = round.lease.end();
    }
  }

  private State finish(@Nullable HeldKey held, @Nullable Throwable failure) {
    if (lock.queue().mode() != WaitQueue.Mode.CANDIDATE) {
      context.lockTimes().waited(timeout.elapsedNanos(), held != null);
    }
    var unused =
        undone.thenRun(
            () -> {
              context.leasing().sessions().remove(this);
              finished.complete(null);
            });
    if (failure == null) {
      result.complete(Optional.ofNullable(held));
    } else {
      result.completeExceptionally(failure);
    }
    firstResponse.endWait();
    return State.ENDED;
  }

  private boolean waits() {
    return timeout.kind != WaitTimeout.Kind.NONE;
  }

  private boolean ownsLease() {
    return leases.ttl() != null;
  }

  private LeaseLostException lost(Outcome outcome) {
    LossReason likely =
        firstIncarnation == context.leasing().incarnations().moves()
            ? LossReason.REVOKED
            : LossReason.HISTORY_CHANGED;
    return outcome == Outcome.LEASE_LOST
        ? requireNonNull(round.lease).lost(likely)
        : new LeaseLostException(
            "the key was deleted in the queue: " + requireNonNull(round.entry).key, likely);
  }

  private LeaseholdException closed() {
    return ownsLease()
        ? new UnavailableException("the client is closed", null)
        : new LeaseLostException("the client is closed", LossReason.CLOSED);
  }

  private void stop() {
    events.execute(() -> handle(Outcome.STOPPED, null));
  }

  @Override
  public CompletableFuture<Void> end() {
    stop();
    return finished;
  }

  /** Holds the lease and key of one try, whose events count only until it is over. */
  private final class Round implements LockProtocol.Listener {
    final CompletableFuture<Void> over = new CompletableFuture<>();
    @Nullable HeldKeyMonitor monitor;
    boolean isByService;
    long incarnation;
    @Nullable OwnedLease lease;
    @Nullable QueueEntry entry;

    private void ifCurrent(Runnable event) {
      events.execute(
          () -> {
            if (!over.isDone()) {
              event.run();
            }
          });
    }

    void continueAfter(CompletableFuture<?> step) {
      var unused =
          step.whenComplete(
              (done, failure) -> {
                if (failure == null) {
                  decided(Outcome.DONE);
                } else {
                  failed(failure);
                }
              });
    }

    void await(CompletableFuture<OwnedLease> coming) {
      continueAfter(coming.thenAccept(come -> events.execute(() -> use(come))));
      if (!ownsLease() && !coming.isDone()) {
        var unused = over.thenRun(() -> coming.cancel(false));
        if (!waits()) {
          var unusedTimer =
              context
                  .scheduler()
                  .within(TRY_MAX.toNanos() - timeout.elapsedNanos(), coming)
                  .thenAccept(
                      isInTime -> {
                        if (!isInTime) {
                          stop();
                        }
                      });
        }
      }
    }

    private void use(OwnedLease given) {
      if (!over.isDone()) {
        lease = given;
        given.onLoss(over, reason -> decided(Outcome.LEASE_LOST));
      } else if (ownsLease()) {
        given.end();
      }
    }

    @Override
    public void granted(GrantedLease granted, boolean isRepeated) {
      ifCurrent(
          () -> {
            long leftNanos = granted.validUntilNanos() - context.clock().nanoTime();
            if (isRepeated && leftNanos < WaitTimeout.nanos(granted.ttl()) / 3) {
              // An outage has used up so much of the TTL that the lease would begin at risk.
              handle(Outcome.LEASE_LOST, null);
            } else {
              use(OwnedLease.ofOneLock(context.leasing(), granted));
              requireNonNull(entry).lease = lease;
            }
          });
    }

    @Override
    public void queued() {
      context.connectAllowance().end();
      ifCurrent(
          () -> {
            isBusy = true;
            lastFailure = null;
          });
      firstResponse.endWait();
    }

    @Override
    public void decided(Outcome outcome) {
      ifCurrent(() -> handle(outcome, null));
    }

    @Override
    public void failed(Throwable failure) {
      Throwable cause = CallFutures.unwrapped(failure);
      ifCurrent(() -> handle(Outcome.of(cause), cause));
    }

    @Override
    public void toHolder(Consumer<LockProtocol.HoldListener> event) {
      events.execute(
          () -> {
            if (monitor != null) {
              event.accept(monitor);
            }
          });
    }

    @Override
    public void mayCreateLate() {
      if (!ownsLease()) {
        requireNonNull(lease).keys().scanLater();
      }
    }
  }
}
