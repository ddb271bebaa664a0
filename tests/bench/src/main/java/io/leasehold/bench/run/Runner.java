package io.leasehold.bench.run;

import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.measure.DiskInfo;
import io.leasehold.bench.measure.ProcessInfo;
import io.leasehold.bench.report.Measurement;
import io.leasehold.bench.report.MeasurementSetup;
import io.leasehold.bench.report.ScenarioResult;
import io.leasehold.bench.scenario.Bench;
import io.leasehold.bench.scenario.BenchProgress;
import io.leasehold.bench.scenario.Scenario;
import io.leasehold.bench.wire.LoadEventLoops;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs scenarios sequentially, reusing the cluster unless one needs a fresh one. Reports a failed
 * scenario and continues. One thread at a time.
 */
final class Runner implements ColumnRunner {
  private final RunOptions options;
  private final BenchTarget target;
  private final @Nullable Supplier<BenchCluster> external;
  private final BenchProgress progress;
  private final PrintStream out;
  private final LoadEventLoops loops;
  private @Nullable BenchCluster cluster;

  /** The member that was warmed up as the leader; null until the first pause. */
  private @Nullable BenchMember warmLeader;

  private String disk = "";
  private int failures;

  /**
   * @param target the program under test
   * @param external connects to members that must not be disrupted; null to start members
   */
  Runner(
      RunOptions options,
      BenchTarget target,
      @Nullable Supplier<BenchCluster> external,
      BenchProgress progress,
      PrintStream out) {
    this.options = options;
    this.target = target;
    this.external = external;
    this.progress = progress;
    this.out = out;
    this.loops = new LoadEventLoops(options.threads);
  }

  /** Runs all scenarios once and reports each result as soon as it is available. */
  void round(int round, List<Scenario> scenarios, Consumer<Measurement> results)
      throws InterruptedException {
    for (Scenario scenario : scenarios) {
      if (scenario.isFresh() && external != null) {
        out.println(scenario.name() + ": needs members of our own; left out");
        continue;
      }
      if (!supports(scenario)) {
        out.println(scenario.name() + ": " + target.label() + " has nothing like it; left out");
        continue;
      }
      run(scenario, round, results, null);
    }
  }

  @Override
  public boolean supports(Scenario scenario) {
    return !scenario.isLeaseholdOnly() || target != BenchTarget.ETCD;
  }

  @Override
  public Measurement measure(Scenario scenario, int round) throws InterruptedException {
    restoreWarmLeader();
    List<Measurement> results = new ArrayList<>();
    run(scenario, round, results::add, null);
    if (failures > 0) {
      throw new BenchException("a scenario failed, so the table stays as it is");
    }
    return results.get(0);
  }

  /**
   * Runs one scenario.
   *
   * @param together shared with a runner that loads another cluster at the same time
   */
  void run(Scenario scenario, int round, Consumer<Measurement> results, @Nullable Phaser together)
      throws InterruptedException {
    if (scenario.isFresh()) {
      closeCluster();
    }
    BenchProgress here = progress.of(scenario.name());
    boolean isSpent = scenario.isFresh();
    boolean isFirst = cluster == null;
    try {
      BenchCluster current = cluster(scenario, here);
      try (Bench bench =
          new Bench(scenario, current, loops, options.load, isFirst, here, together)) {
        ScenarioResult result = scenario.body().run(bench);
        here.clear();
        Measurement measured = new Measurement(setup(current, isFirst, round), result);
        print(measured.json());
        results.accept(measured);
      }
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception | AssertionError e) {
      here.clear();
      failures++;
      isSpent = true;
      out.println(scenario.name() + " failed: " + e.getMessage());
      if (!(e instanceof BenchException)) {
        e.printStackTrace(out);
      }
    } finally {
      if (together != null) {
        together.arriveAndDeregister();
      }
    }
    if (isSpent && external == null) {
      closeCluster();
    }
  }

  private void print(String line) throws IOException {
    out.println(line);
    if (options.json != null) {
      Files.writeString(
          options.json, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
  }

  private MeasurementSetup setup(BenchCluster on, boolean isFirst, int round) {
    String jdk = on.pids().values().stream().findFirst().map(ProcessInfo::javaVersion).orElse("");
    MeasurementSetup.Start start = MeasurementSetup.Start.UNKNOWN;
    if (external == null) {
      start = isFirst ? MeasurementSetup.Start.COLD : MeasurementSetup.Start.WARM;
    }
    return new MeasurementSetup(
        Instant.now(),
        on.label(),
        on.version(),
        on.members().size(),
        options.access().inWords(),
        jdk,
        start,
        round);
  }

  private BenchCluster cluster(Scenario scenario, BenchProgress here) {
    BenchCluster current = cluster;
    if (current == null) {
      here.say("starting members");
      current =
          external != null
              ? external.get()
              : BenchCluster.start(
                  target,
                  options.members,
                  options.heap,
                  options.access(),
                  options.disks(),
                  scenario.flags());
      cluster = current;
      if (external == null) {
        disk = DiskInfo.describe(current.member(0).dataDirectory());
      }
    }
    return current;
  }

  @Override
  public String disk() {
    return disk;
  }

  @Override
  public void pause() {
    if (cluster != null) {
      warmLeader = warmLeader == null ? cluster.leader() : warmLeader;
      cluster.members().forEach(BenchMember::freeze);
    }
  }

  @Override
  public void resume() {
    if (cluster != null) {
      cluster.members().forEach(BenchMember::thaw);
      cluster.awaitReady();
    }
  }

  /** A pause causes an election, and another member would have to compile the leader's code. */
  private void restoreWarmLeader() {
    if (cluster != null && warmLeader != null) {
      BenchMember leader = cluster.leader();
      if (!leader.equals(warmLeader)) {
        leader.moveLeaderTo(warmLeader);
        cluster.awaitReady();
      }
    }
  }

  /** How many scenarios failed so far. */
  int failures() {
    return failures;
  }

  private void closeCluster() {
    if (cluster != null) {
      cluster.close();
      cluster = null;
      warmLeader = null;
    }
  }

  @Override
  public void close() {
    closeCluster();
    loops.close();
  }
}
