package io.leasehold.client;

import io.leasehold.client.internal.keepalive.DeadlineRule;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds the options of {@link LeaseClient#lead}. Immutable: each method returns a changed copy. */
public final class LeadOptions {
  private static final Duration SHUTDOWN_WAIT = Duration.ofSeconds(30);

  final Duration ttl;
  final @Nullable String value;
  final Priority priority;
  private final @Nullable Duration shutdownWait;

  private LeadOptions(
      Duration ttl, @Nullable String value, Priority priority, @Nullable Duration shutdownWait) {
    this.ttl = ttl;
    this.value = value;
    this.priority = priority;
    this.shutdownWait = shutdownWait;
  }

  /** Returns a TTL of 10 seconds, the client's name as the value, and no priority. */
  public static LeadOptions defaults() {
    return new LeadOptions(LockOptions.DEFAULT_TTL, null, Priority.NONE, null);
  }

  /**
   * Sets the longest time until another candidate leads if this process dies. It is rounded up to
   * seconds, and raised to the cluster's minimum.
   */
  public LeadOptions ttl(Duration time) {
    DeadlineRule.requireTtl(time);
    return new LeadOptions(time, value, priority, shutdownWait);
  }

  /** Sets what observers see while this candidate leads, such as its address. */
  public LeadOptions value(String text) {
    return new LeadOptions(ttl, text, priority, shutdownWait);
  }

  /** Sets a priority, so that a leader of lower priority hands over to this candidate. */
  public LeadOptions priority(Priority rank) {
    return new LeadOptions(ttl, value, rank, shutdownWait);
  }

  /**
   * Sets how long {@link Leadership#close} waits for the work while the JVM shuts down. The default
   * is 30 seconds or the TTL, whichever is longer.
   */
  public LeadOptions shutdownWait(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("shutdownWait must not be negative: " + time);
    }
    return new LeadOptions(ttl, value, priority, time);
  }

  Duration shutdownWaitOrDefault() {
    return shutdownWait == null ? Collections.max(List.of(SHUTDOWN_WAIT, ttl)) : shutdownWait;
  }
}
