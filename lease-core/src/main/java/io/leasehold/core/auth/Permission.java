package io.leasehold.core.auth;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import java.util.Comparator;

/**
 * Permits the users of a role to read or write a range of keys. Named by its key and its range end,
 * as clients give them.
 *
 * @param rangeEnd empty for the key alone, one zero byte for all keys from the key on
 */
public record Permission(Kind kind, ByteArray key, ByteArray rangeEnd) {

  /** The order in which roles list their permissions. */
  static final Comparator<Permission> ORDER =
      Comparator.comparing(Permission::key).thenComparing(Permission::rangeEnd);

  /** The permitted access: read, write or both. */
  public enum Kind {
    READ,
    WRITE,
    READ_WRITE
  }

  /** Returns the range of keys that this permission covers. */
  public KeyBounds range() {
    return KeyBounds.of(key, rangeEnd);
  }

  boolean permits(Verb verb) {
    return switch (kind) {
      case READ -> verb == Verb.READ;
      case WRITE -> verb == Verb.WRITE;
      case READ_WRITE -> true;
    };
  }

  boolean isNamed(ByteArray otherKey, ByteArray otherRangeEnd) {
    return key.equals(otherKey) && rangeEnd.equals(otherRangeEnd);
  }
}
