package io.leasehold.client;

import io.leasehold.client.internal.ClientContext;
import io.leasehold.client.internal.LockService;
import io.leasehold.client.internal.LockService.Outcome;
import io.leasehold.client.internal.LockService.Position;
import io.leasehold.client.internal.LockService.Wait;
import io.leasehold.client.internal.OpenSessions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock together with its lease in one request. Renews the lease from the first answer
 * on, and counts its TTL from the first attempt. One thread waits; any thread may stop it.
 */
final class LeasedAcquire implements OpenSessions.Open {
  private final ClientContext core;
  private final WaitQueue queue;
  private final LockService.Request request;
  private final LockService.Ticket ticket;

  /** Completes when there is nothing to wait for any more. */
  private final CompletableFuture<Void> over = new CompletableFuture<>();

  /** Completes when the lock is held, or key and lease are given up. */
  private final CompletableFuture<Void> finished = new CompletableFuture<>();

  /** Completes once the key has joined the queue, unless its lease is too old by then. */
  private final CompletableFuture<Optional<Session>> session;

  /** Whether an outage has used up so much of the TTL that the lease starts at risk. */
  private volatile boolean isLeaseTooOld;

  private boolean isUnsupported;

  private LeasedAcquire(ClientContext core, WaitQueue queue, LockService.Request request) {
    this.core = core;
    this.queue = queue;
    this.request = request;
    this.ticket = core.locks().acquire(request);
    this.session = ticket.joined().thenApply(this::keep);
  }

  static LeasedAcquire start(ClientContext core, WaitQueue queue, Duration ttl, boolean isToWait) {
    requireOpen(core);
    LeasedAcquire acquire =
        new LeasedAcquire(
            core,
            queue,
            new LockService.Request(
                queue.key(core.locks().newLeaseId(), 0),
                LockHolder.value(core.name(), core.wallClock().now()),
                ttl,
                isToWait ? Wait.THROUGH_OUTAGES : Wait.NONE,
                core.histories().moves()));
    core.sessions().add(acquire);
    var unused = acquire.finished.thenRun(() -> core.sessions().remove(acquire));
    var unusedEnd = acquire.ticket.decided().whenComplete((outcome, failure) -> acquire.stop());
    return acquire;
  }

  private static void requireOpen(ClientContext core) {
    if (core.isClosed()) {
      throw new UnavailableException("the client is closed", null);
    }
  }

  private Optional<Session> keep(Position position) {
    GrantedLease lease = position.lease();
    long leftNanos = lease.validUntilNanos() - core.clock().nanoTime();
    if (position.isRepeated() && leftNanos < WaitTimeout.nanos(lease.ttl()) / 3) {
      isLeaseTooOld = true;
      stop();
      return Optional.empty();
    }
    Session opened = Session.of(core, lease);
    var unused = opened.whenLost(opened.lease()).thenRun(this::stop);
    return Optional.of(opened);
  }

  /** Returns the session, which may still be opening on the network thread; null for none. */
  private @Nullable Session session() {
    return ticket.joined().isDone() ? session.join().orElse(null) : null;
  }

  CompletableFuture<Void> over() {
    return over;
  }

  /** Ends the wait. A lock that is granted by then is still taken. */
  void stop() {
    boolean unused = over.complete(null);
  }

  /**
   * Waits for the lock. Without it, gives up key and lease and returns null.
   *
   * @throws LeaseLostException if the key or the lease was lost in the queue
   */
  @Nullable Hold await(WaitTimeout timeout) throws InterruptedException {
    Hold hold = null;
    try {
      hold = timeout.isMetBy(over) ? admit(timeout) : null;
      return hold;
    } finally {
      if (hold == null) {
        var unused = ticket.release().whenComplete((outcome, failure) -> endLease(outcome));
        QueueEntryCleanup.awaitBriefly(finished);
      } else {
        boolean unused = finished.complete(null);
      }
    }
  }

  private @Nullable Hold admit(WaitTimeout timeout) throws InterruptedException {
    requireOpen(core);
    Outcome outcome;
    try {
      outcome = ticket.decided().isDone() ? timeout.await(ticket.decided()) : null;
    } catch (TimeoutException | UnavailableException | OutcomeUnknownException e) {
      return null;
    }
    isUnsupported = outcome == Outcome.UNSUPPORTED;
    Session opened = session();
    if (opened == null || isUnsupported || hasMoved()) {
      return null;
    }
    KeptLease lease = opened.lease();
    QueueEntry entry = QueueEntry.of(core, queue, request, lease, ticket);
    if (lease.state() == LeaseState.LOST) {
      throw entry.lost();
    }
    if (outcome == Outcome.LOST) {
      throw entry.gone();
    }
    return outcome == Outcome.HELD ? hold(opened, entry) : null;
  }

  private boolean hasMoved() {
    return request.history() != core.histories().moves();
  }

  private static Hold hold(Session opened, QueueEntry entry) {
    HeldKey held = HeldKey.track(opened, entry);
    return Hold.withOwnLease(
        held,
        isToWarn -> {
          opened.expectLeaseEnd();
          boolean wasHeld = held.release(isToWarn);
          var unused = opened.end(entry.isReleasedByService());
          return wasHeld;
        });
  }

  /** Ends the lease unless the release has; {@code outcome} is null if the release failed. */
  private void endLease(@Nullable Outcome outcome) {
    Session opened = session();
    CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);
    if (opened != null) {
      ended = opened.end(outcome == Outcome.RELEASED);
    } else if (outcome != Outcome.RELEASED && outcome != Outcome.NOT_ACQUIRED) {
      ended = core.leases().revoked(request.key().leaseId());
    }
    var unused = ended.whenComplete((done, failure) -> finished.complete(null));
  }

  /**
   * Returns whether the lock must be requested again under another lease. If so, waits until this
   * request's key is gone, which would otherwise be ahead in the queue.
   */
  boolean isToStartOver(WaitTimeout timeout) throws InterruptedException {
    return (isUnsupported || isLeaseTooOld || hasMoved()) && timeout.isMetBy(finished);
  }

  @Override
  public CompletableFuture<Void> end() {
    stop();
    return finished;
  }

  @Override
  public boolean isWorking() {
    return false;
  }

  @Override
  public boolean has(long leaseId) {
    return false;
  }

  @Override
  public CompletableFuture<Long> leaseAt(ClientContext cluster) {
    throw new IllegalStateException("the lease serves only its lock");
  }
}
