package io.leasehold.client;

import io.leasehold.client.internal.keepalive.DeadlineRule;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Holds the options of {@link LeaseClient#lead}. Immutable: each method returns a changed copy. */
public final class LeadOptions {
  final Duration ttl;
  final @Nullable String value;
  final Priority priority;

  private LeadOptions(Duration ttl, @Nullable String value, Priority priority) {
    this.ttl = ttl;
    this.value = value;
    this.priority = priority;
  }

  /** Returns a TTL of 10 seconds, the client's name as the value, and no priority. */
  public static LeadOptions defaults() {
    return new LeadOptions(LockOptions.DEFAULT_TTL, null, Priority.NONE);
  }

  /**
   * Sets the longest time until another candidate leads if this process dies. It is rounded up to
   * seconds, and raised to the cluster's minimum.
   */
  public LeadOptions ttl(Duration time) {
    DeadlineRule.requireTtl(time);
    return new LeadOptions(time, value, priority);
  }

  /** Sets what observers see while this candidate leads, such as its address. */
  public LeadOptions value(String text) {
    return new LeadOptions(ttl, text, priority);
  }

  /** Sets a priority, so that a leader of lower priority hands over to this candidate. */
  public LeadOptions priority(Priority rank) {
    return new LeadOptions(ttl, value, rank);
  }
}
