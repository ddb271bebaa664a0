package io.leasehold.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.EventQueue;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.cluster.OpenSessions;
import io.leasehold.client.internal.cluster.Retry;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.OwnedLease;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.protocol.LockSpec;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a lease alive while open, and provides the locks and semaphores built on it. Closing the
 * session revokes the lease, so that its locks and keys are free at once. Thread-safe.
 */
public final class Session implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Session.class);

  private final LockContext context;
  private final OnLoss onLoss;

  /** Notified when there is a new lease, or there will be none. */
  private final ChangeSignal grants = new ChangeSignal();

  private final List<LeaseListener> listeners = new CopyOnWriteArrayList<>();
  private final Set<CompletableFuture<OwnedLease>> leaseWaiters =
      Collections.synchronizedSet(new LinkedHashSet<>());

  private final SessionLocks locks = new SessionLocks(this);

  private final AtomicLong holds = new AtomicLong();
  private final Retry retry;
  private final ClusterSessions clusterSessions = new ClusterSessions(this);
  private final OpenSessions.Open open = new InClient();

  /** Completes when this is closed and its lease is revoked. */
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private volatile Duration ttl;

  /** Null until the first is granted. */
  private volatile @Nullable OwnedLease lease;

  private volatile boolean isClosed;
  private volatile boolean guardsDatabase = true;

  private Session(LockContext context, Duration ttl, OnLoss onLoss) {
    this.context = context;
    this.ttl = ttl;
    this.onLoss = onLoss;
    this.retry = new Retry(context.scheduler(), "a lease to a session that has none");
  }

  private Session(LockContext context, GrantedLease first, OnLoss onLoss) {
    this(context, first.ttl(), onLoss);
    keep(first);
  }

  /** This, as the client knows it. */
  private final class InClient implements OpenSessions.Open {
    @Override
    @CanIgnoreReturnValue
    public CompletableFuture<Void> end() {
      return Session.this.end();
    }

    @Override
    public boolean isWorking() {
      return lease().filter(OwnedLease::isWorking).isPresent();
    }

    @Override
    public Optional<CompletableFuture<Long>> leaseAt(LockContext cluster, long leaseId) {
      return leaseId == leaseId()
          ? Optional.of(clusterSessions.leaseAt(cluster))
          : Optional.empty();
    }
  }

  /**
   * Starts a session in the lost state, and obtains a lease as soon as the cluster is reachable.
   */
  static Session start(LockContext context, Duration ttl) {
    DeadlineRule.requireTtl(ttl);
    Session session = new Session(context, ttl, OnLoss.GRANT_ANEW).endingWithClient();
    session.grantAnew();
    return session;
  }

  static Session open(LockContext context, Duration ttl, OnLoss onLoss) {
    GrantedLease first = CallFutures.await(context.leasing().leases().grantedToKeep(ttl));
    return new Session(context, first, onLoss).endingWithClient();
  }

  /** Opens a session like this one in another cluster, with a lease that was granted there. */
  Session inCluster(LockContext cluster, GrantedLease first) {
    return new Session(cluster, first, onLoss).endingWithClient();
  }

  /** Ensures that this closes with the client, even if the client has just begun to close. */
  private Session endingWithClient() {

    context.leasing().sessions().add(open);
    if (context.isClosed()) {
      end();
    }
    return this;
  }

  /** Runs on the owner thread, or on the thread that closes the session. */
  private void heard(LeaseEvent event) {
    listeners.forEach(listener -> listener.on(event));
    if (event instanceof LeaseEvent.Lost lost
        && lost.reason() != LossReason.CLOSED
        && isGrantedAnew()) {
      grantAnew();
    }
  }

  /** Notifies the users' listeners of an event in another cluster. */
  void notifyUsers(LeaseEvent event) {
    for (LeaseListener listener : listeners) {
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
        context
            .leasing()
            .leases()
            .grantedToKeep(ttl)
            .whenComplete(
                (granted, failure) -> {
                  if (failure != null) {
                    retry.failed(failure, this::grantAnew);
                  } else {
                    retry.succeeded();
                    context.scheduler().owner().execute(() -> begin(granted));
                  }
                });
  }

  private void begin(GrantedLease granted) {
    if (keep(granted)) {
      LOG.info("a lease was granted; the session now has {}", Long.toHexString(granted.id()));
      heard(new LeaseEvent.Granted(granted.id()));
      leaseChanged();
    } else {
      context.leasing().leases().revoked(granted.id());
    }
  }

  @CanIgnoreReturnValue
  private synchronized boolean keep(GrantedLease granted) {
    if (!isClosed) {
      ttl = granted.ttl();
      lease = OwnedLease.ofSession(context.leasing(), granted, this::heard);
    }
    return !isClosed;
  }

  private void leaseChanged() {
    grants.signal();
    List.copyOf(leaseWaiters).forEach(this::offerLease);
  }

  /** Returns the source for a lock that depends on the current lease. */
  LeaseSource currentLease() {
    OwnedLease now = lease;
    if (now == null) {
      throw new LeaseLostException("the session has no lease yet", LossReason.UNREACHABLE);
    }
    return LeaseSource.only(now);
  }

  /** Returns the source for a lock that waits while a lost lease is replaced. */
  LeaseSource anyLease() {
    return LeaseSource.any(this::nextLease);
  }

  @SuppressWarnings("CollectionUndefinedEquality") // each is itself alone
  private CompletableFuture<OwnedLease> nextLease() {
    CompletableFuture<OwnedLease> waiter = new CompletableFuture<>();
    leaseWaiters.add(waiter);
    var unused = waiter.whenComplete((next, failure) -> leaseWaiters.remove(waiter));
    offerLease(waiter);
    return waiter;
  }

  private void offerLease(CompletableFuture<OwnedLease> waiter) {
    OwnedLease now = lease;
    if (now != null && !now.isLost()) {
      waiter.complete(now);
    } else if (getsNoLease()) {
      waiter.completeExceptionally(noLease());
    }
  }

  private boolean getsNoLease() {
    return isClosed || context.isClosed() || !isGrantedAnew();
  }

  private LeaseLostException noLease() {
    return new LeaseLostException(
        "the session has no lease, and gets none", lossReason().orElse(LossReason.CLOSED));
  }

  /**
   * Waits until the session has a lease. Use it after {@link LeaseClient#startSession}, or after a
   * loss with {@link OnLoss#GRANT_ANEW}.
   *
   * @return true if the session has a lease, or false on timeout
   * @throws LeaseLostException if the session or its client is closed, or the lease was lost with
   *     {@link OnLoss#STAY_LOST}
   */
  public boolean awaitLease(Duration most) throws InterruptedException {
    grants.await(
        () -> state() != LeaseState.LOST || getsNoLease(), WaitTimeout.of(context.clock(), most));
    boolean hasLease = state() != LeaseState.LOST;
    if (!hasLease && getsNoLease()) {
      throw noLease();
    }
    return hasLease;
  }

  LockContext context() {
    return context;
  }

  /** Returns the newest lease; empty before the first. */
  Optional<OwnedLease> lease() {
    return Optional.ofNullable(lease);
  }

  private Optional<KeptLease> kept() {
    return lease().map(OwnedLease::kept);
  }

  SessionLocks locks() {
    return locks;
  }

  /** Returns a number that is the session's once. */
  long nextHold() {
    return holds.incrementAndGet();
  }

  /** Adds a listener that must not block: it would delay all events of the client. */
  void addDirect(LeaseListener listener) {
    listeners.add(listener);
  }

  CompletableFuture<Void> ended() {
    return ended;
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
    return isClosed || lease().map(OwnedLease::isLost).orElse(true);
  }

  /** Returns the ID of the session's latest lease, or 0 if none has been granted yet. */
  public long leaseId() {
    return lease().map(OwnedLease::id).orElse(0L);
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
    return isClosed
        ? LeaseState.LOST
        : clusterSessions.worst(kept().map(KeptLease::state).orElse(LeaseState.LOST));
  }

  /** Returns how long the lease is guaranteed to last if no renewal succeeds. */
  public Duration remaining() {
    return isClosed
        ? Duration.ZERO
        : clusterSessions.shortest(kept().map(KeptLease::remaining).orElse(Duration.ZERO));
  }

  /** Returns why the lease was lost; empty if it is not lost. */
  public Optional<LossReason> lossReason() {
    return kept()
        .map(KeptLease::lossReason)
        .orElse(Optional.of(LossReason.UNREACHABLE))
        .or(clusterSessions::lossReason);
  }

  /** Adds a listener for all future events of the session's leases. */
  public void addListener(LeaseListener listener) {
    listeners.add(
        new Added(listener, new EventQueue<>(context.executors().leaseEvents(), listener::on)));
  }

  /**
   * Removes a listener; events already queued for it are still delivered.
   *
   * @return whether it was registered
   */
  public boolean removeListener(LeaseListener listener) {
    for (LeaseListener one : listeners) {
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
    CompletableFuture<LossReason> own =
        lease()
            .map(OwnedLease::whenLost)
            .orElse(CompletableFuture.completedFuture(LossReason.UNREACHABLE));
    return context.executors().asLeaseEvent(clusterSessions.orLost(own));
  }

  /**
   * Sets {@link LockOptions#guardsDatabase} for all locks of this session. Call it before the first
   * lock.
   *
   * @return this
   */
  @CanIgnoreReturnValue
  public Session guardsDatabase(boolean isGuarding) {
    guardsDatabase = isGuarding;
    return this;
  }

  LockSpec lockSpec(WaitQueue queue, long number) {
    return context.identity().lockSpec(queue, number).guardingDatabase(guardsDatabase);
  }

  /** Returns the session in the cluster that owns a name; see {@link ClusterSessions#of}. */
  Session inClusterOf(String name) {
    return clusterSessions.of(name).guardsDatabase(guardsDatabase);
  }

  /**
   * Returns the named lock without acquiring it. The lock belongs to the thread that acquires it,
   * so do not use it in coroutines. Prefer {@link LeaseClient#withLock} or {@link
   * LeaseClient#withLockAsync}.
   *
   * <p>The lock excludes all other users of the name, including {@code etcdctl lock} and an
   * election of the same name. Nested names, such as {@code orders} and {@code orders/42}, are
   * independent locks.
   */
  public DistributedLock lock(String name) {
    return inClusterOf(name).locks.get(name);
  }

  /**
   * Returns the named read-write lock. The name must not be used for anything else. Exclusion
   * applies within this session as well as between sessions.
   */
  public DistributedReadWriteLock readWriteLock(String name) {
    return new DistributedReadWriteLock(inClusterOf(name), name);
  }

  /**
   * Returns the named semaphore. The name must not be used for anything else.
   *
   * @param permits the maximum number of concurrent holders; the same for all clients
   */
  public DistributedSemaphore semaphore(String name, int permits) {
    return new DistributedSemaphore(inClusterOf(name), name, permits);
  }

  /**
   * Revokes the lease, which releases the session's locks and deletes its keys. Never throws, and
   * preserves the thread's interrupt flag.
   *
   * <p>Work in {@code runWhileHeld} is interrupted, and the revocation waits for it to end. <b>The
   * revocation does not wait for code between {@code lock()} and {@code unlock()}.</b> In a
   * shutdown hook, stop such code before you close the session.
   *
   * <p>The call waits one second at most, and closing then continues in the background. The lease
   * is renewed for that work for up to 60 seconds more.
   */
  @Override
  public void close() {
    if (!OpenSessions.await(end()) && !open.isWorking()) {
      LOG.warn("the lease of a session is not revoked yet; it ends by itself at the latest");
    }
  }

  /** Starts closing the session; the result completes when the lease is revoked, or cannot be. */
  @CanIgnoreReturnValue
  CompletableFuture<Void> end() {
    synchronized (this) {
      if (isClosed) {
        return ended;
      }
      isClosed = true;
    }
    retry.close();
    CompletableFuture<Void> elsewhere = clusterSessions.end();
    CompletableFuture<Void> revoked =
        lease().map(OwnedLease::end).orElse(CompletableFuture.completedFuture(null));
    leaseChanged();
    var unused =
        revoked
            .thenRun(() -> context.leasing().sessions().remove(open))
            .runAfterBoth(elsewhere, () -> ended.complete(null));
    return ended;
  }
}
