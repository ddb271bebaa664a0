package io.leasehold.core.auth;

import io.leasehold.core.key.ByteArray;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds users, roles, limits and whether permissions are checked, as of one position in the log.
 *
 * <p>Immutable: {@link AuthChangeApplier} derives new states from it. Any thread.
 */
public final class AuthState {
  /** The state of a cluster before any change. */
  public static final AuthState INITIAL =
      new AuthState(
          AuthMode.OFF,
          1,
          ByteArray.EMPTY,
          new TreeMap<>(),
          new TreeMap<>(),
          new TreeSet<>(Limit.ORDER));

  private static final ByteArray EVERY_USER = ByteArray.EMPTY;

  final AuthMode mode;
  final long revision;
  final ByteArray tokenKey;
  final NavigableMap<String, User> users;
  final NavigableMap<String, Role> roles;
  final NavigableSet<Limit> limits;

  /** Effective permissions, computed on demand, since most users have no active request. */
  private final ConcurrentHashMap<String, EffectivePermissions> rights = new ConcurrentHashMap<>();

  /** Takes ownership of the collections. */
  AuthState(
      AuthMode mode,
      long revision,
      ByteArray tokenKey,
      NavigableMap<String, User> users,
      NavigableMap<String, Role> roles,
      NavigableSet<Limit> limits) {
    this.mode = mode;
    this.revision = revision;
    this.tokenKey = tokenKey;
    this.users = users;
    this.roles = roles;
    this.limits = limits;
  }

  /** Returns a state with the given content, as it was stored. */
  public static AuthState of(
      AuthMode mode,
      long revision,
      ByteArray tokenKey,
      Collection<User> users,
      Collection<Role> roles,
      Collection<Limit> limits) {
    TreeMap<String, User> usersByName = new TreeMap<>();
    users.forEach(user -> usersByName.put(user.name(), user));
    TreeMap<String, Role> rolesByName = new TreeMap<>();
    roles.forEach(role -> rolesByName.put(role.name(), role));
    TreeSet<Limit> inOrder = new TreeSet<>(Limit.ORDER);
    inOrder.addAll(limits);
    return new AuthState(mode, revision, tokenKey, usersByName, rolesByName, inOrder);
  }

  public AuthMode mode() {
    return mode;
  }

  /** Returns the number of changes plus one, as in etcd. */
  public long revision() {
    return revision;
  }

  /** Returns the secret that tokens are signed with; empty while login is disabled. */
  public ByteArray tokenKey() {
    return tokenKey;
  }

  public @Nullable User user(String name) {
    return users.get(name);
  }

  public @Nullable Role role(String name) {
    return roles.get(name);
  }

  /** Returns the users in order of names. */
  public Collection<User> users() {
    return Collections.unmodifiableCollection(users.values());
  }

  /** Returns the roles in order of names. */
  public Collection<Role> roles() {
    return Collections.unmodifiableCollection(roles.values());
  }

  /** Returns the limits in order. */
  public Collection<Limit> limits() {
    return Collections.unmodifiableCollection(limits);
  }

  /**
   * Returns a user's limit, {@link Long#MAX_VALUE} when there is no limit.
   *
   * @param kind one that limits users
   */
  public long limitOf(Limit.Kind kind, String user) {
    if (limits.isEmpty()) {
      return Long.MAX_VALUE;
    }
    Limit own = find(kind, ByteArray.utf8(user));
    Limit limit = own == null ? find(kind, EVERY_USER) : own;
    return limit == null ? Long.MAX_VALUE : limit.most();
  }

  private @Nullable Limit find(Limit.Kind kind, ByteArray subject) {
    Limit candidate = limits.ceiling(new Limit(kind, subject, 0));
    return candidate != null && candidate.kind() == kind && candidate.subject().equals(subject)
        ? candidate
        : null;
  }

  /** Returns what a user may do; null when there is no such user. */
  @Nullable EffectivePermissions rightsOf(String name) {
    EffectivePermissions known = rights.get(name);
    if (known != null) {
      return known;
    }
    User user = users.get(name);
    if (user == null) {
      return null;
    }
    EffectivePermissions made = EffectivePermissions.of(user, this);
    rights.put(name, made);
    return made;
  }
}
