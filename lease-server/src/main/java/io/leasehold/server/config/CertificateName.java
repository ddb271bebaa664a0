package io.leasehold.server.config;

/** Selects which part of a client's certificate names its user. */
public enum CertificateName {
  /** The common name. */
  CN,
  /** The first alternative name of the kind. */
  DNS,
  EMAIL,
  URI
}
