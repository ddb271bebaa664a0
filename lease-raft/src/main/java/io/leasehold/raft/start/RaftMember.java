package io.leasehold.raft.start;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.leasehold.core.member.Membership;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.ConnectionLimit;
import io.leasehold.net.NettyEventLoops;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.raft.Environment;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.Remedies;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaObserver;
import io.leasehold.raft.directory.ClusterFile;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.DataDirectoryException;
import io.leasehold.raft.directory.LogProgress;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.directory.Quarantine;
import io.leasehold.raft.directory.VotingRight;
import io.leasehold.raft.join.ClusterJoin;
import io.leasehold.raft.join.MembershipClient;
import io.leasehold.raft.join.OtherClusterException;
import io.leasehold.raft.jraft.JraftReplica;
import io.leasehold.raft.jraft.OfflineLogTrim;
import io.leasehold.raft.jraft.ReplicaContext;
import io.leasehold.raft.jraft.internals.JraftInternals;
import io.leasehold.raft.jraft.rpc.MemberNodeOptions;
import io.leasehold.raft.jraft.rpc.PeerLinkContext;
import io.leasehold.raft.jraft.rpc.RaftLinkService;
import io.leasehold.raft.jraft.rpc.SlowArrivals;
import io.leasehold.raft.member.InboundLinks;
import io.leasehold.raft.member.LeaderMemberChanges;
import io.leasehold.raft.member.MemberChangeService;
import io.leasehold.raft.member.MembershipService;
import io.leasehold.raft.member.Peer;
import io.leasehold.raft.member.PeerAddressBook;
import io.leasehold.raft.member.PeerAdmission;
import io.leasehold.raft.member.PeerChannels;
import io.leasehold.raft.member.PeerIdentity;
import io.leasehold.raft.member.Refusals;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.member.RoutedMemberChanges;
import io.leasehold.raft.member.SettingsCheck;
import io.leasehold.raft.member.TwinFinder;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.raft.net.PeerChannel;
import io.leasehold.raft.net.PeerEventLoops;
import io.leasehold.raft.net.PeerNetwork;
import io.leasehold.raft.net.PeerObserver;
import io.leasehold.raft.net.PeerTraffic;
import io.leasehold.raft.storage.db.Database;
import io.leasehold.raft.storage.db.LogPreallocation;
import io.leasehold.raft.time.PeriodicCheck;
import io.leasehold.raft.time.Pulse;
import io.leasehold.tls.port.PeerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the Raft engine of one member: data directory, peer port, Raft node and replica.
 *
 * <p>{@link #start} blocks until the node has started. A new member may have to wait until enough
 * other members are up. Any thread.
 */
public final class RaftMember implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);

  private static final int TIMER_THREADS = 2;
  private static final int MESSAGE_BYTES_MAX = 64 << 20;
  private static final int RECONNECT_MILLIS = 200;
  private static final int PERMIT_KEEP_ALIVE_SECONDS = 5;

  /** A dead machine does not close its streams, and its member may be about to start elsewhere. */
  private static final int KEEP_ALIVE_SECONDS = 10;

  private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 5;
  private static final int PORT_CLOSES_SECONDS = 1;

  private final RaftMemberConfig config;
  private final Environment environment;
  private final PeerTls tls;
  private final DataDirectory directory;
  private final Roster roster;
  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(TIMER_THREADS, threads("raft-timer"));
  private final ExecutorService workers = Executors.newCachedThreadPool(threads("raft-worker"));
  private final PeerEventLoops loops = new PeerEventLoops();

  private final InboundLinks inbound = new InboundLinks();
  private final JraftReplica replica;
  private final Quarantine quarantine;
  private final VotingRight votingRight;
  private final Refusals refusals;
  private final PeerAdmission admission;
  private final PeerIdentity identity;
  private final PeerAddressBook addresses;
  private final PeerChannels channels;
  private final LeaderMemberChanges changes;
  private final ClusterMembers members;
  private final PeerTraffic traffic;

  private volatile @Nullable Server peerServer;
  private volatile @Nullable Thread confirming;

  /** Assembles the parts and opens the state; nothing listens or connects yet. */
  private RaftMember(
      RaftMemberConfig config,
      MemberIdentity member,
      DataDirectory directory,
      Environment environment,
      PeerTls tls,
      ReplicaObserver observer,
      FatalErrorHandler fatal)
      throws DataDirectoryException, InterruptedException {
    this.config = config;
    this.environment = environment;
    this.tls = tls;
    this.directory = directory;
    NanoClock clock = environment.clock();

    this.refusals = new Refusals(clock);
    try {
      OfflineLogTrim.runIfNeeded(directory);
      directory.space().awaitSpace(timer);
      // Written before the directory's identity: without this file only the initial addresses are
      // valid.
      ClusterFile.write(directory.root(), member);
      this.votingRight = new VotingRight(directory);
      this.replica =
          new JraftReplica(
              new ReplicaContext(
                  config,
                  directory,
                  votingRight,
                  refusals,
                  environment,
                  timer,
                  workers,
                  observer,
                  fatal),
              member);
      // Opening the state may have compacted it, while a snapshot keeps the former tables.
      directory.space().check();
      LogPreallocation.fitTo(directory.space().freeBytes());
    } catch (DataDirectoryException | InterruptedException | RuntimeException e) {
      release();
      throw e;
    }
    this.roster = replica.roster();
    this.traffic = new PeerTraffic(peer -> observerOf(roster.at(peer), observer));
    LogProgress log = replica.progress();
    replica.stickiness().abstainWhile(() -> votingRight.isShort(log));
    this.quarantine = new Quarantine(directory, fatal, workers);
    this.admission =
        new PeerAdmission(
            directory,
            roster,
            replica.log(),
            replica.state(),
            log,
            inbound,
            quarantine,
            votingRight);
    this.identity =
        new PeerIdentity(
            roster,
            directory.identity(),
            config.engine().electionTimeoutMillis(),
            config.ownAddress(),
            admission,
            refusals);
    this.addresses =
        new PeerAddressBook(
            config.initialCluster(), roster, environment.routes(), replica.state()::members);
    this.channels =
        new PeerChannels(
            roster, config.ownAddress(), addresses, identity.clientInterceptor(), tls, clock);
    this.changes =
        new LeaderMemberChanges(replica, roster, replica::isCaughtUp, clock, timer, workers);
    this.members =
        new RoutedMemberChanges(
            replica.log(),
            replica.state(),
            roster,
            changes,
            channels::channel,
            clock,
            environment.random(),
            timer);
  }

  /**
   * Starts a member.
   *
   * @param tls secures the connections between members
   * @param peerServices further services for the peer port, open to members only
   */
  public static RaftMember start(
      RaftMemberConfig config,
      Environment environment,
      PeerTls tls,
      Function<Replica, List<BindableService>> peerServices,
      ReplicaObserver observer,
      FatalErrorHandler fatal)
      throws RaftStartException {
    JraftInternals.resolve();
    try {
      return start(config, identity(config), environment, tls, peerServices, observer, fatal);
    } catch (OtherClusterException e) {
      LOG.info("joining the existing cluster");
      return start(config, e.identity(), environment, tls, peerServices, observer, fatal);
    }
  }

  /** Returns why {@link #start} would refuse the data directory; null if not. Writes nothing. */
  public static @Nullable String objection(RaftMemberConfig config) {
    try {
      DataDirectory.check(config.dataDirectory(), config.name(), identity(config).cluster().id());
      return null;
    } catch (DataDirectoryException e) {
      return Exceptions.message(e);
    }
  }

  private static MemberIdentity identity(RaftMemberConfig config) {
    ClusterIdentity configured =
        ClusterIdentity.ofNew(config.clusterToken(), config.initialCluster());
    return ClusterFile.read(config.dataDirectory(), configured, config.name());
  }

  /** Starts a member under its identity. The settings give the members' current addresses. */
  private static RaftMember start(
      RaftMemberConfig config,
      MemberIdentity member,
      Environment environment,
      PeerTls tls,
      Function<Replica, List<BindableService>> peerServices,
      ReplicaObserver observer,
      FatalErrorHandler fatal)
      throws RaftStartException {
    RaftMember running = null;
    try {
      DataDirectory directory =
          DataDirectory.open(
              config.dataDirectory(), config.name(), member.cluster().id(), environment.random());
      running = new RaftMember(config, member, directory, environment, tls, observer, fatal);
      running.join(peerServices.apply(running.replica), observer, fatal);
      RaftMember started = running;
      running = null;
      return started;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RaftStartException("interrupted while the member was starting");
    } catch (StateStoreException e) {
      String remedy = Database.isDamage(e.getCause()) ? Remedies.LOST_DATA : "";
      throw new RaftStartException(Exceptions.message(e) + remedy, e);
    } catch (IOException | DataDirectoryException e) {
      throw new RaftStartException(Exceptions.message(e), e);
    } finally {
      if (running != null) {
        running.close();
      }
    }
  }

  /** Opens the peer port, waits to be admitted to the cluster, and starts Raft. */
  private void join(
      List<BindableService> peerServices, ReplicaObserver observer, FatalErrorHandler fatal)
      throws RaftStartException, DataDirectoryException, IOException, InterruptedException {
    LogProgress log = replica.progress();
    RaftLinkService links =
        new RaftLinkService(replica.stickiness(), admission, inbound, traffic, workers);
    Function<PeerAddress, ManagedChannel> newChannels =
        address ->
            PeerChannel.open(
                environment.routes().toward(address), identity.clientInterceptor(), tls);
    TwinFinder twins = new TwinFinder(clusterId(), environment.random(), newChannels);
    ClusterJoin join =
        new ClusterJoin(
            config,
            directory,
            roster,
            new MembershipClient(
                config,
                roster,
                directory.identity(),
                twins,
                tls.dialsTls(),
                channels,
                newChannels,
                addresses::reported),
            replica.log(),
            log,
            votingRight,
            quarantine,
            environment.clock(),
            observer::startWaits);
    List<BindableService> forMembers = new ArrayList<>(peerServices);
    forMembers.add(new MemberChangeService(changes));
    forMembers.add(links);
    peerServer =
        listen(
            new MembershipService(
                roster,
                replica.log(),
                replica.state(),
                replica.voterChanges(),
                join,
                addresses,
                inbound,
                twins),
            forMembers);
    Pulse pulse = new Pulse(timer, config.engine().electionTimeoutMillis());
    pulse.every(RECONNECT_MILLIS, channels::skipBackoff);
    new PeriodicCheck(workers, () -> votingRight.isChanged(log), () -> votingRight.persist(log))
        .start(pulse, RECONNECT_MILLIS);

    boolean isInitialMember = join.awaitAdmission();
    PeerLinkContext transport =
        new PeerLinkContext(
            identity.clientInterceptor(),
            admission,
            tls,
            others(roster),
            loops.links(),
            addresses,
            replica.stickiness(),
            replica.leaderLease(),
            replica.replicators(),
            replica.heartbeats(),
            replica.appends(),
            traffic,
            environment.clock(),
            timer,
            workers,
            config.engine().electionTimeoutMillis() * 1_000_000L,
            replica::voteMillis);
    replica.start(
        isInitialMember ? roster.own().cluster().raftAddresses().values() : List.of(),
        links,
        new MemberNodeOptions(transport, config.engine().electionTimeoutMillis()),
        pulse);
    SettingsCheck settings =
        new SettingsCheck(config, roster, replica.log(), replica.maintenance());
    settings.refuseLoneInitialMember();
    Thread thread =
        threads("cluster-join").newThread(() -> join.confirm(settings::warnOfDifferences, fatal));
    confirming = thread;
    thread.start();
  }

  private static List<PeerAddress> others(Roster roster) {
    return roster.present().stream()
        .map(member -> PeerAddress.parse(member.raftAddress()))
        .filter(address -> !address.equals(roster.own().raftAddress()))
        .toList();
  }

  public Replica replica() {
    return replica;
  }

  /** Returns the connections to the other members' services. */
  public PeerNetwork network() {
    return channels;
  }

  /** Returns the cluster ID; never 0. */
  public long clusterId() {
    return roster.own().cluster().id();
  }

  /** Returns a member's ID; 0 if no member has that name. */
  public long memberId(String name) {
    return roster.idOf(name);
  }

  /** Returns the interface for listing and changing members. */
  public ClusterMembers members() {
    return members;
  }

  /**
   * Transfers leadership if held, waits at most {@code transferMax} for the successor, and stops.
   * If that is zero, stops at once without a transfer. Releases the peer port. Blocks.
   */
  public void close(Duration transferMax) {
    Thread thread = confirming;
    if (thread != null) {
      thread.interrupt();
    }
    // A pending interrupt would skip the wait for the port, which must close before the loops.
    boolean wasInterrupted = Thread.interrupted();
    replica.close(transferMax);
    closePort();
    channels.close();
    release();
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void release() {
    loops.close();
    timer.shutdownNow();
    workers.shutdown();
    directory.close();
  }

  @Override
  public void close() {
    close(Duration.ZERO);
  }

  private void closePort() {
    Server server = peerServer;
    try {
      if (server != null
          && !server.shutdownNow().awaitTermination(PORT_CLOSES_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("the peer port is still open after {} s", PORT_CLOSES_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Server listen(MembershipService membership, List<BindableService> forMembers)
      throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(config.listenPeer().host(), config.listenPeer().port()),
                tls.forServer())
            .channelFactory(
                NettyEventLoops.serverChannels(
                    ConnectionLimit.ofProcess(
                        "peer port",
                        MemoryPlan.CURRENT.connections(),
                        environment.clock()::nanoTime)))
            .bossEventLoopGroup(loops.acceptor())
            .workerEventLoopGroup(loops.server())
            .directExecutor()
            .withChildOption(ChannelOption.TCP_NODELAY, true)
            .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .permitKeepAliveTime(PERMIT_KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .maxInboundMessageSize(MESSAGE_BYTES_MAX)
            .addStreamTracerFactory(SlowArrivals.forServer(environment.clock()))
            .addService(ServerInterceptors.intercept(membership, identity.noOtherIncarnation()));
    ServerInterceptor membersOnly = identity.membersOnly(this::learnAddress);
    for (BindableService service : forMembers) {
      builder.addService(ServerInterceptors.intercept(service, membersOnly));
    }
    try {
      return builder.build().start();
    } catch (IOException e) {
      throw new IOException(
          "cannot listen for peers on " + config.listenPeer() + ": " + rootCause(e), e);
    }
  }

  private void learnAddress(Peer caller) {
    String peerUrl = caller.peerUrl();
    PeerAddress peer = admission.raftAddressOf(caller);
    if (peerUrl != null && peer != null) {
      addresses.announced(peer, peerUrl);
    }
  }

  private static PeerObserver observerOf(@Nullable Membership member, ReplicaObserver observer) {
    return member == null ? PeerObserver.NONE : observer.peer(member.id());
  }

  private static String rootCause(Throwable error) {
    return Exceptions.message(ExceptionUtils.getRootCause(error));
  }

  private static ThreadFactory threads(String name) {
    AtomicInteger count = new AtomicInteger();
    return task -> {
      Thread thread = new Thread(task, name + "-" + count.incrementAndGet());
      thread.setDaemon(true);
      return thread;
    };
  }
}
