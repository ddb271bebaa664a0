package io.leasehold.server;

import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.Environment;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.Replica;
import io.leasehold.server.admin.AdminPort;
import io.leasehold.server.admin.HealthChecks;
import io.leasehold.server.admin.StartupPages;
import io.leasehold.server.admin.StatusPages;
import io.leasehold.server.admin.TlsGauges;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.cluster.LeaderTransferService;
import io.leasehold.server.config.HttpUrl;
import io.leasehold.server.config.MetricsPortSettings;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.console.Console;
import io.leasehold.server.forward.ForwardService;
import io.leasehold.server.gateway.Gateway;
import io.leasehold.server.http.BrowserGuard;
import io.leasehold.server.http.HttpService;
import io.leasehold.server.http.PageService;
import io.leasehold.server.http.Pages;
import io.leasehold.server.insight.MemberInsightService;
import io.leasehold.server.lock.LockRelayService;
import io.leasehold.server.metrics.ServerMetrics;
import io.leasehold.server.port.ClientPort;
import io.leasehold.server.port.ServerTransportLogs;
import io.leasehold.server.process.IdleCollector;
import io.leasehold.server.process.StandardStreams;
import io.leasehold.server.wiring.ClientServices;
import io.leasehold.server.wiring.FirstStart;
import io.leasehold.server.wiring.LeadershipNotifier;
import io.leasehold.server.wiring.MemberEngine;
import io.leasehold.server.wiring.MemberTls;
import io.leasehold.server.wiring.RaftEngineStarter;
import io.leasehold.server.wiring.ServerThreads;
import io.leasehold.server.wiring.StartException;
import io.leasehold.server.wiring.UnsecuredPorts;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops one member: its Raft engine, its {@link ClientServices} and its ports.
 *
 * <p>{@link #start} and {@link #close} block and are called from one thread, the rest from any.
 */
public final class LeaseholdServer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LeaseholdServer.class);

  /** How long a stopping leader waits for another member to take over. */
  private static final Duration HAND_OVER = Duration.ofSeconds(5);

  /** Grace period for in-flight calls when the member stops. */
  private static final long CALLS_GRACE_MILLIS = 1000;

  private final ServerConfig config;
  private final MemberTls tls;
  private final ServerThreads threads;
  private final MemberEngine engine;
  private final ClientServices services;
  private final ClientPort clientPort;
  private final AdminPort adminPort;
  private final Pages operatorPages;
  private final LeadershipNotifier notifier;
  private final CountDownLatch isReady = new CountDownLatch(1);
  private final AtomicBoolean isStopping = new AtomicBoolean();

  /**
   * Starts a member and returns once its ports are open. It may not have a leader yet. Health
   * probes are answered meanwhile.
   *
   * @param fatal receives the reason why this member must stop at once; {@link #halt} does that
   */
  public static LeaseholdServer start(
      ServerConfig config, Environment environment, FatalErrorHandler fatal) throws StartException {
    return start(config, new RaftEngineStarter(environment), environment, fatal);
  }

  /** Starts a member as the other method does, on an engine of the caller's choice. */
  public static LeaseholdServer start(
      ServerConfig config,
      MemberEngine.Starter starter,
      Environment environment,
      FatalErrorHandler fatal)
      throws StartException {
    List<SocketAddress> clientAddresses =
        addresses("--listen-client-urls", config.clientPort().listenUrls());
    List<SocketAddress> adminAddresses =
        addresses("--listen-metrics-urls", config.metricsPort().listenUrls());
    FirstStart firstStart = new FirstStart(config);
    MemberTls tls = MemberTls.start(config, environment.clock());
    ServerTransportLogs.quieten();
    StartupPages operatorPages = new StartupPages();
    AdminPort adminPort = new AdminPort(operatorPages, tls.metrics(), environment.clock());
    LeaseholdServer server = null;
    try {
      try (AdminPort probes =
          AdminPort.forProbes(operatorPages, tls.client(), environment.clock())) {
        listen(probes, clientAddresses, "--listen-client-urls", config.clientPort().listenUrls());
        listenForMetrics(adminPort, adminAddresses, config.metricsPort());
        server =
            new LeaseholdServer(
                config,
                starter,
                environment,
                fatal,
                tls,
                clientAddresses,
                adminPort,
                operatorPages);
        server.startServices(firstStart);
      }
      server.open(operatorPages);
      return server;
    } catch (StartException | RuntimeException e) {
      if (server == null) {
        adminPort.close();
        tls.close();
      } else {
        server.halt();
      }
      throw e;
    }
  }

  /** etcd has no metrics port by default, so several of its members may share a machine. */
  private static void listenForMetrics(
      AdminPort port, List<SocketAddress> addresses, MetricsPortSettings settings)
      throws StartException {
    try {
      listen(port, addresses, "--listen-metrics-urls", settings.listenUrls());
    } catch (StartException e) {
      if (!settings.isOptional()) {
        throw e;
      }
      log.warn(
          "cannot listen on the default metrics URL {}; metrics and health are served on the client"
              + " port only",
          settings.listenUrls().get(0));
    }
  }

  private static void listen(
      AdminPort port, List<SocketAddress> addresses, String option, List<HttpUrl> urls)
      throws StartException {
    try {
      port.start(addresses);
    } catch (IOException e) {
      throw cannotListen(option, urls, e);
    }
  }

  /** Starts the engine and assembles the rest. A failure stops what was started. */
  private LeaseholdServer(
      ServerConfig config,
      MemberEngine.Starter starter,
      Environment environment,
      FatalErrorHandler fatal,
      MemberTls tls,
      List<SocketAddress> clientAddresses,
      AdminPort adminPort,
      StartupPages startup)
      throws StartException {
    this.config = config;
    this.adminPort = adminPort;
    this.tls = tls;
    this.threads = new ServerThreads();
    NanoClock clock = environment.clock();
    ServerEventLoops loops = new ServerEventLoops();
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    ServerMetrics metrics = new ServerMetrics(registry);
    StandardStreams.register(registry);
    metrics.onStartWait(startup::waits);
    MemberInsightService peerInsight = new MemberInsightService(threads.leaseLists);
    LockRelayService peerLocks = new LockRelayService(loops.workers());
    MemberEngine started = null;
    ClientServices assembled = null;
    try {
      started =
          starter.start(
              config,
              replica ->
                  List.of(
                      forwardService(replica, environment, metrics),
                      peerInsight,
                      peerLocks,
                      new LeaderTransferService(replica.log())),
              metrics,
              fatal);
      this.engine = started;
      assembled =
          new ClientServices(
              config,
              environment,
              engine,
              threads,
              loops,
              registry,
              metrics,
              peerInsight,
              peerLocks);
      this.services = assembled;
      HealthChecks checks =
          new HealthChecks(
              engine.replica(), services.router(), isStopping::get, services::isLearner);
      this.clientPort =
          new ClientPort(
              clientAddresses,
              config,
              services,
              http1(
                  StatusPages.forClients(
                      registry, checks, threads.scrapes, config.clientPort().servesJson())),
              tls.client(),
              loops,
              clock);
      this.operatorPages = StatusPages.forOperators(registry, checks, threads.scrapes);
    } catch (StartException | RuntimeException e) {
      if (started != null) {
        started.close(Duration.ZERO);
      }
      if (assembled != null) {
        assembled.close();
      }
      loops.close(0, 0);
      threads.close();
      throw e;
    }
    this.notifier =
        new LeadershipNotifier(
            engine.replica().log()::leadership,
            List.of(services::leadershipChanged, this::updateServing));
    TlsGauges.register(registry, "client", tls.client());
    TlsGauges.register(registry, "metrics", tls.metrics());
    TlsGauges.register(registry, "peer", engine.peerTls());
  }

  private ForwardService forwardService(
      Replica replica, Environment environment, ServerMetrics metrics) {
    return new ForwardService(
        replica.log(),
        replica.state(),
        environment.leaseClock(),
        metrics::proposed,
        threads.forwardAnswers,
        threads.leaseLists,
        metrics);
  }

  /** Serves the JSON gateway, the console and the status pages on the client port. */
  private ClientPort.Http1 http1(Pages statusPages) {
    return (grpcServices, messageBytesMax, memory) -> {
      Gateway gateway = new Gateway(grpcServices, messageBytesMax, memory, threads.bulkReads);
      Console console =
          new Console(() -> config.browsers().isConsoleOpen() || services.checksPermissions());
      HttpService pages = new PageService(statusPages);
      return new BrowserGuard(
          config.browsers().origins(),
          config.browsers().hosts(),
          config.clientPort().servesJson() ? gateway.beside(console.beside(pages)) : pages);
    };
  }

  private void startServices(FirstStart firstStart) throws StartException {
    engine.replica().log().onLeadershipChange(leadership -> notifier.changed());
    services.start(notifier::changed);
    // The services must know the leader before a change can be sent to it.
    notifier.changed();
    firstStart.finish(services.authBootstrap());
  }

  private void open(StartupPages adminPages) throws StartException {
    try {
      clientPort.start();
    } catch (IOException e) {
      throw cannotListen("--listen-client-urls", config.clientPort().listenUrls(), e);
    }
    adminPages.started(operatorPages);
    int port = clientPort.port(); // a member that stops meanwhile has none
    services.whenCaughtUp(() -> notifier.serves(leader -> logReady(leader, port)));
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

  private void stop(Duration transferMax, long callsGraceMillis) {
    if (!isStopping.compareAndSet(false, true)) {
      return;
    }
    log.info("stopping");
    clientPort.stopServing();
    // Before clients are disconnected, so that they find a leader elsewhere.
    engine.replica().log().resign(transferMax);
    clientPort.stopAccepting();
    services.endStreams();
    // Fail requests that still wait for the engine while their connections are open.
    clientPort.close(
        callsGraceMillis,
        () -> {
          services.endStreams();
          services.router().close();
        });
    services.releaseEngine();
    engine.close(transferMax);
    adminPort.close();
    tls.close();
    services.close();
    threads.close();
    log.info("stopped");
  }

  /** Updates the serving status, unless the member is stopping: then the status is final. */
  private void updateServing(Leadership leadership) {
    if (!isStopping.get()) {
      clientPort.setServing(leadership.leader() != null && services.isServing());
    }
  }

  private void logReady(String leader, int port) {
    UnsecuredPorts.warn(config, services.checksPermissions());
    if (config.auth().rootPassword() != null && !services.checksPermissions()) {
      log.warn(
          "authentication is off, and {} applies only to a new cluster; to enable authentication, see docs/run/users.md",
          config.auth().rootPassword());
    }
    if (config.clientPort().guessesAdvertisedHost()) {
      log.info(
          "advertising {} to clients; set --advertise-client-urls to change that",
          config.clientPort().advertisedUrls().stream()
              .map(HttpUrl::toString)
              .collect(Collectors.joining(",")));
    }
    log.info(
        "ready name={} client={} leader={}",
        config.name(),
        config.clientPort().listenUrls().get(0).withPort(port),
        leader);
    isReady.countDown();
  }

  /**
   * Returns the heap of a burst to the system from now on. Only for a member that has its JVM to
   * itself.
   */
  void collectWhenIdle() {
    new IdleCollector(config.engine().electionTimeoutMillis(), services::liveObjects)
        .start(threads.spaceQuota);
  }

  /** Blocks until the member has first caught up and knows a leader. */
  void awaitReady() throws InterruptedException {
    isReady.await();
  }

  private static List<SocketAddress> addresses(String option, List<HttpUrl> urls)
      throws StartException {
    List<SocketAddress> addresses = new ArrayList<>(urls.size());
    for (HttpUrl url : urls) {
      InetSocketAddress address = new InetSocketAddress(url.host(), url.port());
      if (address.isUnresolved()) {
        throw new StartException(
            option
                + " "
                + url
                + ": cannot resolve host "
                + url.host()
                + "; check the name and DNS");
      }
      addresses.add(address);
    }
    return addresses;
  }

  private static StartException cannotListen(String option, List<HttpUrl> urls, IOException e) {
    Throwable cause = e.getCause() == null ? e : e.getCause();
    String all = urls.stream().map(HttpUrl::toString).collect(Collectors.joining(","));
    return new StartException(
        option
            + " "
            + all
            + ": cannot listen: "
            + Exceptions.message(cause)
            + "; check that the address belongs to this machine and that the port is free and allowed for this user");
  }
}
