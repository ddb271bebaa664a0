package io.leasehold.core.key;

import io.leasehold.core.key.RangeQuery.SortOrder;
import io.leasehold.core.key.RangeQuery.SortTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Executes range requests against a view of the keys, with etcd's filters, sorting and limit. Any
 * thread with exclusive use of the view.
 *
 * <p>A query with a limit keeps no more keys in memory than the limit says, whatever it sorts by,
 * and none keeps more than its budget.
 */
public final class RangeQueries {
  private RangeQueries() {}

  /**
   * Returns why a query cannot be answered from a view.
   *
   * @return null when it can
   */
  public static @Nullable KeyRefusal refusal(RangeView view, RangeQuery query) {
    if (query.revision() <= 0) {
      return null;
    }
    if (query.revision() > view.revision()) {
      return KeyRefusal.FUTURE_REVISION;
    }
    return query.revision() < view.compactedRevision() ? KeyRefusal.COMPACTED : null;
  }

  /**
   * Answers a query that passed {@link #refusal}.
   *
   * @param budget has to have room for the keys that are kept
   * @return null when the budget does not suffice
   */
  public static TxnOpResult.@Nullable Range answer(
      RangeView view, RangeQuery query, AnswerBudget budget) {
    long revision = query.revision() <= 0 ? view.revision() : query.revision();
    if (query.range().isEmpty()) {
      return new TxnOpResult.Range(List.of(), 0, false);
    }
    if (query.countOnly()) {
      return new TxnOpResult.Range(List.of(), view.count(query.range(), revision), false);
    }
    Comparator<VersionedKeyValue> order = order(query);
    return order == null
        ? inOrderOfKeys(view, query, revision, budget)
        : sorted(view, query, revision, order, budget);
  }

  /**
   * Visits the keys of a range; a single key is looked up directly.
   *
   * @param wantsValues false for a visitor that ignores values
   */
  static void visit(
      RangeView view,
      KeyBounds range,
      long revision,
      boolean wantsValues,
      KeyView.Visitor<VersionedKeyValue> visitor) {
    if (range.isSingle()) {
      VersionedKeyValue only =
          wantsValues
              ? view.get(range.first(), revision)
              : view.getWithoutValue(range.first(), revision);
      if (only != null) {
        visitor.visit(only);
      }
    } else if (wantsValues && !range.isEmpty()) {
      view.forEach(range, revision, visitor);
    } else if (!range.isEmpty()) {
      view.forEachWithoutValue(range, revision, visitor);
    }
  }

  /** Ends the visit with the first key beyond the limit. */
  private static TxnOpResult.@Nullable Range inOrderOfKeys(
      RangeView view, RangeQuery query, long revision, AnswerBudget budget) {
    Found found = new Found();
    List<VersionedKeyValue> kept = new ArrayList<>();
    visit(
        view,
        query.range(),
        revision,
        !query.keysOnly(),
        keyValue -> {
          found.count++;
          if (!passes(query, keyValue)) {
            return true;
          }
          if (kept.size() == limit(query)) {
            found.more = true;
            return false;
          }
          return keep(kept, asked(query, keyValue), budget, found);
        });
    if (found.isTooLarge) {
      return null;
    }
    long count = found.more ? view.count(query.range(), revision) : found.count;
    return new TxnOpResult.Range(kept, count, found.more);
  }

  private static TxnOpResult.@Nullable Range sorted(
      RangeView view,
      RangeQuery query,
      long revision,
      Comparator<VersionedKeyValue> order,
      AnswerBudget budget) {
    boolean sortsValues = query.sortTarget() == SortTarget.VALUE;
    Found found = new Found();
    // The key that sorts last is on top, to be dropped when an earlier one arrives.
    PriorityQueue<VersionedKeyValue> kept = new PriorityQueue<>(order.reversed());
    visit(
        view,
        query.range(),
        revision,
        sortsValues || !query.keysOnly(),
        keyValue -> {
          found.count++;
          if (!passes(query, keyValue)) {
            return true;
          }
          boolean goesOn =
              keep(kept, sortsValues ? keyValue : asked(query, keyValue), budget, found);
          if (kept.size() > limit(query)) {
            budget.release(AnswerBudget.sizeOf(kept.remove()));
            found.more = true;
          }
          return goesOn;
        });
    if (found.isTooLarge) {
      return null;
    }
    List<VersionedKeyValue> keyValues = new ArrayList<>(kept.size());
    while (!kept.isEmpty()) {
      keyValues.add(asked(query, kept.remove()));
    }
    Collections.reverse(keyValues);
    return new TxnOpResult.Range(keyValues, found.count, found.more);
  }

  /** Returns false when the budget has no room for another key: the scan then stops. */
  private static boolean keep(
      Collection<VersionedKeyValue> kept,
      VersionedKeyValue keyValue,
      AnswerBudget budget,
      Found found) {
    if (!budget.take(AnswerBudget.sizeOf(keyValue))) {
      found.isTooLarge = true;
      return false;
    }
    kept.add(keyValue);
    return true;
  }

  /** Returns how to sort, or null when the order of keys is what is wanted. */
  private static @Nullable Comparator<VersionedKeyValue> order(RangeQuery query) {
    boolean descends = query.sortOrder() == SortOrder.DESCEND;
    Comparator<VersionedKeyValue> byKey = Comparator.comparing(VersionedKeyValue::key);
    if (query.isInOrderOfKeys()) {
      return null;
    }
    Comparator<VersionedKeyValue> byTarget =
        switch (query.sortTarget()) {
          case KEY -> byKey;
          case VERSION -> Comparator.comparingLong(VersionedKeyValue::version);
          case CREATE -> Comparator.comparingLong(VersionedKeyValue::createRevision);
          case MOD -> Comparator.comparingLong(VersionedKeyValue::modRevision);
          case VALUE -> Comparator.comparing(VersionedKeyValue::value);
        };
    return (descends ? byTarget.reversed() : byTarget).thenComparing(byKey);
  }

  static boolean passes(RangeQuery query, VersionedKeyValue keyValue) {
    return isWithin(keyValue.modRevision(), query.minModRevision(), query.maxModRevision())
        && isWithin(
            keyValue.createRevision(), query.minCreateRevision(), query.maxCreateRevision());
  }

  private static boolean isWithin(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }

  static long limit(RangeQuery query) {
    return query.limit() <= 0 ? Long.MAX_VALUE : query.limit();
  }

  static VersionedKeyValue asked(RangeQuery query, VersionedKeyValue keyValue) {
    return query.keysOnly() ? keyValue.withoutValue() : keyValue;
  }

  /** The running totals of a range scan. */
  private static final class Found {
    long count;
    boolean more;
    boolean isTooLarge;
  }
}
