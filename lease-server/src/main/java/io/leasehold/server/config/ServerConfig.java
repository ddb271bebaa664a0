package io.leasehold.server.config;

import io.leasehold.raft.EngineSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds the checked settings of a member, in one group for each consumer.
 *
 * <p>The readers in this package create the groups. The server's tests get theirs from flags, so a
 * new setting changes none of those tests.
 *
 * @param etcdWalDirectory where etcd kept its log, if not in its data directory
 */
public record ServerConfig(
    String name,
    DataLocation data,
    List<AmbiguousValue> ambiguousValues,
    @Nullable Path etcdWalDirectory,
    ClusterSettings cluster,
    EngineSettings engine,
    SpaceSettings space,
    ServiceSettings services,
    ClientPortSettings clientPort,
    MetricsPortSettings metricsPort,
    BrowserAccess browsers,
    PortSecurity security,
    AuthSettings auth,
    LogSettings log) {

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
    ServerConfig config = read(arguments, environment, Long.MAX_VALUE, report);
    if (!report.errors().isEmpty()) {
      throw new ConfigurationException(String.join("\n", report.errors()));
    }
    return config;
  }

  /**
   * Reads the settings as far as they are right. If the report has errors, the result contains
   * substitutes, and serves only to find further errors.
   *
   * @param fittingRequestBytes the largest request that the heap can take
   */
  public static ServerConfig read(
      List<String> arguments,
      Map<String, String> environment,
      long fittingRequestBytes,
      SettingsReport report) {
    Settings settings = Settings.of(arguments, environment, report);
    ServerConfig config =
        new ConfigurationReader(settings, report, fittingRequestBytes).read(environment);
    settings.reportChanged(report);
    return config;
  }
}
