package io.leasehold.core.key;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Describes a transaction, which runs {@code success} if all comparisons hold, and otherwise {@code
 * failure}. All its writes take effect at one revision, or none does. A put or a delete alone is a
 * transaction without comparisons.
 *
 * <p>The comparisons of nested transactions, too, look at the keys as they were before the
 * outermost one began, as in etcd.
 */
public record Transaction(List<Comparison> comparisons, List<TxnOp> success, List<TxnOp> failure) {
  /** False for every key, including a missing one: versions are never negative. */
  private static final Comparison NEVER =
      new Comparison(
          KeyBounds.single(ByteArray.wrap(new byte[1])),
          Comparison.Target.VERSION,
          Comparison.Relation.LESS,
          0,
          ByteArray.EMPTY);

  public Transaction {
    comparisons = List.copyOf(comparisons);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }

  /** Returns the transaction of one unconditional operation. */
  public static Transaction of(TxnOp op) {
    return new Transaction(List.of(), List.of(op), List.of());
  }

  /**
   * Returns a transaction that changes nothing but announces a range deletion, so that members can
   * prefetch the keys before the deletion blocks all writes.
   */
  public static Transaction announcing(TxnOp.DeleteRange deletion) {
    return new Transaction(List.of(NEVER), List.of(deletion), List.of());
  }

  /**
   * Returns the deletion that this is {@link #announcing}, null if it is another transaction. A
   * client may have sent it, so it says nothing about permissions.
   */
  public TxnOp.@Nullable DeleteRange announced() {
    boolean doesNothing =
        comparisons.size() == 1 && comparisons.get(0).equals(NEVER) && failure.isEmpty();
    return doesNothing
            && success.size() == 1
            && success.get(0) instanceof TxnOp.DeleteRange deletion
        ? deletion
        : null;
  }

  /** Returns whether no branch, nested ones included, could change a key. */
  public boolean isReadOnly() {
    return !hasOp(Transaction::writes);
  }

  /** Returns whether some branch, nested ones included, has a put. */
  public boolean hasPut() {
    return hasOp(Transaction::puts);
  }

  private static boolean writes(TxnOp op) {
    return switch (op.type()) {
      case PUT, DELETE_RANGE -> true;
      case RANGE -> false;
      case NESTED -> !((TxnOp.Nested) op).txn().isReadOnly();
    };
  }

  private static boolean puts(TxnOp op) {
    return switch (op.type()) {
      case PUT -> true;
      case RANGE, DELETE_RANGE -> false;
      case NESTED -> ((TxnOp.Nested) op).txn().hasPut();
    };
  }

  private boolean hasOp(Predicate<TxnOp> wanted) {
    return hasOp(success, wanted) || hasOp(failure, wanted);
  }

  private static boolean hasOp(List<TxnOp> ops, Predicate<TxnOp> wanted) {
    for (TxnOp op : ops) {
      if (wanted.test(op)) {
        return true;
      }
    }
    return false;
  }
}
