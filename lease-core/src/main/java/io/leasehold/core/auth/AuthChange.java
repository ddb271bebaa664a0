package io.leasehold.core.auth;

import io.leasehold.core.key.ByteArray;

/**
 * Describes a replicated change of users, roles, limits, or of whether permissions are enforced.
 */
public sealed interface AuthChange {

  /** Names each record of this interface. */
  enum Type {
    ENABLE,
    DISABLE,
    ADD_USER,
    DELETE_USER,
    CHANGE_PASSWORD,
    GRANT_ROLE,
    REVOKE_ROLE,
    ADD_ROLE,
    DELETE_ROLE,
    GRANT_PERMISSION,
    REVOKE_PERMISSION,
    SET_LIMIT,
    REMOVE_LIMIT
  }

  /**
   * Returns the type of this change. Dispatch on it with a switch expression without a default, so
   * that a forgotten case does not compile.
   */
  Type type();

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

    @Override
    public Type type() {
      return Type.ENABLE;
    }
  }

  /** Disables login and permission checks, and invalidates every token. */
  record Disable() implements AuthChange {
    @Override
    public Type type() {
      return Type.DISABLE;
    }
  }

  /**
   * Adds a user without roles.
   *
   * @param passwordHash bcrypt hash; empty if the user cannot log in with a password
   */
  record AddUser(String name, String passwordHash) implements AuthChange {
    @Override
    public Type type() {
      return Type.ADD_USER;
    }
  }

  /** Removes a user, and invalidates the user's tokens. */
  record DeleteUser(String name) implements AuthChange {
    @Override
    public Type type() {
      return Type.DELETE_USER;
    }
  }

  /** Changes a user's password, and invalidates the user's tokens. */
  record ChangePassword(String name, String passwordHash) implements AuthChange {
    @Override
    public Type type() {
      return Type.CHANGE_PASSWORD;
    }
  }

  /** Grants a role to a user. */
  record GrantRole(String user, String role) implements AuthChange {
    @Override
    public Type type() {
      return Type.GRANT_ROLE;
    }
  }

  /** Revokes a role from a user. */
  record RevokeRole(String user, String role) implements AuthChange {
    @Override
    public Type type() {
      return Type.REVOKE_ROLE;
    }
  }

  /** Adds a role without permissions. */
  record AddRole(String name) implements AuthChange {
    @Override
    public Type type() {
      return Type.ADD_ROLE;
    }
  }

  /** Removes a role, and revokes it from all users. */
  record DeleteRole(String name) implements AuthChange {
    @Override
    public Type type() {
      return Type.DELETE_ROLE;
    }
  }

  /** Grants a permission to a role, replacing one for the same range. */
  record GrantPermission(String role, Permission permission) implements AuthChange {
    @Override
    public Type type() {
      return Type.GRANT_PERMISSION;
    }
  }

  /** Revokes a role's permission, identified by its key and range end. */
  record RevokePermission(String role, ByteArray key, ByteArray rangeEnd) implements AuthChange {
    @Override
    public Type type() {
      return Type.REVOKE_PERMISSION;
    }
  }

  /** Sets a limit, replacing one for the same subject. */
  record SetLimit(Limit limit) implements AuthChange {
    @Override
    public Type type() {
      return Type.SET_LIMIT;
    }
  }

  /** Removes the limit for a subject, if there is one. */
  record RemoveLimit(Limit.Kind kind, ByteArray subject) implements AuthChange {
    @Override
    public Type type() {
      return Type.REMOVE_LIMIT;
    }
  }
}
