package io.leasehold.server.insight;

import io.leasehold.api.v1.HoldKind;

/** Counts the holds of one name, in any order. One thread. */
final class HoldTally {
  /** Names that one query counts. Further ones are ignored, so that memory is bounded. */
  static final int NAMES_MAX = 100_000;

  private int holds;
  private boolean hasExclusive;

  void add(KeyRole role, LeaseHold held) {
    holds++;
    hasExclusive |= role.kind() != HoldKind.ELECTION && QueueOrder.isExclusive(role.kind(), held);
  }

  int holds() {
    return holds;
  }

  /**
   * Returns how many clients compete with the first for a lock. Standby candidates of an election
   * do not count.
   */
  int contenders() {
    return hasExclusive ? holds - 1 : 0;
  }
}
