package io.leasehold.client;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
  private static final Logger LOG = LoggerFactory.getLogger(Txn.class);
  private static final int WARNED_MAX = 100;

  /** The callers that were warned; each is warned once. */
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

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
   * Returns this transaction with the operations to run if all conditions hold. A second call
   * replaces them and logs a warning; {@link #andThen} adds to them.
   */
  public Txn then(Operation... operations) {
    warnIfReplaced(then, "then", "andThen");
    return new Txn(conditions, List.of(operations), otherwise, isRepeatable);
  }

  /** Returns this transaction with further operations to run if all conditions hold. */
  public Txn andThen(Operation... operations) {
    return new Txn(conditions, joined(then, operations), otherwise, isRepeatable);
  }

  /**
   * Returns this transaction with the operations to run if a condition does not hold. A second call
   * replaces them and logs a warning; {@link #andOtherwise} adds to them.
   */
  public Txn otherwise(Operation... operations) {
    warnIfReplaced(otherwise, "otherwise", "andOtherwise");
    return new Txn(conditions, then, List.of(operations), isRepeatable);
  }

  /** Returns this transaction with further operations to run if a condition does not hold. */
  public Txn andOtherwise(Operation... operations) {
    return new Txn(conditions, then, joined(otherwise, operations), isRepeatable);
  }

  private static List<Operation> joined(List<Operation> first, Operation... more) {
    return Stream.concat(first.stream(), Stream.of(more)).toList();
  }

  private static void warnIfReplaced(List<Operation> replaced, String method, String adding) {
    if (replaced.isEmpty()) {
      return;
    }
    String caller =
        StackWalker.getInstance()
            .walk(frames -> frames.skip(2).findFirst())
            .map(Object::toString)
            .orElse("");
    if (WARNED.size() < WARNED_MAX && WARNED.add(caller)) {
      LOG.warn(
          "a second Txn.{} at {} drops the operations of the first; Txn.{} adds to them",
          method,
          caller,
          adding);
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
