package io.leasehold.client;

import java.util.List;

/**
 * Describes a transaction: conditions on keys, operations for when all hold, and operations for
 * when one fails. It applies atomically, at one revision.
 *
 * @param isRepeatable whether it may be retried when its response is lost
 */
public record Txn(
    List<Condition> conditions,
    List<Operation> then,
    List<Operation> otherwise,
    boolean isRepeatable) {
  public Txn {
    conditions = List.copyOf(conditions);
    then = List.copyOf(then);
    otherwise = List.copyOf(otherwise);
  }

  /** Starts a transaction with its conditions; an empty list always holds. */
  public static Txn when(Condition... conditions) {
    return new Txn(List.of(conditions), List.of(), List.of(), false);
  }

  /** Returns this transaction with the operations to run if all conditions hold. */
  public Txn then(Operation... operations) {
    return new Txn(conditions, List.of(operations), otherwise, isRepeatable);
  }

  /** Returns this transaction with the operations to run if a condition does not hold. */
  public Txn otherwise(Operation... operations) {
    return new Txn(conditions, then, List.of(operations), isRepeatable);
  }

  /**
   * Returns this transaction marked as idempotent; the client then retries it until it gets a
   * response.
   */
  public Txn repeatable() {
    return new Txn(conditions, then, otherwise, true);
  }
}
