package io.leasehold.server.config;

import io.leasehold.core.lease.TtlBounds;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the checked settings of a member.
 *
 * @param appliesEtcdVariables false for a member of release 0.2 that ignores {@code ETCD_*}
 * @param etcdWalDirectory where etcd kept its log, if not in its data directory
 * @param listenClient where clients are served, at least one
 * @param advertiseClientUrls URLs advertised to clients
 * @param initialCluster peer addresses of all members by name, this one among them
 * @param isExisting the cluster has state already
 * @param quotaBytes size of the state on disk beyond which nothing is written; {@link
 *     Long#MAX_VALUE} for no limit
 * @param historyRetention key history that automatic compaction retains
 * @param minTtl shortest and longest time to live
 * @param watchProgressMillis idle time before a progress notification, for watchers that request
 *     them
 * @param listenMetrics where metrics and health are served; may be empty
 * @param isMetricsPortOptional whether the member starts even if it cannot listen there
 * @param browsers what web pages may do on the client port
 * @param security how the ports speak TLS
 * @param auth authentication settings
 * @param revokeRatePerSecond 0 means no limit
 * @param expiryMarginMillis how long after its TTL a lease expires
 * @param usesLeaderLease whether a leader may respond for a short time without reconfirming its
 *     leadership
 */
public record ServerConfig(
    String name,
    DataLocation data,
    boolean appliesEtcdVariables,
    @Nullable Path etcdWalDirectory,
    List<HttpUrl> listenClient,
    List<HttpUrl> advertiseClientUrls,
    HttpUrl listenPeer,
    SortedMap<String, HttpUrl> initialCluster,
    boolean isExisting,
    String clusterToken,
    boolean isReplacement,
    boolean autoReplaces,
    int heartbeatMillis,
    int electionTimeoutMillis,
    int snapshotEntries,
    long quotaBytes,
    HistoryRetention historyRetention,
    int requestBytesMax,
    int transactionOperationsMax,
    long checkpointIntervalMillis,
    long revokeRatePerSecond,
    long expiryMarginMillis,
    boolean usesLeaderLease,
    TtlBounds minTtl,
    long watchProgressMillis,
    ClientConnections connections,
    List<HttpUrl> listenMetrics,
    boolean isMetricsPortOptional,
    BrowserAccess browsers,
    PortSecurity security,
    AuthSettings auth,
    String logLevel,
    LogFormat logFormat) {

  public ServerConfig {
    listenClient = List.copyOf(listenClient);
    advertiseClientUrls = List.copyOf(advertiseClientUrls);
    listenMetrics = List.copyOf(listenMetrics);
    initialCluster = new TreeMap<>(initialCluster);
  }

  /** How log lines look. */
  public enum LogFormat {
    TEXT,
    JSON
  }

  public Path dataDirectory() {
    return data.directory();
  }

  /**
   * Reads the settings from command line, environment and the file that these name.
   *
   * @throws ConfigurationException with a line for each wrong setting, which names it and its value
   */
  public static ServerConfig of(List<String> arguments, Map<String, String> environment)
      throws ConfigurationException {
    SettingsReport report = new SettingsReport();
    ServerConfig config = read(arguments, environment, report);
    if (!report.errors().isEmpty()) {
      throw new ConfigurationException(String.join("\n", report.errors()));
    }
    return config;
  }

  /**
   * Reads the settings as far as they are right. If the report has errors, the result contains
   * substitutes, and serves only to find further errors.
   */
  public static ServerConfig read(
      List<String> arguments, Map<String, String> environment, SettingsReport report) {
    Settings settings = Settings.of(arguments, environment, report);
    ServerConfig config = new ConfigurationReader(settings, report).read();
    settings.reportChanged(report);
    return config;
  }
}
