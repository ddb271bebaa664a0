package io.leasehold.raft.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.auth.Permission;
import io.leasehold.core.auth.Role;
import io.leasehold.core.auth.User;
import io.leasehold.core.key.ByteArray;
import io.leasehold.raft.proto.v1.AuthModeRecord;
import io.leasehold.raft.proto.v1.AuthRecord;
import io.leasehold.raft.proto.v1.ChangeAuthRecord;
import io.leasehold.raft.proto.v1.DisableAuthRecord;
import io.leasehold.raft.proto.v1.EnableAuthRecord;
import io.leasehold.raft.proto.v1.LimitKindRecord;
import io.leasehold.raft.proto.v1.LimitRecord;
import io.leasehold.raft.proto.v1.PermissionKindRecord;
import io.leasehold.raft.proto.v1.PermissionRecord;
import io.leasehold.raft.proto.v1.RolePermissionRecord;
import io.leasehold.raft.proto.v1.RoleRecord;
import io.leasehold.raft.proto.v1.UserRecord;
import io.leasehold.raft.proto.v1.UserRoleRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Translates users, roles, limits and their changes to and from bytes, by the schema {@code
 * auth.proto}. Stateless; any thread.
 */
public final class AuthCodec {
  private AuthCodec() {}

  /** Whether permissions are checked, and the related settings. */
  public record Settings(AuthMode mode, long revision, ByteArray tokenKey) {}

  // ---------------------------------------------------------------- the state

  public static byte[] encode(Settings settings) {
    return AuthRecord.newBuilder()
        .setMode(record(settings.mode()))
        .setRevision(settings.revision())
        .setTokenKey(field(settings.tokenKey()))
        .build()
        .toByteArray();
  }

  public static Settings settings(ByteString bytes) throws CorruptEntryException {
    try {
      AuthRecord record = AuthRecord.parseFrom(bytes);
      EntryCodec.requireKnownFields(record);
      return new Settings(
          mode(record.getMode()), record.getRevision(), bytes(record.getTokenKey()));
    } catch (InvalidProtocolBufferException e) {
      throw malformed(e);
    }
  }

  public static byte[] encode(User user) {
    return record(user).toByteArray();
  }

  public static User user(ByteString bytes) throws CorruptEntryException {
    try {
      UserRecord record = UserRecord.parseFrom(bytes);
      EntryCodec.requireKnownFields(record);
      return new User(
          record.getName(),
          record.getPasswordHash(),
          record.getRolesList(),
          record.getPasswordRevision(),
          record.getId());
    } catch (InvalidProtocolBufferException e) {
      throw malformed(e);
    }
  }

  public static byte[] encode(Role role) {
    RoleRecord.Builder record = RoleRecord.newBuilder().setName(role.name());
    role.permissions().forEach(permission -> record.addPermissions(record(permission)));
    return record.build().toByteArray();
  }

  public static Role role(ByteString bytes) throws CorruptEntryException {
    try {
      RoleRecord record = RoleRecord.parseFrom(bytes);
      EntryCodec.requireKnownFields(record);
      List<Permission> permissions = new ArrayList<>();
      for (PermissionRecord permission : record.getPermissionsList()) {
        permissions.add(permission(permission));
      }
      return new Role(record.getName(), permissions);
    } catch (InvalidProtocolBufferException e) {
      throw malformed(e);
    }
  }

  public static byte[] encode(Limit limit) {
    return record(limit).toByteArray();
  }

  public static Limit limit(ByteString bytes) throws CorruptEntryException {
    try {
      return limit(LimitRecord.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw malformed(e);
    }
  }

  // ---------------------------------------------------------------- changes

  static ChangeAuthRecord.Builder record(AuthChange change) {
    ChangeAuthRecord.Builder record = ChangeAuthRecord.newBuilder();
    return switch (change.type()) {
      case ENABLE -> {
        AuthChange.Enable enable = (AuthChange.Enable) change;
        yield record.setEnable(
            EnableAuthRecord.newBuilder()
                .setMode(record(enable.mode()))
                .setTokenKey(field(enable.tokenKey())));
      }
      case DISABLE -> record.setDisable(DisableAuthRecord.getDefaultInstance());
      case ADD_USER -> {
        AuthChange.AddUser add = (AuthChange.AddUser) change;
        yield record.setAddUser(
            record(new User(add.name(), add.passwordHash(), List.of(), 0, User.NO_ID)));
      }
      case DELETE_USER -> record.setDeleteUser(((AuthChange.DeleteUser) change).name());
      case CHANGE_PASSWORD -> {
        AuthChange.ChangePassword password = (AuthChange.ChangePassword) change;
        yield record.setChangePassword(
            record(new User(password.name(), password.passwordHash(), List.of(), 0, User.NO_ID)));
      }
      case GRANT_ROLE -> {
        AuthChange.GrantRole grant = (AuthChange.GrantRole) change;
        yield record.setGrantRole(userRole(grant.user(), grant.role()));
      }
      case REVOKE_ROLE -> {
        AuthChange.RevokeRole revoke = (AuthChange.RevokeRole) change;
        yield record.setRevokeRole(userRole(revoke.user(), revoke.role()));
      }
      case ADD_ROLE -> record.setAddRole(((AuthChange.AddRole) change).name());
      case DELETE_ROLE -> record.setDeleteRole(((AuthChange.DeleteRole) change).name());
      case GRANT_PERMISSION -> {
        AuthChange.GrantPermission grant = (AuthChange.GrantPermission) change;
        yield record.setGrantPermission(
            RolePermissionRecord.newBuilder()
                .setRole(grant.role())
                .setPermission(record(grant.permission())));
      }
      case REVOKE_PERMISSION -> {
        AuthChange.RevokePermission revoke = (AuthChange.RevokePermission) change;
        yield record.setRevokePermission(
            RolePermissionRecord.newBuilder()
                .setRole(revoke.role())
                .setPermission(
                    PermissionRecord.newBuilder()
                        .setKey(field(revoke.key()))
                        .setRangeEnd(field(revoke.rangeEnd()))));
      }
      case SET_LIMIT -> record.setSetLimit(record(((AuthChange.SetLimit) change).limit()));
      case REMOVE_LIMIT -> {
        AuthChange.RemoveLimit remove = (AuthChange.RemoveLimit) change;
        yield record.setRemoveLimit(record(new Limit(remove.kind(), remove.subject(), 0)));
      }
    };
  }

  static AuthChange change(ChangeAuthRecord record) throws CorruptEntryException {
    EntryCodec.requireKnownFields(record);
    return switch (record.getChangeCase()) {
      case ENABLE -> {
        EnableAuthRecord enable = known(record.getEnable());
        yield new AuthChange.Enable(mode(enable.getMode()), bytes(enable.getTokenKey()));
      }
      case DISABLE -> new AuthChange.Disable();
      case ADD_USER -> {
        UserRecord user = known(record.getAddUser());
        yield new AuthChange.AddUser(user.getName(), user.getPasswordHash());
      }
      case DELETE_USER -> new AuthChange.DeleteUser(record.getDeleteUser());
      case CHANGE_PASSWORD -> {
        UserRecord user = known(record.getChangePassword());
        yield new AuthChange.ChangePassword(user.getName(), user.getPasswordHash());
      }
      case GRANT_ROLE -> {
        UserRoleRecord grant = known(record.getGrantRole());
        yield new AuthChange.GrantRole(grant.getUser(), grant.getRole());
      }
      case REVOKE_ROLE -> {
        UserRoleRecord revoke = known(record.getRevokeRole());
        yield new AuthChange.RevokeRole(revoke.getUser(), revoke.getRole());
      }
      case ADD_ROLE -> new AuthChange.AddRole(record.getAddRole());
      case DELETE_ROLE -> new AuthChange.DeleteRole(record.getDeleteRole());
      case GRANT_PERMISSION -> {
        RolePermissionRecord grant = known(record.getGrantPermission());
        yield new AuthChange.GrantPermission(grant.getRole(), permission(grant.getPermission()));
      }
      case REVOKE_PERMISSION -> {
        RolePermissionRecord revoke = known(record.getRevokePermission());
        PermissionRecord named = known(revoke.getPermission());
        yield new AuthChange.RevokePermission(
            revoke.getRole(), bytes(named.getKey()), bytes(named.getRangeEnd()));
      }
      case SET_LIMIT -> new AuthChange.SetLimit(limit(record.getSetLimit()));
      case REMOVE_LIMIT -> {
        Limit named = limit(record.getRemoveLimit());
        yield new AuthChange.RemoveLimit(named.kind(), named.subject());
      }
      case CHANGE_NOT_SET -> throw EntryCodec.newer("an unknown user or role change");
    };
  }

  // ---------------------------------------------------------------- parts

  private static UserRecord record(User user) {
    return UserRecord.newBuilder()
        .setName(user.name())
        .setPasswordHash(user.passwordHash())
        .addAllRoles(user.roles())
        .setPasswordRevision(user.passwordRevision())
        .setId(user.id())
        .build();
  }

  private static UserRoleRecord userRole(String user, String role) {
    return UserRoleRecord.newBuilder().setUser(user).setRole(role).build();
  }

  private static AuthModeRecord record(AuthMode mode) {
    return switch (mode) {
      case OFF -> AuthModeRecord.AUTH_MODE_OFF;
      case REPORT_ONLY -> AuthModeRecord.AUTH_MODE_REPORT_ONLY;
      case ON -> AuthModeRecord.AUTH_MODE_ON;
    };
  }

  private static AuthMode mode(AuthModeRecord record) throws CorruptEntryException {
    return switch (record) {
      case AUTH_MODE_OFF -> AuthMode.OFF;
      case AUTH_MODE_REPORT_ONLY -> AuthMode.REPORT_ONLY;
      case AUTH_MODE_ON -> AuthMode.ON;
      case AUTH_MODE_UNSPECIFIED, UNRECOGNIZED -> throw EntryCodec.newer("an unknown auth mode");
    };
  }

  private static PermissionRecord record(Permission permission) {
    return PermissionRecord.newBuilder()
        .setKind(
            switch (permission.kind()) {
              case READ -> PermissionKindRecord.PERMISSION_KIND_READ;
              case WRITE -> PermissionKindRecord.PERMISSION_KIND_WRITE;
              case READ_WRITE -> PermissionKindRecord.PERMISSION_KIND_READ_WRITE;
            })
        .setKey(field(permission.key()))
        .setRangeEnd(field(permission.rangeEnd()))
        .build();
  }

  private static Permission permission(PermissionRecord record) throws CorruptEntryException {
    EntryCodec.requireKnownFields(record);
    Permission.Kind kind =
        switch (record.getKind()) {
          case PERMISSION_KIND_READ -> Permission.Kind.READ;
          case PERMISSION_KIND_WRITE -> Permission.Kind.WRITE;
          case PERMISSION_KIND_READ_WRITE -> Permission.Kind.READ_WRITE;
          case PERMISSION_KIND_UNSPECIFIED, UNRECOGNIZED ->
              throw EntryCodec.newer("an unknown kind of permission");
        };
    return new Permission(kind, bytes(record.getKey()), bytes(record.getRangeEnd()));
  }

  private static LimitRecord record(Limit limit) {
    return LimitRecord.newBuilder()
        .setKind(
            switch (limit.kind()) {
              case USER_LEASES -> LimitKindRecord.LIMIT_KIND_USER_LEASES;
              case USER_WATCHERS -> LimitKindRecord.LIMIT_KIND_USER_WATCHERS;
              case USER_REQUESTS -> LimitKindRecord.LIMIT_KIND_USER_REQUESTS;
              case PREFIX_KEYS -> LimitKindRecord.LIMIT_KIND_PREFIX_KEYS;
            })
        .setSubject(field(limit.subject()))
        .setMost(limit.most())
        .build();
  }

  private static Limit limit(LimitRecord record) throws CorruptEntryException {
    EntryCodec.requireKnownFields(record);
    Limit.Kind kind =
        switch (record.getKind()) {
          case LIMIT_KIND_USER_LEASES -> Limit.Kind.USER_LEASES;
          case LIMIT_KIND_USER_WATCHERS -> Limit.Kind.USER_WATCHERS;
          case LIMIT_KIND_USER_REQUESTS -> Limit.Kind.USER_REQUESTS;
          case LIMIT_KIND_PREFIX_KEYS -> Limit.Kind.PREFIX_KEYS;
          case LIMIT_KIND_UNSPECIFIED, UNRECOGNIZED ->
              throw EntryCodec.newer("an unknown kind of limit");
        };
    return new Limit(kind, bytes(record.getSubject()), record.getMost());
  }

  private static <T extends Message> T known(T record) throws CorruptEntryException {
    EntryCodec.requireKnownFields(record);
    return record;
  }

  private static ByteString field(ByteArray bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }

  private static ByteArray bytes(ByteString field) {
    return ByteArray.wrap(field.toByteArray());
  }

  private static CorruptEntryException malformed(InvalidProtocolBufferException e) {
    return new CorruptEntryException("not a well-formed message: " + e.getMessage(), e);
  }
}
