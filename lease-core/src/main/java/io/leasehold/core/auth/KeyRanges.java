package io.leasehold.core.auth;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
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
  private final TreeMap<ByteArray, KeyBounds> byFirst = new TreeMap<>();

  KeyRanges(Collection<KeyBounds> ranges) {
    List<KeyBounds> inOrder = new ArrayList<>(ranges);
    inOrder.removeIf(KeyBounds::isEmpty);
    inOrder.sort(Comparator.comparing(KeyBounds::first));
    KeyBounds joined = null;
    for (KeyBounds next : inOrder) {
      joined = joined != null && touch(joined, next) ? join(joined, next) : next;
      byFirst.put(joined.first(), joined);
    }
  }

  /**
   * Returns whether the second range, which does not start earlier, overlaps or adjoins the first.
   */
  private static boolean touch(KeyBounds first, KeyBounds second) {
    ByteArray end = first.end();
    return end == null || second.first().compareTo(end) <= 0;
  }

  private static KeyBounds join(KeyBounds first, KeyBounds second) {
    ByteArray end = first.end();
    ByteArray otherEnd = second.end();
    if (end == null || otherEnd == null) {
      return new KeyBounds(first.first(), null);
    }
    return new KeyBounds(first.first(), end.compareTo(otherEnd) >= 0 ? end : otherEnd);
  }

  /** Returns the range that a key is in; null when it is in none. */
  @Nullable KeyBounds containing(ByteArray key) {
    Map.Entry<ByteArray, KeyBounds> candidate = byFirst.floorEntry(key);
    return candidate != null && candidate.getValue().contains(key) ? candidate.getValue() : null;
  }

  /** Returns whether these ranges fully cover the given range. */
  boolean cover(KeyBounds range) {
    KeyBounds around = containing(range.first());
    if (around == null) {
      return false;
    }
    ByteArray end = around.end();
    return end == null || (range.end() != null && range.end().compareTo(end) <= 0);
  }
}
