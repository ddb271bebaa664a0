package io.leasehold.core.key;

/**
 * Holds the outcome of evaluating a key transaction: its {@link BranchResult}, or the reason why it
 * was rejected.
 */
public sealed interface TxnOutcome {

  /** The transaction ran. */
  record Ran(BranchResult result) implements TxnOutcome {}

  /** The transaction was rejected; nothing of it took effect. */
  record Refused(KeyRefusal why) implements TxnOutcome {}
}
