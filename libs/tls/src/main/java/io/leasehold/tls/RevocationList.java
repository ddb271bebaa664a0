package io.leasehold.tls;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Lists revoked certificates by issuer and serial number. May combine the lists of several CAs. An
 * overdue list still applies.
 *
 * @param revoked when each certificate was revoked
 * @param nextUpdate the earliest time at which a CA's next list is due; null if none states one
 */
public record RevocationList(Map<CertificateId, Instant> revoked, @Nullable Instant nextUpdate) {
  /** Revokes nothing. */
  public static final RevocationList NONE = new RevocationList(Map.of(), null);

  public RevocationList {
    revoked = Map.copyOf(revoked);
  }

  /** Reads all lists of a file, PEM or DER. */
  public static RevocationList read(Path file) throws TlsException {
    return parse(file, FileContents.read(List.of(file)).text(file));
  }

  /**
   * Reads all lists of a file.
   *
   * @param text the file, one character a byte
   */
  static RevocationList parse(Path file, String text) throws TlsException {
    List<byte[]> encoded = PemBlock.contents(file, text, PemText.REVOCATION_LIST::equals);
    if (encoded.isEmpty()) {
      throw new TlsException("no certificate revocation list in " + file + "; check the path");
    }
    Map<CertificateId, Instant> revoked = new HashMap<>();
    Instant nextUpdate = null;
    for (byte[] one : encoded) {
      X509CRL list = decode(file, one);
      addTo(revoked, list);
      Instant next = list.getNextUpdate() == null ? null : list.getNextUpdate().toInstant();
      if (next != null && (nextUpdate == null || next.isBefore(nextUpdate))) {
        nextUpdate = next;
      }
    }
    return new RevocationList(revoked, nextUpdate);
  }

  private static X509CRL decode(Path file, byte[] encoded) throws TlsException {
    try {
      return (X509CRL)
          CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(encoded));
    } catch (CRLException | CertificateException e) {
      throw new TlsException(
          file + ": the certificate revocation list is damaged (" + e.getMessage() + ")");
    }
  }

  private static void addTo(Map<CertificateId, Instant> revoked, X509CRL list) {
    Set<? extends X509CRLEntry> entries = list.getRevokedCertificates();
    if (entries == null) {
      return;
    }
    for (X509CRLEntry entry : entries) {
      // Only an indirect CRL, which covers other CAs, names the issuers.
      X500Principal named = entry.getCertificateIssuer();
      revoked.put(
          new CertificateId(
              named == null ? list.getIssuerX500Principal() : named, entry.getSerialNumber()),
          entry.getRevocationDate().toInstant());
    }
  }

  /** Tells whether a certificate is on the list. */
  public boolean contains(CertificateId certificate) {
    return revoked.containsKey(certificate);
  }

  /** Tells whether a newer list should have been there by now. */
  public boolean isOverdue(Instant now) {
    return nextUpdate != null && nextUpdate.isBefore(now);
  }

  /** Shows only the size, since the list may be very long. */
  @Override
  public String toString() {
    return "revoked certificates: "
        + revoked.size()
        + (nextUpdate == null ? "" : ", next update: " + nextUpdate);
  }
}
