package io.leasehold.cli.command;

import static io.leasehold.tls.CertificateDirectory.AUTHORITY;

import io.leasehold.cli.flag.Flag;
import io.leasehold.tls.CertificateAuthority;
import io.leasehold.tls.CertificateDirectory;
import io.leasehold.tls.CertificateId;
import io.leasehold.tls.CertificateSpec;
import io.leasehold.tls.CertificateSpec.Usage;
import io.leasehold.tls.Certificates;
import io.leasehold.tls.Credentials;
import io.leasehold.tls.PemText;
import io.leasehold.tls.RevocationList;
import io.leasehold.tls.TlsException;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Implements the {@code cert} commands, which create a CA and a cluster's certificates in one
 * directory. They contact no member.
 */
final class CertCommands {
  private static final String REVOCATIONS = "crl.pem";

  /** Names become names of files. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,62}");

  private static final int DATE_LENGTH = "2026-01-01".length();

  /** Allows for clock skew between machines, because a certificate is used immediately. */
  private static final Duration CLOCKS_DIFFER = Duration.ofHours(1);

  private CertCommands() {}

  static List<CliCommand> all() {
    Flag directory =
        Flag.text("dir", "certs", "directory with the authority's files, and the others");
    return List.of(
        CliCommand.of(
            "cert init",
            "",
            "Creates a certificate authority for a cluster",
            CertCommands::init,
            directory,
            Flag.number("days", "3650", "how long it is valid")),
        CliCommand.of(
            "cert member",
            "<name> <host>...",
            "Issues a member's certificate for the given hosts",
            call -> issue(call, Usage.MEMBER),
            directory,
            Flag.number("days", "365", "how long it is valid")),
        CliCommand.of(
            "cert client",
            "<name>",
            "Issues a client certificate; its name is the user's",
            call -> issue(call, Usage.CLIENT),
            directory,
            Flag.number("days", "365", "how long it is valid")),
        CliCommand.of(
            "cert revoke",
            "[name...]",
            "Revokes certificates and renews the revocation list",
            CertCommands::revoke,
            directory,
            Flag.number("days", "30", "after how long a new list is due")),
        CliCommand.of(
            "cert show",
            "<file>...",
            "Shows the names and validity of certificates",
            CertCommands::show));
  }

  private static void init(Invocation call) {
    call.arguments(0, 0, "cert init command takes no arguments");
    Path key = directory(call).key(AUTHORITY);
    if (Files.exists(key)) {
      throw CommandException.failed(
          key + ": there is an authority already; for another one give another --dir");
    }
    write(
        call,
        AUTHORITY,
        CertificateAuthority.create("Leasehold CA", notBefore(call), validity(call)).own());
    call.print("Keep " + key + " away from all members.\n");
  }

  private static void issue(Invocation call, Usage usage) {
    boolean isMember = usage == Usage.MEMBER;
    List<String> arguments =
        call.arguments(
            isMember ? 2 : 1,
            isMember ? Integer.MAX_VALUE : 1,
            isMember
                ? "cert member command needs a name and the hosts of the member"
                : "cert client command needs a name");
    String name = name(arguments.get(0));
    CertificateSpec order =
        new CertificateSpec(
            name, arguments.subList(1, arguments.size()), usage, notBefore(call), validity(call));
    try {
      write(call, name, authority(call).issue(order));
    } catch (IllegalArgumentException e) {
      throw CommandException.badArguments(
          "no certificate for " + String.join(" ", arguments) + ": " + e.getMessage());
    }
  }

  private static void revoke(Invocation call) {
    CertificateAuthority authority = authority(call);
    Path list = directory(call).path().resolve(REVOCATIONS);
    Instant now = now(call);
    Map<BigInteger, Instant> revoked = new TreeMap<>();
    try {
      if (Files.exists(list)) {
        RevocationList former = RevocationList.read(list);
        for (Map.Entry<CertificateId, Instant> entry : former.revoked().entrySet()) {
          revoked.put(entry.getKey().serial(), entry.getValue());
        }
      }
      for (String name : call.flags().arguments()) {
        Path file = directory(call).certificate(name(name));
        revoked.putIfAbsent(Certificates.read(file).get(0).getSerialNumber(), now);
      }
      PemText.write(list, authority.revocationList(revoked, now, validity(call)));
    } catch (TlsException | IOException e) {
      throw failed(e);
    }
    call.print(
        "wrote %s: %s revoked, the next list is due by %s\n"
            .formatted(list, revoked.size(), date(now.plus(validity(call)))));
  }

  private static void show(Invocation call) {
    for (String file : call.arguments(1, Integer.MAX_VALUE, "cert show command needs a file")) {
      try {
        for (X509Certificate certificate : Certificates.read(Path.of(file))) {
          call.print(file + ": " + line(certificate) + "\n");
        }
      } catch (TlsException e) {
        throw failed(e);
      }
    }
  }

  private static String line(X509Certificate certificate) {
    List<String> hosts = Certificates.hosts(certificate);
    return Certificates.commonName(certificate)
        + (hosts.isEmpty() ? "" : " at " + String.join(", ", hosts))
        + ", issued by "
        + certificate.getIssuerX500Principal()
        + ", until "
        + date(certificate.getNotAfter().toInstant());
  }

  private static String date(Instant instant) {
    return instant.toString().substring(0, DATE_LENGTH);
  }

  private static void write(Invocation call, String name, Credentials made) {
    CertificateDirectory directory = directory(call);
    try {
      directory.write(name, made);
    } catch (IOException e) {
      throw failed(e);
    }
    call.print(
        "wrote %s and %s: %s\n"
            .formatted(directory.certificate(name), directory.key(name), line(made.certificate())));
  }

  private static CertificateAuthority authority(Invocation call) {
    CertificateDirectory directory = directory(call);
    Path key = directory.key(AUTHORITY);
    if (!Files.exists(key)) {
      throw CommandException.failed(
          key
              + ": no such file; make an authority with leasectl cert init --dir "
              + directory.path());
    }
    try {
      return directory.authority();
    } catch (TlsException e) {
      throw failed(e);
    }
  }

  private static String name(String argument) {
    if (!NAME.matcher(argument).matches() || argument.equals(AUTHORITY)) {
      throw CommandException.badArguments(
          argument + ": not a name; use up to 63 letters, digits, dots, dashes, @ and underscores");
    }
    return argument;
  }

  private static CommandException failed(Exception e) {
    return CommandException.failed(
        e instanceof IOException
            ? "cannot write: " + e.getMessage()
            : String.valueOf(e.getMessage()));
  }

  private static CertificateDirectory directory(Invocation call) {
    return new CertificateDirectory(Path.of(call.flags().text("dir")));
  }

  private static Duration validity(Invocation call) {
    long days = call.flags().number("days");
    if (days < 1 || days > 36_500) {
      throw CommandException.badArguments("--days " + days + ": give a number from 1 to 36500");
    }
    return Duration.ofDays(days);
  }

  private static Instant now(Invocation call) {
    return Instant.ofEpochMilli(call.clocks().wallMillis());
  }

  private static Instant notBefore(Invocation call) {
    return now(call).minus(CLOCKS_DIFFER);
  }
}
