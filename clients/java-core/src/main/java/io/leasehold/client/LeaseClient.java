package io.leasehold.client;

import io.leasehold.client.internal.LockTimes;
import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.cluster.KeyClusters;
import io.leasehold.client.internal.grpc.Transport;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.net.Address;
import io.leasehold.tls.ClientTls;
import io.leasehold.tls.TlsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects an application to a Leasehold or etcd cluster. One is enough for a process; it takes two
 * threads however many leases it keeps, and one more for each concurrently running callback.
 *
 * <p>It can use several clusters, each of which owns the keys, locks, elections and services that
 * begin with a prefix: see {@link Builder#endpoints}.
 *
 * <p>It connects when it is first used. Closing it revokes the leases of its open sessions, for
 * which it waits a second at most, and stops all renewals: listeners receive {@link
 * LossReason#CLOSED}, and leases that are not revoked expire after their TTL.
 */
public final class LeaseClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseClient.class);
  private static final String ENDPOINTS = "LEASE_CLIENT_ENDPOINTS";

  private final KeyClusters clusters;

  private LeaseClient(KeyClusters clusters) {
    this.clusters = clusters;
  }

  /**
   * Returns a builder with the given endpoints, as {@code host:port} or URL. An IPv6 address goes
   * in brackets, {@code [::1]:2379}; without a port it means port 2379. A host name may resolve to
   * several members.
   */
  public static Builder builder(String... endpoints) {
    return new Builder().endpoints(List.of(endpoints));
  }

  /**
   * Returns a builder configured from the environment: {@code LEASE_CLIENT_ENDPOINTS} or else
   * {@code LEASEHOLD_ENDPOINTS}, separated by commas, and optionally {@code LEASE_CLIENT_NAME} and
   * {@code LEASE_CLIENT_NAMESPACE}; for TLS {@code LEASE_CLIENT_CACERT}, {@code LEASE_CLIENT_CERT}
   * and {@code LEASE_CLIENT_KEY}, which name files as {@link Builder#tls(Path, Path, Path)} takes
   * them; to log in {@code LEASE_CLIENT_USER} and {@code LEASE_CLIENT_PASSWORD}; for tests {@code
   * LEASE_CLIENT_ALLOW_UNFENCED_DATABASES}.
   *
   * @throws IllegalArgumentException if no endpoints are set, or one is invalid, or a file cannot
   *     be used
   */
  public static Builder fromEnvironment() {
    return fromEnvironment(System.getenv());
  }

  /** As {@link #fromEnvironment()}, with these variables instead of those of the process. */
  public static Builder fromEnvironment(Map<String, String> environment) {
    String endpoints = environment.getOrDefault(ENDPOINTS, "");
    if (endpoints.isBlank()) {
      endpoints = environment.getOrDefault("LEASEHOLD_ENDPOINTS", "");
    }
    if (endpoints.isBlank()) {
      throw new IllegalArgumentException(
          ENDPOINTS + " is not set in the environment, nor is LEASEHOLD_ENDPOINTS");
    }
    Builder builder =
        builder(endpoints)
            .name(environment.getOrDefault("LEASE_CLIENT_NAME", ""))
            .namespace(environment.getOrDefault("LEASE_CLIENT_NAMESPACE", ""))
            .allowUnfencedDatabases(isTrue(environment, "LEASE_CLIENT_ALLOW_UNFENCED_DATABASES"));
    String user = environment.getOrDefault("LEASE_CLIENT_USER", "");
    if (!user.isEmpty()) {
      builder = builder.user(user, environment.getOrDefault("LEASE_CLIENT_PASSWORD", ""));
    }
    Path trustedCa = file(environment, "LEASE_CLIENT_CACERT");
    Path certificate = file(environment, "LEASE_CLIENT_CERT");
    Path key = file(environment, "LEASE_CLIENT_KEY");
    return trustedCa == null && certificate == null && key == null
        ? builder
        : builder.tlsFiles(trustedCa, certificate, key);
  }

  private static boolean isTrue(Map<String, String> environment, String name) {
    String value = environment.getOrDefault(name, "");
    return switch (value.strip().toLowerCase(Locale.ROOT)) {
      case "true", "1" -> true;
      case "false", "0", "" -> false;
      default -> throw new IllegalArgumentException(name + " must be true or false: " + value);
    };
  }

  private static @Nullable Path file(Map<String, String> environment, String name) {
    String value = environment.getOrDefault(name, "");
    return value.isBlank() ? null : Path.of(value);
  }

  /** Returns a client with default settings. */
  public static LeaseClient connect(String... endpoints) {
    return builder(endpoints).build();
  }

  /**
   * As {@link #withLock(String, LockOptions, HeldTask)}, with a TTL of 10 seconds and an endless
   * wait.
   */
  public <E extends Exception> void withLock(String name, HeldTask<E> work)
      throws E, InterruptedException {
    withLock(name, LockOptions.defaults(), work);
  }

  /**
   * Waits for a lock, runs work on this thread, and releases the lock. The thread is interrupted
   * when the lock is at risk, a third of the TTL before another client can get it. The lock is
   * fair, and not reentrant.
   *
   * @throws NotAcquiredException if other clients held the lock for the whole {@link
   *     LockOptions#maxWait}
   * @throws UnavailableException if the cluster did not answer within that time
   * @throws LeaseLostException if the work was told to stop, whatever it then returned or threw
   */
  public <E extends Exception> void withLock(String name, LockOptions options, HeldTask<E> work)
      throws E, InterruptedException {
    boolean unused =
        callWithLock(
            name,
            options,
            hold -> {
              work.run(hold);
              return true;
            });
  }

  /** As {@link #withLock(String, HeldTask)}, and returns the result of the work. */
  public <T, E extends Exception> T callWithLock(String name, HeldCall<T, E> work)
      throws E, InterruptedException {
    return callWithLock(name, LockOptions.defaults(), work);
  }

  /** As {@link #withLock(String, LockOptions, HeldTask)}, and returns the result of the work. */
  public <T, E extends Exception> T callWithLock(
      String name, LockOptions options, HeldCall<T, E> work) throws E, InterruptedException {
    return new LockedCall(clusters.ofName(name), name, options).run(work);
  }

  /**
   * As {@link #withLockAsync(String, LockOptions, Function)}, with a TTL of 10 seconds and an
   * endless wait.
   */
  public <T> CompletableFuture<T> withLockAsync(
      String name, Function<Hold, ? extends CompletionStage<T>> work) {
    return withLockAsync(name, LockOptions.defaults(), work);
  }

  /**
   * Waits for a lock without blocking, starts work on a thread of the client, and releases the lock
   * when the work's stage has ended. There is no thread to interrupt, so the work must use {@link
   * Hold#requireHeld} or {@link Hold#atRisk}.
   *
   * <p>Cancelling the result, or a timeout on it, leaves the queue. Work that has begun goes on,
   * and keeps the lock until it ends.
   *
   * @return the result of the work, or one of the exceptions of {@link #withLock(String,
   *     LockOptions, HeldTask)}
   */
  public <T> CompletableFuture<T> withLockAsync(
      String name, LockOptions options, Function<Hold, ? extends CompletionStage<T>> work) {
    return new LockedCall(clusters.ofName(name), name, options).runAsync(work);
  }

  /**
   * As {@link #lead(String, LeadOptions, HeldTask)}, with a TTL of 10 seconds and the client's name
   * as the value.
   */
  public Leadership lead(String name, HeldTask<Exception> work) {
    return lead(name, LeadOptions.defaults(), work);
  }

  /**
   * Campaigns in an election, and runs work each time this process leads, until the result is
   * closed. Returns at once, and keeps trying through outages.
   *
   * <p>The work is told to stop when the leadership is at risk, or a hand-over is requested: its
   * thread is interrupted, and {@link Hold#requireHeld} fails. The candidate resigns only after the
   * work has ended. If the work returns or throws by itself, the candidate logs that, resigns, and
   * campaigns again after 1 to 10 seconds.
   */
  public Leadership lead(String name, LeadOptions options, HeldTask<Exception> work) {
    return Leadership.start(clusters.ofName(name), name, options, work);
  }

  /** Returns the lease API of the cluster without a prefix. */
  public Leases leases() {
    return clusters.main().leases();
  }

  /** Returns what reads and changes keys. */
  public KeyValue keys() {
    return clusters.keys();
  }

  /** Returns the API for watching keys. */
  public Watch watches() {
    return clusters.watches();
  }

  /**
   * Returns the cluster API: members, leader, health, alarms. With several clusters, it covers the
   * one without a prefix.
   */
  public Cluster cluster() {
    return clusters.main().cluster();
  }

  /** Returns the cluster API for the cluster that owns the named lock, election or key. */
  public Cluster cluster(String name) {
    return clusters.ofName(name).cluster();
  }

  /**
   * Opens a session whose lease, once lost, is not replaced: everything that depends on it ends.
   * Waits for the lease to be granted.
   *
   * @param ttl rounded up to seconds, and raised to the cluster's minimum
   * @throws LeaseholdException if no lease can be granted
   */
  public Session openSession(Duration ttl) {
    return Session.open(clusters.main(), ttl, OnLoss.STAY_LOST);
  }

  /**
   * Opens a session with a policy for the loss of its lease.
   *
   * @param ttl rounded up to seconds, and raised to the cluster's minimum
   * @throws LeaseholdException if no lease can be granted
   */
  public Session openSession(Duration ttl, OnLoss onLoss) {
    return Session.open(clusters.main(), ttl, onLoss);
  }

  /**
   * Begins a session without waiting for the cluster, for applications that may start before it.
   * The session is lost at first, and has a lease as soon as one can be granted; a lease that is
   * lost is replaced, as with {@link OnLoss#GRANT_ANEW}. Listeners receive {@link
   * LeaseEvent.Granted} each time.
   *
   * @param ttl rounded up to seconds, and raised to the cluster's minimum
   */
  public Session startSession(Duration ttl) {
    return Session.start(clusters.main(), ttl);
  }

  /**
   * Takes a lock with a lease of its own, which ends when the result is closed. It excludes {@link
   * Session#lock} of the same name.
   *
   * @param wait the maximum wait, even if the cluster does not respond; zero: it is taken if it is
   *     free now
   * @param ttl the longest that other clients wait if this process dies; rounded up to seconds, and
   *     raised to the cluster's minimum
   * @return the lock, or empty on timeout
   * @throws LeaseholdException if the cluster refuses it, or this client is closed
   */
  public Optional<Hold> tryHold(String lock, Duration wait, Duration ttl)
      throws InterruptedException {
    return LeasedLocks.take(clusters.ofName(lock), lock, wait, ttl);
  }

  /**
   * Takes a lock as {@link #tryHold} does, without blocking. The result completes on a thread of
   * the client, where callbacks may block. A caller that cancels the result before it completes
   * does not get the lock. A timeout can come just after that, and drop a hold that is never
   * closed: use {@link #withLockAsync} with timeouts and coroutines.
   */
  public CompletableFuture<Optional<Hold>> tryHoldAsync(String lock, Duration wait, Duration ttl) {
    return LeasedLocks.takeAsync(clusters.ofName(lock), lock, wait, ttl);
  }

  /**
   * Campaigns in an election repeatedly until the result is closed. Returns at once. If the cluster
   * is unreachable, the candidate logs that and keeps trying.
   *
   * @param name the election's name, the same for all candidates; it must not be a lock's name,
   *     because the two would exclude each other
   * @param value what observers see while this candidate leads
   * @param ttl the maximum time until another candidate leads if this process dies
   * @throws IllegalArgumentException if the TTL is not positive
   */
  public LeaderElection campaign(
      String name, String value, Duration ttl, ElectionListener listener) {
    return campaign(name, value, ttl, Priority.NONE, listener);
  }

  /**
   * Campaigns as above, and asks a leader of lower priority to hand over. etcd has no priorities,
   * which is logged.
   */
  public LeaderElection campaign(
      String name, String value, Duration ttl, Priority priority, ElectionListener listener) {
    return LeaderElection.start(
        clusters.ofName(name), name, Bytes.of(value), ttl, priority, listener);
  }

  /** Begins a request that the holder of a lock, or the leader of an election, release it. */
  public HandOver handOver(String name) {
    return new HandOver(clusters.ofName(name).handOvers(), Bytes.of(name));
  }

  /**
   * Shares partitions with the other instances of a name, until the result is closed. Waits until
   * this instance has joined, but not for its partitions.
   *
   * @param name the prefix of the keys, which must not be used for anything else
   * @param count the number of partitions, the same for all instances; at most 16,384
   * @param ttl the maximum time until other instances take over if this process dies
   * @throws RefusedException if another instance has another count
   * @throws LeaseholdException if the cluster is unreachable
   */
  public Partitions partitions(String name, int count, Duration ttl, PartitionConsumer consumer) {
    return Partitions.start(clusters.ofName(name), name, count, ttl, null, Duration.ZERO, consumer);
  }

  /**
   * Shares partitions as above, as an instance that keeps its partitions over a restart.
   *
   * @param instance a name that survives the restart. A second process with this name waits until
   *     the first has left or died
   * @param grace how long the partitions stay reserved and unserved after {@link Partitions#close}.
   *     Unless zero, it is rounded up to seconds, and raised to the cluster's minimum TTL
   */
  public Partitions partitions(
      String name,
      int count,
      Duration ttl,
      String instance,
      Duration grace,
      PartitionConsumer consumer) {
    return Partitions.start(clusters.ofName(name), name, count, ttl, instance, grace, consumer);
  }

  /**
   * Observes the leader of an election without campaigning. Waits until the current leader is
   * known.
   *
   * @throws LeaseholdException if the leader cannot be read
   */
  public LeaderView observe(String name, LeaderListener listener) {
    return LeaderView.start(clusters.ofName(name), name, listener);
  }

  /**
   * Keeps the keys of a prefix in memory, and up to date, until the result is closed. Waits until
   * they are read.
   *
   * @throws LeaseholdException if they cannot be read
   */
  public KeyCache cache(String prefix, KeyCacheListener listener) {
    Bytes first = Bytes.of(prefix);
    return KeyCache.start(clusters.of(KeyRange.prefix(first)), first, listener);
  }

  /**
   * Keeps a key in the cluster until the result is closed, or this process has been gone for a TTL.
   * When the key or its lease is lost it is written again. Waits until it is written for the first
   * time.
   *
   * @param ttl rounded up to seconds, and raised to the cluster's minimum
   * @throws LeaseholdException if it cannot be written for the first time
   */
  public Registration keepKey(String key, String value, Duration ttl) {
    Bytes written = Bytes.of(key);
    return Registration.start(clusters.of(written), written, Bytes.of(value), ttl);
  }

  /**
   * Returns the registry of services that the Python and Node clients use too. Sends no request.
   */
  public ServiceRegistry registry() {
    return registry("services/");
  }

  /**
   * Returns a registry whose keys begin with another prefix than {@code services/}. No slash is
   * added to it.
   */
  public ServiceRegistry registry(String prefix) {
    return new ServiceRegistry(clusters.main(), Bytes.of(prefix));
  }

  /**
   * Finds who holds a lock. A client that was given a {@link Builder#name} is known by it.
   *
   * @throws LeaseholdException if that cannot be read
   */
  public Optional<LockHolder> holder(String lock) {
    return LockHolders.find(clusters.ofName(lock), lock);
  }

  /**
   * Takes a lock from its holder and passes it to the next waiter. The holder notices the loss
   * within moments. Its writes in flight are not cancelled: only the fencing token protects against
   * them.
   *
   * @return whether there was a holder
   * @throws LeaseholdException if the cluster is unreachable
   */
  public boolean breakLock(String lock) {
    return LockHolders.breakLock(clusters.ofName(lock), lock);
  }

  /** Returns the name that the client was given, or an empty string. */
  public String name() {
    return clusters.main().name();
  }

  /** Returns what has happened so far. */
  public ClientStatistics statistics() {
    return clusters.statistics();
  }

  void addRecorder(LockTimes.Recorder recorder) {
    clusters.addRecorder(recorder);
  }

  /**
   * Revokes the leases of its open sessions, and ends all renewals, watches and pending requests.
   * Waits one second at most; the lease of guarded work that takes longer to stop is revoked when
   * that work has ended. Then waits up to half a second for the client's threads, and logs those
   * that still run. Never fails; idempotent.
   */
  @Override
  public void close() {
    clusters.close();
  }

  /** Collects the settings of a client. One thread. */
  public static final class Builder {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** Hardware clock rates differ by less than 0.1%. */
    private static final double CLOCK_DRIFT = 0.01;

    /** The members of each cluster, by its prefix. */
    private final Map<String, List<String>> addresses = new LinkedHashMap<>();

    private String name = "";
    private String namespace = "";
    private @Nullable SSLContext tls;
    private boolean needsTls;
    private Transport.@Nullable User user;
    private Duration requestTimeout = REQUEST_TIMEOUT;
    private Duration connectTimeout = CONNECT_TIMEOUT;
    private double clockDrift = CLOCK_DRIFT;
    private @Nullable Executor callbacks;
    private boolean discoversMembers = true;
    private boolean allowsUnfenced;

    private Builder() {}

    /**
     * Adds endpoints, as {@code host:port}, {@code http://...} or {@code https://...}.
     *
     * <p>With a prefix and an equals sign before it, such as {@code orders/=10.0.1.1:2379}, it is a
     * member of another cluster, which has all keys that begin with the prefix, and the locks,
     * elections and services whose keys do. The longest prefix wins, and a {@link #namespace} is a
     * part of each key. Keys that match no prefix belong to the cluster without one.
     */
    public Builder endpoints(List<String> endpoints) {
      for (String endpoint : endpoints) {
        // A prefix may contain spaces and quotes.
        for (String one :
            endpoint.contains("=") ? List.of(endpoint.split(",", -1)) : Address.split(endpoint)) {
          if (one.isBlank()) {
            continue;
          }
          int equals = one.lastIndexOf('=');
          String prefix = one.substring(0, Math.max(0, equals)).strip();
          addresses
              .computeIfAbsent(prefix, first -> new ArrayList<>())
              .add(address(one.substring(equals + 1).strip()));
        }
      }
      return this;
    }

    /**
     * Sets whether the client discovers further members and connects to them when no configured
     * endpoint works; true by default. Disable it if members can be reached only through a tunnel
     * or proxy.
     */
    public Builder discoverMembers(boolean isEnabled) {
      discoversMembers = isEnabled;
      return this;
    }

    /**
     * Lets fenced transactions run on H2 and SQLite, for your own tests. There they check only the
     * hold, and do not stop a former holder. Other databases stay fenced.
     */
    public Builder allowUnfencedDatabases(boolean isAllowed) {
      allowsUnfenced = isAllowed;
      return this;
    }

    private String address(String endpoint) {
      try {
        Address address = Address.parseEndpoint(endpoint);
        needsTls |= address.isTls();
        return address.hostAndPort();
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "the endpoint \""
                + endpoint
                + "\" "
                + e.getMessage()
                + "; write host:port, with or without http:// or https://");
      }
    }

    /**
     * Names the client, such as by host and purpose. The name is found in its threads' names, in
     * the tag {@code client} of its metrics, with its leases, where {@code leasectl why} finds it,
     * and with the time in the keys of its locks, where {@link LeaseClient#holder} reads it. A line
     * end at its end is dropped, and any other becomes a space.
     */
    public Builder name(String text) {
      name = String.join(" ", text.split("\\R+", 0));
      return this;
    }

    /**
     * Puts a prefix before all keys, such as {@code team-a/}: those of locks, elections and
     * registries as well as those that are read and written. The client sees only these keys, with
     * the prefix removed; only {@link LeaseStatus#keys} returns full keys.
     */
    public Builder namespace(String prefix) {
      namespace = prefix;
      return this;
    }

    /** Uses TLS for all members, with the given keys and trusted certificates. */
    public Builder tls(SSLContext context) {
      tls = context;
      return this;
    }

    /**
     * Logs in as a user of the cluster with a password, and stays logged in. Without it members
     * identify the client by the certificate that {@link #tls} may carry. Neither is required while
     * auth is disabled.
     */
    public Builder user(String name, String password) {
      user = new Transport.User(name, password);
      return this;
    }

    /**
     * Uses TLS for all members, and trusts those whose certificates come from the authorities in a
     * PEM file.
     *
     * @throws IllegalArgumentException if the file cannot be used
     */
    public Builder tls(Path trustedCa) {
      return tlsFiles(trustedCa, null, null);
    }

    /**
     * Uses TLS for all members, as {@link #tls(Path)}, and presents a client certificate. The files
     * may be replaced while the client runs: the next connection uses the new ones.
     *
     * @param certificate PEM file with the client's certificate and its chain
     * @param key PEM file with the key of that certificate
     * @throws IllegalArgumentException if a file cannot be used
     */
    public Builder tls(Path trustedCa, Path certificate, Path key) {
      return tlsFiles(trustedCa, certificate, key);
    }

    private Builder tlsFiles(
        @Nullable Path trustedCa, @Nullable Path certificate, @Nullable Path key) {
      try {
        return tls(ClientTls.context(trustedCa, certificate, key, LOG::warn));
      } catch (TlsException e) {
        throw new IllegalArgumentException(e.getMessage(), e);
      }
    }

    /** Sets the total timeout of a request, across all members; 10 s by default. */
    public Builder requestTimeout(Duration timeout) {
      requestTimeout = requirePositive("requestTimeout", timeout);
      return this;
    }

    /** Sets the timeout for connecting to one member; 2 s by default. */
    public Builder connectTimeout(Duration timeout) {
      connectTimeout = requirePositive("connectTimeout", timeout);
      return this;
    }

    /**
     * Sets the fraction by which this machine's clock may run slower than the members' clocks; 0.01
     * by default. The client shortens each lease's validity by this fraction of its TTL.
     */
    public Builder clockDrift(double share) {
      clockDrift = share;
      return this;
    }

    /**
     * Sets the executor for listeners and future callbacks; the client's threads by default. Those
     * threads also run tasks that the executor rejects because it is full or was shut down, and
     * events of leases that it has not begun to run within half a second: no loss waits for a busy
     * executor. The client does not shut it down.
     *
     * <p>It needs threads of its own. One that runs tasks on the calling thread, such as {@code
     * Runnable::run}, blocks the renewal of all leases.
     */
    public Builder callbackExecutor(Executor executor) {
      callbacks = executor;
      return this;
    }

    private static Duration requirePositive(String what, Duration duration) {
      if (duration.isNegative() || duration.isZero()) {
        throw new IllegalArgumentException(what + " must be longer than nothing: " + duration);
      }
      return duration;
    }

    /**
     * Creates the client without connecting.
     *
     * @throws IllegalArgumentException if no endpoint was named, or each has a prefix
     */
    public LeaseClient build() {
      Map<String, List<String>> further = new LinkedHashMap<>(addresses);
      List<String> main = further.remove("");
      if (main == null) {
        String which = further.isEmpty() ? "" : " without a prefix";
        throw new IllegalArgumentException("a client needs at least one endpoint" + which);
      }
      DeadlineRule rule = new DeadlineRule(clockDrift);
      return new LeaseClient(
          KeyClusters.start(
              namespace,
              further.keySet(),
              prefix ->
                  ClientContext.start(
                      settings(List.copyOf(further.getOrDefault(prefix, main)), rule))));
    }

    private ClientContext.Settings settings(List<String> members, DeadlineRule rule) {
      return new ClientContext.Settings(
          name,
          namespace,
          members,
          tls,
          needsTls,
          user,
          requestTimeout,
          connectTimeout,
          rule,
          callbacks,
          discoversMembers,
          allowsUnfenced);
    }
  }
}
