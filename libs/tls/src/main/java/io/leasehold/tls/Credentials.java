package io.leasehold.tls;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds a private key and the certificate chain presented to the peer.
 *
 * @param chain the key's own certificate first, each followed by its issuer's
 */
public record Credentials(PrivateKey key, List<X509Certificate> chain) {
  public Credentials {
    chain = List.copyOf(chain);
    if (chain.isEmpty()) {
      throw new IllegalArgumentException("a key without a certificate proves nothing");
    }
  }

  /**
   * Reads a certificate and its key. The file of the certificate may hold those of its issuers too,
   * in any order, and both may be the same file.
   */
  public static Credentials read(Path certificateFile, Path keyFile) throws TlsException {
    return parse(certificateFile, keyFile, FileContents.read(List.of(certificateFile, keyFile)));
  }

  static Credentials parse(Path certificateFile, Path keyFile, FileContents contents)
      throws TlsException {
    PrivateKey key = PrivateKeys.parse(keyFile, contents.text(keyFile));
    List<X509Certificate> all = Certificates.parse(certificateFile, contents.text(certificateFile));
    for (X509Certificate certificate : all) {
      if (PrivateKeys.match(key, certificate.getPublicKey())) {
        return new Credentials(key, chain(certificate, all));
      }
    }
    throw new TlsException(keyFile + ": does not match the certificate in " + certificateFile);
  }

  /** Returns a certificate, its issuer, and so on, as far as they are known. */
  private static List<X509Certificate> chain(X509Certificate first, List<X509Certificate> known) {
    List<X509Certificate> chain = new ArrayList<>();
    List<X509Certificate> rest = new ArrayList<>(known);
    X509Certificate next = first;
    while (next != null) {
      chain.add(next);
      rest.remove(next);
      next = issuer(next, rest);
    }
    return chain;
  }

  private static @Nullable X509Certificate issuer(
      X509Certificate certificate, List<X509Certificate> candidates) {
    for (X509Certificate candidate : candidates) {
      if (Certificates.isIssuedBy(certificate, candidate)) {
        return candidate;
      }
    }
    return null;
  }

  /** Returns the key's own certificate. */
  public X509Certificate certificate() {
    return chain.get(0);
  }

  /** Names the holder, and not the key. */
  @Override
  public String toString() {
    return certificate().getSubjectX500Principal().toString();
  }
}
