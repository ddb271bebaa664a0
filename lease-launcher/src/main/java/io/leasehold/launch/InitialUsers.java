package io.leasehold.launch;

import com.google.protobuf.ByteString;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.authpb.UserAddOptions;
import io.leasehold.api.etcdserverpb.AuthEnableRequest;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthGrpc.AuthBlockingStub;
import io.leasehold.api.etcdserverpb.AuthRoleAddRequest;
import io.leasehold.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.leasehold.api.etcdserverpb.AuthRoleListRequest;
import io.leasehold.api.etcdserverpb.AuthStatusRequest;
import io.leasehold.api.etcdserverpb.AuthUserAddRequest;
import io.leasehold.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.leasehold.api.etcdserverpb.AuthUserListRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Adds the users for which {@link LocalTls} created certificates, and enables auth. Does nothing if
 * auth is already enabled.
 */
final class InitialUsers {
  /** Named by the certificate of the launcher itself. */
  static final String ROOT = "root";

  /** May read and write the keys prefixed with its name. */
  static final String APP = "app";

  private static final long CALL_SECONDS_MAX = 20;

  private final AuthBlockingStub auth;

  InitialUsers(MemberClient member) {
    this.auth = AuthGrpc.newBlockingStub(member.channel());
  }

  void add() {
    if (calls().authStatus(AuthStatusRequest.getDefaultInstance()).getEnabled()) {
      return;
    }
    // An earlier attempt may have partly succeeded.
    List<String> users = calls().userList(AuthUserListRequest.getDefaultInstance()).getUsersList();
    List<String> roles = calls().roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList();
    if (!roles.contains(APP)) {
      var unused = calls().roleAdd(AuthRoleAddRequest.newBuilder().setName(APP).build());
    }
    var unusedPermission =
        calls()
            .roleGrantPermission(
                AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(APP)
                    .setPerm(
                        Permission.newBuilder()
                            .setPermType(Permission.Type.READWRITE)
                            .setKey(ByteString.copyFromUtf8(APP + "/"))
                            .setRangeEnd(ByteString.copyFromUtf8(APP + "0")))
                    .build());
    for (String user : List.of(APP, ROOT)) {
      if (!users.contains(user)) {
        var unusedUser =
            calls()
                .userAdd(
                    AuthUserAddRequest.newBuilder()
                        .setName(user)
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                        .build());
      }
      var unusedRole =
          calls()
              .userGrantRole(
                  AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(user).build());
    }
    var unused = calls().authEnable(AuthEnableRequest.getDefaultInstance());
  }

  private AuthBlockingStub calls() {
    return auth.withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
  }
}
