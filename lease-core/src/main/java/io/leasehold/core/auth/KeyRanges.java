package io.leasehold.core.auth;

import io.leasehold.core.key.Bytes;
import io.leasehold.core.key.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the key ranges that a user may read or write, merging those that overlap or are adjacent.
 * Immutable.
 */
final class KeyRanges {
  private final TreeMap<Bytes, KeyRange> byFirst = new TreeMap<>();

  KeyRanges(Collection<KeyRange> ranges) {
    List<KeyRange> inOrder = new ArrayList<>(ranges);
    inOrder.removeIf(KeyRange::isEmpty);
    inOrder.sort(Comparator.comparing(KeyRange::first));
    KeyRange joined = null;
    for (KeyRange next : inOrder) {
      joined = joined != null && touch(joined, next) ? join(joined, next) : next;
      byFirst.put(joined.first(), joined);
    }
  }

  /**
   * Returns whether the second range, which does not start earlier, overlaps or adjoins the first.
   */
  private static boolean touch(KeyRange first, KeyRange second) {
    Bytes end = first.end();
    return end == null || second.first().compareTo(end) <= 0;
  }

  private static KeyRange join(KeyRange first, KeyRange second) {
    Bytes end = first.end();
    Bytes otherEnd = second.end();
    if (end == null || otherEnd == null) {
      return new KeyRange(first.first(), null);
    }
    return new KeyRange(first.first(), end.compareTo(otherEnd) >= 0 ? end : otherEnd);
  }

  /** Returns the range that a key is in; null when it is in none. */
  @Nullable KeyRange containing(Bytes key) {
    Map.Entry<Bytes, KeyRange> candidate = byFirst.floorEntry(key);
    return candidate != null && candidate.getValue().contains(key) ? candidate.getValue() : null;
  }

  /** Returns whether these ranges fully cover the given range. */
  boolean cover(KeyRange range) {
    KeyRange around = containing(range.first());
    if (around == null) {
      return false;
    }
    Bytes end = around.end();
    return end == null || (range.end() != null && range.end().compareTo(end) <= 0);
  }
}
