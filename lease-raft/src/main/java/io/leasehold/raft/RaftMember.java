package io.leasehold.raft;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.member.Membership;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.jraft.JraftReplica;
import io.leasehold.raft.jraft.TermTracker;
import io.leasehold.raft.jraft.lead.LeaderLease;
import io.leasehold.raft.jraft.lead.LeaderStickiness;
import io.leasehold.raft.jraft.lead.VoteWindow;
import io.leasehold.raft.jraft.rpc.MemberNodeOptions;
import io.leasehold.raft.jraft.rpc.PeerIdentity;
import io.leasehold.raft.jraft.rpc.PeerLinkContext;
import io.leasehold.raft.jraft.rpc.RaftLinkService;
import io.leasehold.raft.member.ClusterFile;
import io.leasehold.raft.member.ClusterIdentity;
import io.leasehold.raft.member.ClusterJoin;
import io.leasehold.raft.member.DataDirectory;
import io.leasehold.raft.member.DataDirectoryException;
import io.leasehold.raft.member.LeaderMemberChanges;
import io.leasehold.raft.member.MemberChangeService;
import io.leasehold.raft.member.MemberIdentity;
import io.leasehold.raft.member.MembershipService;
import io.leasehold.raft.member.OtherClusterException;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.member.RoutedMemberChanges;
import io.leasehold.raft.tls.PeerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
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

  private final DataDirectory directory;
  private final Roster roster;
  private final ScheduledExecutorService timer;
  private final ExecutorService workers;
  private final PeerChannels channels;
  private final PeerEventLoops loops;
  private final JraftReplica replica;
  private final ClusterMembers members;
  private final Server peerServer;
  private final Thread confirming;

  private RaftMember(
      DataDirectory directory,
      Roster roster,
      ScheduledExecutorService timer,
      ExecutorService workers,
      PeerChannels channels,
      PeerEventLoops loops,
      JraftReplica replica,
      ClusterMembers members,
      Server peerServer,
      Thread confirming) {
    this.directory = directory;
    this.roster = roster;
    this.timer = timer;
    this.workers = workers;
    this.channels = channels;
    this.loops = loops;
    this.replica = replica;
    this.members = members;
    this.peerServer = peerServer;
    this.confirming = confirming;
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
    ClusterIdentity configured =
        ClusterIdentity.ofNew(config.clusterToken(), config.initialCluster());
    MemberIdentity member = ClusterFile.read(config.dataDirectory(), configured, config.name());
    try {
      return start(config, member, environment, tls, peerServices, observer, fatal);
    } catch (OtherClusterException e) {
      LOG.info("the cluster exists under another identity; starting again as one of its members");
      return start(config, e.identity(), environment, tls, peerServices, observer, fatal);
    }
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
    ClusterIdentity cluster = member.cluster();
    NanoClock clock = environment.clock();
    DataDirectory directory;
    try {
      directory =
          DataDirectory.open(
              config.dataDirectory(), config.name(), cluster.id(), environment.random());
    } catch (DataDirectoryException e) {
      throw new RaftStartException(String.valueOf(e.getMessage()), e);
    }
    ScheduledExecutorService timer =
        Executors.newScheduledThreadPool(TIMER_THREADS, threads("raft-timer"));
    ExecutorService workers = Executors.newCachedThreadPool(threads("raft-worker"));
    AtomicReference<@Nullable JraftReplica> started = new AtomicReference<>();
    PeerIdentity identity =
        new PeerIdentity(
            cluster.id(),
            config.name(),
            directory.identity(),
            config.electionTimeoutMillis(),
            () -> heldLogIndex(started.get()),
            config.ownAddress(),
            member.addedId());
    Roster roster = new Roster(member, config.initialCluster(), () -> memberships(started.get()));
    PeerAddressBook addresses =
        new PeerAddressBook(
            config.initialCluster(), roster, environment.routes(), () -> members(started.get()));
    PeerChannels channels =
        new PeerChannels(roster, config.ownAddress(), addresses, identity.clientInterceptor(), tls);
    PeerEventLoops loops = new PeerEventLoops();
    RaftMember running = null;
    try {
      directory.space().awaitSpace(timer);
      // Written before the directory's identity: without this file only the initial addresses are
      // valid.
      ClusterFile.write(directory.root(), member);
      long electionNanos = config.electionTimeoutMillis() * 1_000_000L;
      LeaderStickiness stickiness =
          new LeaderStickiness(clock, VoteWindow.longest(electionNanos), electionNanos);
      TermTracker terms = new TermTracker();
      LeaderLease lease =
          new LeaderLease(
              clock, terms::term, config.usesLeaderLease(), new VoteWindow(electionNanos));
      RaftLinkService links = new RaftLinkService(stickiness, workers);
      JraftReplica replica =
          new JraftReplica(
              config,
              roster,
              directory,
              environment,
              timer,
              workers,
              terms,
              stickiness,
              lease,
              observer,
              fatal);
      started.set(replica);
      // A previously admitted member cannot report whether it has data until its log is open.
      boolean newDirectory = directory.isFresh();
      Supplier<@Nullable Boolean> fresh =
          () -> (newDirectory || replica.isStarted()) ? (Boolean) replica.isFresh() : null;
      LeaderMemberChanges changes =
          new LeaderMemberChanges(replica, roster, replica::isCaughtUp, clock, timer, workers);
      Server server =
          peerServer(
              config,
              roster,
              changes,
              clock,
              identity,
              tls,
              addresses,
              replica,
              fresh,
              links,
              loops,
              peerServices);
      ClusterJoin join =
          new ClusterJoin(
              config,
              directory,
              roster,
              channels::channel,
              addresses::reported,
              () -> replica.leadership().leader() != null,
              clock);
      Thread confirming = threads("cluster-join").newThread(() -> join.confirm(fatal));
      ClusterMembers members =
          new RoutedMemberChanges(
              replica, roster, changes, channels::channel, clock, environment.random(), timer);
      running =
          new RaftMember(
              directory,
              roster,
              timer,
              workers,
              channels,
              loops,
              replica,
              members,
              server,
              confirming);
      ScheduledFuture<?> unused =
          timer.scheduleWithFixedDelay(
              channels::skipBackoff, RECONNECT_MILLIS, RECONNECT_MILLIS, TimeUnit.MILLISECONDS);
      boolean isFounder = join.awaitAdmission();
      PeerLinkContext transport =
          new PeerLinkContext(
              identity.clientInterceptor(),
              tls,
              others(roster),
              loops.links(),
              addresses,
              stickiness,
              lease,
              replica::setReplicators,
              replica.appends(),
              clock,
              timer,
              workers,
              electionNanos);
      replica.start(
          isFounder ? cluster.raftAddresses().values() : List.of(),
          links,
          new MemberNodeOptions(transport));
      confirming.start();
      return running;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stopAfterFailure(running, directory, timer, workers, channels, loops);
      throw new RaftStartException("interrupted while waiting for disk space");
    } catch (StateStoreException | IOException | DataDirectoryException e) {
      stopAfterFailure(running, directory, timer, workers, channels, loops);
      throw new RaftStartException(String.valueOf(e.getMessage()), e);
    } catch (RaftStartException | RuntimeException e) {
      stopAfterFailure(running, directory, timer, workers, channels, loops);
      throw e;
    }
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
   * Transfers leadership if held, waits at most {@code handOver} for the successor, and stops. If
   * that is zero, stops at once without a transfer. Releases the peer port. Blocks.
   */
  public void close(Duration handOver) {
    confirming.interrupt();
    replica.close(handOver);
    closePort();
    channels.close();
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
    try {
      if (!peerServer.shutdownNow().awaitTermination(PORT_CLOSES_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("the peer port is not closed after {} s", PORT_CLOSES_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void stopAfterFailure(
      @Nullable RaftMember member,
      DataDirectory directory,
      ScheduledExecutorService timer,
      ExecutorService workers,
      PeerChannels channels,
      PeerEventLoops loops) {
    if (member != null) {
      member.close();
      return;
    }
    channels.close();
    loops.close();
    timer.shutdownNow();
    workers.shutdown();
    directory.close();
  }

  private static Server peerServer(
      RaftMemberConfig config,
      Roster roster,
      LeaderMemberChanges changes,
      NanoClock clock,
      PeerIdentity identity,
      PeerTls tls,
      PeerAddressBook addresses,
      JraftReplica replica,
      Supplier<@Nullable Boolean> fresh,
      RaftLinkService links,
      PeerEventLoops loops,
      Function<Replica, List<BindableService>> peerServices)
      throws IOException {
    ServerInterceptor serverInterceptor =
        identity.serverInterceptor(
            caller -> {
              String why = objection(roster, replica, links, caller);
              String peerUrl = caller.peerUrl();
              PeerAddress peer = roster.raftAddressOf(caller.name(), caller.addedId());
              if (why == null && peerUrl != null && peer != null) {
                addresses.announced(peer, peerUrl);
              }
              return why;
            });
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(config.listenPeer().host(), config.listenPeer().port()),
                tls.forServer())
            .channelFactory(
                NettyEventLoops.serverChannels(ConnectionLimit.ofProcess("peer port", clock)))
            .bossEventLoopGroup(loops.acceptor())
            .workerEventLoopGroup(loops.server())
            .directExecutor()
            .withChildOption(ChannelOption.TCP_NODELAY, true)
            .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .permitKeepAliveTime(PERMIT_KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .maxInboundMessageSize(MESSAGE_BYTES_MAX)
            .addService(
                new MembershipService(
                    roster,
                    replica,
                    replica.voterChanges(),
                    fresh,
                    addresses::peerUrls,
                    links::objectionToCopy))
            .addService(
                ServerInterceptors.intercept(new MemberChangeService(changes), serverInterceptor))
            .addService(ServerInterceptors.intercept(links, serverInterceptor));
    for (BindableService service : peerServices.apply(replica)) {
      builder.addService(ServerInterceptors.intercept(service, serverInterceptor));
    }
    try {
      return builder.build().start();
    } catch (IOException e) {
      throw new IOException(
          "cannot listen for peers on " + config.listenPeer() + ": " + rootCause(e), e);
    }
  }

  /**
   * Rejects a caller that does not support the cluster version, addresses a member that formerly
   * had this address, was removed, or has a data directory also in use at another address. Also
   * rejects a caller with an unknown name or another member's name, unless its log is ahead of this
   * member's applied index. In that case the local record may be stale, and the caller may be the
   * one to update it.
   */
  private static @Nullable String objection(
      Roster roster, JraftReplica replica, RaftLinkService links, PeerIdentity.Caller caller) {
    int required = Math.max(ClusterVersion.REQUEST_IDS, replica.clusterVersion());
    String outdated = ClusterVersion.objection(caller.name(), caller.version(), required);
    if (outdated != null) {
      return outdated;
    }
    String called = caller.called();
    if (called != null && !called.equals(roster.own().raftAddress().toString())) {
      return "this is member " + roster.own().name() + ", not the one that is known as " + called;
    }
    if (roster.wasRemoved(roster.idOf(caller.name(), caller.addedId()))) {
      return MembershipService.removed(caller.name());
    }
    boolean isUpToDate = replica.appliedIndex() >= caller.lastLogIndex();
    if (isUpToDate && roster.named(caller.name()) == null) {
      return "no member of this cluster is named " + caller.name();
    }
    for (MemberRecord record : replica.members()) {
      if (record.name().equals(caller.name())
          && !record.identity().equals(caller.identity())
          && isUpToDate) {
        return "member "
            + caller.name()
            + " is on record with another identity: its data directory was replaced";
      }
    }
    return links.objectionToCopy(caller.name(), caller.identity(), caller.peerUrl());
  }

  private static long heldLogIndex(@Nullable JraftReplica replica) {
    return replica == null ? 0 : replica.heldLogIndex();
  }

  private static List<Membership> memberships(@Nullable JraftReplica replica) {
    return replica == null ? List.of() : replica.memberships();
  }

  private static List<MemberRecord> members(@Nullable JraftReplica replica) {
    return replica == null ? List.of() : replica.members();
  }

  private static String rootCause(Throwable error) {
    Throwable cause = error;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return String.valueOf(cause.getMessage());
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
