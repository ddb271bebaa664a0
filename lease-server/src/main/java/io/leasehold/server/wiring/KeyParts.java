package io.leasehold.server.wiring;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.state.LockTable;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.Replica;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.history.AutoCompactor;
import io.leasehold.server.history.HistoryGrowth;
import io.leasehold.server.keys.KeyReads;
import io.leasehold.server.keys.KeyRequestCheck;
import io.leasehold.server.keys.KvReader;
import io.leasehold.server.keys.KvService;
import io.leasehold.server.keys.ReadAdmission;
import io.leasehold.server.lock.ClientKeyAccess;
import io.leasehold.server.lock.ElectionService;
import io.leasehold.server.lock.EtcdLockService;
import io.leasehold.server.lock.KeyAccess;
import io.leasehold.server.lock.LockClaims;
import io.leasehold.server.lock.LockContext;
import io.leasehold.server.lock.LockProposer;
import io.leasehold.server.lock.LockRelay;
import io.leasehold.server.lock.LockRelayService;
import io.leasehold.server.lock.LocksService;
import io.leasehold.server.memory.ReadQueue;
import io.leasehold.server.metrics.KeyMetrics;
import io.leasehold.server.quota.AbsentMemberAlarms;
import io.leasehold.server.quota.SpaceQuota;
import io.leasehold.server.watch.WatchContext;
import io.leasehold.server.watch.WatchHub;
import io.leasehold.server.watch.WatchService;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Assembles the services for keys, watches and locks, and the work that bounds their space. One
 * thread.
 */
final class KeyParts {
  final WatchHub watchHub;
  final LockClaims lockClaims;
  final SpaceQuota quota;
  final ReadAdmission reads;

  private final ServiceContext member;
  private final ServerConfig config;
  private final Replica replica;
  private final ServerThreads threads;
  private final RoutingParts routing;
  private final KeyReads keyReads;
  private final MemberAuth auth;
  private final KeyMetrics keyMetrics;
  private final HistoryGrowth historyGrowth = new HistoryGrowth();

  KeyParts(ServiceContext member, RoutingParts routing, KeyReads keyReads, MemberAuth auth) {
    this.member = member;
    this.config = member.config();
    this.replica = member.replica();
    this.threads = member.threads();
    this.routing = routing;
    this.keyReads = keyReads;
    this.auth = auth;
    keyMetrics = new KeyMetrics(member.registry(), member.environment().clock());
    reads =
        new ReadAdmission(
            keyReads,
            new ReadQueue(
                MemoryPlan.CURRENT,
                member.environment().clock(),
                threads.router,
                member.registry()));
    watchHub =
        new WatchHub(
            MemoryPlan.CURRENT.recentEventBytes(),
            replica.state()::revision,
            replica.state()::openKeys,
            threads.watchDispatch,
            threads.watchReads);
    LockTable locks = replica.state().locks();
    locks.queues().limitObserved(MemoryPlan.CURRENT.observedQueueBytes());
    lockClaims =
        new LockClaims(locks.queues(), locks::admits, locks::wasReleased, locks::attemptOf);
    quota =
        new SpaceQuota(
            member.id(),
            config.space(),
            replica.state(),
            replica.maintenance(),
            routing.router,
            threads.spaceQuota);
  }

  /** Creates the services, and starts to serve the acquires that other members relay. */
  List<BindableService> services(LockRelayService relayed) {
    Function<Caller, KeyAccess> keysOf =
        caller ->
            new ClientKeyAccess(
                routing.router, keyReads, watchHub, auth.access(), lockClaims, caller);
    LockProposer proposer =
        new LockProposer(
            routing.router,
            replica.state(),
            quota,
            config.services(),
            member.environment().random(),
            auth.access(),
            keyReads);
    LocksService locks =
        new LocksService(
            new LockContext(
                proposer,
                lockClaims,
                replica.state().locks(),
                keysOf,
                routing.headers,
                routing.openStreams,
                threads.router,
                auth.watches()),
            member.loops(),
            new LockRelay(this::peerChannels));
    relayed.start(locks);
    return List.of(
        new KvService(
            replica.state(),
            routing.router,
            new KvReader(
                auth.access(),
                replica.state(),
                routing.router,
                routing.catchUp,
                routing.localReaders,
                reads),
            new KeyRequestCheck(config.services()),
            quota,
            routing.headers,
            keyMetrics,
            threads.largeRanges),
        new WatchService(
            new WatchContext(
                auth.watches(),
                watchHub,
                routing.router,
                routing.catchUp,
                routing.localReaders,
                routing.headers,
                routing.openStreams,
                threads.router),
            member.loops(),
            member.environment().random(),
            config.services()),
        locks,
        new EtcdLockService(keysOf, routing.headers, routing.openStreams),
        new ElectionService(keysOf, routing.headers, routing.openStreams));
  }

  private List<Channel> peerChannels() {
    Set<String> names = new HashSet<>(replica.log().voters());
    replica.state().members().forEach(peer -> names.add(peer.name()));
    names.remove(config.name());
    List<Channel> channels = new ArrayList<>();
    for (String name : names) {
      try {
        channels.add(member.engine().channel(name));
      } catch (IllegalArgumentException e) {
        // It has just left the cluster.
      }
    }
    return channels;
  }

  /** Subscribes to the changes of keys, and runs an action whenever a snapshot replaces them. */
  void subscribe(Runnable replaced) {
    List<KeyListener> listeners =
        List.of(lockClaims, keyMetrics, watchHub, historyGrowth, auth.renewals().keyListener());
    replica.state().onKeyChange(new KeyListeners(listeners, replaced));
    // Covers revisions applied between the creation of the hub and its first change.
    watchHub.reset(replica.state().revision());
  }

  /** Starts the periodic work. */
  void start() {
    NanoClock clock = member.environment().clock();
    routing.catchUp.whenOver(quota::caughtUp);
    quota.start();
    new MemoryReleaser(watchHub, replica.maintenance()).start(threads.spaceQuota);
    new AutoCompactor(
            config.name(),
            config.space().historyRetention(),
            replica,
            routing.router,
            quota,
            historyGrowth,
            clock,
            threads.maintenance)
        .start(threads.spaceQuota);
    if (!config.space().historyRetention().isOff()) {
      new AbsentMemberAlarms(
              member.engine()::memberId, replica.log(), replica.state(), routing.router, clock)
          .start(threads.spaceQuota);
    }
  }
}
