package io.leasehold.core.key;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates one transaction without writing: computes its response and changes, or why it is
 * rejected. Branches that do not run are not checked.
 */
final class TxnEvaluator {
  private final RangeView before;
  private final TxnChanges changes;
  private final LongPredicate leaseExists;
  private final AnswerBudget budget;
  private @Nullable KeyRefusal refusal;

  /**
   * @param budget must have room for the response and the changes
   */
  TxnEvaluator(RangeView before, LongPredicate leaseExists, AnswerBudget budget) {
    this.before = before;
    this.changes = new TxnChanges(before);
    this.leaseExists = leaseExists;
    this.budget = budget;
  }

  @CanIgnoreReturnValue
  TxnOutcome run(Transaction txn) {
    BranchResult result = branch(txn);
    return result == null
        ? new TxnOutcome.Refused(Objects.requireNonNull(refusal))
        : new TxnOutcome.Ran(result);
  }

  /** Returns what the transaction changes, once it ran. */
  TxnChanges changes() {
    return changes;
  }

  /** Returns null when an operation was refused. */
  private @Nullable BranchResult branch(Transaction txn) {
    boolean succeeded = Comparisons.hold(before, txn.comparisons());
    List<TxnOp> ops = succeeded ? txn.success() : txn.failure();
    List<TxnOpResult> results = new ArrayList<>(ops.size());
    for (TxnOp op : ops) {
      TxnOpResult result = run(op);
      if (result == null) {
        return null;
      }
      results.add(result);
    }
    return new BranchResult(succeeded, results);
  }

  private @Nullable TxnOpResult run(TxnOp op) {
    return switch (op.type()) {
      case RANGE -> range(((TxnOp.Range) op).query());
      case PUT -> put((TxnOp.Put) op);
      case DELETE_RANGE -> delete((TxnOp.DeleteRange) op);
      case NESTED -> {
        BranchResult result = branch(((TxnOp.Nested) op).txn());
        yield result == null ? null : new TxnOpResult.Nested(result);
      }
    };
  }

  private @Nullable TxnOpResult range(RangeQuery query) {
    // The transaction's own revision can be read, but not asked for by its number.
    KeyRefusal why = RangeQueries.refusal(before, query);
    if (why != null) {
      return refuse(why);
    }
    TxnOpResult.Range answer = RangeQueries.answer(changes, query, budget);
    return answer == null ? refuse(KeyRefusal.TOO_LARGE) : answer;
  }

  private @Nullable TxnOpResult put(TxnOp.Put put) {
    boolean needsValue = put.keepsValue() || put.wantsPrevious();
    VersionedKeyValue previous =
        needsValue
            ? changes.get(put.key(), changes.revision())
            : changes.getWithoutValue(put.key(), changes.revision());
    if (previous == null && (put.keepsValue() || put.keepsLease())) {
      return refuse(KeyRefusal.KEY_NOT_FOUND);
    }
    long leaseId = put.leaseId();
    if (put.keepsLease() && previous != null) {
      leaseId = previous.leaseId();
    } else if (leaseId != 0 && !leaseExists.test(leaseId)) {
      return refuse(KeyRefusal.LEASE_NOT_FOUND);
    }
    long revision = changes.ownRevision();
    VersionedKeyValue now =
        new VersionedKeyValue(
            put.key(),
            put.keepsValue() && previous != null ? previous.value() : put.value(),
            previous == null ? revision : previous.createRevision(),
            revision,
            previous == null ? 1 : previous.version() + 1,
            leaseId);
    long bytes = AnswerBudget.sizeOf(now);
    if (put.wantsPrevious() && previous != null) {
      bytes += AnswerBudget.sizeOf(previous);
    }
    if (!budget.take(bytes)) {
      return refuse(KeyRefusal.TOO_LARGE);
    }
    changes.put(previous, now);
    return new TxnOpResult.Put(put.wantsPrevious() ? previous : null);
  }

  private @Nullable TxnOpResult delete(TxnOp.DeleteRange delete) {
    List<VersionedKeyValue> found = new ArrayList<>();
    RangeQueries.visit(
        changes,
        delete.range(),
        changes.revision(),
        delete.wantsPrevious(),
        keyValue -> {
          VersionedKeyValue deleted = delete.wantsPrevious() ? keyValue : keyValue.withoutValue();
          if (!budget.take(AnswerBudget.sizeOf(deleted))) {
            refuse(KeyRefusal.TOO_LARGE);
            return false;
          }
          return found.add(deleted);
        });
    if (refusal != null) {
      return null;
    }
    changes.deleteAll(delete.range(), found);
    return new TxnOpResult.DeleteRange(found.size(), delete.wantsPrevious() ? found : List.of());
  }

  private @Nullable TxnOpResult refuse(KeyRefusal why) {
    refusal = why;
    return null;
  }
}
