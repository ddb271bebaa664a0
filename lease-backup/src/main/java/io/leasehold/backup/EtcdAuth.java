package io.leasehold.backup;

import static io.leasehold.backup.BackupException.parseOrThrow;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.leasehold.api.authpb.UserAddOptions;
import io.leasehold.bolt.BoltReader;
import io.leasehold.bolt.Bucket.EntryVisitor;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.Permission;
import io.leasehold.core.auth.Role;
import io.leasehold.core.auth.User;
import io.leasehold.core.key.ByteArray;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts users and roles to and from the entries in the auth buckets of an etcd snapshot.
 * Passwords stay the same: both hash them by bcrypt. Stateless.
 */
final class EtcdAuth {
  private static final byte[] ENABLED = "authEnabled".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] REVISION = "authRevision".getBytes(StandardCharsets.US_ASCII);

  /** What the secret for tokens is made with. */
  private static final byte[] TOKENS = "tokens".getBytes(StandardCharsets.US_ASCII);

  private static final Comparator<Permission> ORDER =
      Comparator.comparing(Permission::key).thenComparing(Permission::rangeEnd);

  private EtcdAuth() {}

  /** Gives the entries of the bucket {@link Buckets#AUTH}. */
  static void forEachSetting(AuthState auth, EntryVisitor visitor) throws IOException {
    // etcd has no report-only mode, so that mode becomes one in which etcd rejects nothing.
    visitor.entry(ENABLED, new byte[] {(byte) (auth.mode() == AuthMode.ON ? 1 : 0)});
    visitor.entry(REVISION, ByteBuffer.allocate(Long.BYTES).putLong(auth.revision()).array());
  }

  /** Gives the entries of the bucket {@link Buckets#USERS}. */
  static void forEachUser(AuthState auth, EntryVisitor visitor) throws IOException {
    SortedMap<ByteArray, byte[]> entries = new TreeMap<>();
    for (User user : auth.users()) {
      entries.put(
          ByteArray.utf8(user.name()),
          io.leasehold.api.authpb.User.newBuilder()
              .setName(ByteString.copyFromUtf8(user.name()))
              .setPassword(ByteString.copyFromUtf8(user.passwordHash()))
              .addAllRoles(user.roles())
              .setOptions(UserAddOptions.newBuilder().setNoPassword(user.passwordHash().isEmpty()))
              .build()
              .toByteArray());
    }
    pass(entries, visitor);
  }

  /** Gives the entries of the bucket {@link Buckets#ROLES}. */
  static void forEachRole(AuthState auth, EntryVisitor visitor) throws IOException {
    SortedMap<ByteArray, byte[]> entries = new TreeMap<>();
    for (Role role : auth.roles()) {
      var message =
          io.leasehold.api.authpb.Role.newBuilder().setName(ByteString.copyFromUtf8(role.name()));
      role.permissions().forEach(permission -> message.addKeyPermission(message(permission)));
      entries.put(ByteArray.utf8(role.name()), message.build().toByteArray());
    }
    pass(entries, visitor);
  }

  private static void pass(SortedMap<ByteArray, byte[]> entries, EntryVisitor visitor)
      throws IOException {
    for (Map.Entry<ByteArray, byte[]> entry : entries.entrySet()) {
      visitor.entry(entry.getKey().array(), entry.getValue());
    }
  }

  private static io.leasehold.api.authpb.Permission message(Permission permission) {
    return io.leasehold.api.authpb.Permission.newBuilder()
        .setPermType(
            switch (permission.kind()) {
              case READ -> io.leasehold.api.authpb.Permission.Type.READ;
              case WRITE -> io.leasehold.api.authpb.Permission.Type.WRITE;
              case READ_WRITE -> io.leasehold.api.authpb.Permission.Type.READWRITE;
            })
        .setKey(UnsafeByteOperations.unsafeWrap(permission.key().array()))
        .setRangeEnd(UnsafeByteOperations.unsafeWrap(permission.rangeEnd().array()))
        .build();
  }

  /** Reads the users and roles from an etcd database. */
  static AuthState read(BoltReader file) throws IOException {
    long[] revision = {AuthState.INITIAL.revision()};
    boolean[] isEnabled = {false};
    file.forEach(
        Buckets.AUTH,
        (key, value) -> {
          if (Arrays.equals(key, ENABLED)) {
            isEnabled[0] = value.length == 1 && value[0] == 1;
          } else if (Arrays.equals(key, REVISION) && value.length == Long.BYTES) {
            revision[0] = Math.max(revision[0], ByteBuffer.wrap(value).getLong());
          }
        });
    // Members restore independently but need the same secret. It is derived from the password
    // hashes, which are equally secret.
    MessageDigest secret = Digest.begin();
    secret.update(TOKENS);
    List<User> users = new ArrayList<>();
    file.forEach(
        Buckets.USERS,
        (key, value) -> {
          secret.update(value);
          // Each user needs a unique ID that the restored state never reuses.
          users.add(user(value, revision[0], revision[0] + users.size()));
        });
    List<Role> roles = new ArrayList<>();
    file.forEach(Buckets.ROLES, (key, value) -> roles.add(role(value)));
    return AuthState.of(
        isEnabled[0] ? AuthMode.ON : AuthMode.OFF,
        revision[0],
        isEnabled[0] ? ByteArray.wrap(secret.digest()) : ByteArray.EMPTY,
        users,
        roles,
        List.of());
  }

  private static User user(byte[] value, long revision, long id) throws BackupException {
    var message = parseOrThrow(io.leasehold.api.authpb.User.parser(), value, "a user");
    return new User(
        message.getName().toStringUtf8(),
        passwordHash(message),
        message.getRolesList().stream().sorted().toList(),
        revision,
        id);
  }

  private static String passwordHash(io.leasehold.api.authpb.User user) {
    if (user.getOptions().getNoPassword()) {
      return "";
    }
    return user.getPassword().isEmpty() ? User.PASSWORD_UNSET : user.getPassword().toStringUtf8();
  }

  private static Role role(byte[] value) throws BackupException {
    var message = parseOrThrow(io.leasehold.api.authpb.Role.parser(), value, "a role");
    List<Permission> permissions = new ArrayList<>();
    for (var permission : message.getKeyPermissionList()) {
      permissions.add(
          new Permission(
              kind(permission.getPermType()),
              ByteArray.wrap(permission.getKey().toByteArray()),
              ByteArray.wrap(permission.getRangeEnd().toByteArray())));
    }
    permissions.sort(ORDER);
    return new Role(message.getName().toStringUtf8(), permissions);
  }

  private static Permission.Kind kind(io.leasehold.api.authpb.Permission.Type type)
      throws BackupException {
    return switch (type) {
      case READ -> Permission.Kind.READ;
      case WRITE -> Permission.Kind.WRITE;
      case READWRITE -> Permission.Kind.READ_WRITE;
      case UNRECOGNIZED ->
          throw new BackupException("the file contains an unknown kind of permission");
    };
  }
}
