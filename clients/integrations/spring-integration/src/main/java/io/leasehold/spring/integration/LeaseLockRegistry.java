package io.leasehold.spring.integration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.Session;
import java.io.Serial;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.integration.util.CheckedCallable;
import org.springframework.integration.util.CheckedRunnable;
import org.springframework.scheduling.TaskScheduler;

/**
 * Provides Spring Integration's locks on one lease, which is renewed until this is closed.
 *
 * <p>A lock needs no renewal by its holder. One that was taken with a time to live expires after
 * that time, unless {@link #renewLock} extends it. Work that the {@code executeLocked} methods run
 * is interrupted when its lock is at risk.
 *
 * <p>Supports Spring Integration 6.5 and 7. Thread-safe.
 */
public final class LeaseLockRegistry
    implements ExpirableLockRegistry, RenewableLockRegistry, AutoCloseable {
  private static final String PREFIX = "locks/";
  private static final Duration TTL = Duration.ofSeconds(10);

  private final Session session;
  private final String prefix;
  private volatile boolean isRenewed;

  /** The locks by key, least recently used first. */
  @GuardedBy("itself")
  private final Map<String, LeaseLock> locks = new RecentLocks();

  /**
   * Keeps the most recently used locks and all held ones. An evicted lock remains exclusive,
   * because the session tracks which locks are held.
   */
  private static final class RecentLocks extends LinkedHashMap<String, LeaseLock> {
    @Serial private static final long serialVersionUID = 1;

    private static final int CAPACITY = 10_000;

    RecentLocks() {
      super(16, 0.75f, true);
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<String, LeaseLock> eldest) {
      return size() > CAPACITY && !eldest.getValue().isHeld();
    }
  }

  /** Provides locks whose names in the cluster begin with {@code locks/}, on a lease of 10 s. */
  public LeaseLockRegistry(LeaseClient client) {
    this(client, PREFIX, TTL);
  }

  /**
   * Provides locks. Does not wait for the cluster.
   *
   * @param prefix the prefix of lock names in the cluster
   * @param ttl for how long the locks outlive this process
   */
  public LeaseLockRegistry(LeaseClient client, String prefix, Duration ttl) {
    // Spring Integration takes its locks inside the transactions of its flows.
    this.session = client.startSession(ttl).guardsDatabase(false);
    this.prefix = prefix;
  }

  /**
   * Returns the lock for a key without acquiring it. Prefer the {@code executeLocked} methods,
   * which interrupt your work before the lock is lost.
   *
   * @param lockKey a string
   */
  @Override
  public LeaseLock obtain(Object lockKey) {
    if (!(lockKey instanceof String key)) {
      throw new IllegalArgumentException("the key of a lock is a text, not " + lockKey);
    }
    synchronized (locks) {
      return locks.computeIfAbsent(
          key, name -> new LeaseLock(prefix + name, session.lock(prefix + name), () -> isRenewed));
    }
  }

  /** Evicts locks that are not held and were not acquired for the given number of milliseconds. */
  @Override
  public void expireUnusedOlderThan(long age) {
    synchronized (locks) {
      locks.values().removeIf(lock -> !lock.isHeld() && lock.unusedMillis() >= age);
    }
  }

  /**
   * Restarts the time to live of a lock that this thread holds. A lock that was acquired without a
   * time to live needs no renewal.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   * @throws IllegalStateException if the lock was lost
   */
  @Override
  public void renewLock(Object lockKey) {
    LeaseLock lock = obtain(lockKey);
    renew(lockKey, lock::renew);
  }

  /**
   * Sets a TTL, counted from now, on a lock that this thread holds, however it was acquired.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   * @throws IllegalStateException if the lock was lost
   */
  // Declared by RenewableLockRegistry from Spring Integration 7 on.
  public void renewLock(Object lockKey, Duration ttl) {
    LeaseLock lock = obtain(lockKey);
    renew(lockKey, () -> lock.renew(ttl));
  }

  /**
   * Enables automatic renewal: a lock with a time to live then stays held until it is unlocked, as
   * in Spring Integration's own registries. The scheduler itself is not used, because the client
   * renews the lease.
   */
  @Override
  public void setRenewalTaskScheduler(TaskScheduler scheduler) {
    isRenewed = true;
  }

  private static void renew(Object lockKey, Runnable renewal) {
    try {
      renewal.run();
    } catch (LeaseLostException e) {
      throw new IllegalStateException("could not renew the lock of " + lockKey, e);
    }
  }

  @Override
  public <E extends Throwable> void executeLocked(Object lockKey, CheckedRunnable<E> runnable)
      throws E, InterruptedException {
    this.<Boolean, E>executeLocked(
        lockKey,
        () -> {
          runnable.run();
          return true;
        });
  }

  /**
   * Takes a lock and runs some work, which is interrupted when the lock is at risk.
   *
   * @throws LeaseLostException if the lock was lost or at risk before the work was done
   */
  @Override
  public <T, E extends Throwable> T executeLocked(Object lockKey, CheckedCallable<T, E> callable)
      throws E, InterruptedException {
    LeaseLock lock = obtain(lockKey);
    lock.lockInterruptibly();
    return lock.runAndUnlock(callable);
  }

  @Override
  public <E extends Throwable> void executeLocked(
      Object lockKey, Duration waitLockDuration, CheckedRunnable<E> runnable)
      throws E, InterruptedException, TimeoutException {
    this.<Boolean, E>executeLocked(
        lockKey,
        waitLockDuration,
        () -> {
          runnable.run();
          return true;
        });
  }

  /**
   * Acquires a lock within a timeout and runs work, which is interrupted when the lock is at risk.
   *
   * @throws TimeoutException if the lock is not acquired in time
   * @throws LeaseLostException if the lock was lost or at risk before the work was done
   */
  @Override
  public <T, E extends Throwable> T executeLocked(
      Object lockKey, Duration waitLockDuration, CheckedCallable<T, E> callable)
      throws E, InterruptedException, TimeoutException {
    LeaseLock lock = obtain(lockKey);
    if (!lock.tryLock(waitLockDuration)) {
      throw new TimeoutException(
          "the lock of " + lockKey + " could not be had within " + waitLockDuration);
    }
    return lock.runAndUnlock(callable);
  }

  /**
   * Releases all locks, and aborts all waits for a lock.
   *
   * <p>Work in {@code executeLocked} is interrupted first. Code between {@code lock()} and {@code
   * unlock()} keeps running without its lock, so stop such code before you close the registry.
   */
  @Override
  public void close() {
    session.close();
  }
}
