package io.leasehold.server.config;

import io.leasehold.core.command.Command;
import io.leasehold.core.lease.TtlBounds;
import io.leasehold.core.lessor.ExpiryMargins;
import io.leasehold.raft.EngineSettings;
import io.leasehold.server.config.AddressReader.Addresses;
import io.leasehold.server.config.Settings.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses and validates the raw option values into a {@link ServerConfig}. */
final class ConfigurationReader {
  /** An election must not begin because a heartbeat or two came late: etcd's ratio. */
  private static final int HEARTBEATS_PER_ELECTION_TIMEOUT_MIN = 5;

  /** etcd's maximum election timeout: no client waits longer for a new leader. */
  private static final int ELECTION_TIMEOUT_MAX_MILLIS = 50_000;

  private static final long EXPIRY_MARGIN_MAX_MILLIS = 60_000;

  private static final int HEARTBEAT_MIN_MILLIS = 5;
  private static final long CHECKPOINT_INTERVAL_MIN_MILLIS = 100;

  /** etcd's minimum progress interval: more frequent notifications would be noise. */
  private static final long WATCH_PROGRESS_MIN_MILLIS = 100;

  private static final int REQUEST_BYTES_MIN = 1024;
  private static final int TXN_OPS_MAX = 1 << 20;

  /** etcd's default quota, which applies when the setting is 0. */
  private static final long QUOTA_DEFAULT_BYTES = 2L << 30;

  private static final long QUOTA_MAX_BYTES = 1L << 40;

  /**
   * The record of a request may take twice its size, and several have to fit into one message
   * between members.
   */
  private static final int REQUEST_BYTES_MAX = 16 * 1024 * 1024;

  private static final int SNAPSHOT_ENTRIES_MIN = 10;
  private static final int COUNT_MAX = 1_000_000_000;

  private final Settings settings;
  private final SettingsReport report;
  private final Values values;
  private final long fittingRequestBytes;

  ConfigurationReader(Settings settings, SettingsReport report, long fittingRequestBytes) {
    this.fittingRequestBytes = fittingRequestBytes;
    this.settings = settings;
    this.report = report;
    this.values = new Values(settings, report);
  }

  ServerConfig read(Map<String, String> environment) {
    String name = name();
    DataLocation data =
        report.read(
            () -> DataLocation.of(name, settings.get(Option.DATA_DIR)),
            new DataLocation(Path.of(name + ".leasehold"), null));
    reportEtcdFlags(data);
    Addresses urls = new AddressReader(settings, report, name).read(data.hasRun());
    SpaceSettings space = space();
    EngineSettings engine = engine(space);
    return new ServerConfig(
        name,
        data,
        settings.ambiguousValues(),
        etcdWalDirectory(),
        cluster(urls),
        engine,
        space,
        services(engine),
        clientPort(urls),
        metricsPort(urls),
        browsers(urls),
        new TlsReader(settings, report, name, data).read(urls),
        new AuthReader(settings, report).read(environment),
        log());
  }

  private @Nullable Path etcdWalDirectory() {
    return settings.get(EtcdFlag.WAL_DIR).stream()
        .findFirst()
        .map(setting -> values.path(setting, setting.value()))
        .orElse(null);
  }

  private ClusterSettings cluster(Addresses urls) {
    return new ClusterSettings(
        urls.listenPeer(),
        urls.isPeerPortTemporary(),
        urls.members(),
        values.oneOf(Option.INITIAL_CLUSTER_STATE, "new", "existing").equals("existing"),
        token(),
        values.isSet(Option.REPLACE_MEMBER),
        values.isSet(Option.AUTO_REPLACE_MEMBER),
        values.isSet(Option.BOOTSTRAP_WITH_MAJORITY));
  }

  private EngineSettings engine(SpaceSettings space) {
    int heartbeatMillis = millis(Option.HEARTBEAT_INTERVAL);
    return new EngineSettings(
        heartbeatMillis,
        electionTimeout(heartbeatMillis),
        count(Option.SNAPSHOT_COUNT, SNAPSHOT_ENTRIES_MIN, COUNT_MAX),
        space.quotaBytes(),
        checkpointInterval(),
        values.number(Option.LEASE_REVOKE_RATE, 0, COUNT_MAX),
        expiryMargins(),
        values.isSet(Option.LEADER_LEASE));
  }

  private SpaceSettings space() {
    boolean isByRevision =
        values.oneOf(Option.AUTO_COMPACTION_MODE, "periodic", "revision").equals("revision");
    return new SpaceSettings(
        quotaBytes(),
        report.read(
            () ->
                RetentionReader.read(isByRevision, settings.get(Option.AUTO_COMPACTION_RETENTION)),
            HistoryRetention.STANDARD));
  }

  private ServiceSettings services(EngineSettings engine) {
    return new ServiceSettings(
        requestBytes(),
        count(Option.MAX_TXN_OPS, 1, TXN_OPS_MAX),
        ttlBounds(engine.electionTimeoutMillis()),
        progressInterval());
  }

  private MetricsPortSettings metricsPort(Addresses urls) {
    return new MetricsPortSettings(
        urls.listenMetrics(), settings.get(Option.LISTEN_METRICS_URLS) == null);
  }

  private LogSettings log() {
    return new LogSettings(
        values.oneOf(Option.LOG_LEVEL, "trace", "debug", "info", "warn", "error"),
        LogSettings.Format.valueOf(
            values.oneOf(Option.LOG_FORMAT, "text", "json").toUpperCase(Locale.ROOT)));
  }

  private void reportEtcdFlags(DataLocation data) {
    boolean knowsMembers =
        data.hasRun()
            || data.etcdDirectory() != null
            || settings.get(Option.INITIAL_CLUSTER) != null;
    for (EtcdFlag group : EtcdFlag.values()) {
      for (Setting setting : settings.get(group)) {
        boolean isAsked =
            switch (group) {
              case FORCE_NEW_CLUSTER -> values.isSet(setting);
              // YAML 1.1 reads an unquoted off as false, and tools write that back.
              case PROXY ->
                  !Set.of("off", "false").contains(setting.value().toLowerCase(Locale.ROOT));
              default -> true;
            };
        if (group == EtcdFlag.DISCOVERY && knowsMembers) {
          report.warn(setting.origin() + " has no effect: " + EtcdFlag.DISCOVERY_DETAILS.reason());
        } else if (!group.isRefused()) {
          report.warn(setting.origin() + " has no effect: " + group.reason());
        } else if (isAsked) {
          report.error(setting.origin() + " " + setting.value() + ": " + group.reason());
        }
      }
    }
  }

  private String name() {
    Setting setting = settings.given(Option.NAME);
    if (!AddressReader.NAME.matcher(setting.value()).matches()) {
      report.error(setting.wrong("not a valid name", AddressReader.NAME_ADVICE));
      return Option.NAME.defaultValue();
    }
    return setting.value();
  }

  private String token() {
    Setting setting = settings.given(Option.INITIAL_CLUSTER_TOKEN);
    if (setting.value().isEmpty()) {
      report.error(setting.wrong("is empty", "give it a value"));
    }
    return setting.value();
  }

  private int millis(Option option) {
    return (int) values.millis(option, HEARTBEAT_MIN_MILLIS, ELECTION_TIMEOUT_MAX_MILLIS);
  }

  private int electionTimeout(int heartbeatMillis) {
    int millis = millis(Option.ELECTION_TIMEOUT);
    int min = heartbeatMillis * HEARTBEATS_PER_ELECTION_TIMEOUT_MIN;
    if (millis < min) {
      report.error(
          settings
              .given(Option.ELECTION_TIMEOUT)
              .wrong(
                  "less than "
                      + HEARTBEATS_PER_ELECTION_TIMEOUT_MIN
                      + " heartbeat intervals of "
                      + heartbeatMillis
                      + " ms",
                  "raise it to " + min + " or lower --" + Option.HEARTBEAT_INTERVAL.flag()));
    }
    return millis;
  }

  private TtlBounds ttlBounds(int electionTimeoutMillis) {
    TtlBounds shortest = TtlBounds.ofElectionTimeout(electionTimeoutMillis);
    if (settings.get(Option.MIN_LEASE_TTL) == null) {
      return shortest;
    }
    long minSeconds = shortest.minMillis() / 1000;
    return new TtlBounds(
        values.seconds(Option.MIN_LEASE_TTL, minSeconds, Command.TTL_MAX_MILLIS / 1000) * 1000);
  }

  private int count(Option option, int min, int max) {
    return (int) values.limited(option, values.number(option, 0, Long.MAX_VALUE), min, max);
  }

  private int requestBytes() {
    Option option = Option.MAX_REQUEST_BYTES;
    long bytes = values.bytes(option, 0, Long.MAX_VALUE);
    long wanted = values.limited(option, bytes, REQUEST_BYTES_MIN, REQUEST_BYTES_MAX);
    long fitting = Math.max(fittingRequestBytes, Long.parseLong(option.defaultValue()));
    if (wanted > fitting) {
      report.warn(
          settings
              .given(option)
              .complaint(
                  "too large for this heap", "using " + fitting + " until the heap is raised"));
      return (int) fitting;
    }
    return (int) wanted;
  }

  private long quotaBytes() {
    long bytes = values.bytes(Option.QUOTA_BACKEND_BYTES, -QUOTA_MAX_BYTES, QUOTA_MAX_BYTES);
    if (bytes < 0) {
      return Long.MAX_VALUE;
    }
    return bytes == 0 ? QUOTA_DEFAULT_BYTES : bytes;
  }

  private long checkpointInterval() {
    long millis = values.duration(Option.LEASE_CHECKPOINT_INTERVAL);
    if (millis < CHECKPOINT_INTERVAL_MIN_MILLIS) {
      report.error(
          settings
              .given(Option.LEASE_CHECKPOINT_INTERVAL)
              .wrong("out of range", "specify at least " + CHECKPOINT_INTERVAL_MIN_MILLIS + "ms"));
    }
    return millis;
  }

  private ExpiryMargins expiryMargins() {
    if (settings.given(Option.LEASE_EXPIRY_MARGIN).value().equals("auto")) {
      return ExpiryMargins.DEFAULT;
    }
    long millis = values.duration(Option.LEASE_EXPIRY_MARGIN);
    if (millis < 0 || millis > EXPIRY_MARGIN_MAX_MILLIS) {
      report.error(
          settings.given(Option.LEASE_EXPIRY_MARGIN).wrong("out of range", "specify 0s to 1m"));
    }
    return ExpiryMargins.of(Duration.ofMillis(millis));
  }

  private long progressInterval() {
    Option option = Option.WATCH_PROGRESS_NOTIFY_INTERVAL;
    long millis = values.duration(option);
    if (millis > 0 && millis < WATCH_PROGRESS_MIN_MILLIS) {
      report.warn(
          settings
              .given(option)
              .complaint("too short", "using " + WATCH_PROGRESS_MIN_MILLIS + "ms"));
    }
    return millis == 0
        ? Values.defaultDuration(option)
        : Math.max(millis, WATCH_PROGRESS_MIN_MILLIS);
  }

  private ClientPortSettings clientPort(Addresses urls) {
    long pingMillis = values.duration(Option.GRPC_KEEPALIVE_INTERVAL);
    long timeoutMillis = values.duration(Option.GRPC_KEEPALIVE_TIMEOUT);
    long calls = values.number(Option.MAX_CONCURRENT_STREAMS, 0, Long.MAX_VALUE);
    return new ClientPortSettings(
        urls.listenClient(),
        urls.advertisedClient().stream().map(AdvertisedHost::connectable).distinct().toList(),
        urls.advertisedClient().stream().anyMatch(HttpUrl::isWildcard),
        // etcd's way to say "no limit" is the largest unsigned int.
        (int)
            values.limited(Option.MAX_CONCURRENT_STREAMS, Math.min(calls, COUNT_MAX), 1, COUNT_MAX),
        timeoutMillis == 0 ? 0 : pingMillis,
        timeoutMillis,
        values.isSet(Option.ENABLE_GRPC_GATEWAY));
  }

  private BrowserAccess browsers(Addresses urls) {
    List<HttpUrl> known =
        Stream.concat(urls.listenClient().stream(), urls.advertisedClient().stream()).toList();
    return BrowserAccess.of(
        settings.given(Option.CORS),
        settings.given(Option.HOST_WHITELIST),
        known,
        values.isSet(Option.OPEN_CONSOLE),
        report);
  }
}
