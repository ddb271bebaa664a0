package io.leasehold.cli.command;

import io.leasehold.cli.flag.Flag;
import io.leasehold.core.text.Words;
import io.leasehold.tls.CertificateAuthority;
import io.leasehold.tls.CertificateDirectory;
import io.leasehold.tls.Certificates;
import io.leasehold.tls.PemText;
import io.leasehold.tls.TlsException;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Implements {@code cert revoke}, which adds certificates to the revocation list. One instance per
 * run.
 */
final class RevokeCommand {
  private final Invocation call;
  private final CertificateDirectory directory;
  private final CertificateAuthority authority;
  private final IssuedCertificates issued;

  /** What to call each certificate that was chosen, by serial number. */
  private final Map<BigInteger, String> chosen = new LinkedHashMap<>();

  private RevokeCommand(Invocation call) {
    this.call = call;
    this.directory = CertCommands.directory(call);
    this.authority = CertCommands.authority(call);
    this.issued = new IssuedCertificates(directory, authority.own().certificate());
  }

  static CliCommand command(Flag directory) {
    return CliCommand.of(
        "cert revoke",
        "[name|serial|file...]",
        "Revokes certificates and reissues the revocation list; given a name, revokes"
            + " all its certificates",
        call -> {
          try {
            new RevokeCommand(call).run();
          } catch (IOException | TlsException e) {
            throw CertCommands.failed(e);
          }
        },
        directory,
        Flag.number("days", "30", "days until the revocation list must be reissued"),
        Flag.toggle(
            "keep-current",
            "revoke only the older certificates of a name, not the one in NAME.pem"),
        Flag.text(
            "serial",
            "",
            "serial number to revoke, for a certificate that cert list does not show"));
  }

  private void run() throws IOException, TlsException {
    Duration validity = CertCommands.validity(call);
    for (String argument : call.flags().arguments()) {
      find(argument).forEach(this::choose);
    }
    if (call.flags().has("serial")) {
      chooseUnrecorded(call.flags().text("serial"));
    }
    Instant now = CertCommands.now(call);
    Path list = directory.certificate(CertCommands.REVOCATIONS);
    Map<BigInteger, Instant> revoked = new TreeMap<>();
    CertCommands.revocations(directory.path())
        .revoked()
        .forEach((id, since) -> revoked.put(id.serial(), since));
    int before = revoked.size();
    StringBuilder report = new StringBuilder();
    chosen.forEach(
        (serial, description) ->
            report
                .append(revoked.putIfAbsent(serial, now) == null ? "revoked " : "already revoked: ")
                .append(description)
                .append('\n'));
    PemText.write(list, authority.revocationList(revoked, now, validity));
    call.print(
        report
            + "wrote %s: %s; reissue the list before %s\n"
                .formatted(
                    list,
                    Words.count(revoked.size(), "revoked certificate"),
                    CertCommands.date(now.plus(validity))));
    if (revoked.size() > before) {
      call.print(
          "Copy "
              + list
              + " to every member; a member enforces the revocation only once it has the new list.\n");
    }
  }

  private void choose(X509Certificate certificate) {
    String name = Certificates.commonName(certificate);
    boolean isCurrent = CertCommands.isName(name) && certificate.equals(issued.current(name));
    chosen.put(
        certificate.getSerialNumber(),
        "%s, serial %s, valid until %s%s"
            .formatted(
                name,
                IssuedCertificates.serial(certificate),
                CertCommands.date(certificate.getNotAfter().toInstant()),
                isCurrent ? " (the current one, in " + directory.certificate(name) + ")" : ""));
  }

  private void chooseUnrecorded(String text) {
    BigInteger serial = IssuedCertificates.parseSerial(text);
    if (serial == null) {
      throw CommandException.badArguments(
          "invalid --serial \"" + text + "\": expected hexadecimal digits");
    }
    chosen.putIfAbsent(serial, "serial " + serial.toString(16));
  }

  /** Resolves a name, a serial number or a file, in this order. */
  private List<X509Certificate> find(String argument) throws IOException, TlsException {
    List<X509Certificate> found =
        new ArrayList<>(CertCommands.isName(argument) ? issued.named(argument) : List.of());
    if (!found.isEmpty()) {
      if (call.flags().isSet("keep-current")) {
        found.remove(issued.current(argument));
      }
      if (found.isEmpty()) {
        throw CommandException.failed(
            "no older certificate of "
                + argument
                + " is on record; specify its file, or use --serial. Nothing was revoked");
      }
      return found;
    }
    BigInteger serial = IssuedCertificates.parseSerial(argument);
    issued.all().stream().filter(one -> one.getSerialNumber().equals(serial)).forEach(found::add);
    if (!found.isEmpty()) {
      return found;
    }
    if (Files.isRegularFile(Path.of(argument))) {
      return List.of(read(Path.of(argument)));
    }
    throw CommandException.failed(
        "\"%s\" is not a file, and no certificate in %s has that name or serial number; see leasectl cert list%s. Nothing was revoked"
            .formatted(
                argument,
                directory.path(),
                serial == null ? "" : ", or revoke it anyway with --serial " + argument));
  }

  private X509Certificate read(Path file) throws IOException, TlsException {
    X509Certificate certificate = Certificates.read(file).get(0);
    if (certificate.equals(authority.own().certificate())) {
      throw CommandException.failed(
          file
              + " is the CA's own certificate, which cannot be revoked; to replace it, see docs/run/security.md");
    }
    if (!issued.isOwn(certificate)) {
      throw CommandException.failed(
          file
              + " was not issued by the CA in "
              + directory.path()
              + "; check --dir. Nothing was revoked");
    }
    issued.keep(certificate);
    return certificate;
  }
}
