package io.leasehold.tls;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Describes a certificate to be issued.
 *
 * @param commonName the subject's name, which identifies users
 * @param hosts the subject's host names and addresses
 * @param usage what the subject may use it for
 * @param notBefore the start of its validity
 */
public record CertificateSpec(
    String commonName, List<String> hosts, Usage usage, Instant notBefore, Duration validity) {

  /** What a certificate is good for. */
  public enum Usage {
    /** Issuing other certificates. */
    AUTHORITY,
    /** Being connected to, and connecting: members do both. */
    MEMBER,
    /** Connecting. */
    CLIENT
  }

  public CertificateSpec {
    hosts = List.copyOf(hosts);
    if (commonName.isBlank()) {
      throw new IllegalArgumentException("a certificate needs the name of its holder");
    }
    if (validity.isNegative() || validity.isZero()) {
      throw new IllegalArgumentException("a certificate must be valid for some time");
    }
  }
}
