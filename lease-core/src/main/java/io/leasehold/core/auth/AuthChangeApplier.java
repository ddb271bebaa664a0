package io.leasehold.core.auth;

import io.leasehold.core.key.ByteArray;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applies changes of users, roles and limits to an {@link AuthState}, by etcd's rules.
 * Deterministic: the same on every member.
 */
public final class AuthChangeApplier {
  private AuthChangeApplier() {}

  /** Holds the result of a change: the new state, and the response for the client. */
  public record Applied(AuthState state, AuthResult result) {}

  /** Returns the result of applying a change to a state. */
  public static Applied apply(AuthState before, AuthChange change) {
    Draft draft = new Draft(before);
    AuthResult result = draft.apply(change);
    return new Applied(result == AuthResult.DONE ? draft.finished() : before, result);
  }

  /**
   * Builds the next state. The collections are copies, since the previous state is in use
   * elsewhere.
   */
  private static final class Draft {
    private final TreeMap<String, User> users;
    private final TreeMap<String, Role> roles;
    private final TreeSet<Limit> limits = new TreeSet<>(Limit.ORDER);
    private AuthMode mode;
    private long revision;
    private ByteArray tokenKey;

    Draft(AuthState before) {
      this.users = new TreeMap<>(before.users);
      this.roles = new TreeMap<>(before.roles);
      this.limits.addAll(before.limits);
      this.mode = before.mode;
      this.revision = before.revision;
      this.tokenKey = before.tokenKey;
    }

    AuthState finished() {
      return new AuthState(mode, revision, tokenKey, users, roles, limits);
    }

    AuthResult apply(AuthChange change) {
      // etcd does not count enabling as a change.
      if (change.type() != AuthChange.Type.ENABLE) {
        revision++;
      }
      return switch (change.type()) {
        case ENABLE -> enable((AuthChange.Enable) change);
        case DISABLE -> disable();
        case ADD_USER -> add((AuthChange.AddUser) change);
        case DELETE_USER -> delete((AuthChange.DeleteUser) change);
        case CHANGE_PASSWORD -> changePassword((AuthChange.ChangePassword) change);
        case GRANT_ROLE -> grant((AuthChange.GrantRole) change);
        case REVOKE_ROLE -> revoke((AuthChange.RevokeRole) change);
        case ADD_ROLE -> add((AuthChange.AddRole) change);
        case DELETE_ROLE -> delete((AuthChange.DeleteRole) change);
        case GRANT_PERMISSION -> grant((AuthChange.GrantPermission) change);
        case REVOKE_PERMISSION -> revoke((AuthChange.RevokePermission) change);
        case SET_LIMIT -> set(((AuthChange.SetLimit) change).limit());
        case REMOVE_LIMIT -> {
          AuthChange.RemoveLimit remove = (AuthChange.RemoveLimit) change;
          yield limits.remove(new Limit(remove.kind(), remove.subject(), 0))
              ? AuthResult.DONE
              : AuthResult.UNCHANGED;
        }
      };
    }

    private AuthResult enable(AuthChange.Enable enable) {
      if (mode == enable.mode()) {
        return AuthResult.UNCHANGED;
      }
      if (enable.mode() == AuthMode.ON) {
        User root = users.get(User.ROOT);
        if (root == null) {
          return AuthResult.NO_ROOT_USER;
        }
        if (!root.isAdmin()) {
          return AuthResult.NO_ROOT_ROLE;
        }
      }
      mode = enable.mode();
      tokenKey = tokenKey.isEmpty() ? enable.tokenKey() : tokenKey;
      return AuthResult.DONE;
    }

    private AuthResult disable() {
      if (mode == AuthMode.OFF) {
        return AuthResult.UNCHANGED;
      }
      mode = AuthMode.OFF;
      tokenKey = ByteArray.EMPTY;
      return AuthResult.DONE;
    }

    /** Returns whether removing something would leave the cluster without an administrator. */
    private boolean isNeeded(String userOrRole) {
      return mode == AuthMode.ON && userOrRole.equals(User.ROOT);
    }

    private AuthResult add(AuthChange.AddUser add) {
      if (add.name().isEmpty()) {
        return AuthResult.NO_USER_NAME;
      }
      if (users.containsKey(add.name())) {
        return AuthResult.USER_EXISTS;
      }
      users.put(
          add.name(), new User(add.name(), add.passwordHash(), List.of(), revision, revision));
      return AuthResult.DONE;
    }

    private AuthResult delete(AuthChange.DeleteUser delete) {
      if (isNeeded(delete.name())) {
        return AuthResult.INVALID;
      }
      return users.remove(delete.name()) == null ? AuthResult.USER_NOT_FOUND : AuthResult.DONE;
    }

    private AuthResult changePassword(AuthChange.ChangePassword change) {
      User user = users.get(change.name());
      if (user == null) {
        return AuthResult.USER_NOT_FOUND;
      }
      users.put(
          user.name(),
          new User(user.name(), change.passwordHash(), user.roles(), revision, user.id()));
      return AuthResult.DONE;
    }

    private AuthResult grant(AuthChange.GrantRole grant) {
      User user = users.get(grant.user());
      if (user == null) {
        return AuthResult.USER_NOT_FOUND;
      }
      if (!grant.role().equals(Role.ROOT) && !roles.containsKey(grant.role())) {
        return AuthResult.ROLE_NOT_FOUND;
      }
      if (user.roles().contains(grant.role())) {
        return AuthResult.UNCHANGED;
      }
      List<String> more = new ArrayList<>(user.roles());
      more.add(grant.role());
      more.sort(null);
      users.put(user.name(), user.withRoles(more));
      return AuthResult.DONE;
    }

    private AuthResult revoke(AuthChange.RevokeRole revoke) {
      if (isNeeded(revoke.user()) && revoke.role().equals(Role.ROOT)) {
        return AuthResult.INVALID;
      }
      User user = users.get(revoke.user());
      if (user == null) {
        return AuthResult.USER_NOT_FOUND;
      }
      if (!user.roles().contains(revoke.role())) {
        return AuthResult.ROLE_NOT_GRANTED;
      }
      users.put(user.name(), without(user, revoke.role()));
      return AuthResult.DONE;
    }

    private static User without(User user, String role) {
      return user.withRoles(user.roles().stream().filter(other -> !other.equals(role)).toList());
    }

    private AuthResult add(AuthChange.AddRole add) {
      if (add.name().isEmpty()) {
        return AuthResult.NO_ROLE_NAME;
      }
      return roles.putIfAbsent(add.name(), new Role(add.name(), List.of())) == null
          ? AuthResult.DONE
          : AuthResult.ROLE_EXISTS;
    }

    private AuthResult delete(AuthChange.DeleteRole delete) {
      if (isNeeded(delete.name())) {
        return AuthResult.INVALID;
      }
      if (roles.remove(delete.name()) == null) {
        return AuthResult.ROLE_NOT_FOUND;
      }
      users.replaceAll((name, user) -> without(user, delete.name()));
      return AuthResult.DONE;
    }

    private AuthResult grant(AuthChange.GrantPermission grant) {
      Role role = roles.get(grant.role());
      if (role == null) {
        return AuthResult.ROLE_NOT_FOUND;
      }
      Permission permission = grant.permission();
      if (permission.key().isEmpty() || permission.range().isEmpty()) {
        return AuthResult.INVALID;
      }
      List<Permission> permissions = others(role, permission.key(), permission.rangeEnd());
      permissions.add(permission);
      permissions.sort(Permission.ORDER);
      roles.put(role.name(), new Role(role.name(), permissions));
      return AuthResult.DONE;
    }

    private AuthResult revoke(AuthChange.RevokePermission revoke) {
      Role role = roles.get(revoke.role());
      if (role == null) {
        return AuthResult.ROLE_NOT_FOUND;
      }
      List<Permission> permissions = others(role, revoke.key(), revoke.rangeEnd());
      if (permissions.size() == role.permissions().size()) {
        return AuthResult.PERMISSION_NOT_GRANTED;
      }
      roles.put(role.name(), new Role(role.name(), permissions));
      return AuthResult.DONE;
    }

    private static List<Permission> others(Role role, ByteArray key, ByteArray rangeEnd) {
      List<Permission> others = new ArrayList<>(role.permissions());
      others.removeIf(permission -> permission.isNamed(key, rangeEnd));
      return others;
    }

    private AuthResult set(Limit limit) {
      limits.remove(limit);
      limits.add(limit);
      return AuthResult.DONE;
    }
  }
}
