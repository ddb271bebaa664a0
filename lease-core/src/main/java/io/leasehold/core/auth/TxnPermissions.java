package io.leasehold.core.auth;

import io.leasehold.core.key.Comparison;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the permissions that a transaction requires. They cover all its operations, in both
 * branches and in nested transactions, whichever branch runs. Stateless.
 */
public final class TxnPermissions {
  private TxnPermissions() {}

  /**
   * Returns the permissions that a transaction requires, in operation order. An empty transaction
   * still requires a user.
   */
  public static List<RequiredPermission> of(Transaction txn) {
    List<RequiredPermission> needs = new ArrayList<>();
    add(txn, needs);
    if (needs.isEmpty()) {
      needs.add(RequiredPermission.Level.USER);
    }
    return needs;
  }

  private static void add(Transaction txn, List<RequiredPermission> needs) {
    for (Comparison comparison : txn.comparisons()) {
      needs.add(new RequiredPermission.Keys(Verb.READ, comparison.range()));
    }
    txn.success().forEach(op -> add(op, needs));
    txn.failure().forEach(op -> add(op, needs));
  }

  /** Returns {@code needs}: only a switch that has a value must be exhaustive. */
  private static List<RequiredPermission> add(TxnOp op, List<RequiredPermission> needs) {
    return switch (op.type()) {
      case RANGE -> {
        needs.add(new RequiredPermission.Keys(Verb.READ, ((TxnOp.Range) op).query().range()));
        yield needs;
      }
      case PUT -> {
        TxnOp.Put put = (TxnOp.Put) op;
        addWrite(KeyBounds.single(put.key()), put.wantsPrevious(), needs);
        if (put.leaseId() != 0) {
          needs.add(new RequiredPermission.RenewLease(put.leaseId()));
        }
        yield needs;
      }
      case DELETE_RANGE -> {
        TxnOp.DeleteRange delete = (TxnOp.DeleteRange) op;
        addWrite(delete.range(), delete.wantsPrevious(), needs);
        yield needs;
      }
      case NESTED -> {
        add(((TxnOp.Nested) op).txn(), needs);
        yield needs;
      }
    };
  }

  private static void addWrite(
      KeyBounds keys, boolean wantsPrevious, List<RequiredPermission> needs) {
    needs.add(new RequiredPermission.Keys(Verb.WRITE, keys));
    if (wantsPrevious) {
      needs.add(new RequiredPermission.Keys(Verb.READ, keys));
    }
  }
}
