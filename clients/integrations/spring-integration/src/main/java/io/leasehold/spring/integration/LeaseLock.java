package io.leasehold.spring.integration;

import io.leasehold.client.DistributedLock;
import io.leasehold.client.LeaseClock;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LossReason;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.util.CheckedCallable;

/**
 * Implements a lock of a {@link LeaseLockRegistry}: fair, reentrant per thread, and held until it
 * is unlocked or the registry's lease is lost.
 *
 * <p>Waits through cluster outages, up to the caller's timeout. Has the methods of Spring
 * Integration 7's {@code DistributedLock}.
 */
public final class LeaseLock implements Lock {
  private static final Duration ENDLESS = Duration.ofDays(36_500);

  private final String name;
  private final DistributedLock lock;
  private final BooleanSupplier isRenewed;
  private volatile long takenNanos = LeaseClock.nanoTime();
  private volatile @Nullable TimeToLive timeToLive;

  /** How long the holder with a given fencing token may hold the lock. */
  private record TimeToLive(long fencingToken, Duration ttl) {}

  /** {@code isRenewed} says whether a TTL is renewed for as long as the lock is held. */
  LeaseLock(String name, DistributedLock lock, BooleanSupplier isRenewed) {
    this.isRenewed = isRenewed;
    this.name = name;
    this.lock = lock;
  }

  /** Returns whether any thread holds the lock. */
  boolean isHeld() {
    return lock.isHeldInSession();
  }

  long unusedMillis() {
    return TimeUnit.NANOSECONDS.toMillis(LeaseClock.nanoTime() - takenNanos);
  }

  /**
   * Acquires the lock, waiting indefinitely; an interrupt does not end the wait.
   *
   * @throws LeaseLostException if this thread has the lock already, and has lost it, or the
   *     registry is closed
   */
  @Override
  public void lock() {
    boolean wasInterrupted = false;
    try {
      while (true) {
        try {
          lockInterruptibly();
          return;
        } catch (InterruptedException e) {
          wasInterrupted = true;
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Acquires the lock like {@link #lock()}, and holds it for at most the given time. The limit does
   * not apply after {@link LeaseLockRegistry#setRenewalTaskScheduler}.
   */
  @SuppressWarnings("LockNotBeforeTry") // the next line releases it if it fails
  public void lock(Duration ttl) {
    lock();
    boundOrUnlock(ttl);
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    while (!tryLock(ENDLESS)) {
      // A lifetime is over.
    }
  }

  /** Acquires the lock if it is free now. Waits for the cluster's response. */
  @Override
  public boolean tryLock() {
    // As for any Lock, an earlier interrupt is no reason to fail.
    boolean wasInterrupted = Thread.interrupted();
    try {
      return tryLock(Duration.ZERO);
    } catch (InterruptedException e) {
      wasInterrupted = true;
      return false;
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Tries to acquire the lock within a timeout.
   *
   * @throws LeaseLostException if this thread has the lock already, and has lost it, or the
   *     registry is closed
   */
  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return tryLock(Duration.ofNanos(unit.toNanos(time)));
  }

  /** Tries to acquire the lock within a timeout, and holds it for at most the given TTL. */
  public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
    boolean isTaken = tryLock(waitTime);
    if (isTaken) {
      boundOrUnlock(ttl);
    }
    return isTaken;
  }

  boolean tryLock(Duration wait) throws InterruptedException {
    boolean isTaken = lock.tryLockThroughOutages(wait);
    if (isTaken) {
      takenNanos = LeaseClock.nanoTime();
    }
    return isTaken;
  }

  private void boundOrUnlock(Duration ttl) {
    boolean isBounded = false;
    try {
      renew(ttl);
      isBounded = true;
    } finally {
      if (!isBounded) {
        lock.release();
      }
    }
  }

  /** Sets the TTL of this thread's lock, counted from now. */
  void renew(Duration ttl) {
    if (isRenewed.getAsBoolean()) {
      renew();
      return;
    }
    long token = lock.fencingToken();
    lock.atMost(ttl);
    timeToLive = new TimeToLive(token, ttl);
  }

  /** Renews the TTL of this thread's lock, if it has one. */
  void renew() {
    long token = lock.fencingToken();
    TimeToLive known = timeToLive;
    if (known != null && known.fencingToken() == token) {
      lock.atMost(known.ttl());
    } else if (!lock.isHeld()) {
      throw lost();
    }
  }

  private LeaseLostException lost() {
    return new LeaseLostException("the lock " + name + " is lost", LossReason.EXPIRED);
  }

  /**
   * Releases the lock.
   *
   * @throws ConcurrentModificationException if the lock was lost before, so that another client may
   *     have held it while this thread still worked
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  @Override
  public void unlock() {
    if (!lock.release()) {
      throw new ConcurrentModificationException(
          "the lock "
              + name
              + " was lost before it was unlocked: another may have changed what it protects");
    }
  }

  /**
   * Returns the fencing token, a number that is larger for every later holder. Send it with each
   * write, so that the resource can reject tokens smaller than the largest it has seen.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  public long fencingToken() {
    return lock.fencingToken();
  }

  /** Runs work under the lock that this thread holds, then releases the lock. */
  <T, E extends Throwable> T runAndUnlock(CheckedCallable<T, E> work)
      throws E, InterruptedException {
    try {
      return lock.runWhileHeld(hold -> call(work));
    } catch (Exception e) {
      throw Rethrown.<E>as(e);
    } finally {
      // If losing the lock affected the work, an exception was already thrown.
      lock.release();
    }
  }

  private static <T> T call(CheckedCallable<T, ?> work) throws Exception {
    try {
      return work.call();
    } catch (Throwable e) {
      throw Rethrown.<Exception>as(e);
    }
  }

  /** Always throws {@link UnsupportedOperationException}: distributed locks have no conditions. */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a distributed lock has no conditions");
  }
}
