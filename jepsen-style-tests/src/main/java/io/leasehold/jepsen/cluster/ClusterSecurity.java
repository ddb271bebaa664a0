package io.leasehold.jepsen.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.authpb.UserAddOptions;
import io.leasehold.api.etcdserverpb.AuthEnableRequest;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthGrpc.AuthBlockingStub;
import io.leasehold.api.etcdserverpb.AuthRoleAddRequest;
import io.leasehold.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.leasehold.api.etcdserverpb.AuthUserAddRequest;
import io.leasehold.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.leasehold.tls.CertificateAuthority;
import io.leasehold.tls.CertificateOrder;
import io.leasehold.tls.CertificateOrder.Usage;
import io.leasehold.tls.PemText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Secures a cluster with mutual TLS under one CA, and with permissions for the user that each
 * client certificate names. Thread-safe once constructed.
 */
final class ClusterSecurity {
  /** The harness itself, which asks members for hashes and moves leaders. */
  static final String ROOT = "root";

  /** The clients, who may read and write all keys. */
  static final String CLIENTS = "clients";

  private static final String MEMBER = "member";
  private static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);
  private static final long CALL_SECONDS_MAX = 20;

  /** Longer than any fault moves the clocks of members. */
  private static final Duration BEFORE = Duration.ofDays(2);

  private static final Duration VALIDITY = Duration.ofDays(60);

  private final Path directory;

  /** Whether auth is enabled. Used by the one thread that starts the cluster. */
  private boolean isClosed;

  private ClusterSecurity(Path directory) {
    this.directory = directory;
  }

  /**
   * Makes all certificates.
   *
   * @param hosts by which members are reached
   */
  static ClusterSecurity make(Path directory, Collection<String> hosts) {
    Instant notBefore = new io.leasehold.tls.time.SystemInstantSource().instant().minus(BEFORE);
    CertificateAuthority authority = CertificateAuthority.create("jepsen CA", notBefore, VALIDITY);
    ClusterSecurity made = new ClusterSecurity(directory);
    try {
      Files.createDirectories(directory);
      PemText.write(made.file("ca.pem"), PemText.of(authority.own().chain()));
      for (String name : List.of(MEMBER, ROOT, CLIENTS)) {
        CertificateOrder order =
            name.equals(MEMBER)
                ? new CertificateOrder(name, List.copyOf(hosts), Usage.MEMBER, notBefore, VALIDITY)
                : new CertificateOrder(name, List.of(), Usage.CLIENT, notBefore, VALIDITY);
        PemText.write(authority.issue(order), made.file(name + ".pem"), made.file(name + ".key"));
      }
      return made;
    } catch (IOException e) {
      throw new FaultClusterException("no certificates in " + directory + ": " + e.getMessage(), e);
    }
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  /** Returns a member's mutual TLS flags, except its URLs; etcd accepts the same flags. */
  List<String> memberFlags() {
    String certificate = file(MEMBER + ".pem").toString();
    String key = file(MEMBER + ".key").toString();
    String trusted = file("ca.pem").toString();
    return List.of(
        "--cert-file",
        certificate,
        "--key-file",
        key,
        "--trusted-ca-file",
        trusted,
        "--client-cert-auth=true",
        "--peer-cert-file",
        certificate,
        "--peer-key-file",
        key,
        "--peer-trusted-ca-file",
        trusted,
        "--peer-client-cert-auth=true",
        "--peer-cert-allowed-cn",
        MEMBER);
  }

  /** Returns the client TLS configuration for this user. */
  SslContext of(String user) {
    try {
      return GrpcSslContexts.forClient()
          .trustManager(file("ca.pem").toFile())
          .keyManager(file(user + ".pem").toFile(), file(user + ".key").toFile())
          .build();
    } catch (SSLException e) {
      throw new FaultClusterException("no certificate of " + user + ": " + e.getMessage(), e);
    }
  }

  /** Adds the users and enables auth, unless already done. */
  void close(Channel member) {
    if (isClosed) {
      return;
    }
    var unusedRole = auth(member).roleAdd(AuthRoleAddRequest.newBuilder().setName(CLIENTS).build());
    var unusedPermission =
        auth(member)
            .roleGrantPermission(
                AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(CLIENTS)
                    .setPerm(
                        Permission.newBuilder()
                            .setPermType(Permission.Type.READWRITE)
                            .setKey(ZERO_BYTE)
                            .setRangeEnd(ZERO_BYTE))
                    .build());
    for (String user : List.of(CLIENTS, ROOT)) {
      var unusedUser =
          auth(member)
              .userAdd(
                  AuthUserAddRequest.newBuilder()
                      .setName(user)
                      .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                      .build());
      var unusedGrant =
          auth(member)
              .userGrantRole(
                  AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(user).build());
    }
    var unused = auth(member).authEnable(AuthEnableRequest.getDefaultInstance());
    isClosed = true;
  }

  private static AuthBlockingStub auth(Channel member) {
    return AuthGrpc.newBlockingStub(member).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
  }
}
