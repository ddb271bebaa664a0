package io.leasehold.client.internal.cluster;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.Bytes;
import io.leasehold.client.ClientStatistics;
import io.leasehold.client.LossReason;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.Callbacks;
import io.leasehold.client.internal.ClientThreads;
import io.leasehold.client.internal.LeaseAlarm;
import io.leasehold.client.internal.LockTimes;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.Owner;
import io.leasehold.client.internal.PacedExecutor;
import io.leasehold.client.internal.Workers;
import io.leasehold.client.internal.grpc.Calls;
import io.leasehold.client.internal.grpc.ClientTransportLogs;
import io.leasehold.client.internal.grpc.Endpoints;
import io.leasehold.client.internal.grpc.GrpcCluster;
import io.leasehold.client.internal.grpc.GrpcHandOvers;
import io.leasehold.client.internal.grpc.GrpcKeyValue;
import io.leasehold.client.internal.grpc.GrpcLeases;
import io.leasehold.client.internal.grpc.GrpcWatch;
import io.leasehold.client.internal.grpc.HolderHeaders;
import io.leasehold.client.internal.grpc.IncarnationTracker;
import io.leasehold.client.internal.grpc.LockExchange;
import io.leasehold.client.internal.grpc.MemberDiscovery;
import io.leasehold.client.internal.grpc.Platform;
import io.leasehold.client.internal.grpc.RenewalStream;
import io.leasehold.client.internal.grpc.Transport;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.client.internal.keepalive.KeepAliveEngine;
import io.leasehold.client.internal.keepalive.KeepAliveState;
import io.leasehold.client.internal.keepalive.KeptLeases;
import io.leasehold.client.internal.keepalive.RenewalCounters;
import io.leasehold.client.internal.protocol.LockProtocol;
import io.leasehold.client.internal.protocol.LockSpec;
import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.internal.time.JitterSource;
import io.leasehold.client.internal.time.MonotonicClock;
import io.leasehold.client.internal.time.SecureLeaseIds;
import io.leasehold.client.internal.time.SystemTimeOfDay;
import io.leasehold.client.internal.time.TimeOfDay;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a client's components for one cluster, and provides them to its locks and views. Any
 * thread.
 *
 * <p>Futures of the direct methods complete on the thread that received the response, so their
 * callbacks must not block. All other futures complete on {@link #callbacks}.
 */
public final class ClientContext implements AutoCloseable {
  private final Platform platform;
  private final MonotonicClock clock;
  private final TimeOfDay wallClock = new SystemTimeOfDay();
  private final String name;
  private final boolean allowsUnfenced;
  private final Duration requestTimeout;
  private final DroppedHolds droppedHolds = new DroppedHolds(this);
  private final Owner owner;
  private final RenewalCounters counters = new RenewalCounters();
  private final Workers callbacks;
  private final PacedExecutor lockResults;
  private final Namespace namespace;
  private final Transport transport;
  private final Calls calls;
  private final KeepAliveEngine engine;
  private final KeptLeases kept;
  private final GrpcLeases leases;
  private final GrpcKeyValue keys;
  private final GrpcKeyValue holderKeys;
  private final GrpcWatch watches;
  private final HoldChecker holdChecker = new HoldChecker(this);
  private final LockExchange locks;
  private final LockTimes lockTimes = new LockTimes();
  private final GrpcCluster cluster;
  private final OpenSessions sessions = new OpenSessions();
  private final RevokedLeases revokedLeases = new RevokedLeases(this);
  private volatile boolean isClosed;
  private volatile boolean hasLockAnswer;

  /** Null for a single-cluster client. Written once, before this object is published. */
  private volatile @Nullable KeyClusters clusters;

  /** Holds the settings from the client's builder. */
  public record Settings(
      String name,
      String namespace,
      List<String> addresses,
      @Nullable SSLContext tls,
      boolean needsTls,
      Transport.@Nullable User user,
      Duration requestTimeout,
      Duration connectTimeout,
      DeadlineRule rule,
      @Nullable Executor callbacks,
      boolean discoversMembers,
      boolean prefersLeader,
      boolean allowsUnfenced) {}

  /**
   * Creates a client on a given platform; {@code leaseIds} names the leases that come with locks.
   */
  public ClientContext(
      Settings settings, Platform platform, Workers callbacks, LongSupplier leaseIds) {
    this.platform = platform;
    this.callbacks = callbacks;
    clock = platform.clock();
    owner = platform.owner();
    lockResults = new PacedExecutor(callbacks.waiting(), owner, clock);
    JitterSource random = platform.jitter();
    name = settings.name();
    requestTimeout = settings.requestTimeout();
    allowsUnfenced = settings.allowsUnfenced();
    namespace = new Namespace(Bytes.of(settings.namespace()));
    transport =
        new Transport(
            platform,
            new Transport.Settings(
                settings.addresses(), settings.user(), settings.requestTimeout(), false),
            HolderHeaders.of(name, System.getenv()));
    calls = transport.calls();
    Endpoints endpoints = transport.endpoints();
    IncarnationTracker incarnations = transport.incarnations();
    RenewalStream stream = new RenewalStream(endpoints, owner);
    kept =
        new KeptLeases(
            clock, settings.rule(), callbacks.leaseEvents(), this::keep, this::drop, this::replan);
    engine =
        new KeepAliveEngine(
            clock,
            random,
            settings.rule(),
            stream,
            new LeaseAlarm(owner, clock, this::wake),
            kept,
            counters);
    stream.reportTo(engine);
    incarnations.addListener(engine::incarnationChanged);
    incarnations.addListener(revokedLeases::incarnationChanged);
    leases = new GrpcLeases(calls, callbacks, settings.rule(), kept, this::revoked);
    keys = new GrpcKeyValue(calls, namespace, callbacks, Calls.OnClose.FAIL);
    holderKeys = new GrpcKeyValue(calls, namespace, callbacks, Calls.OnClose.CONTINUE);
    watches = new GrpcWatch(transport, namespace, callbacks);
    locks =
        new LockExchange(transport, namespace, settings.rule(), leaseIds, settings.prefersLeader());
    cluster = new GrpcCluster(calls, endpoints, clock, callbacks);
    if (settings.discoversMembers()) {
      new MemberDiscovery(calls, endpoints, owner, clock, random).start();
    }
  }

  public static ClientContext start(Settings settings) {
    ClientTransportLogs.quieten();
    String threads = "leasehold-client" + (settings.name().isEmpty() ? "" : "-" + settings.name());
    Platform platform = Platform.system(threads, tlsOf(settings), settings.connectTimeout());
    Callbacks callbacks =
        new Callbacks(
            settings.callbacks(), threads, platform.owner(), platform.clock(), platform.threads());
    return new ClientContext(settings, platform, callbacks, new SecureLeaseIds());
  }

  /** Sets the clusters of the client that owns this core. */
  public void belongTo(KeyClusters all) {
    clusters = all;
  }

  /** Returns the instance for the cluster that owns a key: this one, unless there are several. */
  public ClientContext at(Bytes key) {
    KeyClusters all = clusters;
    return all == null ? this : all.of(key);
  }

  private static @Nullable SSLContext tlsOf(Settings settings) {
    if (settings.tls() != null || !settings.needsTls()) {
      return settings.tls();
    }
    try {
      return SSLContext.getDefault();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK has no TLS", e);
    }
  }

  private void wake() {
    engine.wake();
  }

  private void keep(KeepAliveState lease) {
    owner.execute(() -> engine.keep(lease));
    if (isClosed) {
      // The owner thread may have stopped before it reached this task.
      kept.refuse(lease);
    }
  }

  private void drop(KeepAliveState lease) {
    owner.execute(() -> engine.drop(lease));
  }

  private void replan(KeepAliveState lease) {
    owner.execute(() -> engine.replan(lease));
  }

  private void revoked(long leaseId) {
    owner.execute(() -> engine.revoked(leaseId));
  }

  public MonotonicClock clock() {
    return clock;
  }

  public Owner owner() {
    return owner;
  }

  /** Runs a task on the owner thread after a time; the result cancels it. */
  @CanIgnoreReturnValue
  public Future<?> after(long nanos, Runnable task) {
    return owner().executeAt(clock().nanoTime() + nanos, task);
  }

  /** Returns whether a future completes within a time; a direct future. */
  public CompletableFuture<Boolean> within(long nanos, CompletableFuture<?> end) {
    CompletableFuture<Boolean> isInTime = end.handle((result, failure) -> true);
    if (nanos <= 0) {
      isInTime.complete(false);
    } else if (!isInTime.isDone()) {
      Future<?> timer = after(nanos, () -> isInTime.complete(false));
      var unused = isInTime.thenRun(() -> timer.cancel(false));
    }
    return isInTime;
  }

  /** Returns a future with the result of a direct one, completed on the lease event executor. */
  public <A> CompletableFuture<A> told(CompletableFuture<A> direct) {
    return CallFutures.on(leaseEvents(), direct);
  }

  /** Returns the executor for users' other listeners and for future callbacks. */
  public Executor callbacks() {
    return callbacks;
  }

  /** Returns the executor for users' lease listeners, which never queue behind other callbacks. */
  public Executor leaseEvents() {
    return callbacks.leaseEvents();
  }

  /** Returns the executor for the client's own long waits, with one thread per task. */
  public Executor waiting() {
    return callbacks.waiting();
  }

  /** Returns the executor that completes the futures of locks, whose callbacks may block. */
  public Executor lockResults() {
    return lockResults;
  }

  public ClientThreads threads() {
    return platform.threads();
  }

  public KeptLeases kept() {
    return kept;
  }

  /** Returns the sessions that end with the client. */
  public OpenSessions sessions() {
    return sessions;
  }

  /** Returns whether the client was closed, or is being closed. */
  public boolean isClosed() {
    return isClosed;
  }

  public GrpcLeases leases() {
    return leases;
  }

  public GrpcKeyValue keys() {
    return keys;
  }

  /** Returns the keys for records and releases, which go on while a closed client's work stops. */
  public GrpcKeyValue holderKeys() {
    return holderKeys;
  }

  public GrpcWatch watches() {
    return watches;
  }

  public GrpcHandOvers handOvers() {
    return new GrpcHandOvers(calls, namespace);
  }

  public JitterSource jitter() {
    return platform.jitter();
  }

  public HoldChecker holdChecker() {
    return holdChecker;
  }

  /** Returns how many attempts to write had no response, and so may take effect later. */
  public long writesInDoubt() {
    return calls.writesInDoubt();
  }

  public LockProtocol.Service locks() {
    return locks;
  }

  /** Returns whether the cluster has ever answered an acquire of this client. */
  public boolean hasLockAnswer() {
    return hasLockAnswer;
  }

  public void noteLockAnswer() {
    hasLockAnswer = true;
  }

  public Duration requestTimeout() {
    return requestTimeout;
  }

  public LockTimes lockTimes() {
    return lockTimes;
  }

  public RevokedLeases revokedLeases() {
    return revokedLeases;
  }

  public IncarnationTracker incarnations() {
    return transport.incarnations();
  }

  /** Returns the keys in the client's namespace that are attached to a lease; a direct future. */
  public CompletableFuture<List<Bytes>> attachedKeys(long leaseId) {
    return leases.attachedKeys(leaseId).thenApply(namespace::outside);
  }

  /** Returns the client's name, or an empty text. */
  public String name() {
    return name;
  }

  /** Returns the client's name or else its process ID, with the host. */
  public String describeProcess() {
    String process = name.isEmpty() ? "process " + ProcessHandle.current().pid() : name;
    String host = HolderHeaders.host(System.getenv());
    return (host.isEmpty() ? process : process + " on " + host).replaceAll("\\p{Cntrl}", " ");
  }

  /** Returns whether transactions may run on H2 and SQLite, which have no fence. */
  public boolean allowsUnfenced() {
    return allowsUnfenced;
  }

  public DroppedHolds droppedHolds() {
    return droppedHolds;
  }

  public Namespace namespace() {
    return namespace;
  }

  public TimeOfDay wallClock() {
    return wallClock;
  }

  public LockSpec lockSpec(WaitQueue queue, long number) {
    return LockSpec.of(name, wallClock, queue, number);
  }

  public GrpcCluster cluster() {
    return cluster;
  }

  public ClientStatistics statistics() {
    Map<LossReason, Long> lost = new EnumMap<>(LossReason.class);
    for (LossReason reason : LossReason.values()) {
      lost.put(reason, counters.lost(reason));
    }
    return new ClientStatistics(
        counters.leasesKept(),
        counters.renewalsSent(),
        counters.renewalsAnswered(),
        Duration.ofNanos(counters.roundTripNanos()),
        counters.streamsOpened(),
        lost);
  }

  @Override
  public void close() {
    // An already interrupted thread still waits, and keeps its interrupt flag.
    boolean wasInterrupted = Thread.interrupted();
    end();
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void end() {
    isClosed = true;
    calls.beginClose();
    CompletableFuture<Void> sessionsEnded = sessions.endAll();
    watches.close();

    if (sessionsEnded.isDone()) {
      disconnect();
    } else {
      // Guarded work is still stopping, so its lease is renewed until then.
      kept.closeAllButExtensions();
      calls.endOrdinaryCalls();
      var unused = sessionsEnded.thenRunAsync(this::disconnect, ClientContext::runInBackground);
    }
  }

  private static void runInBackground(Runnable task) {
    Thread thread = new Thread(task, "leasehold-client-closing");
    thread.setDaemon(true);
    thread.start();
  }

  private void disconnect() {
    owner.execute(engine::close);
    locks.close();
    transport.close();
    lockResults.close();
    callbacks.close();
    threads().awaitEnd(clock);
  }
}
