package io.leasehold.bench.run;

import io.leasehold.bench.clients.CuratorLockClient;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.scenario.BenchProgress;
import io.leasehold.harness.Distribution;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Lists the systems that the published tables compare. */
enum TableColumn {
  LEASEHOLD(BenchTarget.LEASEHOLD),
  ETCD(BenchTarget.ETCD),
  CURATOR(null),
  FORMER(BenchTarget.FORMER);

  private static final Pattern POM_VERSION = Pattern.compile("<version>(.+?)</version>");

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
  String heading(String version) throws IOException {
    return switch (this) {
      case LEASEHOLD -> "Leasehold";
      case ETCD -> "etcd " + version;
      case CURATOR -> "Curator " + CuratorLockClient.version() + ", ZooKeeper " + version;
      case FORMER -> "Leasehold " + formerVersion();
    };
  }

  /** Members report the etcd version that they are compatible with, so this reads the POM. */
  private static String formerVersion() throws IOException {
    String pom = Files.readString(Distribution.FORMER.resolve("pom.xml"));
    return POM_VERSION.matcher(pom).results().findFirst().orElseThrow().group(1);
  }
}
