package io.leasehold.cli.wire;

import io.leasehold.tls.ClientTls;
import io.leasehold.tls.Credentials;
import io.leasehold.tls.TlsException;
import java.nio.file.Path;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Builds a TLS context from etcdctl's TLS flags. Stateless. */
public final class Tls {
  private Tls() {}

  /**
   * Loads the given files, and uses JDK defaults for the rest.
   *
   * @param caFile certificates to trust, or empty
   * @param certFile this client's certificate, or empty
   * @param keyFile this client's key, or empty
   * @param complaints receives the reason why files that were replaced later are not used
   * @throws IllegalArgumentException naming the invalid file and its problem
   */
  public static SSLContext context(
      String caFile,
      String certFile,
      String keyFile,
      boolean trustsAnybody,
      Consumer<String> complaints) {
    Path certificate = path(certFile);
    Path key = path(keyFile);
    if ((certificate == null) != (key == null)) {
      throw new IllegalArgumentException("--cert and --key must be given together");
    }
    try {
      if (trustsAnybody) {
        return ClientTls.trustingEverybody(
            certificate == null || key == null ? null : Credentials.read(certificate, key));
      }
      return ClientTls.context(path(caFile), certificate, key, complaints);
    } catch (TlsException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static @Nullable Path path(String file) {
    return file.isEmpty() ? null : Path.of(file);
  }
}
