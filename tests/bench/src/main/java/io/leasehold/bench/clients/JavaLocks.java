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
 * <p>Each client is given all members. Leasehold's clients then move their locks to the leader,
 * while Curator's stay with a random server. Many threads are divided among one client for each
 * member.
 */
public enum JavaLocks {
  ONE_THREAD("java-1", "one thread", 1, 1),
  AT_FOLLOWER("java-1-follower", "one thread that stays at a follower", 1, 1),
  FREE("java-64", "64 threads, 64 locks", 64, 64),
  CONTENDED("java-contended", "64 threads, one lock", 64, 1);

  /** Unmeasured load on the new connections, during which Leasehold's clients find the leader. */
  private static final Duration RAMP_UP = Duration.ofMillis(3500);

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
        scenarioName,
        description,
        bench ->
            measure(
                bench.cluster(), bench.cluster().followers().get(0), 1, LeaseholdLockClient::new));
  }

  /** Runs this workload with Curator. */
  public ScenarioResult measure(ZooKeeperCluster cluster) {
    // A single client is replaced several times, so that its random server does not decide the
    // result.
    int turns = this == ONE_THREAD ? 2 * cluster.members().size() : 1;
    return measure(cluster, cluster.follower(), turns, CuratorLockClient::new);
  }

  private ScenarioResult measure(
      Cluster<?> cluster,
      MemberProcess follower,
      int turns,
      Function<List<String>, LockClient> connect) {
    List<String> endpoints =
        this == AT_FOLLOWER
            ? List.of(follower.endpoint())
            : cluster.members().stream().map(MemberProcess::endpoint).toList();
    int clients = Math.min(threads, endpoints.size());
    CpuTimes before = cpuTimes(cluster);
    long count = 0;
    double seconds = 0;
    double serversSeconds = 0;
    for (int turn = 0; turn < turns; turn++) {
      Sample sample =
          load(
              cluster,
              Stream.generate(() -> connect.apply(endpoints)).limit(clients).toList(),
              turns);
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
  private Sample load(Cluster<?> cluster, List<LockClient> clients, int turns) {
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
      Conditions.letPass(RAMP_UP.dividedBy(turns));
      return sample(cluster, load, MEASURED.dividedBy(turns));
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
