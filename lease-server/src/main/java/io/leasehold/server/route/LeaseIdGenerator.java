package io.leasehold.server.route;

import io.leasehold.core.time.RandomSource;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Generates positive lease IDs that ascend, so that RocksDB inserts each lease next to the last
 * one.
 *
 * <p>The upper 31 bits count up from a random start and wrap around. The lower 32 are random, so
 * two members collide as rarely as with random IDs. Any thread.
 */
final class LeaseIdGenerator {
  private final RandomSource random;
  private final AtomicInteger counter;

  LeaseIdGenerator(RandomSource random) {
    this.random = random;
    this.counter = new AtomicInteger((int) random.nextLong());
  }

  long next() {
    long upper = counter.getAndIncrement() & Integer.MAX_VALUE;
    long leaseId = (upper << Integer.SIZE) | (random.nextLong() & 0xffff_ffffL);
    return leaseId == 0 ? next() : leaseId;
  }
}
