package io.leasehold.launch.rpc;

import static io.leasehold.tls.CertificateDirectory.AUTHORITY;

import io.leasehold.cli.CommandResult;
import io.leasehold.cli.wire.Tls;
import io.leasehold.launch.LaunchException;
import io.leasehold.tls.CertificateAuthority;
import io.leasehold.tls.CertificateDirectory;
import io.leasehold.tls.CertificateSpec;
import io.leasehold.tls.CertificateSpec.Usage;
import io.leasehold.tls.TlsException;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;

/** Creates a local cluster's certificates and users. The commands depend on the file names. */
final class LocalSecurity {
  /** The launcher's own user, whose files are called {@code client}. */
  private static final String ROOT = "root";

  /** May read and write the keys prefixed with its name. */
  private static final String APP = "app";

  private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3650);
  private static final Duration VALIDITY = Duration.ofDays(365);
  private static final Duration CLOCK_JUMP = Duration.ofHours(1);

  private LocalSecurity() {}

  /** Returns the TLS configuration for connections to members. */
  static SSLContext clientTls(Path tls) {
    return Tls.context(
        tls + "/ca.pem", tls + "/client.pem", tls + "/client.key", false, complaint -> {});
  }

  /** Issues certificates for members and users. Creates the CA on first use. */
  static void issueCertificates(CertificateDirectory directory) {
    Instant now = new SystemInstantSource().instant().minus(CLOCK_JUMP);
    Map<String, CertificateSpec> orders =
        Map.of(
            "member",
                new CertificateSpec(
                    "member",
                    List.of("localhost", "127.0.0.1", "::1"),
                    Usage.MEMBER,
                    now,
                    VALIDITY),
            "client", new CertificateSpec(ROOT, List.of(), Usage.CLIENT, now, VALIDITY),
            "app", new CertificateSpec(APP, List.of(), Usage.CLIENT, now, VALIDITY));
    try {
      if (!Files.exists(directory.certificate(AUTHORITY))
          || !Files.exists(directory.key(AUTHORITY))) {
        directory.write(
            AUTHORITY,
            CertificateAuthority.create("Leasehold local CA", now, AUTHORITY_VALIDITY).own());
      }
      CertificateAuthority authority = directory.authority();
      for (var order : orders.entrySet()) {
        directory.write(order.getKey(), authority.issue(order.getValue()));
      }
    } catch (IOException | TlsException | IllegalArgumentException e) {
      throw new LaunchException("no certificates in " + directory.path() + ": " + e.getMessage());
    }
  }

  /** Adds the users that the certificates name, and enables auth, unless it is enabled already. */
  static void enableAuth(MemberClient leader, Path tls) {
    Map<String, String> root =
        Map.of(
            "LEASECTL_ENDPOINTS",
            leader.endpoint(),
            "LEASECTL_COMMAND_TIMEOUT",
            "20s",
            "LEASECTL_CACERT",
            tls + "/ca.pem",
            "LEASECTL_CERT",
            tls + "/client.pem",
            "LEASECTL_KEY",
            tls + "/client.key");
    if (leasectl(root, "auth status").contains("Authentication Status: true")) {
      return;
    }
    // An earlier attempt may have partly succeeded.
    if (!leasectl(root, "role list").contains(APP)) {
      leasectl(root, "role add " + APP);
    }
    leasectl(root, "role grant-permission " + APP + " readwrite --prefix " + APP + "/");
    List<String> users = leasectl(root, "user list");
    for (String user : List.of(APP, ROOT)) {
      if (!users.contains(user)) {
        leasectl(root, "user add --no-password " + user);
      }
      leasectl(root, "user grant-role " + user + " " + user);
    }
    leasectl(root, "auth enable");
  }

  /** Runs a leasectl command in this process, and returns the lines that it prints. */
  private static List<String> leasectl(Map<String, String> settings, String line) {
    try {
      CommandResult result = CommandResult.of(settings, "", List.of(line.split(" ", -1)));
      if (result.code() != 0) {
        throw new LaunchException(
            "cannot create the users: " + result.err().strip().replaceFirst("^Error: ", ""));
      }
      return result.out().lines().toList();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LaunchException("interrupted");
    }
  }
}
