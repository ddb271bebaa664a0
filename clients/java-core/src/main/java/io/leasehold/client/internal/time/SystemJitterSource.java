package io.leasehold.client.internal.time;

import java.util.concurrent.ThreadLocalRandom;

/** Generates non-cryptographic random numbers for spreading load; no other class does. */
public final class SystemJitterSource implements JitterSource {
  @Override
  public double nextShare() {
    return ThreadLocalRandom.current().nextDouble();
  }
}
