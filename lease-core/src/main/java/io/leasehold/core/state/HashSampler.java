package io.leasehold.core.state;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Samples the state hash at log indexes that all members choose alike, so that members can compare
 * hashes without pausing or writing an entry.
 *
 * <p>Slot k holds the latest index that ends in exactly k zero bits. Idle members therefore share
 * their last entry. A member that lags by d entries shares an index among its last 8 d entries, if
 * both members have applied those since their last start or snapshot load.
 *
 * <p>The apply thread records, without allocating; any thread reads.
 */
public final class HashSampler {
  private final LeaseStateMachine machine;

  /** 0 marks an empty slot. */
  private final long[] indexes = new long[Long.SIZE];

  private final long[] hashes = new long[Long.SIZE];
  private long incarnation;

  /**
   * @param index the last entry that the loaded state machine has applied
   */
  public HashSampler(LeaseStateMachine machine, long index) {
    this.machine = machine;
    applied(index);
  }

  /** Records the hash after an entry. */
  public synchronized void applied(long index) {
    // Each member writes its own restore marker, so states may differ until the restore completes.
    if (index > 0 && machine.incarnation().isBound() && machine.restoration() == null) {
      int slot = Long.numberOfTrailingZeros(index);
      indexes[slot] = index;
      hashes[slot] = machine.stateHash();
      incarnation = machine.incarnation().id();
    }
  }

  /** Discards the samples of a state that a snapshot has replaced, and records the new hash. */
  public synchronized void reloaded(long index) {
    Arrays.fill(indexes, 0);
    applied(index);
  }

  public synchronized HashSamples samples() {
    Map<Long, Long> byIndex = new HashMap<>();
    for (int slot = 0; slot < indexes.length; slot++) {
      if (indexes[slot] != 0) {
        byIndex.put(indexes[slot], hashes[slot]);
      }
    }
    return new HashSamples(incarnation, byIndex);
  }
}
