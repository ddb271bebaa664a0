package io.leasehold.cli.command;

import io.leasehold.tls.CertificateDirectory;
import io.leasehold.tls.Certificates;
import io.leasehold.tls.PemText;
import io.leasehold.tls.TlsException;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a copy of every certificate that an authority issues, so that one can be revoked after its
 * file was replaced. One thread.
 */
final class IssuedCertificates {
  private static final String FOLDER = "issued";
  private static final Pattern SERIAL = Pattern.compile("(?:0x)?(\\p{XDigit}+(?::\\p{XDigit}+)*)");
  private static final int HEX = 16;

  private final CertificateDirectory directory;
  private final X509Certificate authority;

  IssuedCertificates(CertificateDirectory directory, X509Certificate authority) {
    this.directory = directory;
    this.authority = authority;
  }

  /** Returns the serial number in hexadecimal. */
  static String serial(X509Certificate certificate) {
    return certificate.getSerialNumber().toString(HEX);
  }

  /** Parses a serial number, also as OpenSSL prints it; null if the text is not one. */
  static @Nullable BigInteger parseSerial(String text) {
    Matcher serial = SERIAL.matcher(text);
    return serial.matches() ? new BigInteger(serial.group(1).replace(":", ""), HEX) : null;
  }

  /**
   * Returns whether the authority issued a certificate. Authorities share a name, so this checks
   * the signature.
   */
  boolean isOwn(X509Certificate certificate) {
    return !certificate.equals(authority) && Certificates.isIssuedBy(certificate, authority);
  }

  void keep(X509Certificate certificate) throws IOException {
    Path folder = Files.createDirectories(directory.path().resolve(FOLDER));
    PemText.write(folder.resolve(serial(certificate) + ".pem"), PemText.of(List.of(certificate)));
  }

  /** Returns the certificate in NAME.pem; null if there is none of this authority. */
  @Nullable X509Certificate current(String name) {
    return readIfOwn(directory.certificate(name));
  }

  /** Returns the copies and the current certificates, by name and then the oldest first. */
  List<X509Certificate> all() throws IOException, TlsException {
    Set<X509Certificate> found = new HashSet<>();
    for (Path copy : pemFiles(directory.path().resolve(FOLDER))) {
      found.add(Certificates.read(copy).get(0));
    }
    pemFiles(directory.path()).stream()
        .map(this::readIfOwn)
        .filter(Objects::nonNull)
        .forEach(found::add);
    return found.stream()
        .filter(this::isOwn)
        .sorted(
            Comparator.comparing(Certificates::commonName)
                .thenComparing(X509Certificate::getNotBefore))
        .toList();
  }

  /** Returns all certificates of a name. NAME.pem counts even if it has another common name. */
  List<X509Certificate> named(String name) throws IOException, TlsException {
    X509Certificate current = current(name);
    return all().stream()
        .filter(one -> Certificates.commonName(one).equals(name) || one.equals(current))
        .toList();
  }

  private @Nullable X509Certificate readIfOwn(Path file) {
    try {
      X509Certificate certificate = Certificates.read(file).get(0);
      return isOwn(certificate) ? certificate : null;
    } catch (TlsException e) {
      // The directory also has other PEM files, such as the revocation list.
      return null;
    }
  }

  private static List<Path> pemFiles(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".pem")).toList();
    }
  }
}
