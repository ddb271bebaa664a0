package io.leasehold.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps a CA and the certificates that it issued in one directory, as NAME.pem and NAME.key. */
public record CertificateDirectory(Path path) {
  /** The name of the CA's own files. */
  public static final String AUTHORITY = "ca";

  public Path certificate(String name) {
    return path.resolve(name + ".pem");
  }

  public Path key(String name) {
    return path.resolve(name + ".key");
  }

  public CertificateAuthority authority() throws TlsException {
    return new CertificateAuthority(Credentials.read(certificate(AUTHORITY), key(AUTHORITY)));
  }

  /** Writes or replaces a certificate and its key. Creates the directory if needed. */
  public void write(String name, Credentials credentials) throws IOException {
    Files.createDirectories(path);
    PemText.write(credentials, certificate(name), key(name));
  }
}
