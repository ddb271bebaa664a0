package io.leasehold.core.key;

/**
 * Describes a range request: which keys, at which revision, filtered and sorted how.
 *
 * @param revision the revision to read at; 0 or less means the newest
 * @param limit the greatest number of keys wanted, after filtering and sorting; 0 or less for all
 * @param minModRevision as the other three, a filter when not 0
 * @param keysOnly leave the values out
 * @param countOnly leave the keys out too
 */
public record RangeQuery(
    KeyBounds range,
    long revision,
    long limit,
    SortTarget sortTarget,
    SortOrder sortOrder,
    long minModRevision,
    long maxModRevision,
    long minCreateRevision,
    long maxCreateRevision,
    boolean keysOnly,
    boolean countOnly) {

  /** What to sort by; ties keep the order of keys. */
  public enum SortTarget {
    KEY,
    VERSION,
    CREATE,
    MOD,
    VALUE
  }

  /** {@code NONE} with a target other than the key means ascending, as in etcd. */
  public enum SortOrder {
    NONE,
    ASCEND,
    DESCEND
  }

  /** Returns whether the keys are wanted in the order in which they are stored. */
  public boolean isInOrderOfKeys() {
    return sortTarget == SortTarget.KEY && sortOrder != SortOrder.DESCEND;
  }

  /** Returns the query for everything in a range, newest revision, in key order. */
  public static RangeQuery all(KeyBounds range) {
    return new RangeQuery(range, 0, 0, SortTarget.KEY, SortOrder.NONE, 0, 0, 0, 0, false, false);
  }
}
