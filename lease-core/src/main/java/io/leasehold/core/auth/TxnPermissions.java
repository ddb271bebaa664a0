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

  private static void add(TxnOp op, List<RequiredPermission> needs) {
    if (op instanceof TxnOp.Range range) {
      needs.add(new RequiredPermission.Keys(Verb.READ, range.query().range()));
    } else if (op instanceof TxnOp.Put put) {
      KeyBounds key = KeyBounds.single(put.key());
      needs.add(new RequiredPermission.Keys(Verb.WRITE, key));
      if (put.wantsPrevious()) {
        needs.add(new RequiredPermission.Keys(Verb.READ, key));
      }
      if (put.leaseId() != 0) {
        needs.add(new RequiredPermission.RenewLease(put.leaseId()));
      }
    } else if (op instanceof TxnOp.DeleteRange delete) {
      needs.add(new RequiredPermission.Keys(Verb.WRITE, delete.range()));
      if (delete.wantsPrevious()) {
        needs.add(new RequiredPermission.Keys(Verb.READ, delete.range()));
      }
    } else if (op instanceof TxnOp.Nested nested) {
      add(nested.txn(), needs);
    } else {
      throw new IllegalStateException("no rule for " + op);
    }
  }
}
