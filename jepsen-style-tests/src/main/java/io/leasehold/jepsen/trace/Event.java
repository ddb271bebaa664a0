package io.leasehold.jepsen.trace;

import org.jspecify.annotations.Nullable;

/**
 * Records a watch event for one key.
 *
 * @param now the new key-value; for a deletion only the key and revision
 * @param before the previous key-value, if requested and present
 */
public record Event(Type type, RecordedKeyValue now, @Nullable RecordedKeyValue before) {
  /** What happened to the key. */
  public enum Type {
    PUT,
    DELETE
  }

  public static Event put(RecordedKeyValue now) {
    return new Event(Type.PUT, now, null);
  }

  public static Event delete(String key, long revision) {
    return new Event(Type.DELETE, new RecordedKeyValue(key, "", 0, revision, 0, 0), null);
  }

  public String key() {
    return now.key();
  }

  public long revision() {
    return now.modRevision();
  }
}
