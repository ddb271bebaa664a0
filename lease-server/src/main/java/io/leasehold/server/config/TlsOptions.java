package io.leasehold.server.config;

import java.util.List;

/** Groups the TLS options of client ports, and their equivalents for peer ports. */
enum TlsOptions {
  CLIENT(
      Option.LISTEN_CLIENT_URLS,
      Option.CERT_FILE,
      Option.KEY_FILE,
      Option.TRUSTED_CA_FILE,
      Option.CLIENT_CRL_FILE,
      Option.CLIENT_CERT_ALLOWED_HOSTNAME,
      Option.AUTO_TLS),
  PEER(
      Option.LISTEN_PEER_URLS,
      Option.PEER_CERT_FILE,
      Option.PEER_KEY_FILE,
      Option.PEER_TRUSTED_CA_FILE,
      Option.PEER_CRL_FILE,
      Option.PEER_CERT_ALLOWED_HOSTNAME,
      Option.PEER_AUTO_TLS);

  private final Option urls;
  private final Option certificate;
  private final Option key;
  private final Option trustedCa;
  private final Option revocations;
  private final Option hosts;
  private final Option isAutomatic;

  TlsOptions(
      Option urls,
      Option certificate,
      Option key,
      Option trustedCa,
      Option revocations,
      Option hosts,
      Option isAutomatic) {
    this.urls = urls;
    this.certificate = certificate;
    this.key = key;
    this.trustedCa = trustedCa;
    this.revocations = revocations;
    this.hosts = hosts;
    this.isAutomatic = isAutomatic;
  }

  Option urls() {
    return urls;
  }

  Option certificate() {
    return certificate;
  }

  Option key() {
    return key;
  }

  Option trustedCa() {
    return trustedCa;
  }

  Option revocations() {
    return revocations;
  }

  Option hosts() {
    return hosts;
  }

  Option commonNames() {
    return this == PEER ? Option.PEER_CERT_ALLOWED_CN : Option.CLIENT_CERT_ALLOWED_CN;
  }

  Option isAutomatic() {
    return isAutomatic;
  }

  /** Returns the options that require a trusted CA. */
  List<Option> restrictions() {
    return this == PEER
        ? List.of(
            Option.PEER_CLIENT_CERT_AUTH,
            Option.PEER_CRL_FILE,
            Option.PEER_CERT_ALLOWED_CN,
            Option.PEER_CERT_ALLOWED_HOSTNAME)
        : List.of(
            Option.CLIENT_CERT_AUTH,
            Option.CLIENT_CRL_FILE,
            Option.CLIENT_CERT_ALLOWED_CN,
            Option.CLIENT_CERT_ALLOWED_HOSTNAME);
  }
}
