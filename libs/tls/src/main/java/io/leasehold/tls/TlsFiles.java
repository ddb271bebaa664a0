package io.leasehold.tls;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Names the TLS files of a port.
 *
 * @param certificate presented on incoming connections
 * @param key the key of that certificate
 * @param dialCertificate presented on outgoing connections
 * @param dialKey the key of that certificate
 * @param trustedCa the CAs that issue the other side's certificates; null for none
 * @param revocations the certificate revocation list; null for none
 */
public record TlsFiles(
    Path certificate,
    Path key,
    Path dialCertificate,
    Path dialKey,
    @Nullable Path trustedCa,
    @Nullable Path revocations) {

  /** Returns all of the files. */
  public List<Path> all() {
    List<Path> files = new ArrayList<>(List.of(certificate, key, dialCertificate, dialKey));
    if (trustedCa != null) {
      files.add(trustedCa);
    }
    if (revocations != null) {
      files.add(revocations);
    }
    return files;
  }
}
