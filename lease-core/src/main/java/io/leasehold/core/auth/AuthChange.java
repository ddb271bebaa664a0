package io.leasehold.core.auth;

import io.leasehold.core.key.ByteArray;

/**
 * Describes a replicated change of users, roles, limits, or of whether permissions are enforced.
 */
public sealed interface AuthChange {

  /**
   * Enables login and permission checks.
   *
   * @param mode not {@link AuthMode#OFF}
   * @param tokenKey random; used if there is no token secret yet
   */
  record Enable(AuthMode mode, ByteArray tokenKey) implements AuthChange {
    public Enable {
      if (mode == AuthMode.OFF || tokenKey.isEmpty()) {
        throw new IllegalArgumentException("rights are checked with a mode and a key for tokens");
      }
    }
  }

  /** Disables login and permission checks, and invalidates every token. */
  record Disable() implements AuthChange {}

  /**
   * Adds a user without roles.
   *
   * @param passwordHash bcrypt hash; empty if the user cannot log in with a password
   */
  record AddUser(String name, String passwordHash) implements AuthChange {}

  /** Removes a user, and invalidates the user's tokens. */
  record DeleteUser(String name) implements AuthChange {}

  /** Changes a user's password, and invalidates the user's tokens. */
  record ChangePassword(String name, String passwordHash) implements AuthChange {}

  /** Grants a role to a user. */
  record GrantRole(String user, String role) implements AuthChange {}

  /** Revokes a role from a user. */
  record RevokeRole(String user, String role) implements AuthChange {}

  /** Adds a role without permissions. */
  record AddRole(String name) implements AuthChange {}

  /** Removes a role, and revokes it from all users. */
  record DeleteRole(String name) implements AuthChange {}

  /** Grants a permission to a role, replacing one for the same range. */
  record GrantPermission(String role, Permission permission) implements AuthChange {}

  /** Revokes a role's permission, identified by its key and range end. */
  record RevokePermission(String role, ByteArray key, ByteArray rangeEnd) implements AuthChange {}

  /** Sets a limit, replacing one for the same subject. */
  record SetLimit(Limit limit) implements AuthChange {}

  /** Removes the limit for a subject, if there is one. */
  record RemoveLimit(Limit.Kind kind, ByteArray subject) implements AuthChange {}
}
