package io.leasehold.raft.time;

import io.leasehold.core.time.RandomSource;
import java.security.SecureRandom;

/** Generates cryptographically secure random numbers. No other class generates them. Any thread. */
public final class SecureRandomSource implements RandomSource {
  private final SecureRandom random = new SecureRandom();

  @Override
  public long nextLong() {
    return random.nextLong();
  }
}
