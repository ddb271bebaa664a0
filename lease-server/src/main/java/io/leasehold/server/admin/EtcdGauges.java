package io.leasehold.server.admin;

import io.leasehold.raft.Replica;
import io.leasehold.server.config.Version;
import io.leasehold.server.quota.SpaceQuota;
import io.leasehold.server.route.PendingCommands;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Registers the state of a member under the names that etcd's alerts and dashboards use. */
public final class EtcdGauges {
  private final MeterRegistry registry;

  private EtcdGauges(MeterRegistry registry) {
    this.registry = registry;
  }

  public static void register(
      MeterRegistry registry,
      Replica replica,
      PendingCommands pending,
      SpaceQuota quota,
      long memberId,
      BooleanSupplier isLearner) {
    EtcdGauges gauges = new EtcdGauges(registry);
    gauges.role(replica, isLearner);
    gauges.proposals(replica, pending);
    gauges.storage(replica, quota);
    gauges.label("etcd.server.id", "server_id", Long.toHexString(memberId));
    gauges.label("etcd.server.version", "server_version", Version.ETCD);
    gauges.label(
        "etcd.cluster.version", "cluster_version", Version.ETCD_CLUSTER.replaceFirst("\\.0$", ""));
  }

  private void role(Replica replica, BooleanSupplier isLearner) {
    flag("has.leader", "knows a leader", () -> replica.log().leadership().leader() != null);
    flag("is.leader", "is the leader", () -> replica.log().leadership().isLeader());
    flag("is.learner", "is a learner", isLearner);
  }

  private void proposals(Replica replica, PendingCommands pending) {
    FunctionCounter.builder(
            "etcd.server.proposals.committed",
            replica,
            r -> r.maintenance().status().committedIndex())
        .description("Committed log entries.")
        .register(registry);
    FunctionCounter.builder(
            "etcd.server.proposals.applied", replica, r -> r.maintenance().status().appliedIndex())
        .description("Applied log entries.")
        .register(registry);
    FunctionCounter.builder("etcd.server.proposals.failed", pending, PendingCommands::failures)
        .description("Commands of this member that timed out or could not be proposed.")
        .register(registry);
    gauge(
        "etcd.server.proposals.pending",
        "Commands of this member that are waiting to be committed.",
        pending::size);
  }

  private void storage(Replica replica, SpaceQuota quota) {
    gauge("etcd.server.quota.backend.bytes", "Maximum size of the state.", quota::quotaBytes);
    gauge(
        "etcd.mvcc.db.total.size.in.bytes",
        "Size of the state on disk.",
        () -> replica.maintenance().status().stateBytes());
    gauge(
        "etcd.mvcc.db.total.size.in.use.in.bytes",
        "Estimated size of the state after a defragmentation.",
        () -> quota.bytesInUse(replica.maintenance().status().stateBytes()));
    gauge(
        "etcd.debugging.mvcc.current.revision",
        "Current revision of the key space.",
        replica.state()::revision);
    gauge(
        "etcd.debugging.mvcc.compact.revision",
        "Revision of the last compaction.",
        () -> MemberGauges.compactedRevision(replica));
  }

  private void flag(String name, String condition, BooleanSupplier value) {
    gauge(
        "etcd.server." + name,
        "1 if this member " + condition + ".",
        () -> value.getAsBoolean() ? 1 : 0);
  }

  private void gauge(String name, String help, Supplier<Number> value) {
    Gauge.builder(name, value).description(help).register(registry);
  }

  private void label(String name, String label, String value) {
    Gauge.builder(name, () -> 1)
        .tag(label, value)
        .description("Always 1; the label holds the value.")
        .register(registry);
  }
}
