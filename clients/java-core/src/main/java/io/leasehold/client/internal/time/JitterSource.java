package io.leasehold.client.internal.time;

/** Supplies random numbers for jitter. Any thread. */
@FunctionalInterface
public interface JitterSource {
  /** Returns a number from 0, inclusive, to 1, exclusive. */
  double nextShare();
}
