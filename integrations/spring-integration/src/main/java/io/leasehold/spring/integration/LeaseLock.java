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
import org.jspecify.annotations.Nullable;
import org.springframework.integration.util.CheckedCallable;

/**
 * A lock of a {@link LeaseLockRegistry}: fair, reentrant for each thread, and held until it is
 * unlocked or the registry's lease is lost.
 *
 * <p>Waits through outages of the cluster for as long as the caller is ready to. Has the methods of
 * Spring Integration 7's {@code DistributedLock}.
 */
public final class LeaseLock implements Lock {
  private static final Duration ENDLESS = Duration.ofDays(36_500);

  private final String name;
  private final DistributedLock lock;
  private volatile long takenNanos = LeaseClock.nanoTime();
  private volatile @Nullable TimeToLive timeToLive;

  /** For how long the holder with a token may have the lock. */
  private record TimeToLive(long fencingToken, Duration ttl) {}

  LeaseLock(String name, DistributedLock lock) {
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
   * Takes the lock, however long that takes; an interrupt does not end the wait.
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

  /** Takes the lock as above, for a time at most: then others can have it. */
  @SuppressWarnings("LockNotBeforeTry") // the next line gives it back if it fails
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

  /** Takes the lock if it is free now. Asks the cluster, and waits for its answer. */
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
   * Takes the lock if it can be had within a time.
   *
   * @throws LeaseLostException if this thread has the lock already, and has lost it, or the
   *     registry is closed
   */
  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return tryLock(Duration.ofNanos(unit.toNanos(time)));
  }

  /** Takes the lock if it can be had within a time, and for another time at most. */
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
        boolean unused = lock.release();
      }
    }
  }

  /** Lets this thread have the lock for a time from now on. */
  void renew(Duration ttl) {
    long token = lock.fencingToken();
    lock.atMost(ttl);
    timeToLive = new TimeToLive(token, ttl);
  }

  /** Extends the time for which this thread may have the lock, if there is such. */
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
   * Gives the lock back.
   *
   * @throws ConcurrentModificationException if the lock was lost before, so that another may have
   *     had it while this thread still worked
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
   * Returns a number that is larger for every later holder: a resource can refuse writes that carry
   * a smaller one than it has seen.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  public long fencingToken() {
    return lock.fencingToken();
  }

  /** Runs work under the lock that this thread has, and gives the lock back. */
  <T, E extends Throwable> T runAndUnlock(CheckedCallable<T, E> work)
      throws E, InterruptedException {
    try {
      return lock.runWhileHeld(() -> call(work));
    } catch (Exception e) {
      throw Rethrown.<E>as(e);
    } finally {
      // A loss that matters to the work was thrown.
      boolean unused = lock.release();
    }
  }

  private static <T> T call(CheckedCallable<T, ?> work) throws Exception {
    try {
      return work.call();
    } catch (Throwable e) {
      throw Rethrown.<Exception>as(e);
    }
  }

  /** Not supported: a condition would have to be waited for in the whole cluster. */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a distributed lock has no conditions");
  }
}
