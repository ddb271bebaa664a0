package io.leasehold.server.config;

import static io.leasehold.server.config.ConfigurationReader.wrong;

import io.leasehold.server.config.Settings.Setting;
import io.leasehold.tls.SelfSignedFiles;
import io.leasehold.tls.TlsFiles;
import io.leasehold.tls.TlsSettings;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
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

  private static final int VALIDITY_YEARS_MAX = 100;
  private static final int DAYS_OF_YEAR = 365;

  /** Where the member's own certificates are kept, in its data directory. */
  private static final String SELF_SIGNED_DIRECTORY = "tls";

  private final Settings settings;
  private final String name;
  private final Path dataDirectory;

  TlsReader(Settings settings, String name, Path dataDirectory) {
    this.settings = settings;
    this.name = name;
    this.dataDirectory = dataDirectory;
  }

  PortSecurity read(
      List<HttpUrl> listenClient,
      List<HttpUrl> listenMetrics,
      HttpUrl listenPeer,
      HttpUrl advertisedPeer,
      Map<String, HttpUrl> members)
      throws ConfigurationException {
    boolean isMigration = isSet(Option.TLS_MIGRATION);
    if (!isMigration) {
      requirePortsApart(Option.LISTEN_CLIENT_URLS, listenClient);
      requirePortsApart(Option.LISTEN_METRICS_URLS, listenMetrics);
      requireOneWay(listenPeer, advertisedPeer, members);
    }
    List<HttpUrl> served = Stream.of(listenClient, listenMetrics).flatMap(List::stream).toList();
    TlsSettings client = settings(TlsOptions.CLIENT, served, isMigration);
    TlsSettings peer = settings(TlsOptions.PEER, List.of(listenPeer, advertisedPeer), isMigration);
    if (isMigration && client == null && peer == null) {
      throw new ConfigurationException(
          "--tls-migration: there is no certificate to change to; give --cert-file and --key-file,"
              + " --peer-cert-file and --peer-key-file, or both pairs");
    }
    return new PortSecurity(
        isMigration || hasTls(listenClient) ? client : null,
        isMigration || hasTls(listenMetrics) ? metrics(client) : null,
        peer,
        isMigration);
  }

  private static boolean hasTls(List<HttpUrl> urls) {
    return urls.stream().anyMatch(HttpUrl::isTls);
  }

  private @Nullable TlsSettings metrics(@Nullable TlsSettings client)
      throws ConfigurationException {
    boolean needsCertificate = isSet(Option.METRICS_CLIENT_CERT_AUTH);
    if (needsCertificate && client != null && !client.needsCertificate()) {
      throw wrong(
          given(Option.METRICS_CLIENT_CERT_AUTH),
          "nobody says whose certificates count",
          "add --trusted-ca-file FILE");
    }
    return client == null || needsCertificate ? client : client.withoutClientCertificates();
  }

  /** Returns how ports speak TLS; null if all of them speak plain text alone. */
  private @Nullable TlsSettings settings(TlsOptions side, List<HttpUrl> urls, boolean isMigration)
      throws ConfigurationException {
    Path certificate = file(side.certificate());
    Path key = file(side.key());
    boolean isAutomatic = isSet(side.isAutomatic());
    HttpUrl secured = urls.stream().filter(HttpUrl::isTls).findFirst().orElse(null);
    if ((certificate == null) != (key == null)) {
      Option there = certificate == null ? side.key() : side.certificate();
      Option missing = certificate == null ? side.certificate() : side.key();
      throw wrong(given(there), "is one of a pair", "add --" + missing.flag() + " FILE");
    }
    if (secured == null && !isMigration) {
      refuseUselessFiles(side);
      return null;
    }
    if (certificate == null && !isAutomatic) {
      if (secured == null) {
        return null;
      }
      throw new ConfigurationException(
          secured
              + ": TLS needs a certificate; give --"
              + side.certificate().flag()
              + " and --"
              + side.key().flag()
              + ", or --"
              + side.isAutomatic().flag());
    }
    return certificate != null && key != null
        ? ofFiles(side, certificate, key)
        : selfSigned(side, urls);
  }

  /** An operator who configures TLS files expects them to protect something. */
  private void refuseUselessFiles(TlsOptions side) throws ConfigurationException {
    for (Option option :
        List.of(side.certificate(), side.trustedCa(), side.revocations(), side.isAutomatic())) {
      Setting setting = settings.get(option);
      boolean isThere =
          option.isSwitch() ? isSet(option) : setting != null && !setting.value().isEmpty();
      if (isThere) {
        throw wrong(
            given(option),
            "protects nothing, since no URL is https",
            "write https:// in --" + side.urls().flag() + ", or set --tls-migration");
      }
    }
  }

  private TlsSettings ofFiles(TlsOptions side, Path certificate, Path key)
      throws ConfigurationException {
    Path trustedCa = file(side.trustedCa());
    for (Option option : side.restrictions()) {
      boolean isThere = option.isSwitch() ? isSet(option) : !list(option).isEmpty();
      if (isThere && trustedCa == null) {
        throw wrong(
            given(option),
            "nobody says whose certificates count",
            "add --" + side.trustedCa().flag() + " FILE");
      }
    }
    Path dialCertificate = side == TlsOptions.PEER ? file(Option.PEER_CLIENT_CERT_FILE) : null;
    Path dialKey = side == TlsOptions.PEER ? file(Option.PEER_CLIENT_KEY_FILE) : null;
    if ((dialCertificate == null) != (dialKey == null)) {
      throw wrong(
          given(dialKey == null ? Option.PEER_CLIENT_CERT_FILE : Option.PEER_CLIENT_KEY_FILE),
          "is one of a pair",
          "give --peer-client-cert-file and --peer-client-key-file together");
    }
    return new TlsSettings(
        new TlsFiles(
            certificate,
            key,
            dialCertificate == null ? certificate : dialCertificate,
            dialKey == null ? key : dialKey,
            trustedCa,
            file(side.revocations())),
        trustedCa != null,
        side == TlsOptions.PEER ? list(Option.PEER_CERT_ALLOWED_CN) : List.of(),
        list(side.hosts()),
        cipherSuites(),
        versions(),
        null);
  }

  private TlsSettings selfSigned(TlsOptions side, List<HttpUrl> urls)
      throws ConfigurationException {
    Set<String> hosts = new LinkedHashSet<>(List.of("localhost", "127.0.0.1"));
    urls.stream().map(AdvertisedHost::connectable).map(HttpUrl::host).forEach(hosts::add);
    SelfSignedFiles files =
        new SelfSignedFiles(
            dataDirectory
                .resolve(SELF_SIGNED_DIRECTORY)
                .resolve(side == TlsOptions.PEER ? "peer" : "client"),
            name,
            List.copyOf(hosts),
            Duration.ofDays((long) DAYS_OF_YEAR * validityYears()));
    return new TlsSettings(
        new TlsFiles(
            files.certificate(), files.key(), files.certificate(), files.key(), null, null),
        false,
        List.of(),
        List.of(),
        cipherSuites(),
        versions(),
        files);
  }

  /** Two URLs with the same port number are indistinguishable once a client has connected. */
  private void requirePortsApart(Option option, List<HttpUrl> urls) throws ConfigurationException {
    for (HttpUrl one : urls) {
      for (HttpUrl other : urls) {
        if (one.isTls()
            && !other.isTls()
            && (one.port() == other.port() || one.port() == 0 || other.port() == 0)) {
          throw wrong(
              given(option),
              one + " and " + other + " have the same port, or any",
              "give http and https ports of their own");
        }
      }
    }
  }

  /** Members all speak TLS to each other, or none does. */
  private void requireOneWay(
      HttpUrl listenPeer, HttpUrl advertisedPeer, Map<String, HttpUrl> members)
      throws ConfigurationException {
    Collection<HttpUrl> others = members.values();
    for (HttpUrl url : Stream.concat(Stream.of(advertisedPeer), others.stream()).toList()) {
      if (url.isTls() != listenPeer.isTls()) {
        throw new ConfigurationException(
            "--listen-peer-urls "
                + listenPeer
                + ": "
                + url
                + " is not spoken to in the same way; write http or https in all peer URLs, or set"
                + " --tls-migration while the cluster changes from one to the other");
      }
    }
  }

  private List<String> versions() throws ConfigurationException {
    int oldest = version(Option.TLS_MIN_VERSION, 0);
    int newest = version(Option.TLS_MAX_VERSION, VERSIONS.size() - 1);
    if (oldest > newest) {
      throw wrong(
          given(Option.TLS_MIN_VERSION),
          "newer than --tls-max-version " + VERSIONS.get(newest),
          "correct one of them");
    }
    if (oldest == VERSIONS.size() - 1 && !list(Option.CIPHER_SUITES).isEmpty()) {
      throw wrong(
          given(Option.CIPHER_SUITES),
          "of TLS 1.2, which --tls-min-version rules out",
          "leave one of them out");
    }
    return VERSIONS_OF_JDK.subList(oldest, newest + 1);
  }

  private int version(Option option, int whenMissing) throws ConfigurationException {
    Setting setting = settings.get(option);
    if (setting == null || setting.value().isEmpty()) {
      return whenMissing;
    }
    int version = VERSIONS.indexOf(setting.value());
    if (version < 0) {
      throw wrong(setting, "not one of " + String.join(", ", VERSIONS), "choose one of them");
    }
    return version;
  }

  private List<String> cipherSuites() {
    return list(Option.CIPHER_SUITES);
  }

  private int validityYears() throws ConfigurationException {
    Setting setting = given(Option.SELF_SIGNED_CERT_VALIDITY);
    OptionalLong years = Quantities.number(setting.value());
    if (years.isEmpty() || years.getAsLong() < 1 || years.getAsLong() > VALIDITY_YEARS_MAX) {
      throw wrong(setting, "not a number of years", "give one from 1 to " + VALIDITY_YEARS_MAX);
    }
    return (int) years.getAsLong();
  }

  private Setting given(Option option) {
    Setting setting = settings.get(option);
    return setting == null ? new Setting(option.defaultValue(), "--" + option.flag()) : setting;
  }

  private @Nullable Path file(Option option) throws ConfigurationException {
    Setting setting = settings.get(option);
    if (setting == null || setting.value().isEmpty()) {
      return null;
    }
    try {
      return Path.of(setting.value());
    } catch (InvalidPathException e) {
      throw wrong(setting, "not a path", "name a file");
    }
  }

  private List<String> list(Option option) {
    Setting setting = settings.get(option);
    return setting == null
        ? List.of()
        : Arrays.stream(setting.value().split(",", -1))
            .map(String::strip)
            .filter(part -> !part.isEmpty())
            .toList();
  }

  private boolean isSet(Option option) throws ConfigurationException {
    return ConfigurationReader.isSet(given(option));
  }
}
