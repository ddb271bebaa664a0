package io.leasehold.bench.cluster;

import io.leasehold.harness.Distribution;
import io.leasehold.harness.Server;
import java.nio.file.Files;
import java.util.Locale;

/** Selects the server program to benchmark. */
public enum BenchTarget {
  LEASEHOLD(Server.LEASEHOLD, "leasehold_engine_snapshots_saved"),
  /** The earlier release that {@code tools/former-release} has built. */
  FORMER(Server.FORMER, "leasehold_engine_snapshots_saved"),
  /** Debian's {@code etcd-server}. */
  ETCD(Server.ETCD, "etcd_debugging_snap_save_total_duration_seconds_count");

  private final Server server;
  private final String snapshotsMetric;

  BenchTarget(Server server, String snapshotsMetric) {
    this.server = server;
    this.snapshotsMetric = snapshotsMetric;
  }

  /** Returns the metric that counts the snapshots which a member made. */
  String snapshotsMetric() {
    return snapshotsMetric;
  }

  Server server() {
    return server;
  }

  /** Throws when it is not installed. */
  public void check() {
    if (this == FORMER && !Files.isDirectory(Distribution.FORMER)) {
      throw new BenchException("no earlier release is built; run tools/former-release COMMIT");
    }
    if (this == ETCD && !Server.present().contains(server)) {
      throw new BenchException(label() + " is not installed (Debian package etcd-server)");
    }
  }

  /** As it is written on the command line and in reports. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
