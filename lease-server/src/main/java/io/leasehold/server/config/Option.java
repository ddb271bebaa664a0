package io.leasehold.server.config;

import io.leasehold.raft.RaftMemberConfig;
import org.jspecify.annotations.Nullable;

/**
 * Lists the settings of a member, with their names, values, defaults and descriptions. Help,
 * documentation and error messages are made from it.
 */
public enum Option {
  NAME("name", "NAME", "default", "Name of this member, unique in the cluster."),
  DATA_DIR(
      "data-dir", "DIR", "NAME.leasehold", "Directory for this member's log, state and identity."),
  LISTEN_CLIENT_URLS(
      "listen-client-urls",
      "URL,...",
      "http://localhost:2379",
      "URLs on which this member serves clients. Port 0 selects a free port."),
  LISTEN_CLIENT_HTTP_URLS(
      "listen-client-http-urls",
      "URL,...",
      "",
      "Additional client URLs. Unlike in etcd, every client URL serves both gRPC and HTTP."),
  ADVERTISE_CLIENT_URLS(
      "advertise-client-urls",
      "URL,...",
      "same as listen-client-urls",
      "URLs that this member advertises to clients."),
  LISTEN_PEER_URLS(
      "listen-peer-urls",
      "URL",
      "http://localhost:2380",
      "URL on which this member serves other members. In a cluster of one, port 0 selects a free port."),
  INITIAL_ADVERTISE_PEER_URLS(
      "initial-advertise-peer-urls",
      "URL",
      "same as listen-peer-urls",
      "URL at which other members reach this one. It must match initial-cluster at the first"
          + " start."),
  INITIAL_CLUSTER(
      "initial-cluster",
      "NAME=URL,...",
      "NAME=PEER_URL",
      "All members, including this one, with their peer URLs. Used only on the first start."),
  INITIAL_CLUSTER_STATE(
      "initial-cluster-state",
      "new|existing",
      "new",
      "Use new to create a cluster, or existing to join a cluster that already has data."),
  INITIAL_CLUSTER_TOKEN(
      "initial-cluster-token",
      "TOKEN",
      RaftMemberConfig.DEFAULT_TOKEN,
      "Identifies the cluster; must be the same on all its members."),
  REPLACE_MEMBER(
      "replace-member",
      "true|false",
      "false",
      "Replaces the member of the same name after it has lost its data. Set this for"
          + " one start only."),
  AUTO_REPLACE_MEMBER(
      "auto-replace-member",
      "true|false",
      "false",
      "If the data directory is empty, replaces the lost member of the same name."),
  BOOTSTRAP_WITH_MAJORITY(
      "bootstrap-with-majority",
      "true|false",
      "false",
      "Lets a majority of the initial members form a new cluster, without waiting for the others."
          + " Set it for the first start only: members that have lost their disks look the same."),
  HEARTBEAT_INTERVAL(
      "heartbeat-interval",
      "MS",
      "100",
      "Time between leader heartbeats, in milliseconds. A value above 10% of"
          + " election-timeout is lowered to that limit."),
  ELECTION_TIMEOUT(
      "election-timeout",
      "MS",
      "1000",
      "Milliseconds without a heartbeat after which a member starts an election."),
  SNAPSHOT_COUNT(
      "snapshot-count", "N", "100000", "Maximum number of log entries between snapshots."),
  QUOTA_BACKEND_BYTES(
      "quota-backend-bytes",
      "BYTES",
      "2147483648",
      "Maximum size of the state on disk. Above this size, the cluster rejects new"
          + " data. 0 means 2 GiB, and a negative number means no limit."),
  AUTO_COMPACTION_MODE(
      "auto-compaction-mode",
      "periodic|revision",
      "periodic",
      "Whether auto-compaction-retention is a duration (periodic) or a number of"
          + " revisions (revision)."),
  AUTO_COMPACTION_RETENTION(
      "auto-compaction-retention",
      "DURATION|N",
      "1h, but at least 10000 revisions",
      "How much key history to keep: a duration such as 30m or 1h (a plain number means hours) or, in revision mode, a number of revisions. 0 disables automatic compaction."),
  MAX_REQUEST_BYTES("max-request-bytes", "BYTES", "1572864", "Maximum size of a client's request."),
  MAX_TXN_OPS(
      "max-txn-ops",
      "N",
      "128",
      "Maximum number of operations in each of a transaction's compare, success and failure lists."),
  LEASE_CHECKPOINT_INTERVAL(
      "lease-checkpoint-interval",
      "DURATION",
      "60s",
      "How often the remaining TTL of unrenewed leases is checkpointed to the log."),
  LEASE_REVOKE_RATE(
      "lease-revoke-rate",
      "N",
      "0",
      "Maximum number of lease expirations per second; 0 means no limit."),
  LEASE_EXPIRY_MARGIN(
      "lease-expiry-margin",
      "DURATION",
      "auto",
      "Extra time after the TTL before an unrenewed lease expires. With auto, it is 2s for leases"
          + " that hold a lock of etcd's clients, which notice an expiry late, and 0s for others."),
  LEADER_LEASE(
      "leader-lease",
      "true|false",
      "true",
      "Lets the leader rely on its clock to know that it still leads. If false, it"
          + " checks with a quorum before each response. Set to false on virtual machines"
          + " whose clocks all stop during a pause or migration."),
  MIN_LEASE_TTL(
      "min-lease-ttl",
      "SECONDS",
      "1.5 election timeouts",
      "Minimum lease TTL; shorter TTLs are raised to this value."),
  WATCH_PROGRESS_NOTIFY_INTERVAL(
      "watch-progress-notify-interval",
      "DURATION",
      "10m",
      "Interval between progress notifications for idle watchers."),
  MAX_CONCURRENT_STREAMS(
      "max-concurrent-streams",
      "N",
      "100000",
      "Maximum number of concurrent gRPC calls on a client's connection; clients queue the rest."),
  GRPC_KEEPALIVE_INTERVAL(
      "grpc-keepalive-interval",
      "DURATION",
      "2h",
      "Idle time after which a client's connection is pinged; 0 disables pings."),
  GRPC_KEEPALIVE_TIMEOUT(
      "grpc-keepalive-timeout",
      "DURATION",
      "20s",
      "Time after which a connection that does not answer a ping is closed; 0 disables pings."),
  ENABLE_GRPC_GATEWAY(
      "enable-grpc-gateway",
      "true|false",
      "true",
      "Serves the JSON gateway and the console on the client port."),
  LISTEN_METRICS_URLS(
      "listen-metrics-urls",
      "URL,...",
      "http://localhost:2381",
      "URLs that serve metrics and health; empty disables them. The default is skipped if its port"
          + " is in use."),
  CORS(
      "cors",
      "ORIGIN,...",
      "",
      "Web sites whose pages may use the client port from a browser, such as https://example.com;"
          + " * allows all."),
  OPEN_CONSOLE(
      "open-console",
      "true|false",
      "false",
      "Serves the read-only console on all addresses, not only on loopback, while"
          + " authentication is off. A container needs this to show the console on a"
          + " published port."),
  HOST_WHITELIST(
      "host-whitelist",
      "HOST,...",
      "",
      "Additional host names that browsers may use for a client port on loopback; * allows all."),
  CERT_FILE(
      "cert-file",
      "FILE",
      "",
      "Certificate chain for the client and metrics ports, for https URLs."),
  KEY_FILE("key-file", "FILE", "", "Unencrypted private key for cert-file."),
  TRUSTED_CA_FILE(
      "trusted-ca-file",
      "FILE",
      "",
      "Trusted CAs for client certificates. If set, clients need a certificate from one of them."),
  CLIENT_CERT_AUTH(
      "client-cert-auth",
      "true|false",
      "false",
      "Requires client certificates; implied by trusted-ca-file."),
  CLIENT_CRL_FILE(
      "client-crl-file",
      "FILE",
      "",
      "Revocation list for client certificates. Existing connections that use a revoked certificate are closed."),
  CLIENT_CERT_ALLOWED_CN(
      "client-cert-allowed-cn",
      "NAME,...",
      "",
      "If set, client certificates must have one of these common names."),
  CLIENT_CERT_ALLOWED_HOSTNAME(
      "client-cert-allowed-hostname",
      "HOST,...",
      "",
      "If set, client certificates must be valid for one of these hosts."),
  METRICS_CLIENT_CERT_AUTH(
      "metrics-client-cert-auth",
      "true|false",
      "false",
      "Requires client certificates on the metrics port too. Health probes usually cannot present one."),
  AUTO_TLS(
      "auto-tls",
      "true|false",
      "false",
      "Serves clients with a self-signed certificate unless cert-file is set."),
  PEER_CERT_FILE("peer-cert-file", "FILE", "", "Certificate chain for the peer port."),
  PEER_KEY_FILE("peer-key-file", "FILE", "", "Unencrypted private key for peer-cert-file."),
  PEER_CLIENT_CERT_FILE(
      "peer-client-cert-file",
      "FILE",
      "same as peer-cert-file",
      "Certificate for connections from this member to others."),
  PEER_CLIENT_KEY_FILE(
      "peer-client-key-file",
      "FILE",
      "same as peer-key-file",
      "Private key for peer-client-cert-file."),
  PEER_TRUSTED_CA_FILE(
      "peer-trusted-ca-file",
      "FILE",
      "",
      "Trusted CAs for peer certificates. If set, members need a certificate from one of them."),
  PEER_CLIENT_CERT_AUTH(
      "peer-client-cert-auth",
      "true|false",
      "false",
      "Requires peers to present certificates; implied by peer-trusted-ca-file."),
  PEER_CRL_FILE("peer-crl-file", "FILE", "", "Revocation list for peer certificates."),
  PEER_CERT_ALLOWED_CN(
      "peer-cert-allowed-cn",
      "NAME,...",
      "",
      "If set, peer certificates must have one of these common names. Without this list or"
          + " peer-cert-allowed-hostname, they must allow server authentication."),
  PEER_CERT_ALLOWED_HOSTNAME(
      "peer-cert-allowed-hostname",
      "HOST,...",
      "",
      "If set, peer certificates must be valid for one of these hosts."),
  PEER_AUTO_TLS(
      "peer-auto-tls",
      "true|false",
      "false",
      "Serves other members with a self-signed certificate unless peer-cert-file is set."),
  SELF_SIGNED_CERT_VALIDITY(
      "self-signed-cert-validity",
      "YEARS",
      "1",
      "Validity period of the certificates generated by auto-tls and peer-auto-tls; they are renewed"
          + " automatically."),
  CIPHER_SUITES(
      "cipher-suites",
      "NAME,...",
      "the suites allowed by HTTP/2",
      "Cipher suites for TLS 1.2, in order of preference. Does not affect TLS 1.3."),
  TLS_MIN_VERSION("tls-min-version", "TLS1.2|TLS1.3", "TLS1.2", "Oldest accepted TLS version."),
  TLS_MAX_VERSION("tls-max-version", "TLS1.2|TLS1.3", "TLS1.3", "Newest accepted TLS version."),
  TLS_MIGRATION(
      "tls-migration",
      "true|false",
      "false",
      "Accepts both TLS and plain text while a running cluster migrates to TLS."),
  AUTH_TOKEN(
      "auth-token",
      "simple|jwt,NAME=FILE,...",
      "simple",
      "Auth token type: simple (signed with the cluster's secret) or jwt (signed with the given keys)."),
  AUTH_TOKEN_TTL(
      "auth-token-ttl",
      "SECONDS",
      "300",
      "How long a token is valid for new calls; open streams are not affected."),
  BCRYPT_COST(
      "bcrypt-cost",
      "N",
      "10",
      "The bcrypt cost for new passwords. Adding 1 doubles the time that a hash takes."),
  CLIENT_CERT_USER(
      "client-cert-user",
      "cn|dns|email|uri",
      "cn",
      "Field of a client certificate that names the user: the common name, or the first"
          + " alternative name of the given kind."),
  AUDIT_LOG(
      "audit-log",
      "FILE",
      "",
      "File that records every change and every denied request, as one JSON object per line; empty disables"
          + " it."),
  AUDIT_LOG_MAX_BYTES(
      "audit-log-max-bytes", "BYTES", "104857600", "Maximum size of an audit log file."),
  AUDIT_LOG_FILES("audit-log-files", "N", "10", "Number of audit log files to keep."),
  LOG_LEVEL(
      "log-level", "LEVEL", "info", "Lowest level to log: trace, debug, info, warn or error."),
  LOG_FORMAT(
      "log-format", "text|json", "text", "Log format: text, or json with one object per line."),
  CONFIG_FILE(
      "config-file",
      "FILE",
      "",
      "YAML configuration file, in Leasehold's or etcd's format. Flags and LEASEHOLD_ variables take precedence.");

  static final String ENVIRONMENT_PREFIX = "LEASEHOLD_";

  private final String flag;
  private final String valueName;
  private final String defaultValue;
  private final String purpose;

  Option(String flag, String valueName, String defaultValue, String purpose) {
    this.flag = flag;
    this.valueName = valueName;
    this.defaultValue = defaultValue;
    this.purpose = purpose;
  }

  /** Returns the name without dashes in front. */
  public String flag() {
    return flag;
  }

  public String valueName() {
    return valueName;
  }

  /** Returns the default, or how it is derived. */
  public String defaultValue() {
    return defaultValue;
  }

  public String purpose() {
    return purpose;
  }

  /** Returns whether it may be given without a value, which means true. */
  boolean isSwitch() {
    return valueName.equals("true|false");
  }

  /** Returns the name of the environment variable. */
  public String environment() {
    return SettingNames.variableOf(ENVIRONMENT_PREFIX, flag);
  }

  /** Returns whether etcd has this flag too, so that its {@code ETCD_*} variable is read. */
  boolean isOfEtcd() {
    return switch (this) {
      case REPLACE_MEMBER,
          AUTO_REPLACE_MEMBER,
          BOOTSTRAP_WITH_MAJORITY,
          LEASE_CHECKPOINT_INTERVAL,
          LEASE_REVOKE_RATE,
          OPEN_CONSOLE,
          LEASE_EXPIRY_MARGIN,
          LEADER_LEASE,
          MIN_LEASE_TTL,
          CLIENT_CERT_ALLOWED_CN,
          METRICS_CLIENT_CERT_AUTH,
          TLS_MIGRATION,
          CLIENT_CERT_USER,
          AUDIT_LOG,
          AUDIT_LOG_MAX_BYTES,
          AUDIT_LOG_FILES ->
          false;
      default -> true;
    };
  }

  /** Translates a lower-case value that etcd or other programs use to this option's word. */
  String synonym(String value) {
    return switch (this) {
      case LOG_LEVEL ->
          switch (value) {
            case "warning" -> "warn";
            case "dpanic", "panic", "fatal" -> "error";
            default -> value;
          };
      case LOG_FORMAT -> value.equals("console") ? "text" : value;
      case TLS_MIN_VERSION, TLS_MAX_VERSION ->
          value.isEmpty() ? defaultValue : value.replace("tlsv", "tls");
      case AUTO_COMPACTION_MODE -> value.isEmpty() ? defaultValue : value;
      default -> value;
    };
  }

  static @Nullable Option ofFlag(String flag) {
    for (Option option : values()) {
      if (option.flag.equals(flag)) {
        return option;
      }
    }
    return null;
  }
}
