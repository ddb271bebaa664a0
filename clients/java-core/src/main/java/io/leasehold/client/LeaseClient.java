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

  /**
   * Returns a client with default settings for endpoints such as {@code localhost:2379}. The client
   * connects on first use, so this call succeeds even if the cluster is down.
   */
  public static LeaseClient connect(String... endpoints) {
    return builder(endpoints).build();
  }

  /**
   * Waits indefinitely for a lock, runs the work on this thread, and releases the lock. The TTL is
   * 10 seconds. See {@link #withLock(String, LockOptions, HeldTask)} for details.
   *
   * @throws LeaseLostException if the work was interrupted because the lock was at risk or lost
   */
  public <E extends Exception> void withLock(String name, HeldTask<E> work)
      throws E, InterruptedException {
    withLock(name, LockOptions.defaults(), work);
  }

  /**
   * Waits for a lock, runs the work on this thread, and releases the lock. The client renews the
   * lock while the work runs. The lock is fair and not reentrant: pass the {@link Hold} to nested
   * code instead of locking again.
   *
   * <p>If renewals fail, the thread is interrupted a third of the TTL before another client can get
   * the lock. An interrupt does not stop child processes or other threads: stop them and wait for
   * them before the work returns.
   *
   * @throws NotAcquiredException if other clients held the lock for the whole {@link
   *     LockOptions#maxWait(Duration)}
   * @throws UnavailableException if the cluster did not respond within that time
   * @throws LeaseLostException if the lock was at risk or lost while the work ran, regardless of
   *     what the work returned or threw
   * @throws IllegalStateException if this thread is already in such a call for the same lock, and
   *     would wait for itself indefinitely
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

  /**
   * Runs work under a lock like {@link #withLock(String, HeldTask)}, and returns the work's result.
   */
  public <T, E extends Exception> T callWithLock(String name, HeldCall<T, E> work)
      throws E, InterruptedException {
    return callWithLock(name, LockOptions.defaults(), work);
  }

  /**
   * Runs work under a lock like {@link #withLock(String, LockOptions, HeldTask)}, and returns the
   * work's result.
   */
  public <T, E extends Exception> T callWithLock(
      String name, LockOptions options, HeldCall<T, E> work) throws E, InterruptedException {
    return new LockedCall(clusters.ofName(name), name, options).run(work);
  }

  /**
   * Runs asynchronous work under a lock, with a TTL of 10 seconds and no limit on the wait. See
   * {@link #withLockAsync(String, LockOptions, Function)} for details.
   */
  public <T> CompletableFuture<T> withLockAsync(
      String name, Function<Hold, ? extends CompletionStage<T>> work) {
    return withLockAsync(name, LockOptions.defaults(), work);
  }

  /**
   * Waits for a lock without blocking, starts the work on a client thread, and releases the lock
   * when the work's stage completes. Use it for coroutines and reactive code. There is no thread to
   * interrupt, so the work must check {@link Hold#requireHeld} or {@link Hold#atRisk}.
   *
   * <p>If the returned future is cancelled or times out, the client stops waiting for the lock.
   * Work that has already started continues, and keeps the lock until it ends.
   *
   * @return the result of the work, or one of the exceptions of {@link #withLock(String,
   *     LockOptions, HeldTask)}
   */
  public <T> CompletableFuture<T> withLockAsync(
      String name, LockOptions options, Function<Hold, ? extends CompletionStage<T>> work) {
    return new LockedCall(clusters.ofName(name), name, options).runAsync(work);
  }

  /**
   * Runs work whenever this process leads an election, and returns at once. The TTL is 10 seconds,
   * and observers see the client's name. See {@link #lead(String, LeadOptions, HeldTask)} for
   * details.
   */
  public Leadership lead(String name, HeldTask<Exception> work) {
    return lead(name, LeadOptions.defaults(), work);
  }

  /**
   * Campaigns in an election, and runs work each time this process leads, until the result is
   * closed. Returns at once, and keeps trying through outages.
   *
   * <p>The work must stop when the leadership is at risk, or a hand-over is requested: its thread
   * is interrupted, and {@link Hold#requireHeld} fails. The candidate resigns only after the work
   * has ended. If the work returns or throws by itself, the candidate logs that, resigns, and
   * campaigns again after 1 to 10 seconds.
   */
  public Leadership lead(String name, LeadOptions options, HeldTask<Exception> work) {
    return Leadership.start(clusters.ofName(name), name, options, work);
  }

  /**
   * Returns the API for granting, renewing and revoking leases. With several clusters, it uses the
   * cluster that has no prefix.
   */
  public Leases leases() {
    return clusters.main().leases();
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
    return clusters.main().cluster();
  }

  /** Returns the cluster API for the cluster that owns the named lock, election or key. */
  public Cluster cluster(String name) {
    return clusters.ofName(name).cluster();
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

  /**
   * Acquires a lock on its own lease, and renews it until you close the result. This is the same
   * lock as the {@link Session#lock} of that name. Prefer {@link #withLock}, which also releases
   * the lock and interrupts your work before the lock is lost.
   *
   * @param wait the maximum wait, even if the cluster does not respond. With zero, the lock is
   *     acquired only if it is free now
   * @param ttl how long the lock outlives this process if it dies; rounded up to seconds, and
   *     raised to the cluster's minimum. Unlike Redisson's {@code leaseTime}, it does not limit how
   *     long you hold the lock; {@link Hold#atMost} does
   * @return the hold, or empty on timeout
   * @throws LeaseholdException if the cluster rejects the request, or this client is closed
   */
  public Optional<Hold> tryHold(String lock, Duration wait, Duration ttl)
      throws InterruptedException {
    return LeasedLocks.take(clusters.ofName(lock), lock, wait, ttl);
  }

  /**
   * Acquires a lock like {@link #tryHold}, without blocking. The future completes on a client
   * thread, where callbacks may block. Cancelling the future before it completes gives up the lock.
   *
   * <p>With timeouts or coroutines, use {@link #withLockAsync} instead. A cancellation that arrives
   * just after this future completes leaves a hold that is never closed.
   */
  public CompletableFuture<Optional<Hold>> tryHoldAsync(String lock, Duration wait, Duration ttl) {
    return LeasedLocks.takeAsync(clusters.ofName(lock), lock, wait, ttl);
  }

  /**
   * Campaigns in an election repeatedly until the result is closed. Returns at once. If the cluster
   * is unreachable, the candidate logs that and keeps trying.
   *
   * <p>The listener must start and stop the leader's work. Prefer {@link #lead}, which does that
   * for you.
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
   * Campaigns like {@link #campaign(String, String, Duration, ElectionListener)}, and asks a leader
   * of lower priority to hand over. On etcd, the client logs that the priority has no effect.
   */
  public LeaderElection campaign(
      String name, String value, Duration ttl, Priority priority, ElectionListener listener) {
    return LeaderElection.start(
        clusters.ofName(name), name, Bytes.of(value), ttl, priority, listener);
  }

  /**
   * Builds a request that asks a lock's holder to release it, or an election's leader to resign.
   * Nothing is sent until you call {@link HandOver#request}.
   */
  public HandOver handOver(String name) {
    return new HandOver(clusters.ofName(name).handOvers(), Bytes.of(name));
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
    return new ServiceRegistry(clusters.main(), Bytes.of(prefix));
  }

  /**
   * Returns the holder of a lock, with its client's {@link Builder#name(String)}; empty if the lock
   * is free.
   *
   * @throws LeaseholdException if the holder cannot be read
   */
  public Optional<LockHolder> holder(String lock) {
    return LockHolders.find(clusters.ofName(lock), lock);
  }

  /**
   * Takes a lock from its holder and passes it to the next waiter. The holder notices the loss
   * within moments. Its writes in flight are not cancelled: only the fencing token protects against
   * them.
   *
   * <p>To let the holder finish its current step first, use {@link #handOver}.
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
   * <p>Work in {@link #withLock}, {@link #lead} or {@code runWhileHeld} is interrupted, and its
   * lease is revoked only after the work has ended. <b>The revocation does not wait for code
   * between {@code lock()} and {@code unlock()}, or for code that only keeps a {@link Hold}
   * open.</b> In a shutdown hook, stop such code before you close the client.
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
     * <p>To use several clusters, put a key prefix before an endpoint. For example, {@code
     * orders/=10.0.1.1:2379} routes all keys that start with {@code orders/} to that member's
     * cluster, including the keys of locks, elections and services. The longest prefix wins, and
     * the {@link #namespace(String)} counts as part of the key. All other keys go to the endpoints
     * without a prefix.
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
     * Sets the executor for listeners and future callbacks. The default is the client's own
     * threads. The client never shuts your executor down.
     *
     * <p>The client falls back to its own threads if the executor rejects a task, or does not start
     * a lease event within half a second. A busy executor therefore cannot hide the loss of a
     * lease.
     *
     * <p>Do not pass an executor that runs tasks on the calling thread, such as {@code
     * Runnable::run}: your callbacks would block the renewal of all leases.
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
