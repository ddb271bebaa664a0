package io.leasehold.core.key;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the memory of a transaction's answer before the transaction is proposed. It assumes the
 * larger branch, and keeps no keys. One thread.
 *
 * <p>The branch that would run now is always measured. For the other branch, the size of a large
 * range may be a second old, so that a list which never runs is not scanned for each transaction.
 */
public final class AnswerEstimate {
  /** A scan of fewer keys and bytes costs less than the write itself, and is not cached. */
  private static final int CACHED_KEYS_MIN = 32;

  private static final int CACHED_BYTES_MIN = 256 << 10;

  private final RangeView view;
  private final RangeSizeCache cache;
  private final long bytesMax;
  private final boolean compares;
  private boolean hasUsedCache;

  /* Totals of the range that is being read. */
  private long sum;
  private long largest;
  private long count;
  private long visited;

  private AnswerEstimate(RangeView view, RangeSizeCache cache, long bytesMax, boolean compares) {
    this.compares = compares;
    this.view = view;
    this.cache = cache;
    this.bytesMax = Math.min(bytesMax, EntryBudget.BYTES);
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
        && owner.query().sortTarget() == RangeQuery.SortTarget.CREATE
        && txn.failure().size() <= 2
        && txn.failure().stream().allMatch(AnswerEstimate::readsOneKey);
  }

  private static boolean readsOneKey(TxnOp operation) {
    return operation instanceof TxnOp.Range range
        && (range.query().range().isSingle() || range.query().limit() == 1);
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
   * Returns the estimate, at most what one log entry may use. It exceeds {@code bytesMax} only if
   * the branch that would run now does.
   */
  public static long of(RangeView view, Transaction txn, long bytesMax, RangeSizeCache cache) {
    AnswerEstimate bothBranches = new AnswerEstimate(view, cache, bytesMax, false);
    long larger = bothBranches.total(txn);
    if (larger <= bytesMax && !bothBranches.hasUsedCache) {
      return larger;
    }
    long current = new AnswerEstimate(view, cache, bytesMax, true).total(txn);
    return Math.max(Math.min(larger, bytesMax), current);
  }

  private long total(Transaction txn) {
    return Math.min(bytes(txn, List.of()), EntryBudget.BYTES);
  }

  private long bytes(Transaction txn, List<TxnOp.Put> earlier) {
    return compares
        ? bytes(Comparisons.hold(view, txn.comparisons()) ? txn.success() : txn.failure(), earlier)
        : Math.max(bytes(txn.success(), earlier), bytes(txn.failure(), earlier));
  }

  private long bytes(List<TxnOp> operations, List<TxnOp.Put> earlier) {
    List<TxnOp.Put> puts = new ArrayList<>(earlier);
    long bytes = 0;
    for (int i = 0; i < operations.size() && bytes <= bytesMax; i++) {
      TxnOp operation = operations.get(i);
      RangeQuery query = query(operation);
      if (operation instanceof TxnOp.Nested nested) {
        bytes += bytes(nested.txn(), puts);
      } else if (operation instanceof TxnOp.Put put) {
        // A concurrent put may write a similar value, which this transaction then returns.
        bytes += Math.max(put.value().length(), query == null ? 0 : bytes(query));
        puts.add(put);
      } else if (query != null) {
        bytes += bytes(query) + (query.keysOnly() ? 0 : writtenInto(query.range(), puts));
      }
    }
    return bytes;
  }

  private long bytes(RangeQuery query) {
    OptionalLong cached = compares ? OptionalLong.empty() : cache.get(query, bytesMax);
    if (cached.isPresent()) {
      hasUsedCache = true;
      return cached.getAsLong();
    }
    long bytes = scan(query);
    if (visited >= CACHED_KEYS_MIN || sum >= CACHED_BYTES_MIN) {
      cache.put(query, bytesMax, bytes);
    }
    return bytes;
  }

  private long scan(RangeQuery query) {
    boolean isOld = query.revision() > 0 && RangeQueries.refusal(view, query) == null;
    long limit = RangeQueries.limit(query);
    boolean keepsValues = !query.keysOnly() || query.sortTarget() == RangeQuery.SortTarget.VALUE;
    sum = 0;
    largest = 0;
    count = 0;
    visited = 0;
    RangeQueries.visit(
        view,
        query.range(),
        isOld ? query.revision() : view.revision(),
        keepsValues,
        one -> {
          visited++;
          if (RangeQueries.passes(query, one)) {
            long size = AnswerBudget.sizeOf(keepsValues ? one : one.withoutValue());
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

  private static long writtenInto(KeyBounds range, List<TxnOp.Put> puts) {
    return puts.stream()
        .filter(put -> range.contains(put.key()))
        .mapToLong(put -> put.value().length())
        .sum();
  }
}
