package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.cluster.ZooKeeperCluster;
import io.leasehold.bench.measure.CpuTimes;
import io.leasehold.bench.measure.CpuUse;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.ScenarioResult;
import io.leasehold.bench.scenario.Scenario;
import io.leasehold.harness.Cluster;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures the same lock workloads with Leasehold's Java client and with Curator.
 *
 * <p>A lock is faster through the leader, so all members are used equally. Each member has one
 * client. Many threads are divided among the clients, and a single thread stays with each client
 * for a third of the time.
 */
public enum JavaLocks {
  ONE_THREAD("java-1", "one thread", 1, 1),
  FREE("java-64", "64 threads, 64 locks", 64, 64),
  CONTENDED("java-contended", "64 threads, one lock", 64, 1);

  /** Unmeasured load on the new connections, during which members forget the previous clients. */
  private static final Duration RAMP_UP = Duration.ofSeconds(1);

  private static final Duration QUEUE_MAX = Duration.ofSeconds(10);
  private static final Duration MEASURED = Duration.ofSeconds(3);

  private record Sample(long locks, double seconds, double serversSeconds) {}

  private final String scenarioName;
  private final String description;
  private final int threads;
  private final int locks;

  JavaLocks(String scenarioName, String description, int threads, int locks) {
    this.scenarioName = scenarioName;
    this.description = description;
    this.threads = threads;
    this.locks = locks;
  }

  /** Returns the workload behind a scenario; empty for all other scenarios. */
  public static Optional<JavaLocks> of(Scenario scenario) {
    return Stream.of(values()).filter(one -> one.scenarioName.equals(scenario.name())).findFirst();
  }

  /** Returns the scenario that runs this workload on Leasehold. */
  public Scenario scenario() {
    return Scenario.leaseholdOnly(
        scenarioName, description, bench -> measure(bench.cluster(), LeaseholdLockClient::new));
  }

  /** Runs this workload with Curator. */
  public ScenarioResult measure(ZooKeeperCluster cluster) {
    return measure(cluster, CuratorLockClient::new);
  }

  private ScenarioResult measure(Cluster<?> cluster, Function<MemberProcess, LockClient> connect) {
    List<List<MemberProcess>> turns =
        threads == 1
            ? cluster.members().stream().map(List::<MemberProcess>of).toList()
            : List.of(List.copyOf(cluster.members()));
    CpuTimes before = cpuTimes(cluster);
    long count = 0;
    double seconds = 0;
    double serversSeconds = 0;
    for (List<MemberProcess> members : turns) {
      Sample sample =
          load(cluster, members.stream().map(connect).toList(), MEASURED.dividedBy(turns.size()));
      count += sample.locks();
      seconds += sample.seconds();
      serversSeconds += sample.serversSeconds();
    }
    if (count == 0) {
      throw new BenchException("no lock was acquired in " + MEASURED.toSeconds() + " s");
    }
    List<Figure> figures =
        List.of(
            Figure.higher("perSecond", count / seconds),
            Figure.lower("serverMillisEach", serversSeconds * 1000 / count));
    return new ScenarioResult(
        scenarioName,
        RAMP_UP.toMillis() / 1e3,
        seconds,
        figures,
        Map.of(),
        "",
        cpuTimes(cluster).since(before));
  }

  /** Loads the cluster through some clients, and closes them. */
  private Sample load(Cluster<?> cluster, List<LockClient> clients, Duration time) {
    boolean isContended = locks < threads;
    try (LockThreads load = new LockThreads(isContended)) {
      for (int i = 0; i < threads; i++) {
        load.start(lockName(i), clients.get(i % clients.size()));
      }
      load.awaitActive();
      if (isContended) {
        Conditions.await(
            "most threads queue in the cluster",
            QUEUE_MAX,
            () -> load.hasFailed() || clients.get(0).queueLength(lockName(0)) > threads * 3 / 4);
      }
      Conditions.letPass(RAMP_UP);
      return sample(cluster, load, time);
    } finally {
      clients.forEach(LockClient::close);
    }
  }

  private String lockName(int thread) {
    return scenarioName + "-" + thread % locks;
  }

  private static Sample sample(Cluster<?> cluster, LockThreads load, Duration time) {
    // CpuTimes reads the members' times first, so each count is read just before it.
    long startNanos = System.nanoTime();
    long countBefore = load.count();
    CpuTimes before = cpuTimes(cluster);
    Conditions.letPass(time);
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    long count = load.count() - countBefore;
    CpuUse cpu = cpuTimes(cluster).since(before);
    cluster.assertAllRun();
    return new Sample(count, seconds, cpu.serversSeconds());
  }

  private static CpuTimes cpuTimes(Cluster<?> cluster) {
    return CpuTimes.now(
        cluster.members().stream()
            .collect(Collectors.toMap(MemberProcess::name, MemberProcess::pid)));
  }
}
