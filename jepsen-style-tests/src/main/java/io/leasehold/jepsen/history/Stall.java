package io.leasehold.jepsen.history;

/**
 * Records an interval in which the harness itself was stalled, as its stall detector measured it.
 */
public record Stall(long fromNanos, long toNanos) implements Entry {
  public Stall {
    if (toNanos < fromNanos) {
      throw new IllegalArgumentException("a stall ended before it began");
    }
  }
}
