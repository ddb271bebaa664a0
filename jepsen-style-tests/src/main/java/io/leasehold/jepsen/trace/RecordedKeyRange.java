package io.leasehold.jepsen.trace;

/**
 * Represents a half-open key range, as in etcd. Keys are printable ASCII, so that they sort as
 * their bytes do.
 *
 * @param end empty for the one key alone; {@link #NO_END} for all that follow
 */
public record RecordedKeyRange(String key, String end) {
  public static final String NO_END = "\0";

  /** The keys of clients whose requests are not in the trace, such as the Java client. */
  public static final RecordedKeyRange UNRECORDED = prefix("unrecorded/");

  public static RecordedKeyRange one(String key) {
    return new RecordedKeyRange(key, "");
  }

  /** The keys that start with this. */
  public static RecordedKeyRange prefix(String prefix) {
    int last = prefix.length() - 1;
    return new RecordedKeyRange(
        prefix, prefix.substring(0, last) + (char) (prefix.charAt(last) + 1));
  }

  public static RecordedKeyRange all() {
    return new RecordedKeyRange(NO_END, NO_END);
  }

  public boolean isOneKey() {
    return end.isEmpty();
  }

  public boolean contains(String candidate) {
    if (isOneKey()) {
      return candidate.equals(key);
    }
    return candidate.compareTo(key) >= 0 && (end.equals(NO_END) || candidate.compareTo(end) < 0);
  }
}
