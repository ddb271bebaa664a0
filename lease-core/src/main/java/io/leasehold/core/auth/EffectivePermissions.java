package io.leasehold.core.auth;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Combines the key permissions of all of a user's roles, for permission checks. Immutable. */
final class EffectivePermissions {
  private static final KeyBounds ALL_KEYS = new KeyBounds(ByteArray.EMPTY, null);

  private final User user;
  private final KeyRanges readable;
  private final KeyRanges writable;

  private EffectivePermissions(User user, KeyRanges readable, KeyRanges writable) {
    this.user = user;
    this.readable = readable;
    this.writable = writable;
  }

  static EffectivePermissions of(User user, AuthState auth) {
    if (user.isAdmin()) {
      KeyRanges all = new KeyRanges(List.of(ALL_KEYS));
      return new EffectivePermissions(user, all, all);
    }
    List<KeyBounds> readable = new ArrayList<>();
    List<KeyBounds> writable = new ArrayList<>();
    for (String name : user.roles()) {
      Role role = auth.role(name);
      if (role == null) {
        continue;
      }
      for (Permission permission : role.permissions()) {
        if (permission.permits(Verb.READ)) {
          readable.add(permission.range());
        }
        if (permission.permits(Verb.WRITE)) {
          writable.add(permission.range());
        }
      }
    }
    return new EffectivePermissions(user, new KeyRanges(readable), new KeyRanges(writable));
  }

  User user() {
    return user;
  }

  boolean isAdmin() {
    return user.isAdmin();
  }

  boolean cover(Verb verb, KeyBounds range) {
    return (verb == Verb.READ ? readable : writable).cover(range);
  }

  /** Returns the range around a key that may be read or written; null when the key may not. */
  @Nullable KeyBounds around(Verb verb, ByteArray key) {
    return (verb == Verb.READ ? readable : writable).containing(key);
  }
}
