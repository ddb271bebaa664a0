package io.leasehold.server.config;

/** Selects which part of a client's certificate names its user. */
public enum CertificateName {
  /** The common name. */
  CN,
  /** The first subject alternative name of this kind, as for the constants below. */
  DNS,
  EMAIL,
  URI
}
