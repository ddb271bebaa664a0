package io.leasehold.tls.port;

import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2SecurityUtil;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.leasehold.tls.CertificateRules;
import io.leasehold.tls.Certificates;
import io.leasehold.tls.Credentials;
import io.leasehold.tls.TlsException;
import io.leasehold.tls.TlsMaterial;
import io.leasehold.tls.TlsSettings;
import io.leasehold.tls.TrustManagers;
import java.security.interfaces.EdECKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Holds the TLS contexts of a port, which are replaced whenever one of its files changes. The
 * native library fixes the authorities that it asks clients for when a context is made.
 *
 * @param server for incoming connections
 * @param client for outgoing connections
 * @param material the certificates and keys they were built from
 */
record TlsContexts(SslContext server, SslContext client, TlsMaterial material) {
  private static final SslProvider PROVIDER =
      OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;

  /** BoringSSL and the JDK have these, and no way to choose among them. */
  private static final List<String> SUITES_OF_1_3 =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /** Go's short names of two suites, which etcd takes as well. */
  private static final String SHORT_SUFFIX = "_WITH_CHACHA20_POLY1305";

  private static final Set<String> KEYS = Set.of("RSA", "EC", "EdDSA");

  /**
   * The protocols that clients may choose from, the preferred first. Clients of gRPC offer HTTP/2
   * alone; one that offers HTTP/1.1 too is a browser, a probe or a scraper, and all their endpoints
   * are served over HTTP/1.1.
   */
  private static final String[] SERVED = {
    ApplicationProtocolNames.HTTP_1_1, ApplicationProtocolNames.HTTP_2
  };

  private static final String[] SPOKEN = {ApplicationProtocolNames.HTTP_2};

  /**
   * Creates the contexts.
   *
   * @throws TlsException if the native library or other members would reject the file contents
   */
  static TlsContexts of(TlsSettings settings, TlsMaterial material) throws TlsException {
    requireKnownKey(material.own());
    requireKnownKey(material.dialling());
    if (settings.needsServerUsage() && !Certificates.mayServe(material.dialling().certificate())) {
      throw new TlsException(
          settings.files().dialCertificate()
              + ": the certificate is for clients only, so other members would refuse it; on all members, list the common names of all peer certificates in --peer-cert-allowed-cn, or use a certificate that also allows server authentication");
    }
    CertificateRules rules =
        new CertificateRules(
            settings.commonNames(),
            settings.hosts(),
            settings.needsServerUsage(),
            material.revocations());
    try {
      SslContext server =
          shared(
                  SslContextBuilder.forServer(material.own().key(), material.own().chain()),
                  settings,
                  SERVED)
              .sslProvider(providerFor(material))
              .clientAuth(settings.needsCertificate() ? ClientAuth.REQUIRE : ClientAuth.NONE)
              .trustManager(TrustManagers.of(material.authorities(), rules))
              .build();
      if (server.sessionContext() instanceof OpenSslSessionContext sessions) {
        // A resumed session presents no certificate, and the original one may have been revoked.
        sessions.setSessionCacheEnabled(false);
      } else {
        // The JDK cannot turn it off.
        server.sessionContext().setSessionTimeout(1);
      }
      SslContextBuilder client =
          SslContextBuilder.forClient()
              .sslProvider(providerFor(material))
              .keyManager(material.dialling().key(), material.dialling().chain())
              .endpointIdentificationAlgorithm("HTTPS");
      if (settings.selfSigned() != null) {
        client.trustManager(TrustManagers.ofEverybody());
      } else if (material.authorities().isEmpty()) {
        client.trustManager(TrustManagers.ofJdk());
      } else {
        client.trustManager(TrustManagers.of(material.authorities(), rules));
      }
      return new TlsContexts(server, shared(client, settings, SPOKEN).build(), material);
    } catch (SSLException | IllegalArgumentException e) {
      throw new TlsException(
          settings.files().certificate() + ": cannot be used for TLS: " + e.getMessage());
    }
  }

  /** Netty's BoringSSL is faster, but neither signs nor verifies a handshake with Ed25519. */
  private static SslProvider providerFor(TlsMaterial material) {
    return hasEdwardsKey(material) ? SslProvider.JDK : PROVIDER;
  }

  private static boolean hasEdwardsKey(TlsMaterial material) {
    return Stream.of(material.own().chain(), material.dialling().chain(), material.authorities())
        .flatMap(List::stream)
        .anyMatch(certificate -> certificate.getPublicKey() instanceof EdECKey);
  }

  /** Returns whether this has an Ed25519 key that a port with the former files would refuse. */
  boolean isRefusedBy(TlsContexts former) {
    return material.own().chain().get(0).getPublicKey() instanceof EdECKey
        && !hasEdwardsKey(former.material);
  }

  private static void requireKnownKey(Credentials credentials) throws TlsException {
    if (!KEYS.contains(credentials.key().getAlgorithm())) {
      throw new TlsException(
          "the key of "
              + credentials
              + " is of type "
              + credentials.key().getAlgorithm()
              + "; members need an RSA, ECDSA or Ed25519 key");
    }
  }

  private static SslContextBuilder shared(
      SslContextBuilder builder, TlsSettings settings, String[] protocols) throws TlsException {
    return builder
        .protocols(settings.versions())
        .ciphers(cipherSuites(settings), SupportedCipherSuiteFilter.INSTANCE)
        .applicationProtocolConfig(
            new ApplicationProtocolConfig(
                Protocol.ALPN,
                SelectorFailureBehavior.NO_ADVERTISE,
                SelectedListenerFailureBehavior.ACCEPT,
                protocols));
  }

  static void requireKnownSuites(TlsSettings settings) throws TlsException {
    var unused = cipherSuites(settings);
  }

  private static List<String> cipherSuites(TlsSettings settings) throws TlsException {
    if (settings.cipherSuites().isEmpty()) {
      return Http2SecurityUtil.CIPHERS;
    }
    List<String> suites = new ArrayList<>();
    for (String name : settings.cipherSuites()) {
      String suite = name.endsWith(SHORT_SUFFIX) ? name + "_SHA256" : name;
      if (PROVIDER == SslProvider.OPENSSL && !OpenSsl.isCipherSuiteAvailable(suite)) {
        throw new TlsException(
            "unknown cipher suite " + name + "; these are supported: " + knownSuites());
      }
      suites.add(suite);
    }
    if (settings.versions().contains(TlsSettings.TLS_1_3)) {
      suites.addAll(SUITES_OF_1_3);
    }
    return suites;
  }

  private static String knownSuites() {
    return String.join(
        ", ",
        OpenSsl.availableJavaCipherSuites().stream()
            .filter(suite -> suite.startsWith("TLS_") && !suite.contains("PSK"))
            .sorted()
            .toList());
  }

  /** Names the certificate's owner. */
  @Override
  public String toString() {
    return material.own().toString();
  }
}
