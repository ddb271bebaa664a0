package io.leasehold.core.key;

/**
 * Holds the outcome of evaluating a key transaction: its {@link TxnResult}, or the reason why it
 * was rejected.
 */
public sealed interface TxnAnswer {

  /** The transaction ran. */
  record Ran(TxnResult result) implements TxnAnswer {}

  /** The transaction was rejected; nothing of it took effect. */
  record Refused(KeyRefusal why) implements TxnAnswer {}
}
