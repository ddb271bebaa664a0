package io.leasehold.client.internal.cluster;

import io.leasehold.client.Bytes;
import io.leasehold.client.ClientStatistics;
import io.leasehold.client.LossReason;
import io.leasehold.client.internal.Callbacks;
import io.leasehold.client.internal.ClientExecutors;
import io.leasehold.client.internal.LeaseAlarm;
import io.leasehold.client.internal.LockTimes;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.Owner;
import io.leasehold.client.internal.PacedExecutor;
import io.leasehold.client.internal.Scheduler;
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
import io.leasehold.client.internal.time.JitterSource;
import io.leasehold.client.internal.time.MonotonicClock;
import io.leasehold.client.internal.time.SecureLeaseIds;
import io.leasehold.client.internal.time.SystemTimeOfDay;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Assembles a client's components for one cluster, and closes them. Any thread. */
public final class ClientContext implements AutoCloseable {
  private final MonotonicClock clock;
  private final Owner owner;
  private final RenewalCounters counters = new RenewalCounters();
  private final Workers callbacks;
  private final PacedExecutor lockResults;
  private final Namespace namespace;
  private final Transport transport;
  private final Calls calls;
  private final KeepAliveEngine engine;
  private final KeptLeases kept;
  private final LockExchange exchange;
  private final LockContext locks;
  private final GrpcCluster cluster;
  private final OpenSessions sessions = new OpenSessions();
  private volatile boolean isClosed;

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
    this.callbacks = callbacks;
    clock = platform.clock();
    owner = platform.owner();
    lockResults = new PacedExecutor(callbacks.waiting(), owner, clock);
    JitterSource random = platform.jitter();
    Scheduler scheduler = new Scheduler(clock, owner, random, () -> isClosed);
    ClientExecutors executors =
        new ClientExecutors(
            callbacks,
            callbacks.leaseEvents(),
            callbacks.waiting(),
            lockResults,
            platform.threads());
    namespace = new Namespace(Bytes.of(settings.namespace()));
    transport =
        new Transport(
            platform,
            new Transport.Settings(
                settings.addresses(), settings.user(), settings.requestTimeout(), false),
            HolderHeaders.of(settings.name(), System.getenv()));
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
    GrpcLeases leases =
        new GrpcLeases(calls, namespace, callbacks, settings.rule(), kept, this::revoked);
    RevokedLeases revokedLeases = new RevokedLeases(leases, incarnations, scheduler);
    incarnations.addListener(revokedLeases::incarnationChanged);
    GrpcKeyValue keys = new GrpcKeyValue(calls, namespace, callbacks, leaseIds);
    LeaseContext leasing =
        new LeaseContext(
            scheduler,
            leases,
            kept,
            revokedLeases,
            incarnations,
            sessions,
            keys.forHolders(),
            settings.name());
    GrpcWatch watches = new GrpcWatch(transport, namespace, callbacks);
    exchange =
        new LockExchange(transport, namespace, settings.rule(), leaseIds, settings.prefersLeader());
    locks =
        new LockContext(
            leasing,
            exchange,
            new ObservableKeys(keys, watches, incarnations, scheduler, callbacks),
            new ConnectAllowance(settings.requestTimeout()),
            new HoldChecker(scheduler),
            new DroppedHolds(scheduler),
            new LockTimes(),
            executors,
            new ClientIdentity(settings.name(), new SystemTimeOfDay()),
            new FenceSettings(namespace, settings.allowsUnfenced()),
            this::locksOf);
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

  /** Sets the clusters of the client that owns this. */
  void belongTo(KeyClusters all) {
    clusters = all;
  }

  private LockContext locksOf(Bytes key) {
    KeyClusters all = clusters;
    return all == null ? locks : all.of(key);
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

  public LockContext locks() {
    return locks;
  }

  public GrpcHandOvers handOvers() {
    return new GrpcHandOvers(calls, namespace);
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
    locks.observableKeys().watches().close();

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
    exchange.close();
    transport.close();
    lockResults.close();
    callbacks.close();
    locks.executors().threads().awaitEnd(clock);
  }
}
