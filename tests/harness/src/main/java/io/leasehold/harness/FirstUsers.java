package io.leasehold.harness;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.authpb.UserAddOptions;
import io.leasehold.api.etcdserverpb.AuthEnableRequest;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthGrpc.AuthBlockingStub;
import io.leasehold.api.etcdserverpb.AuthRoleAddRequest;
import io.leasehold.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.leasehold.api.etcdserverpb.AuthUserAddRequest;
import io.leasehold.api.etcdserverpb.AuthUserGrantRoleRequest;
import java.util.concurrent.TimeUnit;

/** Enables authentication for users identified by client certificates. Works with etcd too. */
public final class FirstUsers {
  /** May do everything. */
  public static final String ROOT = "root";

  private static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);
  private static final long CALL_SECONDS_MAX = 20;

  private FirstUsers() {}

  /**
   * Adds users and enables permission checks.
   *
   * @param others users besides {@link #ROOT}, who may read and write all keys
   */
  public static void add(Channel member, String... others) {
    for (String user : others) {
      auth(member).roleAdd(AuthRoleAddRequest.newBuilder().setName(user).build());
      auth(member)
          .roleGrantPermission(
              AuthRoleGrantPermissionRequest.newBuilder()
                  .setName(user)
                  .setPerm(
                      Permission.newBuilder()
                          .setPermType(Permission.Type.READWRITE)
                          .setKey(ZERO_BYTE)
                          .setRangeEnd(ZERO_BYTE))
                  .build());
      addWithRole(member, user);
    }
    addWithRole(member, ROOT);
    auth(member).authEnable(AuthEnableRequest.getDefaultInstance());
  }

  /** Adds a user without a password, and gives it the role of its name. */
  private static void addWithRole(Channel member, String user) {
    auth(member)
        .userAdd(
            AuthUserAddRequest.newBuilder()
                .setName(user)
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .build());
    auth(member)
        .userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(user).build());
  }

  private static AuthBlockingStub auth(Channel member) {
    return AuthGrpc.newBlockingStub(member).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
  }
}
