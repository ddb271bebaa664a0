package io.leasehold.client;

/**
 * Describes one key or a half-open range of keys.
 *
 * @param from the first key
 * @param end the first key after the range; empty for a single key, and one zero byte for an
 *     unbounded range
 */
public record KeyRange(Bytes from, Bytes end) {
  private static final Bytes NO_END = Bytes.copyOf(new byte[1]);

  /** Returns a range that contains only the given key. */
  public static KeyRange of(Bytes key) {
    return new KeyRange(key, Bytes.empty());
  }

  /** Returns a range that contains only the given key. */
  public static KeyRange of(String key) {
    return of(Bytes.of(key));
  }

  /** Returns all keys that begin with a prefix; all keys if it is empty. */
  public static KeyRange prefix(String prefix) {
    return prefix(Bytes.of(prefix));
  }

  /** Returns all keys that begin with a prefix; all keys if it is empty. */
  public static KeyRange prefix(Bytes prefix) {
    return prefix.size() == 0
        ? new KeyRange(NO_END, NO_END)
        : new KeyRange(prefix, prefix.prefixEnd());
  }
}
