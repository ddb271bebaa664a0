package io.leasehold.core.key;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the memory of a transaction's answer before the transaction is proposed. It assumes the
 * larger branch, and keeps no keys. One thread.
 */
public final class AnswerEstimate {
  private final RangeView view;
  private final long bytesMax;

  /* Totals of the range that is being read. */
  private long sum;
  private long largest;
  private long count;

  private AnswerEstimate(RangeView view, long bytesMax) {
    this.view = view;
    this.bytesMax = bytesMax;
  }

  /** Returns whether a transaction reads stored keys that are worth an estimate. */
  public static boolean isNeeded(Transaction txn) {
    return !joinsQueue(txn) && (readsValues(txn.success()) || readsValues(txn.failure()));
  }

  /** etcd's lock recipe returns at most two keys, and an estimate would scan the lock's queue. */
  private static boolean joinsQueue(Transaction txn) {
    return txn.success().size() == 2
        && txn.success().get(0) instanceof TxnOp.Put put
        && put.value().length() == 0
        && txn.success().get(1) instanceof TxnOp.Range owner
        && owner.query().limit() == 1
        && owner.query().sortTarget() == RangeQuery.SortTarget.CREATE;
  }

  private static boolean readsValues(List<TxnOp> operations) {
    for (TxnOp operation : operations) {
      if (operation instanceof TxnOp.Nested nested
          ? isNeeded(nested.txn())
          : query(operation) != null) {
        return true;
      }
    }
    return false;
  }

  private static @Nullable RangeQuery query(TxnOp operation) {
    if (operation instanceof TxnOp.Range range && !range.query().countOnly()) {
      return range.query();
    } else if (operation instanceof TxnOp.Put put && (put.wantsPrevious() || put.keepsValue())) {
      return RangeQuery.all(KeyBounds.single(put.key()));
    } else if (operation instanceof TxnOp.DeleteRange delete && delete.wantsPrevious()) {
      return RangeQuery.all(delete.range());
    }
    return null;
  }

  /**
   * Returns the estimate, at most what one log entry may use. Stops reading beyond {@code
   * bytesMax}.
   */
  public static long of(RangeView view, Transaction txn, long bytesMax) {
    long bytes = new AnswerEstimate(view, Math.min(bytesMax, EntryBudget.BYTES)).bytes(txn);
    return Math.min(bytes, EntryBudget.BYTES);
  }

  private long bytes(Transaction txn) {
    return Math.max(bytes(txn.success()), bytes(txn.failure()));
  }

  private long bytes(List<TxnOp> operations) {
    long bytes = 0;
    for (int i = 0; i < operations.size() && bytes <= bytesMax; i++) {
      TxnOp operation = operations.get(i);
      RangeQuery query = query(operation);
      if (operation instanceof TxnOp.Nested nested) {
        bytes += bytes(nested.txn());
      } else if (operation instanceof TxnOp.Put put) {
        // A later operation may read this value, and a concurrent put may write a similar one.
        bytes += Math.max(put.value().length(), query == null ? 0 : bytes(query));
      } else if (query != null) {
        bytes += bytes(query);
      }
    }
    return bytes;
  }

  private long bytes(RangeQuery query) {
    boolean isOld = query.revision() > 0 && RangeQueries.refusal(view, query) == null;
    long limit = RangeQueries.limit(query);
    sum = 0;
    largest = 0;
    count = 0;
    RangeQueries.visit(
        view,
        query.range(),
        isOld ? query.revision() : view.revision(),
        !query.keysOnly(),
        one -> {
          if (RangeQueries.passes(query, one)) {
            long size = AnswerBudget.sizeOf(RangeQueries.asked(query, one));
            sum += size;
            largest = Math.max(largest, size);
            count++;
          }
          return kept(limit) <= bytesMax && (count < limit || !query.isInOrderOfKeys());
        });
    return kept(limit);
  }

  private long kept(long limit) {
    return Math.min(sum, largest * Math.min(count, limit));
  }
}
