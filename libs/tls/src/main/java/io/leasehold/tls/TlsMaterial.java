package io.leasehold.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Holds the validated content of a port's TLS files, as of when they were read.
 *
 * @param own presented on incoming connections
 * @param dialling presented on outgoing connections
 * @param authorities the CAs that issue the other side's certificates; empty if none is trusted
 * @param revocations the revoked certificates
 */
public record TlsMaterial(
    Credentials own,
    Credentials dialling,
    List<X509Certificate> authorities,
    RevocationList revocations) {
  public TlsMaterial {
    authorities = List.copyOf(authorities);
  }

  /**
   * Parses and validates the files.
   *
   * @param contents what {@link TlsFiles#all} held
   * @throws TlsException if one of them cannot be used, or two do not belong together
   */
  public static TlsMaterial of(TlsFiles files, FileContents contents) throws TlsException {
    return new TlsMaterial(
        Credentials.parse(files.certificate(), files.key(), contents),
        Credentials.parse(files.dialCertificate(), files.dialKey(), contents),
        files.trustedCa() == null
            ? List.of()
            : Certificates.parse(files.trustedCa(), contents.text(files.trustedCa())),
        files.revocations() == null
            ? RevocationList.NONE
            : RevocationList.parse(files.revocations(), contents.text(files.revocations())));
  }

  /** Returns what {@link #of} would refuse, for each file and not only for the first. */
  public static List<String> problems(TlsFiles files, FileContents contents) {
    Set<String> problems = new LinkedHashSet<>();
    for (Path key : List.of(files.key(), files.dialKey())) {
      attempt(problems, () -> PrivateKeys.parse(key, contents.text(key)));
    }
    for (Path file :
        Arrays.asList(files.certificate(), files.dialCertificate(), files.trustedCa())) {
      if (file != null) {
        attempt(problems, () -> Certificates.parse(file, contents.text(file)));
      }
    }
    Path list = files.revocations();
    if (list != null) {
      attempt(problems, () -> RevocationList.parse(list, contents.text(list)));
    }
    attempt(problems, () -> Credentials.parse(files.certificate(), files.key(), contents));
    attempt(problems, () -> Credentials.parse(files.dialCertificate(), files.dialKey(), contents));
    return List.copyOf(problems);
  }

  private interface Parser {
    Object parse() throws TlsException;
  }

  private static void attempt(Set<String> problems, Parser parser) {
    try {
      var unused = parser.parse();
    } catch (TlsException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
  }
}
