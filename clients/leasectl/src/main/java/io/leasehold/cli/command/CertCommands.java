package io.leasehold.cli.command;

import static io.leasehold.tls.CertificateDirectory.AUTHORITY;

import io.leasehold.cli.flag.Flag;
import io.leasehold.core.text.Words;
import io.leasehold.tls.CertificateAuthority;
import io.leasehold.tls.CertificateDirectory;
import io.leasehold.tls.CertificateId;
import io.leasehold.tls.CertificateSpec;
import io.leasehold.tls.CertificateSpec.Usage;
import io.leasehold.tls.Certificates;
import io.leasehold.tls.Credentials;
import io.leasehold.tls.RevocationList;
import io.leasehold.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Implements the {@code cert} commands, which create a CA and a cluster's certificates in one
 * directory. They contact no member.
 */
final class CertCommands {
  /** The name of the revocation list's file. */
  static final String REVOCATIONS = "crl";

  /** Names become names of files. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,62}");

  private static final int DATE_LENGTH = "2026-01-01".length();

  /** Allows for clock skew between machines, because a certificate is used immediately. */
  private static final Duration CLOCKS_DIFFER = Duration.ofHours(1);

  private CertCommands() {}

  static List<CliCommand> all() {
    Flag directory = Flag.text("dir", "certs", "directory with the CA and its certificates");
    return List.of(
        CliCommand.of(
            "cert init",
            "",
            "Creates a certificate authority for a cluster",
            CertCommands::init,
            directory,
            Flag.number("days", "3650", "validity period in days")),
        CliCommand.of(
            "cert member",
            "<name> <host>...",
            "Issues a member's certificate for the given hosts",
            call -> issue(call, Usage.MEMBER),
            directory,
            Flag.number("days", "365", "validity period in days")),
        CliCommand.of(
            "cert client",
            "<name>",
            "Issues a client certificate for a user",
            call -> issue(call, Usage.CLIENT),
            directory,
            Flag.number("days", "365", "validity period in days")),
        RevokeCommand.command(directory),
        CliCommand.of(
            "cert list",
            "",
            "Lists all certificates that the CA has issued",
            CertCommands::list,
            directory),
        CliCommand.of(
            "cert show",
            "<file>...",
            "Shows the names and validity periods of certificates",
            CertCommands::show));
  }

  private static void init(Invocation call) {
    call.arguments(0, 0, "cert init command takes no arguments");
    Path key = directory(call).key(AUTHORITY);
    if (Files.exists(key)) {
      throw CommandException.failed(
          key
              + ": a certificate authority already exists; to create another, use a different --dir");
    }
    write(
        call,
        AUTHORITY,
        CertificateAuthority.create("Leasehold CA", notBefore(call), validity(call)).own());
    call.print("Keep " + key + " secret, and do not copy it to the members.\n");
  }

  private static void issue(Invocation call, Usage usage) {
    boolean isMember = usage == Usage.MEMBER;
    List<String> arguments =
        call.arguments(
            isMember ? 2 : 1,
            isMember ? Integer.MAX_VALUE : 1,
            isMember
                ? "cert member command needs the member's name and hosts"
                : "cert client command needs a name");
    String name = name(arguments.get(0));
    CertificateSpec order =
        new CertificateSpec(
            name, arguments.subList(1, arguments.size()), usage, notBefore(call), validity(call));
    CertificateAuthority authority = authority(call);
    Credentials made;
    try {
      made = authority.issue(order);
    } catch (IllegalArgumentException e) {
      throw CommandException.badArguments(
          "cannot issue a certificate for " + String.join(" ", arguments) + ": " + e.getMessage());
    }
    IssuedCertificates issued =
        new IssuedCertificates(directory(call), authority.own().certificate());
    try {
      RevocationList revocations = revocations(directory(call).path());
      List<X509Certificate> earlier = issued.named(name);
      for (X509Certificate certificate : earlier) {
        issued.keep(certificate);
      }
      issued.keep(made.certificate());
      write(call, name, made);
      mentionValid(
          call,
          name,
          earlier.stream()
              .filter(one -> state(call, one, revocations).isEmpty())
              .map(IssuedCertificates::serial)
              .toList());
    } catch (IOException | TlsException e) {
      throw failed(e);
    }
  }

  private static void mentionValid(Invocation call, String name, List<String> serials) {
    if (!serials.isEmpty()) {
      call.print(
          "%s of %s %s still valid. To revoke %s: leasectl cert revoke %s%s\n"
              .formatted(
                  Words.count(serials.size(), "older certificate"),
                  name,
                  serials.size() == 1 ? "is" : "are",
                  serials.size() == 1 ? "it" : "them",
                  serials.size() == 1 ? serials.get(0) : name + " --keep-current",
                  call.flags().has("dir") ? " --dir " + call.flags().text("dir") : ""));
    }
  }

  private static void list(Invocation call) {
    call.arguments(0, 0, "cert list command takes no arguments");
    try {
      RevocationList revocations = revocations(directory(call).path());
      X509Certificate authority = Certificates.read(directory(call).certificate(AUTHORITY)).get(0);
      List<X509Certificate> all = new IssuedCertificates(directory(call), authority).all();
      all.forEach(one -> call.print(line(one) + state(call, one, revocations) + "\n"));
      if (all.isEmpty()) {
        call.print("No certificates found.\n");
      }
    } catch (IOException | TlsException e) {
      throw failed(e);
    }
  }

  private static void show(Invocation call) {
    for (String file : call.arguments(1, Integer.MAX_VALUE, "cert show command needs a file")) {
      try {
        List<X509Certificate> chain = Certificates.read(Path.of(file));
        RevocationList revocations = revocations(Path.of(file).resolveSibling(""));
        chain.forEach(
            one -> call.print(file + ": " + line(one) + state(call, one, revocations) + "\n"));
      } catch (TlsException e) {
        throw failed(e);
      }
    }
  }

  /** Returns the revocation list in a directory; an empty one if there is none. */
  static RevocationList revocations(Path directory) throws TlsException {
    Path file = new CertificateDirectory(directory).certificate(REVOCATIONS);
    return Files.exists(file) ? RevocationList.read(file) : RevocationList.NONE;
  }

  /** Returns why a certificate is no longer valid; empty if it is. */
  private static String state(
      Invocation call, X509Certificate certificate, RevocationList revocations) {
    if (revocations.contains(CertificateId.of(certificate))) {
      return ", revoked";
    }
    return certificate.getNotAfter().toInstant().isBefore(now(call)) ? ", expired" : "";
  }

  private static String line(X509Certificate certificate) {
    List<String> hosts = Certificates.hosts(certificate);
    return Certificates.commonName(certificate)
        + (hosts.isEmpty() ? "" : " (hosts: " + String.join(", ", hosts) + ")")
        + ", issued by "
        + certificate.getIssuerX500Principal()
        + ", valid until "
        + date(certificate.getNotAfter().toInstant())
        + ", serial "
        + IssuedCertificates.serial(certificate);
  }

  static String date(Instant instant) {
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

  static CertificateAuthority authority(Invocation call) {
    CertificateDirectory directory = directory(call);
    Path key = directory.key(AUTHORITY);
    if (!Files.exists(key)) {
      throw CommandException.failed(
          key + ": no such file; create a CA with leasectl cert init --dir " + directory.path());
    }
    try {
      return directory.authority();
    } catch (TlsException | IllegalArgumentException e) {
      throw failed(e);
    }
  }

  static boolean isName(String text) {
    return NAME.matcher(text).matches() && !text.equals(AUTHORITY) && !text.equals(REVOCATIONS);
  }

  private static String name(String argument) {
    if (!isName(argument)) {
      throw CommandException.badArguments(
          "invalid name \""
              + argument
              + "\": use up to 63 letters, digits, dots, dashes, underscores and @; ca and crl are reserved");
    }
    return argument;
  }

  static CommandException failed(Exception e) {
    return CommandException.failed(
        e instanceof IOException failure
            ? FileErrors.text(failure)
            : String.valueOf(e.getMessage()));
  }

  static CertificateDirectory directory(Invocation call) {
    return new CertificateDirectory(Path.of(call.flags().text("dir")));
  }

  static Duration validity(Invocation call) {
    long days = call.flags().number("days");
    if (days < 1 || days > 36_500) {
      throw CommandException.badArguments(
          "invalid --days " + days + ": expected a number from 1 to 36500");
    }
    return Duration.ofDays(days);
  }

  static Instant now(Invocation call) {
    return Instant.ofEpochMilli(call.clocks().wallMillis());
  }

  private static Instant notBefore(Invocation call) {
    return now(call).minus(CLOCKS_DIFFER);
  }
}
