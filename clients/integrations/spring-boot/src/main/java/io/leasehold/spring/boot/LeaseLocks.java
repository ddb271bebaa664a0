package io.leasehold.spring.boot;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.HeldCall;
import io.leasehold.client.HeldWork;
import io.leasehold.client.Hold;
import io.leasehold.client.HoldsCall;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LockCalls;
import io.leasehold.client.LockOptions;
import io.leasehold.client.NotAcquiredException;
import io.leasehold.client.ReentrantLocks;
import io.leasehold.client.Session;
import io.leasehold.client.UnavailableException;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs work under the locks that {@link Locked} methods use. The thread is interrupted when a lock
 * is at risk, a third of the TTL before another client can acquire it.
 *
 * <p>All locks share one lease, which is renewed until this is closed. If that lease is lost, they
 * are all lost. They are reentrant per thread. Each call is observed as {@code lease.lock}.
 * Thread-safe.
 */
public final class LeaseLocks implements LockCalls, AutoCloseable {
  /** Records for each run whether its lock was acquired. */
  private static final String TAKEN = "lease.lock.taken";

  private final Session session;
  private final ReentrantLocks locks;
  private final ObservationRegistry observations;

  /**
   * Creates an instance without waiting for the cluster.
   *
   * @param prefix the prefix of lock names in the cluster
   * @param ttl how long a lock outlives this process
   */
  public LeaseLocks(
      LeaseClient client, String prefix, Duration ttl, ObservationRegistry observations) {
    this.session = client.startSession(ttl);
    this.locks = new ReentrantLocks(session, prefix);
    this.observations = observations;
  }

  @Override
  @CanIgnoreReturnValue
  public <T, E extends Exception> T callWithLock(
      String name, LockOptions options, HeldCall<T, E> work) throws E, InterruptedException {
    return callWithLocks(List.of(name), options, holds -> work.call(holds.get(name)));
  }

  @Override
  @CanIgnoreReturnValue
  @SuppressWarnings("try") // The scope only has to end.
  public <T, E extends Exception> T callWithLocks(
      Collection<String> names, LockOptions options, HoldsCall<T, E> work)
      throws E, InterruptedException {
    String label = String.join(", ", names);
    Observation observation =
        Observation.createNotStarted("lease.lock", observations)
            .contextualName("lock " + label)
            .lowCardinalityKeyValue(TAKEN, "false")
            .highCardinalityKeyValue("lease.lock.name", label)
            .start();
    AtomicBoolean isTaken = new AtomicBoolean();
    try (Observation.Scope scope = observation.openScope()) {
      return locks.callWithLocks(
          names,
          options,
          holds -> {
            isTaken.set(true);
            observation.lowCardinalityKeyValue(TAKEN, "true");
            return work.call(holds);
          });
    } catch (Throwable e) {
      if (isTaken.get() || !(e instanceof NotAcquiredException)) {
        observation.error(e);
      }
      throw e;
    } finally {
      observation.stop();
    }
  }

  /** Runs work like {@link #callWithLock(String, HeldCall)}, but declares any exception. */
  public <T> T run(String name, HeldWork<T> work) throws Exception {
    return callWithLock(name, work::run);
  }

  /**
   * Runs work under a lock, unless the lock stays busy for a time.
   *
   * @param wait zero to run only if the lock is free now
   * @return whether the lock was acquired and the work is done
   * @throws UnavailableException if the cluster does not answer
   * @throws LeaseLostException if the lock was lost or at risk before the work was done
   */
  public boolean tryRun(String name, Duration wait, HeldWork<?> work) throws Exception {
    LockOptions options = LockOptions.defaults().maxWait(wait.isNegative() ? Duration.ZERO : wait);
    return tryWithLocks(List.of(name), options, holds -> work.run(holds.get(name)));
  }

  /** Returns false if one of the locks was busy, but not if a lock inside the work was. */
  boolean tryWithLocks(List<String> names, LockOptions options, HoldsCall<?, Exception> work)
      throws Exception {
    AtomicBoolean hasBegun = new AtomicBoolean();
    try {
      callWithLocks(
          names,
          options,
          holds -> {
            hasBegun.set(true);
            return work.call(holds);
          });
    } catch (NotAcquiredException e) {
      if (hasBegun.get()) {
        throw e;
      }
    }
    return hasBegun.get();
  }

  boolean isHeldHere(String name) {
    return locks.currentHold(name).isPresent();
  }

  /**
   * Returns this thread's hold on the named lock, for example inside a {@link Locked} method.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  public Hold hold(String name) {
    return locks
        .currentHold(name)
        .orElseThrow(
            () -> new IllegalMonitorStateException("this thread does not have the lock " + name));
  }

  /**
   * Returns the name of the run that this thread does under a lock. For a {@link Locked#once}
   * method, it is the fire time and the job, such as {@code 2027-01-01T03:00Z payout}.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   * @throws IllegalStateException if no run is in progress
   */
  public String runName(String name) {
    return hold(name)
        .runName()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "no run is in progress under the lock " + name + "; set once = true"));
  }

  /**
   * Returns the fencing token of a lock under which this thread works: a number that is larger for
   * every later holder.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  public long fencingToken(String name) {
    return hold(name).fencingToken();
  }

  /**
   * Interrupts running work, and releases each lock when its work has ended. Renewals go on for up
   * to 60 seconds.
   */
  @Override
  public void close() {
    session.close();
  }
}
