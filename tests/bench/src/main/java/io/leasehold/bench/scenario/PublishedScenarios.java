package io.leasehold.bench.scenario;

import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.measure.CpuTimes;
import io.leasehold.bench.measure.ProcessInfo;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.ScenarioResult;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Defines the scenarios that only the published table has. */
public final class PublishedScenarios {
  public static final Scenario COLD =
      Scenario.fresh(
          "acquire-cold",
          "acquire-256 on members that have just started",
          bench -> bench.measure(LockScenarios.withOwnLeases(bench, 256), 0, bench.seconds(10)));
  public static final Scenario RECIPE_COLD =
      Scenario.fresh(
          "recipe-cold",
          "recipe-64 on members that have just started",
          bench -> bench.measure(LockScenarios.withRecipe(bench, 64), 0, bench.seconds(10)));
  public static final Scenario PYTHON =
      Scenario.any("python", "256 free locks in flight from Python", PublishedScenarios::python);
  public static final Scenario NODE =
      Scenario.any("node", "256 free locks in flight from Node", PublishedScenarios::node);
  public static final Scenario AT_REST =
      Scenario.any("at-rest", "CPU time and memory without clients", PublishedScenarios::atRest);

  public static final Scenario COMMAND =
      Scenario.any("command", "one get by leasectl or etcdctl", PublishedScenarios::command);

  private static final Pattern RATE = Pattern.compile("(\\d+) locks/s");
  private static final int SECONDS = 4;

  private PublishedScenarios() {}

  private static ScenarioResult python(Bench bench) {
    String library = bench.cluster().leader().isLeasehold() ? "leasehold" : "etcd3";
    // Debian's python3-etcd3 is installed for this Python alone.
    return client(bench, "/usr/bin/python3", "clients/python/tests/bench.py", library);
  }

  private static ScenarioResult node(Bench bench) {
    Path library =
        bench.cluster().leader().isLeasehold()
            ? release(bench).resolve("clients/node")
            : Distribution.ROOT.resolve("tests/bench/target/node_modules/etcd3");
    return client(bench, "node", "clients/node/test/bench.js", library + "/lib/index.js");
  }

  /** Each release is measured with its own clients. */
  private static Path release(Bench bench) {
    return bench.cluster().label().equals(BenchTarget.FORMER.label())
        ? Distribution.FORMER
        : Distribution.ROOT;
  }

  private static ScenarioResult client(Bench bench, String program, String script, String library) {
    CpuTimes before = bench.cpuTimes();
    String endpoint = bench.cluster().leader().endpoint();
    int seconds = bench.warmUpSeconds() + bench.seconds(SECONDS);
    String output =
        HostPrograms.run(
            Distribution.ROOT,
            Map.of("PYTHONPATH", release(bench) + "/clients/python"),
            List.of(program, script, library, endpoint, Integer.toString(seconds)));
    Matcher rate = RATE.matcher(output);
    if (!rate.find()) {
      throw new BenchException(script + " printed no rate: " + output);
    }
    Figure figure = Figure.higher("perSecond", Double.parseDouble(rate.group(1)));
    return bench.result(0, List.of(figure), new IntervalStats(), before);
  }

  private static ScenarioResult command(Bench bench) {
    BenchMember leader = bench.cluster().leader();
    String tool = leader.isLeasehold() ? release(bench) + "/leasectl" : "etcdctl";
    HostPrograms.run(tool, leader.isLeasehold() ? "--prepare" : "version");
    CpuTimes before = bench.cpuTimes();
    long beginNanos = System.nanoTime();
    HostPrograms.run(tool, "--endpoints", leader.endpoint(), "get", "key");
    Figure took = Figure.lower("millis", (System.nanoTime() - beginNanos) / 1e6);
    return bench.result(0, List.of(took), new IntervalStats(), before);
  }

  private static ScenarioResult atRest(Bench bench) throws InterruptedException {
    bench.await("resting", Duration.ofSeconds(bench.warmUpSeconds()), () -> false);
    CpuTimes before = bench.cpuTimes();
    int seconds = bench.seconds(SECONDS);
    bench.await("measuring", Duration.ofSeconds(seconds), () -> false);
    List<Figure> figures =
        List.of(
            Figure.lower(
                "cpuMillisPerSecond", bench.cpuSince(before).serversSeconds() * 1000 / seconds),
            Figure.lower(
                "residentMegabytes",
                ProcessInfo.residentBytes(bench.cluster().leader().pid()) / 1e6));
    return bench.result(0, figures, new IntervalStats(), before);
  }
}
