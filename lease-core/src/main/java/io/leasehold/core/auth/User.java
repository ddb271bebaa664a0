package io.leasehold.core.auth;

import java.util.List;

/**
 * Describes a user: its name, password hash and roles.
 *
 * @param passwordHash bcrypt hash; {@link #PASSWORD_UNSET}; or empty if the user can never have a
 *     password
 * @param roles names of roles, in order
 * @param passwordRevision the auth revision at which the user was added or got this password: older
 *     tokens are invalid
 * @param id the auth revision at which the user was added: distinguishes it from earlier users of
 *     the same name, and names the owner of a lease
 */
public record User(
    String name, String passwordHash, List<String> roles, long passwordRevision, long id) {
  /** Stands for the hash of a user who has no password yet. It matches none. */
  public static final String PASSWORD_UNSET = "!";

  /** The user that must exist before permission checks can be enabled. */
  public static final String ROOT = "root";

  /** An ID that no user has. */
  public static final long NO_ID = 0;

  public User {
    roles = List.copyOf(roles);
  }

  /** Returns whether the user may do everything. */
  public boolean isAdmin() {
    return roles.contains(Role.ROOT);
  }

  User withRoles(List<String> others) {
    return new User(name, passwordHash, others, passwordRevision, id);
  }
}
