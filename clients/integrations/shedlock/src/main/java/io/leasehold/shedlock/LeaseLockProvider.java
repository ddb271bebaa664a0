package io.leasehold.shedlock;

import io.leasehold.client.CallInterruptedException;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseClock;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.LockOptions;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * Provides ShedLock's locks, each on a lease of its own that is renewed while the job runs.
 *
 * <p>When a process dies, its lock is free after the TTL, however long {@code lockAtMostFor} is.
 * When the lock is at risk because the cluster does not answer, the job's thread is interrupted.
 * {@link #requireHeld} gives a job its fencing token.
 *
 * <p>Thread-safe. Closing the client ends the locks of jobs that still run.
 */
public final class LeaseLockProvider implements ExtensibleLockProvider {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration TTL_MIN = Duration.ofSeconds(1);

  /** ShedLock's locks are independent of the caller's transaction. */
  private static final LockOptions IF_FREE =
      LockOptions.defaults().maxWait(Duration.ZERO).guardsDatabase(false);

  private final LeaseClient client;
  private final String prefix;
  private final Duration ttl;
  private final boolean isOverdueJobInterrupted;

  /** The jobs of this process, by the names of their locks. */
  private final Map<String, HeldJob> jobs = new ConcurrentHashMap<>();

  /** Provides locks with default settings. */
  public LeaseLockProvider(LeaseClient client) {
    this(builder(client));
  }

  private LeaseLockProvider(Builder builder) {
    client = builder.client;
    prefix = builder.prefix;
    ttl = builder.ttl;
    isOverdueJobInterrupted = builder.isOverdueJobInterrupted;
  }

  /** Returns a builder for a provider with custom settings. */
  public static Builder builder(LeaseClient client) {
    return new Builder(client);
  }

  /**
   * Takes a lock if it is free now. An interrupted thread gets none.
   *
   * @throws LeaseholdException if the cluster is unavailable
   */
  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    String key = prefix + configuration.getName();
    long askedNanos = LeaseClock.nanoTime();
    try {
      // When many processes start a job at once, those that find the lock held write nothing.
      if (client.holder(key).isPresent()) {
        return Optional.empty();
      }
      Optional<Hold> hold = client.tryHold(key, IF_FREE.ttl(ttl(configuration)));
      return hold.isEmpty() ? Optional.empty() : begin(hold.get(), configuration, askedNanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (CallInterruptedException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the TTL of a lock's lease, which the cluster rounds up to seconds. It is at least
   * {@code lockAtLeastFor}, so that the lock is held for that long even if the process dies.
   */
  private Duration ttl(LockConfiguration configuration) {
    Duration atMost = configuration.getLockAtMostFor().truncatedTo(ChronoUnit.SECONDS);
    Duration usual = Collections.min(List.of(ttl, atMost));
    return Collections.max(List.of(TTL_MIN, usual, configuration.getLockAtLeastFor()));
  }

  private Optional<SimpleLock> begin(Hold hold, LockConfiguration configuration, long askedNanos) {
    String name = configuration.getName();
    HeldJob job =
        new HeldJob(client, name, hold, isOverdueJobInterrupted, ended -> jobs.remove(name, ended));
    // A name has only one holder, so any previous job has lost its lock.
    jobs.put(name, job);
    if (!job.begin(configuration, askedNanos)) {
      job.end();
      return Optional.empty();
    }
    return Optional.of(new JobLock(configuration, job));
  }

  /**
   * Returns the fencing token of the lock under which a job of this process runs. Call it before
   * each step that must not be done twice, and send the token with the step.
   *
   * @param name the lock's name, as ShedLock knows it
   * @throws LeaseLostException if the lock is lost or at risk
   * @throws IllegalStateException if this process has not taken the lock
   */
  public long requireHeld(String name) {
    HeldJob job = jobs.get(name);
    if (job == null) {
      throw new IllegalStateException("no job of this process has the lock " + name);
    }
    return job.requireHeld();
  }

  /** Collects the settings of a provider. Not thread-safe. */
  public static final class Builder {
    private final LeaseClient client;
    private String prefix = "shedlock/";
    private Duration ttl = TTL;
    private boolean isOverdueJobInterrupted;

    private Builder(LeaseClient client) {
      this.client = client;
    }

    /** Sets the prefix of lock names in the cluster; {@code shedlock/} by default. */
    public Builder prefix(String text) {
      prefix = text;
      return this;
    }

    /**
     * Sets how long a lock outlives its process; 10 s by default. A shorter {@code lockAtMostFor}
     * or a longer {@code lockAtLeastFor} takes precedence.
     */
    public Builder ttl(Duration time) {
      if (time.compareTo(TTL_MIN) < 0) {
        throw new IllegalArgumentException("ttl must be at least " + TTL_MIN + ": " + time);
      }
      ttl = time;
      return this;
    }

    /**
     * Interrupts a job that is still running after {@code lockAtMostFor}. By default, the job
     * continues without its lock, as with ShedLock's other providers.
     */
    public Builder interruptOverdueJobs() {
      isOverdueJobInterrupted = true;
      return this;
    }

    /** Returns the provider. */
    public LeaseLockProvider build() {
      return new LeaseLockProvider(this);
    }
  }
}
