package io.leasehold.core.key;

import org.jspecify.annotations.Nullable;

/**
 * Describes a half-open range of keys.
 *
 * @param first the first key, inclusive
 * @param end the end, exclusive; null if unbounded
 */
public record KeyBounds(ByteArray first, @Nullable ByteArray end) {

  /** Returns the range of one key. */
  public static KeyBounds single(ByteArray key) {
    return new KeyBounds(key, key.successor());
  }

  /**
   * Returns the range that etcd's request fields mean: no end is the key alone, an end of one zero
   * byte is everything from the key on, and a key of one zero byte with that end is everything.
   */
  public static KeyBounds of(ByteArray key, ByteArray rangeEnd) {
    if (rangeEnd.isEmpty()) {
      return single(key);
    }
    return new KeyBounds(key, isZeroByte(rangeEnd) ? null : rangeEnd);
  }

  /** Returns the range of all keys with a prefix; of all keys for the empty one. */
  public static KeyBounds prefix(ByteArray prefix) {
    byte[] end = prefix.array().clone();
    for (int i = end.length - 1; i >= 0; i--) {
      if (end[i] != (byte) 0xff) {
        end[i]++;
        return new KeyBounds(prefix, ByteArray.wrap(java.util.Arrays.copyOf(end, i + 1)));
      }
    }
    return new KeyBounds(prefix, null);
  }

  /** Returns whether the range is one key. */
  public boolean isSingle() {
    return end != null
        && end.length() == first.length() + 1
        && end.startsWith(first)
        && end.array()[first.length()] == 0;
  }

  /** Returns whether no key can be in the range. */
  public boolean isEmpty() {
    return end != null && end.compareTo(first) <= 0;
  }

  public boolean contains(ByteArray key) {
    return key.compareTo(first) >= 0 && (end == null || key.compareTo(end) < 0);
  }

  public boolean overlaps(KeyBounds other) {
    return (end == null || other.first.compareTo(end) < 0)
        && (other.end == null || first.compareTo(other.end) < 0)
        && !isEmpty()
        && !other.isEmpty();
  }

  private static boolean isZeroByte(ByteArray bytes) {
    return bytes.length() == 1 && bytes.array()[0] == 0;
  }
}
