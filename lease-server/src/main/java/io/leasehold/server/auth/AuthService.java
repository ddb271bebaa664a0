package io.leasehold.server.auth;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.AuthDisableRequest;
import io.leasehold.api.etcdserverpb.AuthDisableResponse;
import io.leasehold.api.etcdserverpb.AuthEnableRequest;
import io.leasehold.api.etcdserverpb.AuthEnableResponse;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthRoleAddRequest;
import io.leasehold.api.etcdserverpb.AuthRoleAddResponse;
import io.leasehold.api.etcdserverpb.AuthRoleDeleteRequest;
import io.leasehold.api.etcdserverpb.AuthRoleDeleteResponse;
import io.leasehold.api.etcdserverpb.AuthRoleGetRequest;
import io.leasehold.api.etcdserverpb.AuthRoleGetResponse;
import io.leasehold.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.leasehold.api.etcdserverpb.AuthRoleGrantPermissionResponse;
import io.leasehold.api.etcdserverpb.AuthRoleListRequest;
import io.leasehold.api.etcdserverpb.AuthRoleListResponse;
import io.leasehold.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.leasehold.api.etcdserverpb.AuthRoleRevokePermissionResponse;
import io.leasehold.api.etcdserverpb.AuthStatusRequest;
import io.leasehold.api.etcdserverpb.AuthStatusResponse;
import io.leasehold.api.etcdserverpb.AuthUserAddRequest;
import io.leasehold.api.etcdserverpb.AuthUserAddResponse;
import io.leasehold.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.leasehold.api.etcdserverpb.AuthUserChangePasswordResponse;
import io.leasehold.api.etcdserverpb.AuthUserDeleteRequest;
import io.leasehold.api.etcdserverpb.AuthUserDeleteResponse;
import io.leasehold.api.etcdserverpb.AuthUserGetRequest;
import io.leasehold.api.etcdserverpb.AuthUserGetResponse;
import io.leasehold.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.leasehold.api.etcdserverpb.AuthUserGrantRoleResponse;
import io.leasehold.api.etcdserverpb.AuthUserListRequest;
import io.leasehold.api.etcdserverpb.AuthUserListResponse;
import io.leasehold.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.leasehold.api.etcdserverpb.AuthUserRevokeRoleResponse;
import io.leasehold.api.etcdserverpb.AuthenticateRequest;
import io.leasehold.api.etcdserverpb.AuthenticateResponse;
import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.Permission;
import io.leasehold.core.auth.Role;
import io.leasehold.core.auth.User;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.time.RandomSource;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.UnaryAnswer;
import io.leasehold.server.route.RequestRouter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves etcd's Auth service: users, roles and their permissions. Runs on event loops; passwords
 * are hashed elsewhere.
 */
public final class AuthService extends AuthGrpc.AuthImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(AuthService.class);

  private static final int TOKEN_KEY_LONGS = 4;

  /** The root role's permission, as etcd reports it. */
  private static final Permission ALL_KEYS =
      new Permission(Permission.Kind.READ_WRITE, ByteArray.EMPTY, ByteArray.wrap(new byte[1]));

  private final Supplier<AuthState> auth;
  private final RequestRouter router;
  private final AuthChangeHandler changes;
  private final Logins logins;
  private final Passwords passwords;
  private final ResponseHeaders headers;
  private final RandomSource random;

  AuthService(
      Supplier<AuthState> auth,
      RequestRouter router,
      AuthChangeHandler changes,
      Logins logins,
      Passwords passwords,
      ResponseHeaders headers,
      RandomSource random) {
    this.auth = auth;
    this.router = router;
    this.changes = changes;
    this.logins = logins;
    this.passwords = passwords;
    this.headers = headers;
    this.random = random;
  }

  /** Returns a new secret for tokens. */
  static ByteArray newTokenKey(RandomSource random) {
    ByteBuffer key = ByteBuffer.allocate(TOKEN_KEY_LONGS * Long.BYTES);
    for (int i = 0; i < TOKEN_KEY_LONGS; i++) {
      key.putLong(random.nextLong());
    }
    return ByteArray.wrap(key.array());
  }

  @Override
  public void authenticate(
      AuthenticateRequest request, StreamObserver<AuthenticateResponse> observer) {
    UnaryAnswer<AuthenticateResponse> answer = new UnaryAnswer<>(observer);
    logins.logIn(
        request.getName(),
        request.getPassword(),
        Caller.current().address(),
        answer,
        token ->
            answer.send(
                AuthenticateResponse.newBuilder()
                    .setHeader(headers.current())
                    .setToken(token)
                    .build()));
  }

  @Override
  public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> observer) {
    AuthState state = auth.get();
    new UnaryAnswer<>(observer)
        .send(
            AuthStatusResponse.newBuilder()
                .setHeader(headers.current())
                .setEnabled(state.mode() == AuthMode.ON)
                .setAuthRevision(state.revision())
                .build());
  }

  @Override
  public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> observer) {
    changes.change(
        Caller.current(),
        new AuthChange.Enable(AuthMode.ON, newTokenKey(random)),
        new UnaryAnswer<>(observer),
        header -> AuthEnableResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void authDisable(
      AuthDisableRequest request, StreamObserver<AuthDisableResponse> observer) {
    changes.change(
        Caller.current(),
        new AuthChange.Disable(),
        new UnaryAnswer<>(observer),
        header -> AuthDisableResponse.newBuilder().setHeader(header).build());
  }

  // ---------------------------------------------------------------- users

  @Override
  public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> observer) {
    UnaryAnswer<AuthUserAddResponse> answer = new UnaryAnswer<>(observer);
    Caller caller = Caller.current();
    if (request.getName().isEmpty()) {
      answer.refuse(EtcdError.EMPTY_USER_NAME);
      return;
    }
    Consumer<String> add =
        hash ->
            changes.change(
                caller,
                new AuthChange.AddUser(request.getName(), hash),
                answer,
                header -> AuthUserAddResponse.newBuilder().setHeader(header).build());
    if (request.getOptions().getNoPassword()) {
      add.accept("");
    } else {
      hashed(request.getPassword(), answer, add);
    }
  }

  /** Hashes a password. A missing password stays missing, so that an empty one cannot log in. */
  private void hashed(String password, UnaryAnswer<?> answer, Consumer<String> then) {
    if (password.isEmpty()) {
      then.accept(User.PASSWORD_UNSET);
    } else if (Passwords.isTooLong(password)) {
      answer.refuse(EtcdError.PASSWORD_TOO_LONG);
    } else {
      passwords.hash(password, then, () -> answer.refuse(EtcdError.TOO_MANY_REQUESTS));
    }
  }

  @Override
  public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> observer) {
    UnaryAnswer<AuthUserGetResponse> answer = new UnaryAnswer<>(observer);
    read(
        answer,
        state -> {
          User user = state.user(request.getName());
          if (user == null) {
            answer.refuse(EtcdError.USER_NOT_FOUND);
          } else {
            answer.send(
                AuthUserGetResponse.newBuilder()
                    .setHeader(headers.current())
                    .addAllRoles(user.roles())
                    .build());
          }
        });
  }

  private void read(UnaryAnswer<?> answer, Consumer<AuthState> then) {
    router.readBarrier(() -> then.accept(auth.get()), answer::failRouting);
  }

  @Override
  public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> observer) {
    UnaryAnswer<AuthUserListResponse> answer = new UnaryAnswer<>(observer);
    read(
        answer,
        state ->
            answer.send(
                AuthUserListResponse.newBuilder()
                    .setHeader(headers.current())
                    .addAllUsers(state.users().stream().map(User::name).toList())
                    .build()));
  }

  @Override
  public void userDelete(
      AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> observer) {
    changes.change(
        Caller.current(),
        new AuthChange.DeleteUser(request.getName()),
        new UnaryAnswer<>(observer),
        header -> AuthUserDeleteResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void userChangePassword(
      AuthUserChangePasswordRequest request,
      StreamObserver<AuthUserChangePasswordResponse> observer) {
    UnaryAnswer<AuthUserChangePasswordResponse> answer = new UnaryAnswer<>(observer);
    Caller caller = Caller.current();
    Consumer<String> change =
        hash ->
            changes.change(
                caller,
                new AuthChange.ChangePassword(request.getName(), hash),
                answer,
                header -> AuthUserChangePasswordResponse.newBuilder().setHeader(header).build());
    read(
        answer,
        state -> {
          User user = state.user(request.getName());
          if (user != null && user.passwordHash().isEmpty()) {
            // etcd answers with success too.
            LOG.warn(
                "the new password is ignored, since the user was added without one; delete the user"
                    + " and add it again with a password");
            change.accept("");
          } else if (request.getPassword().isEmpty() && !request.getHashedPassword().isEmpty()) {
            answer.refuse(EtcdError.HASHED_PASSWORD);
          } else {
            hashed(request.getPassword(), answer, change);
          }
        });
  }

  @Override
  public void userGrantRole(
      AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> observer) {
    changes.change(
        Caller.current(),
        new AuthChange.GrantRole(request.getUser(), request.getRole()),
        new UnaryAnswer<>(observer),
        header -> AuthUserGrantRoleResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void userRevokeRole(
      AuthUserRevokeRoleRequest request, StreamObserver<AuthUserRevokeRoleResponse> observer) {
    changes.change(
        Caller.current(),
        new AuthChange.RevokeRole(request.getName(), request.getRole()),
        new UnaryAnswer<>(observer),
        header -> AuthUserRevokeRoleResponse.newBuilder().setHeader(header).build());
  }

  // ---------------------------------------------------------------- roles

  @Override
  public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> observer) {
    changes.change(
        Caller.current(),
        new AuthChange.AddRole(request.getName()),
        new UnaryAnswer<>(observer),
        header -> AuthRoleAddResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> observer) {
    UnaryAnswer<AuthRoleGetResponse> answer = new UnaryAnswer<>(observer);
    read(
        answer,
        state -> {
          Role role = state.role(request.getRole());
          if (role == null) {
            answer.refuse(EtcdError.ROLE_NOT_FOUND);
            return;
          }
          AuthRoleGetResponse.Builder response =
              AuthRoleGetResponse.newBuilder().setHeader(headers.current());
          List<Permission> permissions =
              role.name().equals(Role.ROOT) ? List.of(ALL_KEYS) : role.permissions();
          permissions.forEach(permission -> response.addPerm(message(permission)));
          answer.send(response.build());
        });
  }

  @Override
  public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> observer) {
    UnaryAnswer<AuthRoleListResponse> answer = new UnaryAnswer<>(observer);
    read(
        answer,
        state ->
            answer.send(
                AuthRoleListResponse.newBuilder()
                    .setHeader(headers.current())
                    .addAllRoles(state.roles().stream().map(Role::name).toList())
                    .build()));
  }

  @Override
  public void roleDelete(
      AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> observer) {
    changes.change(
        Caller.current(),
        new AuthChange.DeleteRole(request.getRole()),
        new UnaryAnswer<>(observer),
        header -> AuthRoleDeleteResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void roleGrantPermission(
      AuthRoleGrantPermissionRequest request,
      StreamObserver<AuthRoleGrantPermissionResponse> observer) {
    UnaryAnswer<AuthRoleGrantPermissionResponse> answer = new UnaryAnswer<>(observer);
    Permission.Kind kind = kind(request.getPerm().getPermType());
    if (!request.hasPerm() || kind == null) {
      answer.refuse(EtcdError.PERMISSION_NOT_GIVEN);
      return;
    }
    Permission permission =
        new Permission(
            kind, bytes(request.getPerm().getKey()), bytes(request.getPerm().getRangeEnd()));
    changes.change(
        Caller.current(),
        new AuthChange.GrantPermission(request.getName(), permission),
        answer,
        header -> AuthRoleGrantPermissionResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void roleRevokePermission(
      AuthRoleRevokePermissionRequest request,
      StreamObserver<AuthRoleRevokePermissionResponse> observer) {
    changes.change(
        Caller.current(),
        new AuthChange.RevokePermission(
            request.getRole(), bytes(request.getKey()), bytes(request.getRangeEnd())),
        new UnaryAnswer<>(observer),
        header -> AuthRoleRevokePermissionResponse.newBuilder().setHeader(header).build());
  }

  private static Permission.@Nullable Kind kind(io.leasehold.api.authpb.Permission.Type type) {
    return switch (type) {
      case READ -> Permission.Kind.READ;
      case WRITE -> Permission.Kind.WRITE;
      case READWRITE -> Permission.Kind.READ_WRITE;
      case UNRECOGNIZED -> null;
    };
  }

  private static io.leasehold.api.authpb.Permission message(Permission permission) {
    return io.leasehold.api.authpb.Permission.newBuilder()
        .setPermType(
            switch (permission.kind()) {
              case READ -> io.leasehold.api.authpb.Permission.Type.READ;
              case WRITE -> io.leasehold.api.authpb.Permission.Type.WRITE;
              case READ_WRITE -> io.leasehold.api.authpb.Permission.Type.READWRITE;
            })
        .setKey(ByteString.copyFrom(permission.key().array()))
        .setRangeEnd(ByteString.copyFrom(permission.rangeEnd().array()))
        .build();
  }

  private static ByteArray bytes(ByteString field) {
    return ByteArray.wrap(field.toByteArray());
  }
}
