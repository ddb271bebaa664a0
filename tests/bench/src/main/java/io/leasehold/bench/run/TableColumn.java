package io.leasehold.bench.run;

import io.leasehold.bench.clients.CuratorLockClient;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.scenario.BenchProgress;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/** Lists the systems that the published tables compare. */
enum TableColumn {
  LEASEHOLD(BenchTarget.LEASEHOLD),
  ETCD(BenchTarget.ETCD),
  CURATOR(null),
  FORMER(BenchTarget.FORMER);

  /** Null for a system that does not speak etcd's protocol. */
  private final @Nullable BenchTarget target;

  TableColumn(@Nullable BenchTarget target) {
    this.target = target;
  }

  /** Throws if the system is not installed. */
  void check() {
    if (target != null) {
      target.check();
    }
  }

  ColumnRunner runner(RunOptions options, BenchProgress progress, PrintStream out) {
    return target == null
        ? new CuratorRunner(options, out)
        : new Runner(options, target, null, progress.of(target.label()), out);
  }

  /** Returns the column's heading, given the version that its members report. */
  String heading(String version) {
    return switch (this) {
      case LEASEHOLD, FORMER -> "Leasehold";
      case ETCD -> "etcd " + version;
      case CURATOR -> "Curator " + CuratorLockClient.version() + ", ZooKeeper " + version;
    };
  }
}
