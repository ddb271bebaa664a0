package io.leasehold.server.config;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lists the settings of etcd that are no {@link Option}, in groups that share a reason. A member
 * accepts most of them with a warning, and refuses those that are unsafe to ignore.
 */
enum EtcdFlag {
  FORCE_NEW_CLUSTER(
      "not supported, and ignoring it would keep the old members; remove it, and run \"leasectl"
          + " recover\" on the data directory of the stopped member",
      "force-new-cluster?"),
  PROXY(
      "v2 proxy mode is not supported, and ignoring the flag would bootstrap a new cluster; point clients at the members' endpoints, or run \"etcd grpc-proxy\" in front of them",
      "proxy"),
  DISCOVERY(
      "discovery is not supported, and ignoring the flag would bootstrap a separate cluster; list all"
          + " members in --initial-cluster",
      "discovery discovery-srv discovery-endpoints"),
  DISCOVERY_DETAILS(
      "members are listed in --initial-cluster",
      "discovery-fallback discovery-proxy discovery-srv-name discovery-token discovery-dial-timeout"
          + " discovery-request-timeout discovery-keepalive-time discovery-keepalive-timeout"
          + " discovery-insecure-transport? discovery-insecure-skip-tls-verify? discovery-cert"
          + " discovery-key discovery-cacert discovery-user discovery-password"),
  V2(
      "the v2 API and its proxy are not served",
      "enable-v2? experimental-enable-v2v3 v2-deprecation proxy-failure-wait"
          + " proxy-refresh-interval proxy-dial-timeout proxy-write-timeout proxy-read-timeout"),
  WAL_DIR("the Raft log is kept in the data directory", "wal-dir"),
  LOG_FILES(
      "a member keeps one snapshot, and a log whose size follows the quota",
      "max-snapshots max-wals *snapshot-catchup-entries experimental-snapshot-catch-up-entries"),
  FSYNC("the log is always synced to disk", "unsafe-no-fsync?"),
  BACKEND(
      "the state is stored in RocksDB, not in bbolt",
      "backend-batch-interval backend-batch-limit backend-bbolt-freelist-type"
          + " *bootstrap-defrag-threshold-megabytes *compaction-batch-limit"
          + " *compaction-sleep-interval *memory-mlock? experimental-stop-grpc-service-on-defrag?"
          + " experimental-txn-mode-write-with-shared-buffer?"),
  CORRUPTION_CHECKS(
      "RocksDB verifies checksums when it reads, and members compare state hashes once a minute",
      "experimental-initial-corrupt-check? *corrupt-check-time"
          + " experimental-compact-hash-check-enabled? *compact-hash-check-time"),
  ALWAYS_ON(
      "this is always enabled",
      "pre-vote? strict-reconfig-check? experimental-enable-lease-checkpoint?"
          + " experimental-enable-lease-checkpoint-persist?"),
  FEATURE_GATES(
      "there are no feature gates; lease checkpoints and storage checksums are always enabled",
      "feature-gates"),
  RAFT_TIMING(
      "Raft timeouts are derived from --election-timeout",
      "initial-election-tick-advance? raft-read-timeout raft-write-timeout"),
  LEARNERS("the number of learners is not limited", "max-learners"),
  DOWNGRADE("a downgrade needs no announcement", "*downgrade-check-time"),
  PINGS("clients may ping at any rate", "grpc-keepalive-min-time"),
  SOCKETS(
      "ports always use SO_REUSEADDR, and never SO_REUSEPORT",
      "socket-reuse-address? socket-reuse-port?"),
  GATEWAY_CERTIFICATE(
      "the JSON gateway needs no certificate of its own", "client-cert-file client-key-file"),
  PEER_ADDRESS_CHECK(
      "a member's certificate is never compared with the address that it connects from;"
          + " --peer-cert-allowed-cn and --peer-cert-allowed-hostname restrict which peers may connect",
      "*peer-skip-client-san-verification?"),
  LOGGING(
      "the log goes to standard error; see --log-level and --log-format",
      "logger log-outputs enable-log-rotation? log-rotation-config-json debug? log-package-levels"
          + " log-output"),
  SLOW_REQUESTS(
      "slow requests appear in the metrics, not in the log",
      "*warning-apply-duration *warning-unary-request-duration"),
  METRICS("all metrics are always exported", "metrics"),
  PROFILING("use Java Flight Recorder to profile a member", "enable-pprof?"),
  TRACING(
      "traces are not exported",
      "*enable-distributed-tracing? *distributed-tracing-address *distributed-tracing-service-name"
          + " *distributed-tracing-instance-id *distributed-tracing-sampling-rate"),
  OBSOLETE(
      "etcd ignores it too",
      "cluster-active-size cluster-remove-delay cluster-sync-interval config force?"
          + " max-result-buffer max-retry-attempts peer-heartbeat-interval peer-election-timeout"
          + " retry-interval snapshot? v? vv? test.coverprofile test.outputdir");

  static final String EXPERIMENTAL = "experimental-";

  /**
   * One flag.
   *
   * @param isSwitch whether it may be given without a value
   */
  record Name(String flag, boolean isSwitch, EtcdFlag group) {}

  private static final Map<String, Name> BY_FLAG = index();

  private final String reason;
  private final String flags;

  /**
   * @param flags separated by spaces. A trailing ? marks a switch, a leading * a flag that also has
   *     a name beginning with "experimental-"
   */
  EtcdFlag(String reason, String flags) {
    this.reason = reason;
    this.flags = flags;
  }

  private static Map<String, Name> index() {
    Map<String, Name> index = new HashMap<>();
    for (EtcdFlag group : values()) {
      for (String word : group.flags.split(" ", -1)) {
        Name name = group.name(word);
        index.put(name.flag(), name);
        if (word.startsWith("*")) {
          index.put(EXPERIMENTAL + name.flag(), name);
        }
      }
    }
    return Map.copyOf(index);
  }

  private Name name(String word) {
    return new Name(word.replaceAll("[*?]", ""), word.endsWith("?"), this);
  }

  static @Nullable Name of(String flag) {
    return BY_FLAG.get(flag);
  }

  List<Name> names() {
    return Arrays.stream(flags.split(" ", -1)).map(this::name).toList();
  }

  /** Returns why the flags have no effect, or what to do instead of those that are refused. */
  String reason() {
    return reason;
  }

  /** Returns whether a member refuses to start when the flag asks for the feature. */
  boolean isRefused() {
    return this == FORCE_NEW_CLUSTER || this == PROXY || this == DISCOVERY;
  }
}
