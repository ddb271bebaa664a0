package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.trace.Entry.FencedWrite;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Simulates an external store that rejects fencing tokens smaller than one it has seen.
 * Thread-safe.
 */
final class FencedStore {
  private final LongSupplier nanos;
  private final Map<String, Long> greatest = new HashMap<>();
  private long sequence;

  FencedStore(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Attempts a write and returns its outcome. */
  synchronized FencedWrite offer(String resource, long token) {
    boolean isAccepted = token >= greatest.getOrDefault(resource, 0L);
    if (isAccepted) {
      greatest.put(resource, token);
    }
    return new FencedWrite(resource, ++sequence, token, isAccepted, nanos.getAsLong());
  }
}
