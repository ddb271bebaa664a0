package io.leasehold.server.admin;

import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.raft.EngineMetric;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.config.Version;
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
import java.util.function.ToDoubleFunction;

/** Registers the Prometheus gauges of the replica, the server and the JVM. */
public final class MemberGauges implements AutoCloseable {
  private final JvmGcMetrics gcMetrics = new JvmGcMetrics();

  public MemberGauges(
      MeterRegistry registry,
      Replica replica,
      RequestRouter router,
      OpenStreams openStreams,
      WatchHub watchHub) {
    Gauge.builder("leasehold.version", () -> 1)
        .description("Always 1; the version label holds the Leasehold version.")
        .tag("version", Version.leasehold())
        .register(registry);
    gauge(
        registry,
        "leasehold.cluster.version",
        "Cluster version: the format version that all members support.",
        replica,
        r -> r.state().clusterVersion());
    gauge(registry, "leasehold.leases", "Live leases.", replica, r -> r.state().leases().size());
    gauge(
        registry,
        "leasehold.key.revision",
        "Current revision of the key space.",
        replica,
        r -> r.state().revision());
    gauge(
        registry,
        "leasehold.key.compacted.revision",
        "Revision of the last compaction.",
        replica,
        MemberGauges::compactedRevision);
    gauge(
        registry,
        "leasehold.alarms",
        "Alarms raised by any member.",
        replica,
        r -> r.state().alarms().size());
    gauge(
        registry,
        "leasehold.lessor.waiting",
        "Lease renewals, revokes and checkpoints waiting to be committed.",
        replica,
        MemberGauges::lessorWaiting);
    gauge(
        registry,
        "leasehold.requests.waiting",
        "Requests waiting for the leader, a commit or a leadership confirmation.",
        router,
        RequestRouter::waiting);
    gauge(registry, "leasehold.streams.open", "Client streams.", openStreams, OpenStreams::size);
    gauge(registry, "leasehold.watchers", "Watchers.", watchHub, WatchHub::watchers);
    gauge(
        registry,
        "leasehold.watchers.slow",
        "Unsynced watchers: their client is slow, or they are catching up on history.",
        watchHub,
        WatchHub::slowWatchers);
    gauge(
        registry,
        "leasehold.watch.lag",
        "Applied revisions that have not been dispatched to watchers yet.",
        watchHub,
        WatchHub::lag);
    FunctionCounter.builder("leasehold.watch.events", watchHub, WatchHub::eventsSent)
        .description("Events sent, counted once per watcher.")
        .register(registry);
    gauge(
        registry,
        "leasehold.raft.leader",
        "1 if this member is the leader.",
        replica,
        r -> r.log().leadership().isLeader() ? 1 : 0);
    gauge(
        registry,
        "leasehold.raft.leader.known",
        "1 if this member has a leader.",
        replica,
        r -> r.log().leadership().leader() == null ? 0 : 1);
    gauge(registry, "leasehold.raft.term", "Raft term.", replica, r -> r.log().leadership().term());
    status(
        registry,
        replica,
        "last.log.index",
        "Last entry in the log.",
        ReplicaMaintenance.Status::lastLogIndex);
    status(
        registry,
        replica,
        "committed.index",
        "Last entry known to be committed.",
        ReplicaMaintenance.Status::committedIndex);
    status(
        registry,
        replica,
        "applied.index",
        "Last entry applied.",
        ReplicaMaintenance.Status::appliedIndex);
    status(
        registry,
        replica,
        "apply.lag",
        "Entries committed and not yet applied.",
        s -> Math.max(0, s.committedIndex() - s.appliedIndex()));
    status(
        registry,
        replica,
        "snapshot.index",
        "Last entry covered by a snapshot.",
        ReplicaMaintenance.Status::snapshotIndex);
    for (EngineMetric metric : EngineMetric.values()) {
      gauge(
          registry,
          "leasehold.engine." + metric.name().toLowerCase(Locale.ROOT).replace('_', '.'),
          "Internal storage and proposal statistic.",
          replica,
          r -> r.maintenance().metric(metric));
    }
    Gauge.builder("leasehold.state.size", replica, r -> r.maintenance().status().stateBytes())
        .baseUnit("bytes")
        .description("RocksDB: size of the applied state on disk.")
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

  private static double lessorWaiting(Replica replica) {
    Lessor lessor = replica.log().lessor();
    return lessor == null ? 0 : lessor.waiting();
  }

  static double compactedRevision(Replica replica) {
    try (KeyReadTransaction keys = replica.state().openKeys()) {
      return keys.compactedRevision();
    }
  }

  private static <T> void gauge(
      MeterRegistry registry, String name, String help, T of, ToDoubleFunction<T> value) {
    Gauge.builder(name, of, value).description(help).register(registry);
  }

  private static void status(
      MeterRegistry registry,
      Replica replica,
      String name,
      String help,
      ToDoubleFunction<ReplicaMaintenance.Status> value) {
    gauge(
        registry,
        "leasehold.raft." + name,
        help,
        replica,
        r -> value.applyAsDouble(r.maintenance().status()));
  }

  @Override
  public void close() {
    gcMetrics.close();
  }
}
