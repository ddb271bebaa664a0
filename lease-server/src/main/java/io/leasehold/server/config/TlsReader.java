package io.leasehold.server.config;

import io.leasehold.server.config.AddressReader.Addresses;
import io.leasehold.tls.SelfSignedFiles;
import io.leasehold.tls.TlsFiles;
import io.leasehold.tls.TlsSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the TLS options of the ports as etcd does, and refuses those that would silently leave a
 * port open.
 */
final class TlsReader {
  private static final List<String> VERSIONS = List.of("TLS1.2", "TLS1.3");
  private static final List<String> VERSIONS_OF_JDK =
      List.of(TlsSettings.TLS_1_2, TlsSettings.TLS_1_3);

  /** The suites of Go that BoringSSL has dropped. */
  private static final Pattern WEAK_SUITE =
      Pattern.compile("TLS_\\w+_WITH_(RC4_128_SHA|3DES_EDE_CBC_SHA|AES_128_CBC_SHA256)");

  private static final String NO_HTTPS = "protects nothing without an https URL";
  private static final String NO_CA = "requires a trusted CA";

  private static final int VALIDITY_YEARS_MAX = 100;
  private static final int DAYS_OF_YEAR = 365;

  /** Where the member's own certificates are kept, in its data directory. */
  private static final String SELF_SIGNED_DIRECTORY = "tls";

  private final Settings settings;
  private final SettingsReport report;
  private final Values values;
  private final String name;
  private final DataLocation data;

  TlsReader(Settings settings, SettingsReport report, String name, DataLocation data) {
    this.settings = settings;
    this.report = report;
    this.values = new Values(settings, report);
    this.name = name;
    this.data = data;
  }

  PortSecurity read(Addresses urls) {
    boolean isMigration = values.isSet(Option.TLS_MIGRATION);
    if (!isMigration && urls.isComplete()) {
      requirePortsApart(Option.LISTEN_CLIENT_URLS, urls.listenClient());
      requirePortsApart(Option.LISTEN_METRICS_URLS, urls.listenMetrics());
      requireOneScheme(urls);
    }
    List<HttpUrl> served =
        Stream.concat(urls.listenClient().stream(), urls.listenMetrics().stream()).toList();
    List<HttpUrl> peers = List.of(urls.listenPeer(), urls.advertisedPeer());
    // A URL that could not be read may be https.
    boolean mayBeSecured = isMigration || !urls.isComplete();
    List<String> versions = versions();
    TlsSettings client = settings(TlsOptions.CLIENT, served, mayBeSecured, versions);
    TlsSettings peer = settings(TlsOptions.PEER, peers, mayBeSecured, versions);
    if (isMigration && client == null && peer == null) {
      report.error(
          "--tls-migration: no certificate is configured; set --cert-file and --key-file,"
              + " --peer-cert-file and --peer-key-file, or both pairs");
    }
    if (!mayBeSecured && client != null && !hasTls(urls.listenClient())) {
      refuseUnenforced(List.of(Option.CLIENT_CERT_AUTH), NO_HTTPS, httpsAdvice(TlsOptions.CLIENT));
    }
    return new PortSecurity(
        isMigration || hasTls(urls.listenClient()) ? client : null,
        isMigration || hasTls(urls.listenMetrics()) ? metrics(client) : null,
        peer,
        isMigration);
  }

  private static boolean hasTls(List<HttpUrl> urls) {
    return urls.stream().anyMatch(HttpUrl::isTls);
  }

  private @Nullable TlsSettings metrics(@Nullable TlsSettings client) {
    boolean needsCertificate = values.isSet(Option.METRICS_CLIENT_CERT_AUTH);
    if (needsCertificate && client != null && !client.needsCertificate()) {
      error(Option.METRICS_CLIENT_CERT_AUTH, NO_CA, "add --trusted-ca-file FILE");
    }
    return client == null || needsCertificate ? client : client.withoutClientCertificates();
  }

  /** Returns how ports speak TLS; null if all of them speak plain text alone. */
  private @Nullable TlsSettings settings(
      TlsOptions side, List<HttpUrl> urls, boolean mayBeSecured, List<String> versions) {
    Path certificate = values.file(side.certificate());
    Path key = values.file(side.key());
    boolean isAutomatic = values.isSet(side.isAutomatic());
    if (!isPair(side.certificate(), side.key())) {
      return null;
    }
    HttpUrl secured = urls.stream().filter(HttpUrl::isTls).findFirst().orElse(null);
    if (secured == null && !mayBeSecured) {
      refuseUselessSettings(side);
      return null;
    }
    if (certificate != null && key != null) {
      return ofFiles(side, certificate, key, versions);
    }
    if (isAutomatic) {
      refuseUnenforced(
          Stream.concat(Stream.of(side.trustedCa()), side.restrictions().stream()).toList(),
          "not enforced with --" + side.isAutomatic().flag(),
          "set --"
              + side.certificate().flag()
              + " and --"
              + side.key().flag()
              + " instead, or remove this option");
      return selfSigned(side, urls, versions);
    }
    if (secured != null) {
      report.error(
          "%s: TLS needs a certificate; set --%s and --%s, or --%s"
              .formatted(
                  secured,
                  side.certificate().flag(),
                  side.key().flag(),
                  side.isAutomatic().flag()));
    }
    return null;
  }

  /** Returns whether both options are set, or neither is. */
  private boolean isPair(Option certificate, Option key) {
    boolean hasCertificate = values.isGiven(certificate);
    if (hasCertificate == values.isGiven(key)) {
      return true;
    }
    error(
        hasCertificate ? certificate : key,
        hasCertificate ? "has no key" : "has no certificate",
        "add --" + (hasCertificate ? key : certificate).flag() + " FILE");
    return false;
  }

  /** An operator who configures TLS expects it to protect something. */
  private void refuseUselessSettings(TlsOptions side) {
    Stream.of(side.certificate(), side.trustedCa(), side.revocations(), side.isAutomatic())
        .filter(values::isGiven)
        .findFirst()
        .ifPresentOrElse(
            option -> error(option, NO_HTTPS, httpsAdvice(side)),
            () -> refuseUnenforced(side.restrictions(), NO_HTTPS, httpsAdvice(side)));
  }

  private static String httpsAdvice(TlsOptions side) {
    return "use https:// in --" + side.urls().flag() + ", or set --tls-migration";
  }

  /** Refuses restrictions that would not be enforced. */
  private void refuseUnenforced(List<Option> options, String what, String advice) {
    for (Option option : options) {
      if (values.isGiven(option)) {
        error(option, what, advice);
      }
    }
  }

  private TlsSettings ofFiles(TlsOptions side, Path certificate, Path key, List<String> versions) {
    Path trustedCa = values.file(side.trustedCa());
    for (Option option : side.restrictions()) {
      if (values.isGiven(option) && trustedCa == null) {
        error(option, NO_CA, "add --" + side.trustedCa().flag() + " FILE");
      }
    }
    boolean hasDialPair =
        side == TlsOptions.PEER
            && isPair(Option.PEER_CLIENT_CERT_FILE, Option.PEER_CLIENT_KEY_FILE);
    Path dialCertificate = hasDialPair ? values.file(Option.PEER_CLIENT_CERT_FILE) : null;
    Path dialKey = hasDialPair ? values.file(Option.PEER_CLIENT_KEY_FILE) : null;
    return new TlsSettings(
        new TlsFiles(
            certificate,
            key,
            dialCertificate == null ? certificate : dialCertificate,
            dialKey == null ? key : dialKey,
            trustedCa,
            values.file(side.revocations())),
        side == TlsOptions.PEER,
        trustedCa != null,
        values.list(side.commonNames()),
        values.list(side.hosts()),
        cipherSuites(),
        versions,
        null);
  }

  private TlsSettings selfSigned(TlsOptions side, List<HttpUrl> urls, List<String> versions) {
    Set<String> hosts = new LinkedHashSet<>(List.of("localhost", "127.0.0.1"));
    urls.stream().map(AdvertisedHost::connectable).map(HttpUrl::host).forEach(hosts::add);
    Option validity = Option.SELF_SIGNED_CERT_VALIDITY;
    long years = values.number(validity, 1, Long.MAX_VALUE);
    SelfSignedFiles files =
        new SelfSignedFiles(
            data.directory()
                .resolve(SELF_SIGNED_DIRECTORY)
                .resolve(side == TlsOptions.PEER ? "peer" : "client"),
            name,
            List.copyOf(hosts),
            Duration.ofDays(DAYS_OF_YEAR * values.limited(validity, years, 1, VALIDITY_YEARS_MAX)));
    return new TlsSettings(
        new TlsFiles(
            files.certificate(), files.key(), files.certificate(), files.key(), null, null),
        side == TlsOptions.PEER,
        false,
        List.of(),
        List.of(),
        cipherSuites(),
        versions,
        files);
  }

  /** Two URLs with the same port number are indistinguishable once a client has connected. */
  private void requirePortsApart(Option option, List<HttpUrl> urls) {
    for (HttpUrl one : urls) {
      for (HttpUrl other : urls) {
        if (one.isTls()
            && !other.isTls()
            && (one.port() == other.port() || one.port() == 0 || other.port() == 0)) {
          error(
              option,
              one + " and " + other + " may share a port",
              "use distinct, non-zero ports for http and https");
        }
      }
    }
  }

  /** Members all speak TLS to each other, or none does. */
  private void requireOneScheme(Addresses urls) {
    Stream.concat(Stream.of(urls.advertisedPeer()), urls.members().values().stream())
        .filter(url -> url.isTls() != urls.listenPeer().isTls())
        .findFirst()
        .ifPresent(
            url ->
                error(
                    Option.LISTEN_PEER_URLS,
                    "the peer URL " + url + " uses a different scheme",
                    "use either http or https in all peer URLs, or set --tls-migration while migrating the cluster"));
  }

  private List<String> versions() {
    int oldest = version(Option.TLS_MIN_VERSION);
    int newest = version(Option.TLS_MAX_VERSION);
    if (oldest > newest) {
      error(
          Option.TLS_MIN_VERSION,
          "newer than --tls-max-version " + VERSIONS.get(newest),
          "correct one of them");
      return VERSIONS_OF_JDK;
    }
    if (oldest == VERSIONS.size() - 1 && values.isGiven(Option.CIPHER_SUITES)) {
      error(
          Option.CIPHER_SUITES,
          "applies to TLS 1.2, which --tls-min-version excludes",
          "remove one of them");
    }
    return VERSIONS_OF_JDK.subList(oldest, newest + 1);
  }

  /** Hardening guides for etcd list weak suites among others; fewer suites are never less safe. */
  private List<String> cipherSuites() {
    List<String> all = values.list(Option.CIPHER_SUITES);
    List<String> weak = all.stream().filter(WEAK_SUITE.asMatchPredicate()).toList();
    if (weak.isEmpty() || weak.size() == all.size()) {
      return all;
    }
    report.warn(
        settings.given(Option.CIPHER_SUITES).origin()
            + ": skipping obsolete cipher suites: "
            + String.join(", ", weak));
    return all.stream().filter(suite -> !weak.contains(suite)).toList();
  }

  private int version(Option option) {
    return VERSIONS.indexOf(values.oneOf(option, VERSIONS.toArray(String[]::new)));
  }

  private void error(Option option, String what, String advice) {
    report.error(settings.given(option).wrong(what, advice));
  }
}
