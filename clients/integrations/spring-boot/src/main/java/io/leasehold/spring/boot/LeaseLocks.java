package io.leasehold.spring.boot;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.DistributedLock;
import io.leasehold.client.HeldWork;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.Session;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.Optional;

/**
 * Runs work under distributed locks. The thread is interrupted when its lock is at risk, a third of
 * the TTL before another client can acquire it.
 *
 * <p>All locks are attached to one lease, which is renewed until this is closed. They are reentrant
 * per thread. Each run is observed as {@code lease.lock}. Thread-safe.
 */
public final class LeaseLocks implements AutoCloseable {
  private static final Duration ENDLESS = Duration.ofDays(36_500);

  /** Records for each run whether its lock was acquired. */
  private static final String TAKEN = "lease.lock.taken";

  private final Session session;
  private final String prefix;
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
    this.prefix = prefix;
    this.observations = observations;
  }

  /**
   * Runs work under a lock, waiting indefinitely to acquire it.
   *
   * @throws LeaseLostException if the lock was lost or at risk before the work was done
   */
  public <T> T run(String name, HeldWork<T> work) throws Exception {
    Observation observation = observation(name);
    return observation.observeChecked(
        () -> {
          DistributedLock lock = session.lock(prefix + name);
          while (!isTaken(lock, ENDLESS, observation)) {
            // A lifetime is over.
          }
          return runAndRelease(lock, work);
        });
  }

  /**
   * Runs work under a lock, if it is acquired within a timeout.
   *
   * @param wait the timeout; zero to run only if the lock is free now
   * @return whether the lock was acquired and the work is done
   * @throws LeaseLostException if the lock was lost or at risk before the work was done
   */
  public boolean tryRun(String name, Duration wait, HeldWork<?> work) throws Exception {
    Observation observation = observation(name);
    return observation.observeChecked(
        () -> {
          DistributedLock lock = session.lock(prefix + name);
          boolean isTaken = isTaken(lock, wait, observation);
          if (isTaken) {
            runAndRelease(lock, work);
          }
          return isTaken;
        });
  }

  /** As {@link #tryRun}, and without a timeout as {@link #run}. */
  @CanIgnoreReturnValue
  boolean runWithin(String name, Optional<Duration> wait, HeldWork<?> work) throws Exception {
    return tryRun(name, wait.orElse(ENDLESS), work);
  }

  private Observation observation(String name) {
    return Observation.createNotStarted("lease.lock", observations)
        .contextualName("lock " + name)
        .lowCardinalityKeyValue(TAKEN, "false")
        .highCardinalityKeyValue("lease.lock.name", name);
  }

  private static boolean isTaken(DistributedLock lock, Duration wait, Observation observation)
      throws InterruptedException {
    boolean isTaken = lock.tryLockThroughOutages(wait);
    observation.lowCardinalityKeyValue(TAKEN, Boolean.toString(isTaken));
    return isTaken;
  }

  @CanIgnoreReturnValue
  private static <T> T runAndRelease(DistributedLock lock, HeldWork<T> work) throws Exception {
    try {
      return lock.runWhileHeld(work);
    } finally {
      // If losing the lock affected the work, an exception was already thrown.
      lock.release();
    }
  }

  boolean isHeldHere(String name) {
    return session.lock(prefix + name).currentHold().isPresent();
  }

  /**
   * Returns this thread's hold on the named lock, for example inside a {@link Locked} method.
   *
   * @throws IllegalMonitorStateException if this thread does not have the lock
   */
  public Hold hold(String name) {
    return session
        .lock(prefix + name)
        .currentHold()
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
    return session.lock(prefix + name).fencingToken();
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
