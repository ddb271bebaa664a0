package io.leasehold.client;

import io.leasehold.client.internal.Foundation;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A lock that one thread in the whole cluster holds, as long as its session's lease is alive.
 *
 * <p>Fair: whoever asked first has it first. Reentrant for each thread; a thread that holds it is
 * answered without a request. Threads of one session wait for each other in this process. What is
 * asked of the lock is answered for the thread that asks: one that does not have it is told so.
 *
 * <p><b>A lock is not a mutex.</b> Its holder may be paused for longer than the TTL; then somebody
 * else has the lock while the holder's last write is still on its way. {@link #isHeld()} says so as
 * soon as this process runs again, {@link #runWhileHeld} interrupts the work before, and the {@link
 * #fencingToken()} lets a resource refuse what comes late.
 */
public final class DistributedLock implements Lock {
  private final Session session;
  private final Foundation core;
  private final LockTable table;
  private final WaitQueue line;

  /** Orders the threads of this process; whoever has it may use the fields below. */
  private final ReentrantLock local = new ReentrantLock(true);

  /** Written by the thread that has {@link #local}, read by any. */
  private volatile @Nullable HeldKey held;

  /** A place that was given up, but of which that is not yet certain. */
  private CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

  DistributedLock(Session session, LockTable table, WaitQueue line) {
    this.session = session;
    this.core = session.core();
    this.table = table;
    this.line = line;
  }

  /**
   * Takes the lock, however long that takes; an interrupt does not end the wait.
   *
   * @throws LeaseLostException when the session's lease is lost
   * @throws LeaseholdException if the cluster cannot be asked, or does not answer; the lock is not
   *     taken, and stands in nobody's way
   */
  @Override
  @SuppressWarnings("LockNotBeforeTry") // released by unlock, or by acquireOrFree
  public void lock() {
    local.lock();
    boolean unused = acquireUninterruptibly(true);
  }

  /**
   * Takes the lock, however long that takes.
   *
   * @throws LeaseLostException when the session's lease is lost
   */
  @Override
  public void lockInterruptibly() throws InterruptedException {
    local.lockInterruptibly();
    boolean unused = acquireOrFree(WaitTimeout.endless(core.clock()), true);
  }

  /**
   * Takes the lock if it is free now. Asks the cluster, unless this thread holds it, and so waits
   * for an answer for as long as a request may take; false if none comes.
   *
   * @throws LeaseLostException when the session's lease is lost
   */
  @Override
  public boolean tryLock() {
    return local.tryLock() && acquireUninterruptibly(false);
  }

  private boolean acquireUninterruptibly(boolean isToWait) {
    try {
      return acquireOrFree(WaitTimeout.uninterruptible(core.clock()), isToWait);
    } catch (InterruptedException e) {
      throw new AssertionError("an uninterruptible wait was interrupted", e);
    }
  }

  /**
   * Takes the lock if it can be had within a time; zero: if it is free now, as {@link #tryLock()}.
   * Returns false when the time is over, also if the cluster does not answer; a request that is
   * still under way is undone in the background.
   *
   * @throws LeaseLostException when the session's lease is lost
   */
  public boolean tryLock(Duration most) throws InterruptedException {
    WaitTimeout patience = WaitTimeout.of(core.clock(), most);
    boolean isToWait = !most.isZero() && !most.isNegative();
    return local.tryLock(patience.leftNanos(), TimeUnit.NANOSECONDS)
        && acquireOrFree(isToWait ? patience : WaitTimeout.endless(core.clock()), isToWait);
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    // Long.MAX_VALUE is a time in every unit.
    return tryLock(Duration.ofNanos(unit.toNanos(time)));
  }

  /**
   * Takes the lock if it can be had within a time, as {@link #tryLock(Duration)} does, and goes on
   * when the cluster does not answer or the session loses its lease, until that has another. For
   * sessions that live as long as their application.
   *
   * @param most zero: takes the lock if it is free now, and waits briefly for a session that has no
   *     lease yet
   * @throws LeaseLostException if this thread has the lock already and has lost it, or the session
   *     will have no lease
   */
  public boolean tryLockThroughOutages(Duration most) throws InterruptedException {
    return OutageWait.take(session, this, most);
  }

  /** Has {@link #local}; keeps it exactly if this returns true. */
  private boolean acquireOrFree(WaitTimeout patience, boolean isToWait)
      throws InterruptedException {
    boolean isHeld = false;
    try {
      isHeld = local.getHoldCount() > 1 ? heldAgain() : acquire(patience, isToWait);
      return isHeld;
    } finally {
      if (!isHeld) {
        local.unlock();
      }
    }
  }

  private boolean heldAgain() {
    HeldKey key = held;
    if (key == null || !key.isHeld()) {
      throw lost(key);
    }
    return true;
  }

  private boolean acquire(WaitTimeout patience, boolean isToWait) throws InterruptedException {
    KeptLease lease = session.lease();
    if (session.isLost()) {
      throw lost(null);
    }
    boolean isReleased = isToWait ? awaitRelease(patience) : released.isDone();
    if (!isReleased) {
      return false;
    }
    QueueEntry place = seek(lease, patience, isToWait);
    if (place == null) {
      return false;
    }
    HeldKey taken = HeldKey.track(session, place);
    table.keepUntil(taken.released(), this);
    held = taken;
    return true;
  }

  private @Nullable QueueEntry seek(KeptLease lease, WaitTimeout patience, boolean isToWait)
      throws InterruptedException {
    QueueWaiter admission =
        new QueueWaiter(
            session,
            lease,
            line,
            line.key(lease.id()),
            withdrawn -> {
              released = withdrawn.done();
              table.keepUntil(released, this);
            });
    return isToWait ? admission.within(patience) : admission.now(patience);
  }

  private boolean awaitRelease(WaitTimeout patience) throws InterruptedException {
    try {
      Void unused = patience.await(released);
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  private LeaseLostException lost(@Nullable HeldKey key) {
    if (key != null) {
      return key.lost();
    }
    LossReason reason = session.lossReason().orElse(LossReason.CLOSED);
    return new LeaseLostException("the lease that holds the lock is lost: " + reason, reason);
  }

  /**
   * Gives the lock back. When the cluster cannot be reached, or says nothing until the lease is
   * lost, this goes on in the background until the lease ends. Never fails because the lock was
   * lost before; that is logged as a warning, and {@link #release} returns it.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  @Override
  public void unlock() {
    boolean unused = release(true);
  }

  /**
   * Gives the lock back, as {@link #unlock} does.
   *
   * @return whether the lock was certainly held until now; false if it was lost before, so that
   *     another may have had it while this thread still worked
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  public boolean release() {
    return release(false);
  }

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
      released = key.released();
      return key.release(isToWarn);
    } finally {
      local.unlock();
    }
  }

  /** Not supported: a condition would have to be waited for in the whole cluster. */
  @Override
  public java.util.concurrent.locks.Condition newCondition() {
    throw new UnsupportedOperationException("a distributed lock has no conditions");
  }

  /** Returns whether this thread holds the lock, as certainly as can be said now. */
  public boolean isHeld() {
    HeldKey key = heldHere();
    return key != null && key.isHeld();
  }

  /** The same as {@link #isHeld}, by the name that it has in {@link ReentrantLock}. */
  public boolean isHeldByCurrentThread() {
    return isHeld();
  }

  /**
   * Returns whether any thread of this session holds the lock: for displays, and for who looks
   * after locks. To work for the thread that has it, take its {@link Hold}.
   */
  public boolean isHeldInSession() {
    HeldKey key = held;
    return key != null && key.isHeld();
  }

  /**
   * Asks the cluster whether this thread holds the lock, and does not rely on a clock.
   *
   * <p>For guests that may be paused or moved as a whole, where every clock stands still. It costs
   * a round trip and was true when the cluster answered: what is written after another pause only
   * the {@link #fencingToken()} keeps out.
   *
   * @throws LeaseholdException if the cluster cannot be asked
   */
  public boolean confirmHeld() {
    HeldKey key = heldHere();
    return key != null && key.confirm();
  }

  /**
   * Returns how often this thread has taken the lock and not given it back, whether or not the lock
   * was lost meanwhile.
   */
  public int holdCount() {
    return local.getHoldCount();
  }

  /** Returns for how long this thread certainly holds the lock yet if no renewal succeeds. */
  public Duration remaining() {
    HeldKey key = heldHere();
    return key == null ? Duration.ZERO : key.remaining();
  }

  /**
   * Returns a number that is larger for every later holder. Send it with what you write, and have
   * the resource refuse what carries a smaller one than it has seen. For threads that work for the
   * holder, hand them the {@link Hold} of {@link #runWhileHeld(HeldWork)}.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  public long fencingToken() {
    return ownKey().fencingToken();
  }

  /**
   * Lets this thread hold the lock for no longer than a time from now, however long its lease is
   * renewed: then the lock is lost, and others can have it. Call it again to extend that.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   * @throws LeaseLostException if the lock was lost
   */
  public void atMost(Duration most) {
    HeldKey key = ownKey();
    key.limit(
        most,
        () -> {
          boolean unused = key.release(false);
        });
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
   * Returns the key that stands for this thread holding the lock; with the token, a condition.
   * Empty if it does not have the lock.
   */
  public Optional<Bytes> key() {
    return Optional.ofNullable(heldHere()).map(HeldKey::key);
  }

  /** Returns what this thread has taken; null if another has it, or none. */
  private @Nullable HeldKey heldHere() {
    return local.isHeldByCurrentThread() ? held : null;
  }

  /**
   * Takes the lock, runs some work, and gives the lock back. The thread is interrupted as soon as
   * the lease is at risk, a third of its TTL before it is lost; the work should end then.
   *
   * @throws LeaseLostException if the lock was lost or at risk before the work was done. How far
   *     the work came only the work itself knows, whatever it returned or threw
   */
  public <T> T runWhileHeld(Callable<T> work) throws Exception {
    return runWhileHeld(hold -> work.call());
  }

  /**
   * Takes the lock, runs some work, and gives the lock back, as above. The work is handed the lock
   * as a {@link Hold}, which it may pass on to other threads.
   */
  public <T> T runWhileHeld(HeldWork<T> work) throws Exception {
    lockInterruptibly();
    try {
      HeldKey key = held;
      if (key == null) {
        throw lost(null);
      }
      return Hold.of(key, key::release).runWhileHeld(work);
    } finally {
      // A loss that matters to the work was thrown.
      boolean unused = release();
    }
  }
}
