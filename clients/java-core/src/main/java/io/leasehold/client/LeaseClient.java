package io.leasehold.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.internal.LockTimes;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.Waits;
import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.cluster.KeyClusters;
import io.leasehold.client.internal.grpc.PasswordFile;
import io.leasehold.client.internal.grpc.Transport;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.tls.ClientTls;
import io.leasehold.tls.TlsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects an application to a Leasehold or etcd cluster. Start with {@link #withLock} to run code
 * under a lock, {@link #lead} to keep one leader working, or {@link #registry()} to register and
 * find services.
 *
 * <p>The client is thread-safe, and one is enough for a process. It connects on first use. It needs
 * two threads for any number of leases, plus one for each running callback. To divide keys among
 * several clusters, see {@link Builder#endpoints}.
 *
 * <p>{@link #close} revokes the leases of open sessions and stops all renewals. Listeners receive
 * {@link LossReason#CLOSED}, and leases that are not revoked expire after their TTL.
 */
public final class LeaseClient implements LockOperations, ElectionOperations, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseClient.class);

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
   * Returns a builder configured from environment variables. Only the endpoints are required.
   *
   * <ul>
   *   <li>{@code LEASE_CLIENT_ENDPOINTS}, or else {@code LEASEHOLD_ENDPOINTS}: comma-separated
   *       endpoints
   *   <li>{@code LEASE_CLIENT_NAME}: see {@link Builder#name(String)}
   *   <li>{@code LEASE_CLIENT_NAMESPACE}: see {@link Builder#namespace(String)}
   *   <li>{@code LEASE_CLIENT_CACERT}, {@code LEASE_CLIENT_CERT} and {@code LEASE_CLIENT_KEY}: the
   *       PEM files for {@link Builder#tls(Path, Path, Path)}
   *   <li>{@code LEASE_CLIENT_USER} and {@code LEASE_CLIENT_PASSWORD}: the login
   *   <li>{@code LEASE_CLIENT_ALLOW_UNFENCED_DATABASES}: see {@link Builder#allowUnfencedDatabases}
   * </ul>
   *
   * @throws IllegalArgumentException if no endpoints are set, or one is invalid, or a file cannot
   *     be used
   */
  public static Builder fromEnvironment() {
    return fromEnvironment(System.getenv());
  }

  /**
   * Returns a builder like {@link #fromEnvironment()}, but reads the variables from the given map.
   */
  public static Builder fromEnvironment(Map<String, String> environment) {
    return ClientEnvironment.read(environment);
  }

  /**
   * Returns a client with default settings for endpoints such as {@code localhost:2379}. The client
   * connects on first use, so this call succeeds even if the cluster is down.
   */
  public static LeaseClient connect(String... endpoints) {
    return builder(endpoints).build();
  }

  @Override
  public <T, E extends Exception> T callWithLock(
      String name, LockOptions options, HeldCall<T, E> work) throws E, InterruptedException {
    return new LockedCall(clusters.ofName(name), name, options).run(work);
  }

  @Override
  public <T, E extends Exception> T callWithLocks(
      Collection<String> names, LockOptions options, HoldsCall<T, E> work)
      throws E, InterruptedException {
    return new MultiLockCall(clusters::ofName, names, options).run(work);
  }

  @Override
  public <T> CompletableFuture<T> withLockAsync(
      String name, LockOptions options, Function<Hold, ? extends CompletionStage<T>> work) {
    return new LockedCall(clusters.ofName(name), name, options).runAsync(work);
  }

  @Override
  public Leadership lead(String name, LeadOptions options, HeldTask<Exception> work) {
    return Leadership.start(clusters.ofName(name), name, options, work);
  }

  /**
   * Returns the API for granting, renewing and revoking leases. With several clusters, it uses the
   * cluster that has no prefix.
   */
  public Leases leases() {
    return clusters.main().leasing().leases();
  }

  /** Returns the API for reading and writing keys. */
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
    return clusters.mainCluster();
  }

  /** Returns the cluster API for the cluster that owns the named lock, election or key. */
  public Cluster cluster(String name) {
    return clusters.clusterOfName(name);
  }

  /**
   * Opens a session: a lease that the client renews until you close it. Waits for the lease to be
   * granted. If the lease is lost, the session ends with all its locks and keys.
   *
   * <p>To run code under a lock, {@link #withLock} is simpler and needs no session.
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
   * Starts a session without waiting for the cluster, for applications that may start before the
   * cluster does. The state is {@link LeaseState#LOST} until the first lease is granted. A lost
   * lease is replaced, as with {@link OnLoss#GRANT_ANEW}. Listeners receive {@link
   * LeaseEvent.Granted} for each new lease.
   *
   * @param ttl rounded up to seconds, and raised to the cluster's minimum
   */
  public Session startSession(Duration ttl) {
    return Session.start(clusters.main(), ttl);
  }

  @Override
  public Optional<Hold> tryHold(String lock, Duration wait, Duration ttl)
      throws InterruptedException {
    return LeasedLocks.take(clusters.ofName(lock), lock, wait, ttl);
  }

  /** Acquires a lock like {@link #tryHold(String, Duration, Duration)}, with any of the options. */
  public Optional<Hold> tryHold(String lock, LockOptions options) throws InterruptedException {
    return LeasedLocks.take(clusters.ofName(lock), lock, options);
  }

  @Override
  public HandOver handOver(String name) {
    return new HandOver(clusters.handOversOfName(name), Bytes.of(name));
  }

  /**
   * Divides partitions among all instances that use the same name, and runs the consumer for each
   * partition that this instance owns. Returns once this instance has joined, possibly before it
   * owns any partition. Close the result to leave.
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
   * Shares partitions like {@link #partitions(String, int, Duration, PartitionConsumer)}, but lets
   * this instance keep its partitions across a restart.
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

  @Override
  public LeaderView observe(String name, LeaderListener listener) {
    return LeaderView.start(clusters.ofName(name).observableKeys(), name, listener);
  }

  /**
   * Keeps the keys of a prefix in memory, and up to date, until the result is closed. Waits until
   * they are read.
   *
   * @throws LeaseholdException if they cannot be read
   */
  public KeyCache cache(String prefix, KeyCacheListener listener) {
    Bytes first = Bytes.of(prefix);
    return KeyCache.start(clusters.of(KeyRange.prefix(first)).observableKeys(), first, listener);
  }

  /**
   * Writes a key and keeps it until the result is closed. If this process dies, the key expires
   * after the TTL. If the key is deleted or its lease is lost, the client writes it again. Waits
   * for the first write.
   *
   * @param ttl rounded up to seconds, and raised to the cluster's minimum
   * @throws LeaseholdException if it cannot be written for the first time
   */
  public Registration keepKey(String key, String value, Duration ttl) {
    Bytes written = Bytes.of(key);
    return Registration.start(clusters.of(written), written, Bytes.of(value), ttl);
  }

  /**
   * Returns the service registry under {@code services/}, which the Python and Node clients also
   * use. Sends no request.
   */
  public ServiceRegistry registry() {
    return registry("services/");
  }

  /** Returns a service registry with a custom key prefix. No slash is appended to the prefix. */
  public ServiceRegistry registry(String prefix) {
    return new ServiceRegistry(clusters::of, Bytes.of(prefix));
  }

  @Override
  public Optional<LockHolder> holder(String lock) {
    return LockHolders.find(clusters.ofName(lock).keys(), lock);
  }

  @Override
  public List<HeldLock> heldLocks(String prefix) {
    return LockHolders.list(keys(), prefix);
  }

  @Override
  public boolean breakLock(String lock) {
    return LockHolders.breakLock(clusters.ofName(lock).keys().forLocks(), lock);
  }

  /** Returns the name that the client was given, or an empty string. */
  public String name() {
    return clusters.main().identity().name();
  }

  /** Returns a snapshot of this client's lease and renewal counters. */
  public ClientStatistics statistics() {
    return clusters.statistics();
  }

  void addRecorder(LockTimes.Recorder recorder) {
    clusters.addRecorder(recorder);
  }

  /**
   * Revokes the leases of open sessions, and ends all renewals, watches and pending requests. Never
   * throws, and may be called more than once.
   *
   * <p>Work in {@link #withLock}, {@link #lead} or {@code runWhileHeld} is interrupted. Its lock is
   * renewed for up to 60 seconds more, and released when the work ends. <b>The revocation does not
   * wait for code between {@code lock()} and {@code unlock()}, or for code that only keeps a {@link
   * Hold} open.</b> In a shutdown hook, stop such code before you close the client.
   *
   * <p>The call waits up to one second for the revocations, which then continue in the background.
   * It waits another half second at most for the client's threads, and logs any that still run.
   */
  @Override
  public void close() {
    clusters.close();
  }

  /** Collects the settings of a client. Not thread-safe. */
  public static final class Builder {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** Hardware clock rates differ by less than 0.1%. */
    private static final double CLOCK_DRIFT = 0.01;

    private final ConfiguredEndpoints members = new ConfiguredEndpoints();
    private String name = "";
    private String namespace = "";
    private @Nullable SSLContext tls;
    private Transport.@Nullable User user;
    private Duration requestTimeout = REQUEST_TIMEOUT;
    private Duration connectTimeout = CONNECT_TIMEOUT;
    private double clockDrift = CLOCK_DRIFT;
    private @Nullable Executor callbacks;
    private boolean discoversMembers = true;
    private boolean prefersLeader = true;
    private boolean allowsUnfenced;

    private Builder() {}

    /**
     * Adds endpoints, as {@code host:port}, {@code http://...} or {@code https://...}.
     *
     * <p>To use several clusters, put a key prefix before an endpoint. For example, {@code
     * orders/=10.0.1.1:2379} routes all keys that start with {@code orders/} to that member's
     * cluster, including the keys of locks, elections and services. The longest prefix wins, and
     * the {@link #namespace(String)} counts as part of the key. All other keys go to the endpoints
     * without a prefix.
     */
    public Builder endpoints(List<String> endpoints) {
      members.add(endpoints);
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
     * Sets whether a client that keeps taking 10 or more locks a second sends them to the cluster's
     * leader, if that is among its endpoints; true by default.
     */
    public Builder preferLeader(boolean isEnabled) {
      prefersLeader = isEnabled;
      return this;
    }

    /**
     * Lets fenced transactions run on H2 and SQLite, for your own tests. There they check only the
     * hold, and do not stop a former holder. Other databases stay fenced.
     */
    @CanIgnoreReturnValue
    public Builder allowUnfencedDatabases(boolean isAllowed) {
      allowsUnfenced = isAllowed;
      return this;
    }

    /**
     * Names the client, for example by host and purpose, so that operators can see who holds a
     * lock. The name appears in {@code leasectl why}, {@link LeaseClient#holder}, thread names and
     * the {@code client} tag of metrics. Trailing line breaks are dropped, and other line breaks
     * become spaces.
     */
    public Builder name(String text) {
      name = String.join(" ", text.split("\\R+", 0));
      return this;
    }

    /**
     * Adds a prefix, such as {@code team-a/}, to all keys, including those of locks, elections and
     * services. The client sees only these keys, with the prefix removed; only {@link
     * LeaseStatus#keys} returns full keys.
     *
     * @throws IllegalArgumentException if it has a control character
     */
    public Builder namespace(String prefix) {
      namespace = Namespace.checked("the namespace", prefix);
      return this;
    }

    /** Uses TLS for all members, with the given keys and trusted certificates. */
    @CanIgnoreReturnValue
    public Builder tls(SSLContext context) {
      tls = context;
      return this;
    }

    /**
     * Logs in as a user of the cluster with a password, and stays logged in. Without it members
     * identify the client by the certificate that {@link #tls} may carry. Neither is required while
     * auth is disabled.
     */
    @CanIgnoreReturnValue
    public Builder user(String name, String password) {
      user = Transport.User.fixed(name, password);
      return this;
    }

    /**
     * Logs in as {@link #user(String, String)} does, with a password that may change while the
     * client runs. The client calls the function for each login, on a thread that may block.
     *
     * <p>If the function throws or the password is refused at the first login, the request fails
     * with a {@link RefusedException}. At a later login, the client retries as in an outage.
     */
    @CanIgnoreReturnValue
    public Builder user(String name, Supplier<String> password) {
      user = Transport.User.rotating(name, password);
      return this;
    }

    /**
     * Logs in as {@link #user(String, Supplier)} does, and reads the password from a file for each
     * login. The file is in UTF-8, and one trailing line break is ignored.
     */
    @CanIgnoreReturnValue
    public Builder user(String name, Path passwordFile) {
      return user(name, new PasswordFile(passwordFile));
    }

    /**
     * Uses TLS for all members, and trusts those whose certificates come from the authorities in a
     * PEM file.
     *
     * @throws IllegalArgumentException if the file cannot be used
     */
    @CanIgnoreReturnValue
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
    @CanIgnoreReturnValue
    public Builder tls(Path trustedCa, Path certificate, Path key) {
      return tlsFiles(trustedCa, certificate, key);
    }

    Builder tlsFiles(@Nullable Path trustedCa, @Nullable Path certificate, @Nullable Path key) {
      try {
        return tls(ClientTls.context(trustedCa, certificate, key, LOG::warn));
      } catch (TlsException e) {
        throw new IllegalArgumentException(e.getMessage(), e);
      }
    }

    /**
     * Sets the timeout of a request across all members, without its wait in the queue; 10 s by
     * default.
     */
    public Builder requestTimeout(Duration timeout) {
      requestTimeout = Waits.requirePositive("requestTimeout", timeout);
      return this;
    }

    /** Sets the timeout for connecting to one member; 2 s by default. */
    public Builder connectTimeout(Duration timeout) {
      connectTimeout = Waits.requirePositive("connectTimeout", timeout);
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
     * Sets the executor for listeners and future callbacks. The default is the client's own
     * threads. The client never shuts your executor down.
     *
     * <p>The client falls back to its own threads if the executor rejects a task, runs it on the
     * calling thread, or does not start a lease event within half a second. A busy executor
     * therefore cannot hide the loss of a lease.
     */
    public Builder callbackExecutor(Executor executor) {
      callbacks = executor;
      return this;
    }

    /**
     * Creates the client without connecting.
     *
     * @throws IllegalArgumentException if no endpoint was named, or each has a prefix
     */
    public LeaseClient build() {
      DeadlineRule rule = new DeadlineRule(clockDrift);
      return new LeaseClient(
          KeyClusters.start(
              namespace,
              members.furtherPrefixes(),
              prefix -> ClientContext.start(settings(prefix, rule))));
    }

    private ClientContext.Settings settings(String prefix, DeadlineRule rule) {
      return new ClientContext.Settings(
          name,
          namespace,
          members.of(prefix),
          tls,
          members.needsTls(),
          user,
          requestTimeout,
          connectTimeout,
          rule,
          callbacks,
          discoversMembers,
          prefersLeader,
          allowsUnfenced);
    }
  }
}
