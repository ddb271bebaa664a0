package io.leasehold.server.fake;

import static io.leasehold.server.fake.KeyCalls.bytes;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.etcdserverpb.AuthEnableRequest;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthRoleAddRequest;
import io.leasehold.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.leasehold.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.leasehold.api.etcdserverpb.AuthUserAddRequest;
import io.leasehold.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.leasehold.api.etcdserverpb.AuthenticateRequest;
import java.util.concurrent.TimeUnit;

/** Manages the users of a test cluster and their authenticated connections. */
public final class Users {

  public static final String ROOT = "root";

  /** The password of all of them. */
  public static final String PASSWORD = "correct horse";

  private final TestCluster cluster;
  private Channel admin;

  /** Adds users through the member n1. */
  public Users(TestCluster cluster) {
    this.cluster = cluster;
    this.admin = cluster.channel("n1");
  }

  /** Returns a stub with permission to change users and roles. */
  public AuthGrpc.AuthBlockingStub admin() {
    return AuthGrpc.newBlockingStub(admin).withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  /** Returns a connection with all permissions. */
  public Channel adminChannel() {
    return admin;
  }

  /** Adds a user with a role of the same name that may do something with keys below a prefix. */
  public void add(String name, Permission.Type kind, String prefix) {
    addUser(name);
    admin().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
    permit(name, kind, prefix);
    grant(name, name);
  }

  /** Adds a user without roles. */
  public void addUser(String name) {
    admin().userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(PASSWORD).build());
  }

  public void grant(String user, String role) {
    admin()
        .userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
  }

  public void permit(String role, Permission.Type kind, String prefix) {
    admin()
        .roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName(role)
                .setPerm(
                    Permission.newBuilder()
                        .setPermType(kind)
                        .setKey(bytes(prefix))
                        .setRangeEnd(end(prefix)))
                .build());
  }

  public void forbid(String role, String prefix) {
    admin()
        .roleRevokePermission(
            AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(role)
                .setKey(bytes(prefix))
                .setRangeEnd(end(prefix))
                .build());
  }

  /** Returns the end of the range of a prefix that ends in a slash. */
  public static ByteString end(String prefix) {
    return bytes(prefix.substring(0, prefix.length() - 1) + "0");
  }

  /** Adds an administrator. */
  public void addRoot() {
    addUser(ROOT);
    grant(ROOT, ROOT);
  }

  /** Adds an administrator, and has permissions checked from now on. */
  public void enable() {
    addRoot();
    admin().authEnable(AuthEnableRequest.getDefaultInstance());
    admin = as(ROOT, "n1");
  }

  /** Logs in at a member and returns the token. */
  public String token(String user, String member) {
    return AuthGrpc.newBlockingStub(cluster.channel(member))
        .withDeadlineAfter(20, TimeUnit.SECONDS)
        .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword(PASSWORD).build())
        .getToken();
  }

  /** Returns a connection to a member on which a user is logged in. */
  public Channel as(String user, String member) {
    return withToken(token(user, member), member);
  }

  /** Returns a connection to a member whose calls carry a token. */
  public Channel withToken(String token, String member) {

    return ClientInterceptors.intercept(
        cluster.channel(member), ClientStream.header("token", token));
  }
}
