package io.leasehold.client.internal.time;

import java.security.SecureRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Draws positive lease IDs from the system's entropy. Two clients with one ID would share a lock's
 * key, so a generator that is seeded from the clock will not do. Any thread.
 */
public final class SecureLeaseIds implements LongSupplier {
  /** Created on first use, which spares other clients its start-up time. */
  private volatile @Nullable SecureRandom source;

  @Override
  public long getAsLong() {
    SecureRandom random = source;
    if (random == null) {
      random = new SecureRandom();
      source = random;
    }
    return Math.max(1, random.nextLong() >>> 1);
  }
}
