package io.leasehold.server.wiring;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.leasehold.raft.Environment;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.Replica;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.admin.EtcdGauges;
import io.leasehold.server.admin.MemberGauges;
import io.leasehold.server.auth.AuthBootstrap;
import io.leasehold.server.backup.BackupSender;
import io.leasehold.server.call.AnswerLimiter;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.IncarnationInterceptor;
import io.leasehold.server.call.RequireLeader;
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
import io.leasehold.server.forward.LeaseLister;
import io.leasehold.server.insight.MemberInsightService;
import io.leasehold.server.keys.KeyReads;
import io.leasehold.server.lease.BypassedInterceptors;
import io.leasehold.server.lease.HolderInterceptor;
import io.leasehold.server.lease.KeepAliveFrames;
import io.leasehold.server.lease.LeaseService;
import io.leasehold.server.lease.RenewalContext;
import io.leasehold.server.lease.RenewalsService;
import io.leasehold.server.lock.HandOverNotifier;
import io.leasehold.server.lock.LockRelayService;
import io.leasehold.server.memory.AnswerMemory;
import io.leasehold.server.metrics.CallMetrics;
import io.leasehold.server.metrics.ServerMetrics;
import io.leasehold.server.port.ClientPort;
import io.leasehold.server.port.TrafficCounter;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.route.StartupCatchUp;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Assembles the gRPC services that clients call from their parts, and starts and stops these in
 * order.
 *
 * <p>Created, started and closed on one thread.
 */
public final class ClientServices implements ClientPort.Services {

  private final ServerConfig config;
  private final Environment environment;
  private final MemberEngine engine;
  private final Replica replica;
  private final ServerThreads threads;
  private final ServerMetrics metrics;
  private final ServerEventLoops loops;

  private final RoutingParts routing;
  private final KeyReads keyReads;
  private final MemberAuth auth;
  private final KeyParts keys;
  private final BackupSender backups;
  private final ClientProbers connections;
  private final RenewalContext renewals;
  private final BypassedInterceptors bypassed;
  private final InsightParts insight;
  private final MemberGauges gauges;
  private final AnswerMemory answers;
  private final LockRelayService peerLocks;

  /**
   * @param peerInsight answers the diagnostic queries of other members, once it is started here
   * @param peerLocks serves the acquires that other members relay, once it is started here
   * @throws StartException if a file that the settings name cannot be used
   */
  public ClientServices(
      ServerConfig config,
      Environment environment,
      MemberEngine engine,
      ServerThreads threads,
      ServerEventLoops loops,
      MeterRegistry registry,
      ServerMetrics metrics,
      MemberInsightService peerInsight,
      LockRelayService peerLocks)
      throws StartException {
    this.config = config;
    this.environment = environment;
    this.engine = engine;
    this.replica = engine.replica();
    this.threads = threads;
    this.loops = loops;
    this.metrics = metrics;
    this.peerLocks = peerLocks;
    ServiceContext member =
        new ServiceContext(config, environment, engine, threads, loops, registry);
    this.answers =
        new AnswerMemory(MemoryPlan.CURRENT, environment.clock(), threads.router, registry);
    this.routing = new RoutingParts(member, metrics);
    this.keyReads =
        new KeyReads(
            replica.state()::openKeys,
            Runtime.getRuntime().availableProcessors(),
            MemoryPlan.CURRENT,
            ServerThreads::named);
    this.auth =
        new MemberAuth(
            config.auth(),
            environment,
            replica.state(),
            routing.router,
            keyReads,
            routing.headers,
            loops,
            registry);
    this.keys = new KeyParts(member, routing, keyReads, auth);
    this.backups =
        new BackupSender(
            replica.maintenance(),
            routing.router,
            environment.clock(),
            environment.wallClock(),
            ServerThreads.named("backups"));
    this.connections = new ClientProbers(environment.wallClock());
    LastRenewals lastRenewals =
        new LastRenewals(
            replica.state().leases(),
            environment.leaseClock(),
            environment.wallClock(),
            connections);
    this.renewals =
        new RenewalContext(
            routing.router,
            auth.renewals(),
            routing.headers,
            routing.openStreams,
            lastRenewals,
            environment.clock(),
            metrics);
    this.bypassed =
        new BypassedInterceptors(
            auth.callers(),
            new RequireLeader(replica.log(), routing.openStreams),
            new IncarnationInterceptor(engine.clusterId(), replica.log(), replica.state()),
            routing.progress,
            new CallMetrics(registry, environment.clock()));
    this.insight =
        new InsightParts(member, routing, keyReads, auth.access(), lastRenewals, peerInsight);
    this.gauges =
        new MemberGauges(
            registry, replica, routing.router, routing.openStreams, keys.watchHub, keys.lockClaims);
    EtcdGauges.register(
        registry, replica, routing.pending, keys.quota, member.id(), this::isLearner);
  }

  /** Returns all gRPC services; the JSON gateway calls the same. */
  @Override
  public List<BindableService> services() {
    List<BindableService> services =
        Stream.of(auth.services(), leaseServices(), keys.services(peerLocks), clusterServices())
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
            config.services(),
            threads.bulkReads,
            keys.reads,
            keys.quota),
        new RenewalsService(renewals, loops),
        insight.service);
  }

  private List<BindableService> clusterServices() {
    MoveLeaderHandler transfers = new MoveLeaderHandler(replica.log(), threads.router);
    HttpUrl ownPeerUrl = config.cluster().initialMembers().get(config.name());
    return List.of(
        new MemberService(config.name(), replica, engine.members(), keyReads::execute),
        new LeadershipService(replica.log(), transfers, engine::channel, routing.headers),
        new ClusterService(
            engine.members(),
            routing.router,
            routing.headers,
            ownPeerUrl != null && ownPeerUrl.isTls()),
        new MaintenanceService(
            replica,
            routing.router,
            keyReads,
            keys.quota,
            new MaintenanceService.LongOperations(transfers, threads.maintenance, backups),
            routing.headers,
            engine::memberId,
            this::isLearner));
  }

  public boolean isLearner() {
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
        routing.progress,
        bypassed.requireLeader(),
        bypassed.incarnation(),
        bypassed.calls());
  }

  @Override
  public AnswerLimiter answerLimiter() {
    return new AnswerLimiter(answers);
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

  public RequestRouter router() {
    return routing.router;
  }

  /** Returns how many leases, watchers and streams keep objects on the heap. */
  public long liveObjects() {
    return replica.state().leases().size() + keys.watchHub.watchers() + routing.openStreams.size();
  }

  private boolean hasWaiters() {
    return keys.watchHub.hasStreams()
        || keys.lockClaims.hasClaims()
        || insight.hasEventStreams()
        || routing.localReaders.hasRecentReader()
        || routing.pending.size() > 0;
  }

  public boolean checksPermissions() {
    return auth.access().isOn();
  }

  /** Returns whether this member has caught up since its start, and keeps up. */
  public boolean isServing() {
    return routing.catchUp.isOver() && !routing.progress.refuses();
  }

  /** As {@link StartupCatchUp#whenOver}. */
  public void whenCaughtUp(Runnable action) {
    routing.catchUp.whenOver(action);
  }

  /**
   * Subscribes to the replica's changes, and starts the periodic work.
   *
   * @param servingChanged runs when this member falls behind, and when it keeps up again
   */
  public void start(Runnable servingChanged) {
    HandOverNotifier handOvers =
        new HandOverNotifier(
            replica, keys.lockClaims, routing.router, environment.wallClock(), threads.router);
    keys.subscribe(
        () -> {
          insight.skipped();
          handOvers.stateChanged();
        });
    insight.start(handOvers::stateChanged);
    replica.log().reportWaiters(this::hasWaiters);
    routing.router.start();
    handOvers.start();
    routing.catchUp.start();
    routing.progress.start(threads.router, config.engine().electionTimeoutMillis(), servingChanged);
    keys.start();
    var unused = threads.router.scheduleWithFixedDelay(answers::check, 1, 1, TimeUnit.SECONDS);
    auth.start(threads.spaceQuota);
  }

  /** Returns the bootstrap of authentication, which works once {@link #start} has been called. */
  public AuthBootstrap authBootstrap() {
    return new AuthBootstrap(
        replica.state(), routing.router, environment, config.auth().bcryptCost());
  }

  public void leadershipChanged(Leadership leadership) {
    metrics.etcd().leadershipChanged(leadership);
    routing.forwardClient.leadershipChanged(leadership);
    routing.openStreams.leadershipChanged(leadership);
  }

  /** Ends the clients' open streams, so that the client port can drain. */
  public void endStreams() {
    routing.openStreams.cutAll(EtcdError.STOPPED);
  }

  /** Stops the work that uses the engine in the background. Call before the engine closes. */
  public void releaseEngine() {
    routing.forwardClient.close();
    threads.watchReads.shutdownNow();
    threads.watchDispatch.shutdownNow();
    backups.close();
  }

  /** Stops the rest. Call after the engine has closed. */
  public void close() {
    gauges.close();
    keyReads.close();
    auth.close();
  }
}
