package io.leasehold.server.config;

import io.leasehold.core.command.Command;
import io.leasehold.core.lease.TtlBounds;
import io.leasehold.server.config.Settings.Setting;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses and validates the raw option values into a {@link ServerConfig}. */
final class ConfigurationReader {
  private static final List<String> LOG_LEVELS = List.of("trace", "debug", "info", "warn", "error");
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  /** An election must not begin because a heartbeat or two came late: etcd's ratio. */
  private static final int HEARTBEATS_PER_ELECTION_TIMEOUT_MIN = 5;

  /** etcd's maximum election timeout: no client waits longer for a new leader. */
  private static final int ELECTION_TIMEOUT_MAX_MILLIS = 50_000;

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

  /**
   * One of these files exists in the data directory once the cluster has recorded the member. Until
   * then, first-start settings may be wrong and are fully validated.
   */
  private static final List<String> ON_RECORD_FILES = List.of("started", "recorded");

  private final Settings settings;

  ConfigurationReader(Settings settings) {
    this.settings = settings;
  }

  ServerConfig read() throws ConfigurationException {
    String name = name();
    HttpUrl listenPeer = onlyUrl(Option.LISTEN_PEER_URLS, setting(Option.LISTEN_PEER_URLS));
    Path dataDirectory = dataDirectory(name);
    Setting advertise =
        setting(
            Option.INITIAL_ADVERTISE_PEER_URLS, AdvertisedHost.connectable(listenPeer).toString());
    HttpUrl advertisedPeer = onlyUrl(Option.INITIAL_ADVERTISE_PEER_URLS, advertise);
    requireConnectable(advertise, advertisedPeer);
    Setting listenClient = setting(Option.LISTEN_CLIENT_URLS);
    List<HttpUrl> listenClientUrls = atLeastOne(listenClient);
    List<HttpUrl> advertisedClientUrls =
        atLeastOne(setting(Option.ADVERTISE_CLIENT_URLS, listenClient.value()));
    List<HttpUrl> listenMetrics = HttpUrl.listOf(setting(Option.LISTEN_METRICS_URLS));
    SortedMap<String, HttpUrl> initialCluster =
        initialCluster(name, advertisedPeer, hasRun(dataDirectory));
    int heartbeatMillis =
        millis(Option.HEARTBEAT_INTERVAL, HEARTBEAT_MIN_MILLIS, ELECTION_TIMEOUT_MAX_MILLIS);
    int electionTimeoutMillis = electionTimeout(heartbeatMillis);
    return new ServerConfig(
        name,
        dataDirectory,
        listenClientUrls,
        advertisedClientUrls.stream().map(AdvertisedHost::connectable).distinct().toList(),
        listenPeer,
        initialCluster,
        oneOf(Option.INITIAL_CLUSTER_STATE, "new", "existing").equals("existing"),
        nonEmpty(setting(Option.INITIAL_CLUSTER_TOKEN)),
        isSet(Option.REPLACE_MEMBER),
        heartbeatMillis,
        electionTimeoutMillis,
        number(Option.SNAPSHOT_COUNT, 10, 1_000_000_000),
        quotaBytes(),
        RetentionReader.read(
            oneOf(Option.AUTO_COMPACTION_MODE, "periodic", "revision").equals("revision"),
            settings.get(Option.AUTO_COMPACTION_RETENTION)),
        (int) bytes(Option.MAX_REQUEST_BYTES, REQUEST_BYTES_MIN, REQUEST_BYTES_MAX),
        number(Option.MAX_TXN_OPS, 1, TXN_OPS_MAX),
        duration(Option.LEASE_CHECKPOINT_INTERVAL, CHECKPOINT_INTERVAL_MIN_MILLIS),
        number(Option.LEASE_REVOKE_RATE, 0, 1_000_000_000),
        isSet(Option.LEADER_LEASE),
        ttlBounds(electionTimeoutMillis),
        duration(Option.WATCH_PROGRESS_NOTIFY_INTERVAL, WATCH_PROGRESS_MIN_MILLIS),
        listenMetrics,
        BrowserAccess.of(
            setting(Option.CORS),
            setting(Option.HOST_WHITELIST),
            Stream.concat(listenClientUrls.stream(), advertisedClientUrls.stream()).toList()),
        new TlsReader(settings, name, dataDirectory)
            .read(listenClientUrls, listenMetrics, listenPeer, advertisedPeer, initialCluster),
        new AuthReader(settings).read(),
        oneOf(Option.LOG_LEVEL, LOG_LEVELS.toArray(String[]::new)),
        ServerConfig.LogFormat.valueOf(
            oneOf(Option.LOG_FORMAT, "text", "json").toUpperCase(Locale.ROOT)));
  }

  private Setting setting(Option option) {
    return setting(option, option.defaultValue());
  }

  private Setting setting(Option option, String defaultValue) {
    Setting setting = settings.get(option);
    return setting == null ? new Setting(defaultValue, "--" + option.flag()) : setting;
  }

  private String name() throws ConfigurationException {
    Setting setting = setting(Option.NAME);
    if (!NAME.matcher(setting.value()).matches()) {
      throw wrong(
          setting, "not a name", "use up to 63 letters, digits, dots, dashes and underscores");
    }
    return setting.value();
  }

  private Path dataDirectory(String name) throws ConfigurationException {
    Setting setting = setting(Option.DATA_DIR, name + ".leasehold");
    nonEmpty(setting);
    try {
      return Path.of(setting.value());
    } catch (InvalidPathException e) {
      throw wrong(setting, "not a path", "name a directory");
    }
  }

  private static boolean hasRun(Path dataDirectory) {
    return ON_RECORD_FILES.stream().anyMatch(file -> Files.exists(dataDirectory.resolve(file)));
  }

  /**
   * Reads the members' addresses.
   *
   * @param hasRun whether this member already exists. If so, it may have moved, and its advertised
   *     address overrides the list. The list need not name it, since it knows the membership
   */
  private SortedMap<String, HttpUrl> initialCluster(
      String name, HttpUrl advertisedPeer, boolean hasRun) throws ConfigurationException {
    Setting setting = setting(Option.INITIAL_CLUSTER, name + "=" + advertisedPeer);
    SortedMap<String, HttpUrl> members = new TreeMap<>();
    for (String part : setting.value().split(",", -1)) {
      int equals = part.indexOf('=');
      if (equals <= 0) {
        throw wrong(
            setting,
            part.isBlank() ? "has an empty entry" : part.strip() + " is not NAME=URL",
            "write NAME=http://HOST:PORT for each member");
      }
      String member = part.substring(0, equals).strip();
      if (!NAME.matcher(member).matches()) {
        throw wrong(setting, member + " is not a name", "use letters, digits, dots and dashes");
      }
      HttpUrl url = HttpUrl.of(part.substring(equals + 1).strip(), setting);
      requireConnectable(setting, url);
      if (members.put(member, url) != null) {
        throw wrong(setting, "two members are named " + member, "give each its own name");
      }
    }
    if (hasRun) {
      boolean isAdvertised = settings.get(Option.INITIAL_ADVERTISE_PEER_URLS) != null;
      if (isAdvertised || !members.containsKey(name)) {
        members.values().removeIf(url -> url.address().equals(advertisedPeer.address()));
        members.put(name, advertisedPeer);
      }
    }
    checkCluster(setting, members, name, advertisedPeer);
    return members;
  }

  private void checkCluster(
      Setting setting, Map<String, HttpUrl> members, String name, HttpUrl advertisedPeer)
      throws ConfigurationException {
    HttpUrl own = members.get(name);
    if (own == null) {
      throw wrong(
          setting,
          "does not name this member, " + name,
          "add " + name + "=" + advertisedPeer + ", or correct --name");
    }
    Set<String> addresses = new HashSet<>();
    for (HttpUrl url : members.values()) {
      if (!addresses.add(url.address())) {
        throw wrong(setting, "two members have " + url, "give each its own URL");
      }
      if (url.port() == 0) {
        throw wrong(setting, url + " has port 0", "name the port others connect to");
      }
    }
    boolean isAdvertised = settings.get(Option.INITIAL_ADVERTISE_PEER_URLS) != null;
    if (isAdvertised && !own.equals(advertisedPeer)) {
      throw wrong(
          setting,
          name
              + " is at "
              + own
              + " here and at "
              + advertisedPeer
              + " in --"
              + Option.INITIAL_ADVERTISE_PEER_URLS.flag(),
          "make them the same");
    }
  }

  private static void requireConnectable(Setting setting, HttpUrl url)
      throws ConfigurationException {
    if (url.isWildcard()) {
      throw wrong(
          setting,
          url + " is where to listen, not where to connect to",
          "name the host that other members use");
    }
  }

  private int electionTimeout(int heartbeatMillis) throws ConfigurationException {
    int electionTimeoutMillis =
        millis(Option.ELECTION_TIMEOUT, HEARTBEAT_MIN_MILLIS, ELECTION_TIMEOUT_MAX_MILLIS);
    if (electionTimeoutMillis < heartbeatMillis * HEARTBEATS_PER_ELECTION_TIMEOUT_MIN) {
      throw wrong(
          setting(Option.ELECTION_TIMEOUT),
          "less than "
              + HEARTBEATS_PER_ELECTION_TIMEOUT_MIN
              + " heartbeat intervals of "
              + heartbeatMillis
              + " ms",
          "raise it to "
              + heartbeatMillis * HEARTBEATS_PER_ELECTION_TIMEOUT_MIN
              + " or lower --"
              + Option.HEARTBEAT_INTERVAL.flag());
    }
    return electionTimeoutMillis;
  }

  private TtlBounds ttlBounds(int electionTimeoutMillis) throws ConfigurationException {
    TtlBounds shortest = TtlBounds.ofElectionTimeout(electionTimeoutMillis);
    Setting setting = settings.get(Option.MIN_LEASE_TTL);
    if (setting == null) {
      return shortest;
    }
    long minSeconds = shortest.minMillis() / 1000;
    return new TtlBounds(seconds(setting, minSeconds, Command.TTL_MAX_MILLIS / 1000) * 1000);
  }

  private HttpUrl onlyUrl(Option option, Setting setting) throws ConfigurationException {
    List<HttpUrl> urls = HttpUrl.listOf(setting);
    if (urls.size() != 1) {
      throw wrong(setting, urls.size() + " URLs", "name one for --" + option.flag());
    }
    return urls.get(0);
  }

  private static List<HttpUrl> atLeastOne(Setting setting) throws ConfigurationException {
    List<HttpUrl> urls = HttpUrl.listOf(setting);
    if (urls.isEmpty()) {
      throw wrong(setting, "names no URL", "write http://HOST:PORT");
    }
    return urls;
  }

  private static String nonEmpty(Setting setting) throws ConfigurationException {
    if (setting.value().isBlank()) {
      throw wrong(setting, "is empty", "give it a value");
    }
    return setting.value();
  }

  private String oneOf(Option option, String... allowed) throws ConfigurationException {
    Setting setting = setting(option);
    String value = setting.value().toLowerCase(Locale.ROOT);
    // As some other programs call it.
    value = value.equals("warning") ? "warn" : value;
    if (!List.of(allowed).contains(value)) {
      throw wrong(setting, "not one of " + String.join(", ", allowed), "choose one of them");
    }
    return value;
  }

  private boolean isSet(Option option) throws ConfigurationException {
    return isSet(setting(option));
  }

  static boolean isSet(Setting setting) throws ConfigurationException {
    return switch (setting.value().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on", "1" -> true;
      case "false", "no", "off", "0" -> false;
      default -> throw wrong(setting, "not one of true, false", "choose one of them");
    };
  }

  private int number(Option option, int min, int max) throws ConfigurationException {
    return (int) number(option, (long) min, (long) max);
  }

  private long number(Option option, long min, long max) throws ConfigurationException {
    Setting setting = setting(option);
    return within(setting, Quantities.number(setting.value()), min, max);
  }

  static long within(Setting setting, OptionalLong value, long min, long max)
      throws ConfigurationException {
    if (value.isEmpty()) {
      throw wrong(setting, "not a whole number", "give one from " + min + " to " + max);
    }
    if (value.getAsLong() < min || value.getAsLong() > max) {
      throw wrong(setting, "out of range", "give a number from " + min + " to " + max);
    }
    return value.getAsLong();
  }

  private long bytes(Option option, long min, long max) throws ConfigurationException {
    Setting setting = setting(option);
    return within(setting, Quantities.bytes(setting.value()), min, max);
  }

  /** Reads milliseconds, which may also be written with a unit. */
  private int millis(Option option, int min, int max) throws ConfigurationException {
    Setting setting = setting(option);
    OptionalLong plain = Quantities.number(setting.value());
    OptionalLong millis = plain.isPresent() ? plain : Quantities.millis(setting.value());
    return (int) within(setting, millis, min, max);
  }

  /** Reads seconds, which may also be written with a unit, and are rounded up. */
  private static long seconds(Setting setting, long min, long max) throws ConfigurationException {
    OptionalLong seconds = Quantities.number(setting.value());
    OptionalLong millis = Quantities.millis(setting.value());
    if (seconds.isEmpty() && millis.isPresent()) {
      seconds = OptionalLong.of((millis.getAsLong() + 999) / 1000);
    }
    return within(setting, seconds, min, max);
  }

  private long quotaBytes() throws ConfigurationException {
    long bytes = bytes(Option.QUOTA_BACKEND_BYTES, -QUOTA_MAX_BYTES, QUOTA_MAX_BYTES);
    if (bytes < 0) {
      return Long.MAX_VALUE;
    }
    return bytes == 0 ? QUOTA_DEFAULT_BYTES : bytes;
  }

  private long duration(Option option, long minMillis) throws ConfigurationException {
    Setting setting = setting(option);
    OptionalLong millis = Quantities.millis(setting.value());
    if (millis.isEmpty()) {
      throw wrong(setting, "not a duration", "write 500ms, 5s, 2m or 1h");
    }
    if (millis.getAsLong() < minMillis || millis.getAsLong() > Command.TTL_MAX_MILLIS) {
      throw wrong(setting, "out of range", "give at least " + minMillis + "ms");
    }
    return millis.getAsLong();
  }

  static ConfigurationException wrong(Setting setting, String what, String advice) {
    return new ConfigurationException(
        setting.origin() + " " + setting.value() + ": " + what + "; " + advice);
  }
}
