package io.leasehold.server;

import io.grpc.BindableService;
import io.leasehold.core.time.NanoClock;
import io.leasehold.core.time.RandomSource;
import io.leasehold.raft.Environment;
import io.leasehold.raft.Replica;
import io.leasehold.server.admin.AdminPort;
import io.leasehold.server.admin.HealthChecks;
import io.leasehold.server.admin.MemberGauges;
import io.leasehold.server.admin.StatusPages;
import io.leasehold.server.admin.TlsGauges;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.backup.Backups;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.RequireLeader;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.cluster.ClusterService;
import io.leasehold.server.cluster.LeaderTransferService;
import io.leasehold.server.cluster.LeadershipService;
import io.leasehold.server.cluster.MaintenanceService;
import io.leasehold.server.cluster.MemberService;
import io.leasehold.server.cluster.MoveLeaderHandler;
import io.leasehold.server.config.HttpUrl;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.console.Console;
import io.leasehold.server.contact.ClientConnections;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.forward.ForwardClient;
import io.leasehold.server.forward.ForwardService;
import io.leasehold.server.forward.LeaseLists;
import io.leasehold.server.gateway.Gateway;
import io.leasehold.server.history.AutoCompactor;
import io.leasehold.server.history.HistoryGrowth;
import io.leasehold.server.http.BrowserGuard;
import io.leasehold.server.http.PageService;
import io.leasehold.server.insight.Insight;
import io.leasehold.server.insight.InsightService;
import io.leasehold.server.insight.MemberFacts;
import io.leasehold.server.insight.MemberInsightService;
import io.leasehold.server.keys.KeyReads;
import io.leasehold.server.keys.KvService;
import io.leasehold.server.keys.ReadMemory;
import io.leasehold.server.lease.Descriptions;
import io.leasehold.server.lease.KeepAliveFrames;
import io.leasehold.server.lease.KeepAlives;
import io.leasehold.server.lease.LeaseService;
import io.leasehold.server.lease.RenewalsService;
import io.leasehold.server.lock.ClientKeyAccess;
import io.leasehold.server.lock.ElectionService;
import io.leasehold.server.lock.KeyAccess;
import io.leasehold.server.lock.LockService;
import io.leasehold.server.metrics.EventMetrics;
import io.leasehold.server.metrics.KeyMetrics;
import io.leasehold.server.metrics.ServerMetrics;
import io.leasehold.server.port.ClientPort;
import io.leasehold.server.quota.AbsentMemberAlarms;
import io.leasehold.server.quota.SpaceQuota;
import io.leasehold.server.route.LocalLeader;
import io.leasehold.server.route.PendingCommands;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.route.StartupCatchUp;
import io.leasehold.server.watch.WatchHub;
import io.leasehold.server.watch.WatchService;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles one member, from its settings to its open ports.
 *
 * <p>{@link #start} and {@link #close} block and are called from one thread, the rest from any.
 */
public final class LeaseholdServer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LeaseholdServer.class);

  /** How long a stopping leader waits for another member to take over. */
  private static final Duration HAND_OVER = Duration.ofSeconds(5);

  /** Grace period for in-flight calls when the member stops. */
  private static final long CALLS_GRACE_MILLIS = 1000;

  /**
   * Recent changes kept in memory for watchers that lag a little: some hundred thousand small ones.
   */
  private static final long WATCH_RECENT_BYTES_MAX = 32L << 20;

  /** One reader for old history, and one for previous key values. */
  private static final int WATCH_READERS = 2;

  private final ServerConfig config;
  private final MemberTls tls;
  private final MemberEngine engine;
  private final ScheduledExecutorService scheduler;
  private final StartupCatchUp recovery;
  private final List<ExecutorService> answerers;
  private final ExecutorService bulkReads;
  private final ScheduledExecutorService quotaWatch;
  private final ExecutorService maintenance;
  private final Backups backups;
  private final ExecutorService watchDispatcher;
  private final ExecutorService watchReaders;
  private final ExecutorService scrapes;
  private final KeyReads keyReads;
  private final MemberAuth auth;
  private final ScheduledExecutorService insightThread;
  private final Insight insight;
  private final SpaceQuota quota;
  private final AutoCompactor compactor;
  private final AbsentMemberAlarms absentMemberAlarms;
  private final ForwardClient forwardClient;
  private final RequestRouter router;
  private final OpenStreams openStreams;
  private final ClientPort clientPort;
  private final MemberGauges gauges;
  private final AdminPort adminPort;
  private final AtomicBoolean isStopping = new AtomicBoolean();

  /**
   * Starts a member and returns once its ports are open. It may not have a leader yet.
   *
   * @param fatal receives a one-line reason why this member must stop at once; {@link #halt} does
   *     that
   */
  public static LeaseholdServer start(
      ServerConfig config, Environment environment, Consumer<String> fatal) throws StartException {
    return start(config, new RaftEngineStarter(environment), environment, fatal);
  }

  /** Starts a member as the other method does, on an engine of the caller's choice. */
  public static LeaseholdServer start(
      ServerConfig config,
      MemberEngine.Starter starter,
      Environment environment,
      Consumer<String> fatal)
      throws StartException {
    MemberTls tls = MemberTls.start(config, environment.clock());
    NanoClock leaseClock = environment.leaseClock();
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    ServerMetrics metrics = new ServerMetrics(registry);
    ScheduledExecutorService scheduler =
        Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("router"));
    ExecutorService forwardAnswers =
        Executors.newSingleThreadExecutor(DaemonThreads.named("forward-answers"));
    ExecutorService leaseLists =
        Executors.newSingleThreadExecutor(DaemonThreads.named("lease-lists"));
    List<ExecutorService> answerers = List.of(forwardAnswers, leaseLists);
    MemberInsightService memberInsight = new MemberInsightService(leaseLists);
    MemberEngine engine;
    try {
      engine =
          starter.start(
              config,
              replica ->
                  List.<BindableService>of(
                      new ForwardService(
                          replica,
                          leaseClock,
                          metrics::proposed,
                          forwardAnswers,
                          leaseLists,
                          metrics),
                      memberInsight,
                      new LeaderTransferService(replica)),
              metrics,
              fatal);
    } catch (StartException | RuntimeException e) {
      tls.close();
      scheduler.shutdownNow();
      answerers.forEach(ExecutorService::shutdownNow);
      throw e;
    }
    try {
      LeaseholdServer server =
          new LeaseholdServer(
              config,
              tls,
              engine,
              registry,
              metrics,
              scheduler,
              answerers,
              memberInsight,
              environment);
      server.open();
      return server;
    } catch (StartException | RuntimeException e) {
      tls.close();
      engine.close(Duration.ZERO);
      throw e;
    }
  }

  private LeaseholdServer(
      ServerConfig config,
      MemberTls tls,
      MemberEngine engine,
      PrometheusMeterRegistry registry,
      ServerMetrics metrics,
      ScheduledExecutorService scheduler,
      List<ExecutorService> answerers,
      MemberInsightService memberInsight,
      Environment environment)
      throws StartException {
    NanoClock clock = environment.clock();
    RandomSource random = environment.random();
    this.answerers = answerers;
    this.config = config;
    this.tls = tls;
    this.engine = engine;
    this.scheduler = scheduler;
    this.bulkReads = Executors.newSingleThreadExecutor(DaemonThreads.named("bulk-reads"));
    Replica replica = engine.replica();
    this.maintenance = Executors.newSingleThreadExecutor(DaemonThreads.named("maintenance"));
    this.quotaWatch =
        Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("space-quota"));
    this.keyReads =
        new KeyReads(
            replica::openKeys,
            Math.max(2, Runtime.getRuntime().availableProcessors()),
            DaemonThreads.named("key-reads"),
            DaemonThreads.named("key-scans"));
    ServerEventLoops loops = new ServerEventLoops();
    PendingCommands pending =
        new PendingCommands(engine.memberId(config.name()), random.nextLong());
    this.forwardClient = new ForwardClient(engine::channel, pending, loops::afterReads, metrics);
    this.router =
        new RequestRouter(
            config.name(),
            replica,
            new LocalLeader(
                replica,
                environment.leaseClock(),
                metrics::proposed,
                (request, why) -> pending.refused(request.number(), why)),
            forwardClient::to,
            pending,
            clock,
            random,
            scheduler);
    this.recovery = new StartupCatchUp(router, scheduler);
    this.openStreams = new OpenStreams(config.electionTimeoutMillis(), scheduler);
    ResponseHeaders headers =
        new ResponseHeaders(engine.clusterId(), engine.memberId(config.name()), replica);
    this.auth =
        new MemberAuth(
            config.auth(), environment, replica, router, keyReads, headers, loops, registry);
    KeyMetrics keyMetrics = new KeyMetrics(registry);
    this.watchDispatcher = Executors.newSingleThreadExecutor(DaemonThreads.named("watch-dispatch"));
    this.watchReaders =
        Executors.newFixedThreadPool(WATCH_READERS, DaemonThreads.named("watch-reads"));
    WatchHub watchHub =
        new WatchHub(
            WATCH_RECENT_BYTES_MAX,
            replica::revision,
            replica::openKeys,
            watchDispatcher,
            watchReaders);
    ClientConnections connections = new ClientConnections(environment.wallClock());
    LastRenewals lastRenewals =
        new LastRenewals(
            replica.leases(), environment.leaseClock(), environment.wallClock(), connections);
    MemberFacts facts =
        new MemberFacts(
            config,
            replica,
            engine.members(),
            environment.leaseClock(),
            environment.wallClock(),
            () -> OpenPorts.open(config, auth.access().isOn()),
            () -> OpenPorts.readable(config, auth.access().isOn()));
    memberInsight.start(lastRenewals, facts);
    this.insightThread = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("insight"));
    this.insight =
        new Insight(
            facts,
            auth.access(),
            keyReads,
            router,
            lastRenewals,
            engine::channel,
            insightThread,
            new EventMetrics(registry));
    HistoryGrowth historyGrowth = new HistoryGrowth();
    replica.onKeyChange(
        new KeyListeners(
            List.of(
                keyMetrics,
                watchHub,
                historyGrowth,
                auth.renewals().keyListener(),
                new ResetListener(insight::skipped))));
    // Covers revisions applied between the creation of the hub and its first change.
    watchHub.reset(replica.revision());
    this.quota =
        new SpaceQuota(
            engine.memberId(config.name()),
            config.quotaBytes(),
            !config.historyRetention().isOff(),
            replica,
            router,
            quotaWatch);
    this.compactor =
        new AutoCompactor(
            config.name(),
            config.historyRetention(),
            replica,
            router,
            quota,
            historyGrowth,
            clock,
            maintenance);
    this.absentMemberAlarms = new AbsentMemberAlarms(engine::memberId, replica, router, clock);
    this.backups =
        new Backups(
            replica, router, clock, environment.wallClock(), DaemonThreads.named("backups"));
    Function<Caller, KeyAccess> keysOf =
        caller -> new ClientKeyAccess(router, keyReads, watchHub, auth.access(), caller);
    KeepAlives keepAlives =
        new KeepAlives(
            router,
            auth.callers(),
            auth.renewals(),
            headers,
            openStreams,
            new RequireLeader(replica),
            lastRenewals,
            clock,
            metrics);
    MoveLeaderHandler transfers = new MoveLeaderHandler(replica, scheduler);
    HealthChecks checks = new HealthChecks(replica, router, isStopping::get);
    this.scrapes = StatusPages.scrapes(DaemonThreads.named("metrics"));
    this.clientPort =
        new ClientPort(
            addresses("--listen-client-urls", config.listenClient()),
            config.requestBytesMax(),
            joined(
                auth.services(),
                new LeaseService(
                    auth.access(),
                    keepAlives,
                    new LeaseLists(config.name(), replica, engine::channel),
                    config.minTtl(),
                    bulkReads,
                    keyReads,
                    quota),
                new RenewalsService(
                    lastRenewals,
                    auth.renewals(),
                    router,
                    headers,
                    openStreams,
                    loops,
                    clock,
                    metrics),
                new InsightService(insight, headers, openStreams),
                new KvService(
                    auth.access(),
                    replica,
                    router,
                    recovery,
                    keyReads,
                    ReadMemory.ofHeap(Runtime.getRuntime().maxMemory()),
                    config.transactionOperationsMax(),
                    config.requestBytesMax(),
                    quota,
                    headers,
                    clock,
                    keyMetrics),
                new WatchService(
                    loops,
                    auth.watches(),
                    watchHub,
                    router,
                    recovery,
                    headers,
                    openStreams,
                    scheduler,
                    random,
                    config.watchProgressMillis()),
                new LockService(keysOf, headers, openStreams),
                new ElectionService(keysOf, headers, openStreams),
                new MemberService(config.name(), replica, engine.members(), keyReads::execute),
                new LeadershipService(replica, transfers, engine::channel, headers),
                new ClusterService(engine.members(), router, headers, isPeerTls(config)),
                new MaintenanceService(
                    replica,
                    router,
                    keyReads,
                    quota,
                    transfers,
                    maintenance,
                    backups,
                    headers,
                    engine::memberId,
                    this::isLearner)),
            List.of(keepAlives.requireLeader(), new Descriptions(), auth.interceptor()),
            (connection, messageBytesMax) -> {
              KeepAliveFrames.install(keepAlives, messageBytesMax, connection);
              connections.install(connection);
            },
            (services, messageBytesMax, memory) ->
                new BrowserGuard(
                    config.browsers().origins(),
                    config.browsers().hosts(),
                    new Gateway(services, messageBytesMax, memory, bulkReads)
                        .beside(
                            new Console(auth.access()::isOn)
                                .beside(
                                    new PageService(
                                        StatusPages.forClients(registry, checks, scrapes))))),
            tls.client(),
            loops,
            clock);
    this.gauges = new MemberGauges(registry, replica, router, openStreams, watchHub);
    TlsGauges.register(registry, "client", tls.client());
    TlsGauges.register(registry, "metrics", tls.metrics());
    TlsGauges.register(registry, "peer", engine.peerTls());
    this.adminPort =
        new AdminPort(StatusPages.forOperators(registry, checks, scrapes), tls.metrics(), clock);
  }

  private void open() throws StartException {
    Replica replica = engine.replica();
    LeadershipNotifier news =
        new LeadershipNotifier(
            replica::leadership,
            List.of(
                forwardClient::leadershipChanged,
                openStreams::leadershipChanged,
                this::serveWhileThereIsALeader));
    replica.onLeadershipChange(leadership -> news.changed());
    insight.start();
    router.start();
    recovery.start();
    recovery.whenOver(quota::caughtUp);
    quota.start();
    auth.start(quotaWatch);
    compactor.start(quotaWatch);
    if (!config.historyRetention().isOff()) {
      absentMemberAlarms.start(quotaWatch);
    }
    try {
      clientPort.start();
    } catch (IOException e) {
      throw cannotListen("--listen-client-urls", config.listenClient(), e);
    }
    try {
      adminPort.start(addresses("--listen-metrics-urls", config.listenMetrics()));
    } catch (IOException e) {
      clientPort.close();
      throw cannotListen("--listen-metrics-urls", config.listenMetrics(), e);
    }
    news.portsAreOpen(this::sayReady);
  }

  /** Returns the port on which clients are served, the first if there are several. */
  public int clientPort() {
    return clientPort.port();
  }

  /** Returns the port on which metrics and health are served, or -1 when they are not. */
  public int adminPort() {
    return adminPort.port();
  }

  public MemberEngine engine() {
    return engine;
  }

  /**
   * Stops serving: leadership first, then the clients, then the engine. Blocks for some seconds.
   */
  @Override
  public void close() {
    stop(HAND_OVER, CALLS_GRACE_MILLIS);
  }

  /**
   * Stops immediately, without transferring leadership, and aborts in-flight calls. Acknowledged
   * writes are on disk regardless. Blocks until the member has fully stopped.
   */
  public void halt() {
    stop(Duration.ZERO, 0);
  }

  private void stop(Duration handOver, long callsGraceMillis) {
    if (!isStopping.compareAndSet(false, true)) {
      return;
    }
    log.info("stopping");
    clientPort.stopServing();
    handOver(handOver);
    openStreams.cutAll();
    // Fail requests that still wait for the engine while their connections are open.
    clientPort.close(callsGraceMillis, router::close);
    forwardClient.close();
    watchReaders.shutdownNow();
    watchDispatcher.shutdownNow();
    backups.close();
    engine.close(handOver);
    adminPort.close();
    tls.close();
    scrapes.shutdownNow();
    gauges.close();
    keyReads.close();
    auth.close();
    insightThread.shutdownNow();
    bulkReads.shutdownNow();
    answerers.forEach(ExecutorService::shutdownNow);
    quotaWatch.shutdownNow();
    maintenance.shutdownNow();
    scheduler.shutdownNow();
    log.info("stopped");
  }

  /** Transfers leadership before disconnecting clients, so that they find a leader elsewhere. */
  private void handOver(Duration patience) {
    Replica replica = engine.replica();
    if (patience.isZero() || !replica.leadership().isLeader() || replica.voters().size() < 2) {
      return;
    }
    CountDownLatch isHandedOver = new CountDownLatch(1);
    replica.onLeadershipChange(
        leadership -> {
          if (!leadership.isLeader() && leadership.leader() != null) {
            isHandedOver.countDown();
          }
        });
    replica.transferLeadership();
    try {
      if (!isHandedOver.await(patience.toMillis(), TimeUnit.MILLISECONDS)) {
        log.warn("no other member took over within {} s", patience.toSeconds());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Updates the serving status, unless the member is stopping: then the status is final. */
  private void serveWhileThereIsALeader(Replica.Leadership leadership) {
    if (!isStopping.get()) {
      clientPort.setServing(leadership.leader() != null);
    }
  }

  private void sayReady(String leader) {
    OpenPorts.warn(config, auth.access().isOn());
    if (config.listenClient().stream().anyMatch(HttpUrl::isWildcard)) {
      log.info(
          "clients are told to connect to {}; --advertise-client-urls names another address",
          config.advertiseClientUrls());
    }
    log.info(
        "ready name={} client={} leader={}",
        config.name(),
        config.listenClient().get(0).withPort(clientPort.port()),
        leader);
  }

  private static List<BindableService> joined(
      List<BindableService> some, BindableService... others) {
    List<BindableService> all = new ArrayList<>(some);
    all.addAll(List.of(others));
    return all;
  }

  private static boolean isPeerTls(ServerConfig config) {
    HttpUrl own = config.initialCluster().get(config.name());
    return own != null && own.isTls();
  }

  private boolean isLearner() {
    long memberId = engine.memberId(config.name());
    return engine.members().list().stream()
        .anyMatch(member -> member.id() == memberId && member.isLearner());
  }

  private static List<SocketAddress> addresses(String option, List<HttpUrl> urls)
      throws StartException {
    List<SocketAddress> addresses = new ArrayList<>(urls.size());
    for (HttpUrl url : urls) {
      InetSocketAddress address = new InetSocketAddress(url.host(), url.port());
      if (address.isUnresolved()) {
        throw new StartException(
            option + " " + url + ": host " + url.host() + " has no address; correct the name");
      }
      addresses.add(address);
    }
    return addresses;
  }

  private static StartException cannotListen(String option, List<HttpUrl> urls, IOException e) {
    Throwable cause = e.getCause() == null ? e : e.getCause();
    StringBuilder all = new StringBuilder();
    urls.forEach(url -> all.append(all.length() == 0 ? "" : ",").append(url));
    return new StartException(
        option
            + " "
            + all
            + ": cannot listen: "
            + cause.getMessage()
            + "; stop what uses the port or choose another");
  }
}
