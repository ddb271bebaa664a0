package io.leasehold.client;

import io.leasehold.client.internal.ClientContext;
import io.leasehold.client.internal.EventQueue;
import io.leasehold.client.internal.OpenSessions;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a lease alive while open, and provides the locks and semaphores built on it. Closing the
 * session revokes the lease, so that its locks and keys are free at once. Any thread.
 */
public final class Session implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Session.class);
  private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

  /** Polling interval of a thread that waits for a lease. */
  private static final long LOOK_NANOS = Duration.ofMillis(250).toNanos();

  private final ClientContext core;
  private final OnLoss onLoss;

  /** Monitor that is notified when there is a new lease, or there will be none. */
  private final ChangeSignal grants = new ChangeSignal();

  /** Each hold and waiter adds one, so a change must not copy them. Iterate over a copy. */
  private final Set<LeaseListener> listeners = Collections.synchronizedSet(new LinkedHashSet<>());

  private final LockTable locks = new LockTable(this);
  private final QueueKeys queueKeys;

  @SuppressWarnings("UnnecessaryLambda") // It is removed by its identity.
  private final Runnable historyListener = () -> queueKeys().historyChanged();

  private final AtomicLong holds = new AtomicLong();
  private final RefusalLog refusals = new RefusalLog("a lease to a session that has none");
  private final RunningWork work = new RunningWork();
  private final ClusterSessions clusterSessions = new ClusterSessions(this);
  private final OpenSessions.Open open = new InClient();

  /** Completes when this is closed and its lease is revoked. */
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private volatile Duration ttl;
  private volatile KeptLease lease;
  private volatile boolean isClosed;

  /** Whether a release ends the lease, which a renewal may notice first. */
  private volatile boolean isLeaseEndExpected;

  private Session(ClientContext core, GrantedLease first, OnLoss onLoss) {
    this.core = core;
    this.ttl = first.ttl();
    this.onLoss = onLoss;
    this.queueKeys = new QueueKeys(this, core.histories().moves());
    this.lease = keep(core, first);
  }

  private Session(ClientContext core, Duration ttl) {
    this.core = core;
    this.ttl = ttl;
    this.onLoss = OnLoss.GRANT_ANEW;
    this.queueKeys = new QueueKeys(this, core.histories().moves());
    this.lease = new NoLease();
  }

  /** This, as the client knows it. */
  private final class InClient implements OpenSessions.Open {
    @Override
    public CompletableFuture<Void> end() {
      return Session.this.end();
    }

    @Override
    public boolean isWorking() {
      return !work.whenIdle().isDone();
    }

    @Override
    public boolean has(long leaseId) {
      return lease.id() == leaseId;
    }

    @Override
    public CompletableFuture<Long> leaseAt(ClientContext cluster) {
      return clusterSessions.leaseAt(cluster);
    }
  }

  /** Acts as a placeholder until the session has its first lease. */
  private static final class NoLease implements KeptLease {
    @Override
    public long id() {
      return 0;
    }

    @Override
    public LeaseState state() {
      return LeaseState.LOST;
    }

    @Override
    public Duration remaining() {
      return Duration.ZERO;
    }

    @Override
    public Optional<LossReason> lossReason() {
      return Optional.of(LossReason.UNREACHABLE);
    }

    @Override
    public void close() {
      // There is nothing to renew.
    }
  }

  /**
   * Starts a session in the lost state, and obtains a lease as soon as the cluster is reachable.
   */
  static Session start(ClientContext core, Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("a TTL must be longer than nothing: " + ttl);
    }
    Session session = new Session(core, ttl).endingWithClient();
    session.grantAnew();
    return session;
  }

  static Session open(ClientContext core, Duration ttl, OnLoss onLoss) {
    return new Session(core, core.leases().grant(ttl), onLoss).endingWithClient();
  }

  /** Opens a session with a lease that is granted already. */
  static Session of(ClientContext core, GrantedLease lease) {
    return new Session(core, lease, OnLoss.STAY_LOST).endingWithClient();
  }

  /** Opens a session like this one in another cluster, with a lease that was granted there. */
  Session inCluster(ClientContext cluster, GrantedLease first) {
    return new Session(cluster, first, onLoss).endingWithClient();
  }

  /** Ensures that this closes with the client, even if the client has just begun to close. */
  private Session endingWithClient() {
    core.histories().addListener(historyListener);
    core.sessions().add(open);
    if (core.isClosed()) {
      closeInBackground();
    }
    return this;
  }

  /** Opens a session; null if the cluster does not respond within the timeout. */
  static @Nullable Session openWithin(ClientContext core, Duration ttl, WaitTimeout timeout)
      throws InterruptedException {
    while (true) {
      CompletableFuture<GrantedLease> granting = core.leases().granted(ttl);
      boolean isOpen = false;
      try {
        Session session = new Session(core, timeout.await(granting), OnLoss.STAY_LOST);
        isOpen = true;
        return session.endingWithClient();
      } catch (TimeoutException e) {
        return null;
      } catch (UnavailableException | OutcomeUnknownException e) {
        if (core.isClosed()) {
          throw e;
        }
        if (timeout.isEndless()) {
          return null;
        }
      } finally {
        if (!isOpen) {
          // No caller is waiting for a lease that is granted after the timeout.
          var unused = granting.thenCompose(late -> core.leases().revoked(late.id()));
        }
      }
    }
  }

  private KeptLease keep(ClientContext on, GrantedLease granted) {
    return on.kept().keep(granted, this::heard, Runnable::run);
  }

  /** Runs on the owner thread, or on the thread that closes the session. */
  private void heard(LeaseEvent event) {
    if (event instanceof LeaseEvent.Lost lost
        && lost.reason() != LossReason.CLOSED
        && !isLeaseEndExpected) {
      LOG.warn(
          "lease {} of a session was lost: {}. Its locks and keys are free for others",
          Long.toHexString(lost.leaseId()),
          lost.reason());
    } else if (event instanceof LeaseEvent.Granted) {
      LOG.info("a session that had no lease has {}", Long.toHexString(event.leaseId()));
    }
    for (LeaseListener listener : List.copyOf(listeners)) {
      listener.on(event);
    }
    if (event instanceof LeaseEvent.Lost lost
        && lost.reason() != LossReason.CLOSED
        && onLoss == OnLoss.GRANT_ANEW) {
      grantAnew();
    }
  }

  /** Notifies the users' listeners of an event in another cluster. */
  void notifyUsers(LeaseEvent event) {
    for (LeaseListener listener : List.copyOf(listeners)) {
      if (listener instanceof Added) {
        listener.on(event);
      }
    }
  }

  private void grantAnew() {
    if (isClosed) {
      return;
    }
    var unused =
        core.leases()
            .granted(ttl)
            .whenComplete(
                (granted, failure) -> {
                  if (failure != null) {
                    LOG.debug("a session cannot have a new lease yet", failure);
                    refusals.failed(failure);
                    var unusedRetry =
                        core.owner()
                            .executeAt(core.clock().nanoTime() + RETRY_NANOS, this::grantAnew);
                  } else {
                    refusals.succeeded();
                    core.owner().execute(() -> begin(granted));
                  }
                });
  }

  private void begin(GrantedLease granted) {
    synchronized (this) {
      if (!isClosed) {
        ttl = granted.ttl();
        lease = keep(core, granted);
      }
    }
    if (isClosed) {
      var unused = core.leases().revokeAsync(granted.id());
    } else {
      notifyGrants();
      heard(new LeaseEvent.Granted(granted.id()));
    }
  }

  private void notifyGrants() {
    grants.signal();
  }

  /**
   * Waits until there is a lease, as after a loss with {@link OnLoss#GRANT_ANEW}, or at the
   * beginning of {@link LeaseClient#startSession}.
   *
   * @return whether there is one; false on timeout
   * @throws LeaseLostException if there will be none: this or its client was closed, or the session
   *     stays lost
   */
  public boolean awaitLease(Duration most) throws InterruptedException {
    return await(() -> state() != LeaseState.LOST, most);
  }

  /** As {@link #awaitLease}, but for the lease in this session's own cluster alone. */
  boolean awaitOwnLease(Duration most) throws InterruptedException {
    return await(() -> !isLost(), most);
  }

  private boolean await(BooleanSupplier hasLease, Duration most) throws InterruptedException {
    WaitTimeout timeout = WaitTimeout.of(core.clock(), most);
    for (var change = grants.next(); !hasLease.getAsBoolean(); change = grants.next()) {
      if (isClosed || core.isClosed() || onLoss == OnLoss.STAY_LOST) {
        LossReason reason = lossReason().orElse(LossReason.CLOSED);
        throw new LeaseLostException("the session has no lease, and gets none", reason);
      }
      long leftNanos = timeout.leftNanos();
      if (leftNanos == 0) {
        return false;
      }
      boolean unused = change.await(Math.min(leftNanos, LOOK_NANOS), TimeUnit.NANOSECONDS);
    }
    return true;
  }

  ClientContext core() {
    return core;
  }

  /** Returns the lease of now. */
  KeptLease lease() {
    return lease;
  }

  QueueKeys queueKeys() {
    return queueKeys;
  }

  LockTable locks() {
    return locks;
  }

  /** Returns the work that runs under the session's leases. */
  RunningWork work() {
    return work;
  }

  /** Returns a number that is the session's once. */
  long nextHold() {
    return holds.incrementAndGet();
  }

  /** Adds a listener that must not block: it would delay all events of the client. */
  void addDirect(LeaseListener listener) {
    listeners.add(listener);
  }

  void remove(LeaseListener listener) {
    boolean unused = listeners.remove(listener);
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Returns whether a lease that is lost is replaced. */
  boolean isGrantedAnew() {
    return onLoss == OnLoss.GRANT_ANEW;
  }

  /** Returns whether this is closed or has lost its lease, ignoring leases in other clusters. */
  boolean isLost() {
    return isClosed || lease.state() == LeaseState.LOST;
  }

  /** Returns the ID of the session's lease, the newest if it had several. */
  public long leaseId() {
    return lease.id();
  }

  /** Returns for how long the lease lives after each renewal, as the cluster decided. */
  public Duration ttl() {
    return ttl;
  }

  /**
   * Returns the lease's current state, as the client knows it. With several clusters, returns the
   * worst state of their leases.
   */
  public LeaseState state() {
    return isClosed ? LeaseState.LOST : clusterSessions.worst(lease.state());
  }

  /** Returns how long the lease is guaranteed to last if no renewal succeeds. */
  public Duration remaining() {
    return isClosed ? Duration.ZERO : clusterSessions.shortest(lease.remaining());
  }

  /** Returns why the lease was lost; empty if it is not lost. */
  public Optional<LossReason> lossReason() {
    return lease.lossReason().or(clusterSessions::lossReason);
  }

  /** Adds a listener for all future events of the session's leases. */
  public void addListener(LeaseListener listener) {
    listeners.add(new Added(listener, new EventQueue<>(core.leaseEvents(), listener::on)));
  }

  /**
   * Removes a listener; events already queued for it are still delivered.
   *
   * @return whether it was registered
   */
  public boolean removeListener(LeaseListener listener) {
    for (LeaseListener one : List.copyOf(listeners)) {
      if (one instanceof Added added && added.listener.equals(listener)) {
        return listeners.remove(one);
      }
    }
    return false;
  }

  /** A user's listener, and the way to it. */
  private record Added(LeaseListener listener, EventQueue<LeaseEvent> events)
      implements LeaseListener {
    @Override
    public void on(LeaseEvent event) {
      // Drops renewal events for a slow listener, so that they cannot evict a loss from its queue.
      if (!(event instanceof LeaseEvent.Renewed) || !events.isBehind()) {
        events.tell(event);
      }
    }
  }

  /**
   * Returns a future that completes when the current lease is lost, with the reason; that is {@link
   * LossReason#CLOSED} when the session is closed. Call this once and keep the future.
   */
  public CompletableFuture<LossReason> lost() {
    return core.told(clusterSessions.orLost(whenLost(lease)));
  }

  /**
   * Returns the named lock. It excludes all other users of that name, in any session, including
   * {@code etcdctl lock}. An election of the same name uses the same keys and also excludes it; a
   * lock whose name extends this one after a slash does not.
   */
  public DistributedLock lock(String name) {
    return clusterSessions.of(name).locks.get(name);
  }

  /**
   * Returns the named read-write lock. The name must not be used for anything else. Exclusion
   * applies within this session as well as between sessions.
   */
  public DistributedReadWriteLock readWriteLock(String name) {
    return new DistributedReadWriteLock(clusterSessions.of(name), name);
  }

  /**
   * Returns the named semaphore. The name must not be used for anything else.
   *
   * @param permits the maximum number of concurrent holders; the same for all clients
   */
  public DistributedSemaphore semaphore(String name, int permits) {
    return new DistributedSemaphore(clusterSessions.of(name), name, permits);
  }

  /**
   * Stops the renewals and revokes the lease, once work that was run by {@code runWhileHeld} has
   * ended on its interrupt. Waits for that for a second at most; then closing continues in the
   * background, and the lease ends when its TTL is over at the latest. Never fails; preserves the
   * thread's interrupt flag.
   */
  @Override
  public void close() {
    if (!OpenSessions.await(end()) && !open.isWorking()) {
      LOG.warn("the lease of a session is not revoked yet; it ends by itself at the latest");
    }
  }

  /** Closes this as above, and waits for nothing. */
  void closeInBackground() {
    var unused = end();
  }

  void expectLeaseEnd() {
    isLeaseEndExpected = true;
  }

  /** Starts closing the session; the result completes when the lease is revoked, or cannot be. */
  CompletableFuture<Void> end() {
    return end(false);
  }

  /** As {@link #end()}; a lease that has ended with the release of its lock needs no revoke. */
  CompletableFuture<Void> end(boolean hasLeaseEnded) {
    synchronized (this) {
      if (isClosed) {
        return ended;
      }
      isClosed = true;
    }
    notifyGrants();
    CompletableFuture<Void> elsewhere = clusterSessions.end();
    boolean isHeld = lease.state() != LeaseState.LOST;
    long id = lease.id();
    Duration remaining = lease.remaining();
    lease.close();
    if (hasLeaseEnded) {
      core.revokedLeases().remember(id);
    }
    CompletableFuture<Void> revoked =
        isHeld && !hasLeaseEnded
            ? revokeWhenIdle(id, remaining)
            : CompletableFuture.completedFuture(null);
    var unused =
        revoked.whenComplete(
            (done, failure) -> {
              if (failure != null) {
                logUnrevoked(failure);
              }
              core.sessions().remove(open);
              core.histories().removeListener(historyListener);
              var unusedEnd = elsewhere.whenComplete((rest, problem) -> ended.complete(null));
            });
    return ended;
  }

  /** Revokes a lease when its work has ended, unless the lease expires first. */
  private CompletableFuture<Void> revokeWhenIdle(long leaseId, Duration remaining) {
    CompletableFuture<Boolean> isIdle = work.whenIdle().thenApply(idle -> true);
    if (!isIdle.isDone()) {
      long atNanos = core.clock().nanoTime() + WaitTimeout.nanos(remaining);
      Future<?> expiry = core.owner().executeAt(atNanos, () -> isIdle.complete(false));
      var unused = isIdle.thenRun(() -> expiry.cancel(false));
    }
    return isIdle.thenCompose(
        is -> is ? core.revokedLeases().revoke(leaseId) : CompletableFuture.completedFuture(null));
  }

  /**
   * Lets the last work of a closed session wait for the revoke, since the process may exit as soon
   * as that work returns.
   */
  void workEnded() {
    if (isClosed && !open.isWorking()) {
      boolean unused = OpenSessions.await(ended);
    }
  }

  private static void logUnrevoked(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof LeaseNotFoundException) {
      LOG.debug("the lease of a session had ended before", cause);
    } else {
      LOG.warn(
          "the lease of a session could not be revoked, and ends by itself: {}",
          String.valueOf(cause));
    }
  }

  /** Completes when the current lease is lost; must not be waited for on the owner thread. */
  CompletableFuture<LossReason> whenLost(KeptLease held) {
    CompletableFuture<LossReason> lost = new CompletableFuture<>();
    LeaseListener listener =
        event -> {
          if (event instanceof LeaseEvent.Lost end && end.leaseId() == held.id()) {
            boolean unused = lost.complete(end.reason());
          }
        };
    addDirect(listener);
    var unused = lost.whenComplete((reason, failure) -> remove(listener));
    held.lossReason().ifPresent(lost::complete);
    return lost;
  }
}
