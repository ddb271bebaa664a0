package io.leasehold.core.time;

/**
 * Supplies random numbers, so that tests and simulations can substitute deterministic ones. Any
 * thread may draw.
 */
@FunctionalInterface
public interface RandomSource {
  /** Returns the next number; all 64 bits are random. */
  long nextLong();
}
