package io.leasehold.core.key;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds the result of one operation of a transaction. */
public sealed interface TxnOpResult {

  /**
   * Holds the result of a range read.
   *
   * @param keyValues the requested keys, filtered, sorted and limited
   * @param count the number of keys in the range, ignoring filters and limit
   * @param more whether the limit cut keys off
   */
  record Range(List<VersionedKeyValue> keyValues, long count, boolean more) implements TxnOpResult {
    public Range {
      keyValues = List.copyOf(keyValues);
    }
  }

  /**
   * Holds the result of a put.
   *
   * @param previous what the key was, when that was asked for and it existed
   */
  record Put(@Nullable VersionedKeyValue previous) implements TxnOpResult {}

  /**
   * Holds the result of a range deletion.
   *
   * @param previous what was deleted, in key order; empty unless asked for
   */
  record DeleteRange(long count, List<VersionedKeyValue> previous) implements TxnOpResult {
    public DeleteRange {
      previous = List.copyOf(previous);
    }
  }

  /** Holds the result of a nested transaction. */
  record Nested(BranchResult result) implements TxnOpResult {}
}
