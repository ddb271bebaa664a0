package io.leasehold.server.admin;

import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.raft.EngineMetric;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.config.Version;
import io.leasehold.server.lock.LockClaims;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.watch.WatchHub;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import java.util.Locale;
import java.util.function.Supplier;

/** Registers the Prometheus gauges of the replica, the server and the JVM. */
public final class MemberGauges implements AutoCloseable {
  private final JvmGcMetrics gcMetrics = new JvmGcMetrics();
  private final MeterRegistry registry;

  public MemberGauges(
      MeterRegistry registry,
      Replica replica,
      RequestRouter router,
      OpenStreams openStreams,
      WatchHub watchHub,
      LockClaims lockClaims) {
    this.registry = registry;
    ReplicatedLog log = replica.log();
    ReplicatedState state = replica.state();
    ReplicaMaintenance maintenance = replica.maintenance();
    Gauge.builder("leasehold.version", () -> 1)
        .description("Always 1; the version label holds the Leasehold version.")
        .tag("version", Version.leasehold())
        .register(registry);
    gauge(
        "cluster.version",
        "Cluster version: the format version that all members support.",
        state::clusterVersion);
    gauge("leases", "Live leases.", () -> state.leases().size());
    gauge("key.revision", "Current revision of the key space.", state::revision);
    gauge(
        "key.compacted.revision",
        "Revision of the last compaction.",
        () -> compactedRevision(replica));
    gauge("alarms", "Alarms raised by any member.", () -> state.alarms().size());
    gauge(
        "lessor.waiting",
        "Lease renewals, revokes and checkpoints waiting to be committed.",
        () -> lessorWaiting(replica));
    gauge(
        "requests.waiting",
        "Requests waiting for the leader, a commit or a leadership confirmation.",
        router::waiting);
    gauge("streams.open", "Open client streams.", openStreams::size);
    gauge("watchers", "Watchers that clients have open on this member.", watchHub::watchers);
    gauge(
        "lock.claims",
        "Lock keys that this member tracks, to notify clients when they acquire or lose"
            + " a lock.",
        lockClaims::size);
    MemoryPlan plan = MemoryPlan.CURRENT;
    memory("leases", () -> state.leases().heapBytes(), plan.leaseBytes());
    memory("locks", lockClaims.memory()::taken, plan.lockBytes());
    memory("watchers", watchHub.memory()::taken, plan.watcherBytes());
    gauge(
        "watchers.slow",
        "Unsynced watchers: their client is slow, or they are catching up on history.",
        watchHub::slowWatchers);
    gauge(
        "watch.lag",
        "Applied revisions that have not been dispatched to watchers yet.",
        watchHub::lag);
    FunctionCounter.builder("leasehold.watch.events", watchHub, WatchHub::eventsSent)
        .description("Events sent, counted once per watcher.")
        .register(registry);
    gauge(
        "raft.leader",
        "1 if this member is the leader.",
        () -> log.leadership().isLeader() ? 1 : 0);
    gauge(
        "raft.leader.known",
        "1 if this member has a leader.",
        () -> log.leadership().leader() == null ? 0 : 1);
    gauge("raft.term", "Raft term.", () -> log.leadership().term());
    gauge(
        "raft.last.log.index",
        "Index of the last entry in the log.",
        () -> maintenance.status().lastLogIndex());
    gauge(
        "raft.committed.index",
        "Index of the last entry known to be committed.",
        () -> maintenance.status().committedIndex());
    gauge(
        "raft.applied.index",
        "Index of the last applied entry.",
        () -> maintenance.status().appliedIndex());
    gauge(
        "raft.apply.lag",
        "Entries committed and not yet applied.",
        () -> applyLag(maintenance.status()));
    gauge(
        "raft.snapshot.index",
        "Index of the last entry covered by a snapshot.",
        () -> maintenance.status().snapshotIndex());
    for (EngineMetric metric : EngineMetric.values()) {
      gauge(
          "engine." + metric.name().toLowerCase(Locale.ROOT).replace('_', '.'),
          "Internal storage and proposal statistic.",
          () -> maintenance.metric(metric));
    }
    Gauge.builder("leasehold.state.size", replica, r -> r.maintenance().status().stateBytes())
        .baseUnit("bytes")
        .description("Size of the applied state on disk, in RocksDB.")
        .register(registry);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ClassLoaderMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    ProcessGauges.register(registry);
    gcMetrics.bindTo(registry);
  }

  private static long applyLag(ReplicaMaintenance.Status status) {
    return Math.max(0, status.committedIndex() - status.appliedIndex());
  }

  private static double lessorWaiting(Replica replica) {
    Lessor lessor = replica.log().lessor();
    return lessor == null ? 0 : lessor.waiting();
  }

  static double compactedRevision(Replica replica) {
    try (KeyReadTransaction keys = replica.state().openKeys()) {
      return keys.compactedRevision();
    }
  }

  private void memory(String kind, Supplier<Number> usedBytes, long limitBytes) {
    Gauge.builder("leasehold.memory.used.bytes", usedBytes)
        .description("Estimated heap of leases, of held locks and waiters, or of watchers.")
        .tag("kind", kind)
        .register(registry);
    Gauge.builder("leasehold.memory.limit.bytes", () -> limitBytes)
        .description("The estimated heap from which new ones are refused.")
        .tag("kind", kind)
        .register(registry);
  }

  private void gauge(String name, String help, Supplier<Number> value) {
    Gauge.builder("leasehold." + name, value).description(help).register(registry);
  }

  @Override
  public void close() {
    gcMetrics.close();
  }
}
