package io.leasehold.core.lease;

import io.leasehold.core.command.ClientIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a client that renews leases through this member, so that diagnostics can report who
 * renewed a lease last. Not replicated. Any thread.
 *
 * <p>One for each stream of renewals: what is known of the client's connection is added by a
 * subclass.
 */
public class Renewer {
  /** The resolution of {@link #moment}, which wraps around after 497 days. */
  private static final long MOMENT_NANOS = 10_000_000;

  private final ClientIdentity client;

  /** Cached from the most recently renewed leases; a client usually has one description for all. */
  private volatile @Nullable Contact latest;

  public Renewer(ClientIdentity client) {
    this.client = client;
  }

  /** Converts a reading of the lease clock to the timestamp that a lease stores for a renewal. */
  public static int moment(long nowNanos) {
    return (int) (nowNanos / MOMENT_NANOS);
  }

  /** Returns how long ago a moment was. */
  public static long millisSince(int moment, long nowNanos) {
    return Integer.toUnsignedLong(moment(nowNanos) - moment) * (MOMENT_NANOS / 1_000_000);
  }

  public final ClientIdentity client() {
    return client;
  }

  /** Returns this client together with the holder of a lease. */
  final Contact contactOf(Holder holder) {
    Contact known = latest;
    if (known == null || !known.holder().equals(holder)) {
      known = new Contact(holder, this);
      latest = known;
    }
    return known;
  }
}
