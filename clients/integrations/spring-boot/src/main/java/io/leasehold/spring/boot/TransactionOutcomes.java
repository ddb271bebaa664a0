package io.leasehold.spring.boot;

/** Records how the transactions of one call have ended, in any manager. The call's thread. */
final class TransactionOutcomes {
  private boolean mayHaveCommitted;
  private boolean hasRolledBack;

  /** Counts from before the commit, since a commit that reports a failure may have succeeded. */
  void commitBegins() {
    mayHaveCommitted = true;
  }

  void rolledBack() {
    hasRolledBack = true;
  }

  boolean mayHaveCommitted() {
    return mayHaveCommitted;
  }

  boolean hasRolledBack() {
    return hasRolledBack;
  }
}
