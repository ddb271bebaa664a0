package io.leasehold.server;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.state.LockTable;
import io.leasehold.raft.Environment;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.Replica;
import io.leasehold.server.admin.EtcdGauges;
import io.leasehold.server.admin.MemberGauges;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.backup.BackupSender;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.HistoryInterceptor;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.ProgressGuard;
import io.leasehold.server.call.RequireLeader;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.cluster.ClusterService;
import io.leasehold.server.cluster.LeadershipService;
import io.leasehold.server.cluster.MaintenanceService;
import io.leasehold.server.cluster.MemberService;
import io.leasehold.server.cluster.MoveLeaderHandler;
import io.leasehold.server.config.HttpUrl;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.contact.ClientProbers;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.forward.ForwardClient;
import io.leasehold.server.forward.LeaseLister;
import io.leasehold.server.history.AutoCompactor;
import io.leasehold.server.history.HistoryGrowth;
import io.leasehold.server.insight.InsightService;
import io.leasehold.server.insight.MemberInsightService;
import io.leasehold.server.insight.doctor.DiagnosticsCollector;
import io.leasehold.server.insight.doctor.MemberDiagnostics;
import io.leasehold.server.insight.doctor.OverviewCollector;
import io.leasehold.server.insight.events.EventStreams;
import io.leasehold.server.insight.holders.HolderQueries;
import io.leasehold.server.insight.peers.PeerFanOut;
import io.leasehold.server.keys.KeyReads;
import io.leasehold.server.keys.KeyRequestCheck;
import io.leasehold.server.keys.KvReader;
import io.leasehold.server.keys.KvService;
import io.leasehold.server.lease.BypassedInterceptors;
import io.leasehold.server.lease.HolderInterceptor;
import io.leasehold.server.lease.KeepAliveFrames;
import io.leasehold.server.lease.LeaseService;
import io.leasehold.server.lease.RenewalContext;
import io.leasehold.server.lease.RenewalsService;
import io.leasehold.server.lock.ClientKeyAccess;
import io.leasehold.server.lock.ElectionService;
import io.leasehold.server.lock.HandOverNotifier;
import io.leasehold.server.lock.KeyAccess;
import io.leasehold.server.lock.LockClaims;
import io.leasehold.server.lock.LockContext;
import io.leasehold.server.lock.LockProposer;
import io.leasehold.server.lock.LockService;
import io.leasehold.server.lock.LocksService;
import io.leasehold.server.metrics.CallMetrics;
import io.leasehold.server.metrics.KeyMetrics;
import io.leasehold.server.metrics.LeaseEndMetrics;
import io.leasehold.server.metrics.ServerMetrics;
import io.leasehold.server.port.ClientPort;
import io.leasehold.server.port.TrafficCounter;
import io.leasehold.server.quota.AbsentMemberAlarms;
import io.leasehold.server.quota.SpaceQuota;
import io.leasehold.server.route.LocalLeader;
import io.leasehold.server.route.PendingCommands;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.route.StartupCatchUp;
import io.leasehold.server.watch.WatchContext;
import io.leasehold.server.watch.WatchHub;
import io.leasehold.server.watch.WatchService;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Assembles the gRPC services that clients call, and the components that they share.
 *
 * <p>Created, started and closed on one thread.
 */
final class ClientServices implements ClientPort.Services {
  /** Recent changes kept in memory for watchers that lag: some hundred thousand small ones. */
  private static final long WATCH_RECENT_BYTES_MAX =
      Math.min(32L << 20, Runtime.getRuntime().maxMemory() / 16);

  private final ServerConfig config;
  private final Environment environment;
  private final MemberEngine engine;
  private final Replica replica;
  private final ServerThreads threads;
  private final ServerMetrics metrics;
  private final ServerEventLoops loops;

  private final ForwardClient forwardClient;
  private final RequestRouter router;
  private final StartupCatchUp catchUp;
  private final OpenStreams openStreams;
  private final ProgressGuard progress;
  private final ResponseHeaders headers;
  private final KeyReads keyReads;
  private final KeyMetrics keyMetrics;
  private final MemberAuth auth;
  private final WatchHub watchHub;
  private final LockClaims lockClaims;
  private final SpaceQuota quota;
  private final HistoryGrowth historyGrowth = new HistoryGrowth();
  private final BackupSender backups;
  private final ClientProbers connections;
  private final LastRenewals lastRenewals;
  private final RenewalContext renewals;
  private final BypassedInterceptors bypassed;
  private final HolderQueries holders;
  private final EventStreams events;
  private final LeaseEndMetrics leaseEnds;
  private final InsightService insight;
  private final MemberGauges gauges;

  /**
   * @param peerInsight answers the diagnostic queries of other members, once it is started here
   * @throws StartException if a file that the settings name cannot be used
   */
  ClientServices(
      ServerConfig config,
      Environment environment,
      MemberEngine engine,
      ServerThreads threads,
      ServerEventLoops loops,
      MeterRegistry registry,
      ServerMetrics metrics,
      MemberInsightService peerInsight)
      throws StartException {
    this.config = config;
    this.environment = environment;
    this.engine = engine;
    this.replica = engine.replica();
    this.threads = threads;
    this.loops = loops;
    this.metrics = metrics;
    long memberId = engine.memberId(config.name());

    PendingCommands pending = new PendingCommands(memberId, environment.random().nextLong());
    this.forwardClient = new ForwardClient(engine::channel, pending, loops::afterReads, metrics);
    this.router = newRouter(pending);
    this.catchUp = new StartupCatchUp(router, threads.router);
    this.openStreams = new OpenStreams(config.electionTimeoutMillis(), threads.router);
    this.progress = new ProgressGuard(replica.maintenance(), catchUp::isOver, openStreams);
    this.headers =
        new ResponseHeaders(engine.clusterId(), memberId, replica.log(), replica.state());
    this.keyReads =
        new KeyReads(
            replica.state()::openKeys,
            Math.max(2, Runtime.getRuntime().availableProcessors()),
            ServerThreads.named("key-reads"),
            ServerThreads.named("key-scans"));
    this.keyMetrics = new KeyMetrics(registry, environment.clock());
    this.auth =
        new MemberAuth(
            config.auth(),
            environment,
            replica.state(),
            router,
            keyReads,
            headers,
            loops,
            registry);
    this.watchHub =
        new WatchHub(
            WATCH_RECENT_BYTES_MAX,
            replica.state()::revision,
            replica.state()::openKeys,
            threads.watchDispatch,
            threads.watchReads);
    LockTable locks = replica.state().locks();
    this.lockClaims = new LockClaims(locks.queues(), locks::wasReleased, locks::attemptOf);
    this.quota =
        new SpaceQuota(
            memberId,
            config.quotaBytes(),
            !config.historyRetention().isOff(),
            replica.state(),
            replica.maintenance(),
            router,
            threads.spaceQuota);
    this.backups =
        new BackupSender(
            replica.maintenance(),
            router,
            environment.clock(),
            environment.wallClock(),
            ServerThreads.named("backups"));
    this.connections = new ClientProbers(environment.wallClock());
    this.lastRenewals =
        new LastRenewals(
            replica.state().leases(),
            environment.leaseClock(),
            environment.wallClock(),
            connections);
    this.renewals =
        new RenewalContext(
            router,
            auth.renewals(),
            headers,
            openStreams,
            lastRenewals,
            environment.clock(),
            metrics);
    this.bypassed =
        new BypassedInterceptors(
            auth.callers(),
            new RequireLeader(replica.log(), openStreams),
            new HistoryInterceptor(engine.clusterId(), replica.log(), replica.state()),
            progress,
            new CallMetrics(registry, environment.clock()));
    PeerFanOut peers =
        new PeerFanOut(config.name(), replica.log(), replica.state(), engine::channel);
    this.holders =
        new HolderQueries(
            replica.log(),
            replica.state(),
            environment,
            keyReads,
            router,
            lastRenewals,
            peers,
            threads.insight);
    this.events = new EventStreams(replica.state(), replica.maintenance(), holders.atRisk());
    this.leaseEnds = new LeaseEndMetrics(registry);
    this.insight = newInsight(peerInsight, peers);
    this.gauges = new MemberGauges(registry, replica, router, openStreams, watchHub, lockClaims);
    EtcdGauges.register(registry, replica, pending, quota, memberId, this::isLearner);
  }

  private RequestRouter newRouter(PendingCommands pending) {
    LocalLeader localLeader =
        new LocalLeader(
            replica.log(),
            replica.state(),
            environment.leaseClock(),
            metrics::proposed,
            (request, why) -> pending.refused(request.number(), why));
    return new RequestRouter(
        replica.log(),
        replica.state(),
        new RequestRouter.Leaders(config.name(), localLeader, forwardClient::to),
        pending,
        environment.clock(),
        environment.random(),
        threads.router);
  }

  private InsightService newInsight(MemberInsightService peerInsight, PeerFanOut peers) {
    MemberDiagnostics facts =
        new MemberDiagnostics(
            config,
            replica,
            engine.members(),
            environment.leaseClock(),
            environment.wallClock(),
            () -> UnsecuredPorts.open(config, checksPermissions()),
            () -> UnsecuredPorts.readable(config, checksPermissions()));
    peerInsight.start(lastRenewals, facts);
    return new InsightService(
        holders,
        events,
        new DiagnosticsCollector(facts, peers, threads.insight),
        new OverviewCollector(facts, peers, auth.access()),
        auth.access(),
        headers,
        openStreams);
  }

  /** Returns all gRPC services; the JSON gateway calls the same. */
  @Override
  public List<BindableService> services() {
    List<BindableService> services =
        Stream.of(auth.services(), leaseServices(), keyServices(), clusterServices())
            .flatMap(List::stream)
            .toList();
    services.stream()
        .flatMap(service -> service.bindService().getServiceDescriptor().getMethods().stream())
        .forEach(bypassed.calls()::register);
    return services;
  }

  private List<BindableService> leaseServices() {
    return List.of(
        new LeaseService(
            auth.access(),
            renewals,
            new LeaseLister(config.name(), replica.log(), replica.state(), engine::channel),
            config.minTtl(),
            threads.bulkReads,
            keyReads,
            quota),
        new RenewalsService(renewals, loops),
        insight);
  }

  private List<BindableService> keyServices() {
    Function<Caller, KeyAccess> keysOf =
        caller ->
            new ClientKeyAccess(router, keyReads, watchHub, auth.access(), lockClaims, caller);
    LockProposer proposer =
        new LockProposer(
            router,
            replica.state(),
            quota,
            new LockProposer.Limits(config.minTtl(), config.requestBytesMax()),
            environment.random(),
            auth.access(),
            keyReads);
    return List.of(
        new KvService(
            replica.state(),
            router,
            new KvReader(auth.access(), replica.state(), router, catchUp, keyReads),
            new KeyRequestCheck(config.transactionOperationsMax(), config.requestBytesMax()),
            quota,
            headers,
            keyMetrics,
            threads.largeRanges),
        new WatchService(
            new WatchContext(
                auth.watches(), watchHub, router, catchUp, headers, openStreams, threads.router),
            loops,
            environment.random(),
            config.watchProgressMillis()),
        new LocksService(
            new LockContext(
                proposer,
                lockClaims,
                replica.state().locks(),
                keysOf,
                headers,
                openStreams,
                threads.router,
                auth.watches()),
            loops),
        new LockService(keysOf, headers, openStreams),
        new ElectionService(keysOf, headers, openStreams));
  }

  private List<BindableService> clusterServices() {
    MoveLeaderHandler transfers = new MoveLeaderHandler(replica.log(), threads.router);
    HttpUrl ownPeerUrl = config.initialCluster().get(config.name());
    return List.of(
        new MemberService(config.name(), replica, engine.members(), keyReads::execute),
        new LeadershipService(replica.log(), transfers, engine::channel, headers),
        new ClusterService(
            engine.members(), router, headers, ownPeerUrl != null && ownPeerUrl.isTls()),
        new MaintenanceService(
            replica,
            router,
            keyReads,
            quota,
            new MaintenanceService.LongOperations(transfers, threads.maintenance, backups),
            headers,
            engine::memberId,
            this::isLearner));
  }

  boolean isLearner() {
    long memberId = engine.memberId(config.name());
    return engine.members().list().stream()
        .anyMatch(member -> member.id() == memberId && member.isLearner());
  }

  @Override
  public List<ServerInterceptor> interceptors() {
    return List.of(
        auth.watcherLimit(),
        new HolderInterceptor(),
        auth.interceptor(),
        // These two refuse at once, so they run before a call can wait for its authentication.
        progress,
        bypassed.requireLeader(),
        bypassed.history(),
        bypassed.calls());
  }

  @Override
  public TrafficCounter traffic() {
    return new TrafficCounter(metrics.etcd()::receivedFromClient, metrics.etcd()::sentToClient);
  }

  @Override
  public void connected(GrpcHttp2ConnectionHandler connection, int messageBytesMax) {
    new KeepAliveFrames(renewals, bypassed, messageBytesMax, connection).install();
    connections.install(connection);
  }

  RequestRouter router() {
    return router;
  }

  /** Returns how many leases, watchers and streams keep objects on the heap. */
  long liveObjects() {
    return replica.state().leases().size() + watchHub.watchers() + openStreams.size();
  }

  boolean checksPermissions() {
    return auth.access().isOn();
  }

  /** Returns whether this member has caught up since its start, and keeps up. */
  boolean isServing() {
    return catchUp.isOver() && !progress.refuses();
  }

  /** As {@link StartupCatchUp#whenOver}. */
  void whenCaughtUp(Runnable action) {
    catchUp.whenOver(action);
  }

  /**
   * Subscribes to the replica's changes, and starts the periodic work.
   *
   * @param servingChanged runs when this member falls behind, and when it keeps up again
   */
  void start(Runnable servingChanged) {
    HandOverNotifier handOvers =
        new HandOverNotifier(replica, lockClaims, router, environment.wallClock(), threads.router);
    replica
        .state()
        .onKeyChange(
            new KeyListeners(
                List.of(
                    lockClaims, keyMetrics, watchHub, historyGrowth, auth.renewals().keyListener()),
                () -> {
                  events.skipped();
                  handOvers.stateChanged();
                }));
    // Covers revisions applied between the creation of the hub and its first change.
    watchHub.reset(replica.state().revision());
    Consumer<EntryEvents> buffer = events::applied;
    replica
        .state()
        .onEvents(
            buffer
                .andThen(leaseEnds)
                .andThen(holders::applied)
                .andThen(applied -> handOvers.stateChanged()));
    events.start(threads.insight);
    router.start();
    handOvers.start();
    catchUp.start();
    progress.start(threads.router, config.electionTimeoutMillis(), servingChanged);
    catchUp.whenOver(quota::caughtUp);
    quota.start();
    auth.start(threads.spaceQuota);
    new MemoryReleaser(watchHub, replica.maintenance()).start(threads.spaceQuota);
    new AutoCompactor(
            config.name(),
            config.historyRetention(),
            replica,
            router,
            quota,
            historyGrowth,
            environment.clock(),
            threads.maintenance)
        .start(threads.spaceQuota);
    if (!config.historyRetention().isOff()) {
      new AbsentMemberAlarms(
              engine::memberId, replica.log(), replica.state(), router, environment.clock())
          .start(threads.spaceQuota);
    }
  }

  void leadershipChanged(Leadership leadership) {
    metrics.etcd().leadershipChanged(leadership);
    forwardClient.leadershipChanged(leadership);
    openStreams.leadershipChanged(leadership);
  }

  /** Ends the clients' open streams, so that the client port can drain. */
  void endStreams() {
    openStreams.cutAll(EtcdError.STOPPED);
  }

  /** Stops the work that uses the engine in the background. Call before the engine closes. */
  void releaseEngine() {
    forwardClient.close();
    threads.watchReads.shutdownNow();
    threads.watchDispatch.shutdownNow();
    backups.close();
  }

  /** Stops the rest. Call after the engine has closed. */
  void close() {
    gauges.close();
    keyReads.close();
    auth.close();
  }
}
