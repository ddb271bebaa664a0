package io.leasehold.client;

import java.util.List;
import java.util.stream.Stream;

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

  /**
   * Returns this transaction with the operations to run if all conditions hold. A second call is
   * refused; {@link #andThen} adds to them.
   */
  public Txn then(Operation... operations) {
    requireFirst(then, "then", "andThen");
    return new Txn(conditions, List.of(operations), otherwise, isRepeatable);
  }

  /** Returns this transaction with further operations to run if all conditions hold. */
  public Txn andThen(Operation... operations) {
    return new Txn(conditions, joined(then, operations), otherwise, isRepeatable);
  }

  /**
   * Returns this transaction with the operations to run if a condition does not hold. A second call
   * is refused; {@link #andOtherwise} adds to them.
   */
  public Txn otherwise(Operation... operations) {
    requireFirst(otherwise, "otherwise", "andOtherwise");
    return new Txn(conditions, then, List.of(operations), isRepeatable);
  }

  /** Returns this transaction with further operations to run if a condition does not hold. */
  public Txn andOtherwise(Operation... operations) {
    return new Txn(conditions, then, joined(otherwise, operations), isRepeatable);
  }

  private static List<Operation> joined(List<Operation> first, Operation... more) {
    return Stream.concat(first.stream(), Stream.of(more)).toList();
  }

  private static void requireFirst(List<Operation> earlier, String method, String adding) {
    if (!earlier.isEmpty()) {
      throw new IllegalStateException(
          "a second Txn.%s would drop the operations of the first; Txn.%s adds to them"
              .formatted(method, adding));
    }
  }

  /**
   * Returns this transaction marked as idempotent; the client then retries it until it gets a
   * response.
   */
  public Txn repeatable() {
    return new Txn(conditions, then, otherwise, true);
  }
}
