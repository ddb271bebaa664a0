package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldKind;

/** Counts the leased keys of one name, in any order. One thread. */
final class NameTally {
  /** Names that one query counts. Further ones are ignored, so that memory is bounded. */
  static final int NAMES_MAX = 100_000;

  private int keys;
  private boolean hasExclusive;

  void add(KeyRole role, LeasedKey leased) {
    keys++;
    hasExclusive |= role.kind() != HoldKind.ELECTION && QueueOrder.isExclusive(role.kind(), leased);
  }

  int keys() {
    return keys;
  }

  /**
   * Returns how many clients compete with the first for a lock. Standby candidates of an election
   * do not count.
   */
  int contenders() {
    return hasExclusive ? keys - 1 : 0;
  }
}
