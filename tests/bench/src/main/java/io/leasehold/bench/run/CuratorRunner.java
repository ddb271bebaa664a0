package io.leasehold.bench.run;

import io.leasehold.bench.clients.JavaLocks;
import io.leasehold.bench.cluster.ZooKeeperCluster;
import io.leasehold.bench.measure.DiskInfo;
import io.leasehold.bench.measure.ProcessInfo;
import io.leasehold.bench.report.Measurement;
import io.leasehold.bench.report.MeasurementSetup;
import io.leasehold.bench.report.ScenarioResult;
import io.leasehold.bench.scenario.Scenario;
import io.leasehold.harness.MemberProcess;
import java.io.PrintStream;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Runs the lock workloads with Curator on a ZooKeeper cluster. Main thread only. */
final class CuratorRunner implements ColumnRunner {
  private final RunOptions options;
  private final PrintStream out;
  private @Nullable ZooKeeperCluster cluster;
  private String disk = "";

  CuratorRunner(RunOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  @Override
  public boolean supports(Scenario scenario) {
    return JavaLocks.of(scenario).isPresent();
  }

  @Override
  public Measurement measure(Scenario scenario, int round) {
    MeasurementSetup.Start start = MeasurementSetup.Start.WARM;
    if (cluster == null) {
      cluster = ZooKeeperCluster.start(options.members, options.heap, options.disks());
      disk = DiskInfo.describe(cluster.member(0).dataDirectory());
      start = MeasurementSetup.Start.COLD;
    }
    ScenarioResult result = JavaLocks.of(scenario).orElseThrow().measure(cluster);
    MeasurementSetup setup =
        new MeasurementSetup(
            Instant.now(),
            "zookeeper",
            ZooKeeperCluster.version(),
            options.members,
            "",
            ProcessInfo.javaVersion(cluster.member(0).pid()),
            start,
            round);
    Measurement measured = new Measurement(setup, result);
    out.println(measured.json());
    return measured;
  }

  @Override
  public String disk() {
    return disk;
  }

  @Override
  public void pause() {
    if (cluster != null) {
      cluster.members().forEach(MemberProcess::freeze);
    }
  }

  @Override
  public void resume() {
    if (cluster != null) {
      cluster.members().forEach(MemberProcess::thaw);
      cluster.awaitReady();
    }
  }

  @Override
  public void close() {
    if (cluster != null) {
      cluster.close();
    }
  }
}
