package io.leasehold.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.PendingLock;
import io.leasehold.client.internal.lock.UnguardedLock;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.lock.WorkScope;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides a lock that one thread in the whole cluster holds, as long as its session's lease is
 * alive. Prefer {@link LeaseClient#withLock}, which also interrupts your work before the lock is
 * lost.
 *
 * <p>The lock is fair: waiters acquire it in request order. The thread that holds it can acquire it
 * again without a request. Threads of one session wait for each other within this process.
 *
 * <p><b>The lock belongs to a thread.</b> Other threads see it as not held, and cannot unlock it.
 * Do not use it in coroutines or reactive code: a coroutine may resume on another thread, and two
 * coroutines on one thread would both get the lock. Use {@link LeaseClient#withLockAsync} there.
 *
 * <p><b>The lock can be lost while you work.</b> If the holder is paused for longer than the TTL,
 * another client gets the lock while the old holder's last write may still be in flight. {@link
 * #isHeld()} reports the loss as soon as this process resumes, and the {@link #fencingToken()} lets
 * a resource reject the late write.
 */
public final class DistributedLock implements Lock {
  private final Session session;
  private final LockContext context;
  private final SessionLocks table;
  private final WaitQueue queue;

  /** Orders the threads of this process, and guards the fields below. */
  private final ReentrantLock local = new ReentrantLock(true);

  /** Written by the thread that has {@link #local}, read by any. */
  private volatile @Nullable HeldKey held;

  /** The hold of the outermost work in progress. */
  private @Nullable Hold workHold;

  DistributedLock(Session session, SessionLocks table, WaitQueue queue) {
    this.session = session;
    this.context = session.context();
    this.table = table;
    this.queue = queue;
  }

  /**
   * Acquires the lock for this thread, waiting indefinitely. An interrupt does not end the wait.
   *
   * <p>Your code is not interrupted if the lock is lost afterwards. For that, use {@link
   * #runWhileHeld} or {@link LeaseClient#withLock}.
   *
   * @throws LeaseLostException when the session's lease is lost, or the guarded work that calls
   *     this must stop
   * @throws LeaseholdException if the cluster is unreachable or does not respond; the lock is not
   *     taken, and the attempt blocks no other waiter
   */
  @Override
  public void lock() {
    if (local.isHeldByCurrentThread()) {
      local.lock();
    } else {
      WorkScope.awaitUntilStop(() -> lockLocally(Long.MAX_VALUE));
    }
    acquireOrFree(
        session::currentLease,
        WaitTimeout.endless(context.clock()),
        PendingLock::awaitUninterruptibly);
  }

  /**
   * Acquires the lock like {@link #lock()}, but stops waiting if the thread is interrupted.
   *
   * @throws LeaseLostException when the session's lease is lost
   */
  @Override
  public void lockInterruptibly() throws InterruptedException {
    if (lockLocally(Long.MAX_VALUE)) {
      acquireOrFree(
          session::currentLease, WaitTimeout.endless(context.clock()), PendingLock::await);
    }
  }

  /**
   * Takes the lock if it is free now. Unless this thread holds it, sends a request and waits up to
   * the request timeout; returns false if there is no response.
   *
   * @throws LeaseLostException when the session's lease is lost
   */
  @Override
  public boolean tryLock() {
    return local.tryLock()
        && acquireOrFree(
            session::currentLease,
            WaitTimeout.of(context.clock(), Duration.ZERO),
            PendingLock::awaitUninterruptibly);
  }

  /**
   * Takes the lock within a timeout; zero behaves like {@link #tryLock()}. Returns false on
   * timeout, even if the cluster does not respond; a request still in flight is undone in the
   * background.
   *
   * @throws LeaseLostException when the session's lease is lost
   */
  public boolean tryLock(Duration most) throws InterruptedException {
    return tryLock(session::currentLease, most);
  }

  private boolean tryLock(Supplier<LeaseSource> leases, Duration most) throws InterruptedException {
    WaitTimeout timeout = WaitTimeout.of(context.clock(), most);
    return lockLocally(timeout.leftNanos()) && acquireOrFree(leases, timeout, PendingLock::await);
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    // Long.MAX_VALUE is a time in every unit.
    return tryLock(Duration.ofNanos(unit.toNanos(time)));
  }

  /**
   * Acquires the lock like {@link #tryLock(Duration)}, but keeps trying while the cluster does not
   * respond or the session replaces a lost lease. Use it with sessions that live as long as the
   * application.
   *
   * @param most the timeout. With zero, the lock is acquired only if it is free now, after a brief
   *     wait if the session has no lease yet
   * @throws LeaseLostException if this thread acquired the lock earlier and has lost it, or if the
   *     session will never get another lease
   */
  public boolean tryLockThroughOutages(Duration most) throws InterruptedException {
    return tryLock(session::anyLease, most);
  }

  /** Waits for the other threads of the session. */
  private boolean lockLocally(long nanos) throws InterruptedException {
    WorkScope.Step<Boolean, InterruptedException> attempt =
        () -> local.tryLock(nanos, TimeUnit.NANOSECONDS);
    return (nanos == 0 || local.isHeldByCurrentThread()) ? attempt.run() : WorkScope.await(attempt);
  }

  /** Waits for an acquisition, and throws {@code X} on an interrupt. */
  private interface Waiter<X extends Exception> {
    Optional<HeldKey> await(PendingLock pending) throws X;
  }

  /** Requires {@link #local}, and keeps it if and only if this returns true. */
  @CanIgnoreReturnValue
  private <X extends Exception> boolean acquireOrFree(
      Supplier<LeaseSource> leases, WaitTimeout timeout, Waiter<X> waiter) throws X {
    boolean isHeld = false;
    try {
      HeldKey key = held;
      if (key == null) {
        PendingLock pending =
            Acquisition.startBlocking(context, session.lockSpec(queue, 0), leases.get(), timeout);
        Optional<HeldKey> taken = waiter.await(pending);
        held = taken.orElse(null);
        taken.ifPresent(UnguardedLock::ofThread);
      } else if (!key.isHeld()) {
        throw key.lost();
      }
      isHeld = held != null;
      return isHeld;
    } finally {
      if (isHeld) {
        table.retain(this);
      } else {
        local.unlock();
      }
    }
  }

  /**
   * Releases the lock. If the cluster does not respond, the client retries in the background until
   * the lease ends.
   *
   * <p>If the lock was already lost, this method only logs a warning. To detect that case, call
   * {@link #release} instead.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  @Override
  public void unlock() {
    release(true);
  }

  /**
   * Releases the lock, as {@link #unlock} does.
   *
   * @return whether the lock was certainly held until now; false if it was lost before, so that
   *     another holder may have had it while this thread still worked
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  @CanIgnoreReturnValue
  public boolean release() {
    return release(false);
  }

  @CanIgnoreReturnValue
  private boolean release(boolean isToWarn) {
    if (!local.isHeldByCurrentThread()) {
      throw new IllegalMonitorStateException("the lock is not held by this thread");
    }
    try {
      HeldKey key = held;
      if (key == null) {
        return false;
      }
      if (local.getHoldCount() > 1) {
        return key.isHeld();
      }
      held = null;
      table.forget(this);
      return key.release(isToWarn);
    } finally {
      local.unlock();
    }
  }

  /** Always throws {@link UnsupportedOperationException}: distributed locks have no conditions. */
  @Override
  public java.util.concurrent.locks.Condition newCondition() {
    throw new UnsupportedOperationException("a distributed lock has no conditions");
  }

  /** Returns whether this thread holds the lock, as far as this process knows. */
  public boolean isHeld() {
    HeldKey key = heldHere();
    return key != null && key.isHeld();
  }

  /** Returns {@link #isHeld}. This alias matches the method of {@link ReentrantLock}. */
  public boolean isHeldByCurrentThread() {
    return isHeld();
  }

  /**
   * Returns whether any thread of this session holds the lock. Use it for monitoring. A thread that
   * works on behalf of the holder should check the holder's {@link Hold} instead.
   */
  public boolean isHeldInSession() {
    HeldKey key = held;
    return key != null && key.isHeld();
  }

  /**
   * Asks the cluster whether this thread holds the lock, and does not rely on a clock.
   *
   * <p>Use it on virtual machines that may be paused or migrated, which stops all their clocks. It
   * costs a round trip, and the result is valid as of the response. Only the {@link
   * #fencingToken()} protects against writes after a later pause.
   *
   * @throws LeaseholdException if the cluster is unreachable
   */
  public boolean confirmHeld() {
    HeldKey key = heldHere();
    return key != null && key.confirm();
  }

  /**
   * Returns how many times this thread has taken the lock without releasing it, even if the lock
   * has been lost.
   */
  public int holdCount() {
    return local.getHoldCount();
  }

  /** Returns how long this thread is guaranteed to hold the lock if no renewal succeeds. */
  public Duration remaining() {
    HeldKey key = heldHere();
    return key == null ? Duration.ZERO : key.remaining();
  }

  /**
   * Returns the fencing token, a number that is larger for every later holder. Send it with each
   * write, so that the resource can reject tokens smaller than the largest it has seen. To use the
   * token on other threads, pass them the {@link Hold} from {@link #runWhileHeld}.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  public long fencingToken() {
    return ownKey().fencingToken();
  }

  /**
   * Limits how much longer this thread holds the lock, regardless of renewals. After that the lock
   * is lost and can be taken again. Call it again to extend the limit.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   * @throws LeaseLostException if the lock was lost
   */
  public void atMost(Duration most) {
    ownKey().limit(most);
  }

  /**
   * Returns a future that completes when the holder is asked to release the lock; see {@link
   * Hold#handOverRequested}.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  public CompletableFuture<HandOverRequest> handOverRequested() {
    HeldKey key = ownKey();
    return key.context().executors().asLeaseEvent(key.handOvers().heed());
  }

  /** Returns whether the lock is held in this session, and its holder was asked to hand over. */
  public boolean isHandOverRequested() {
    HeldKey key = held;
    return key != null && key.handOvers().poll();
  }

  private HeldKey ownKey() {
    HeldKey key = held;
    if (key == null) {
      throw new IllegalMonitorStateException("the lock is not held");
    }
    if (!local.isHeldByCurrentThread()) {
      throw new IllegalMonitorStateException("another thread has the lock");
    }
    return key;
  }

  /**
   * Returns this thread's lock key, for use with the token in a condition. Empty if this thread
   * does not have the lock.
   */
  public Optional<Bytes> key() {
    return Optional.ofNullable(heldHere()).map(HeldKey::key);
  }

  /** Returns the key that this thread holds; null if another thread or no thread has the lock. */
  private @Nullable HeldKey heldHere() {
    return local.isHeldByCurrentThread() ? held : null;
  }

  /**
   * Acquires the lock, runs the work on this thread, and releases the lock. The thread is
   * interrupted when the lock is {@linkplain LeaseState#AT_RISK at risk}, and the work must then
   * stop. The work may pass its {@link Hold} to other threads.
   *
   * @throws LeaseLostException if the lock was lost or at risk before the work ended. This replaces
   *     the work's own result or exception, and the work may be partly or fully done
   */
  public <T> T runWhileHeld(HeldWork<T> work) throws Exception {
    lockInterruptibly();
    Hold outer = workHold;
    try {
      HeldKey key = ownKey();
      Hold hold = Hold.of(key, key::release);
      workHold = outer == null ? hold : outer;
      T result = hold.runWhileHeld(work);
      return holdCount() > 1 ? result : FinishedWork.require(result);
    } finally {
      workHold = outer;
      // A loss that affected the work has already been thrown.
      release();
    }
  }

  /**
   * Returns the hold of the work that this thread runs in {@link #runWhileHeld}; empty outside such
   * work.
   */
  public Optional<Hold> currentHold() {
    return Optional.ofNullable(local.isHeldByCurrentThread() ? workHold : null);
  }
}
