package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchCluster.SecurityMode;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.cluster.MemberDisks;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LossReason;
import io.leasehold.client.Partitions;
import io.leasehold.harness.Conditions;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures the CPU time of two instances that start, rebalance and close a number of partitions.
 */
@Command(
    name = "client-partitions",
    description = "measure the client's CPU time for many partitions")
public final class PartitionsBench implements Runnable {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration PHASE_MAX = Duration.ofMinutes(5);

  @Parameters(paramLabel = "PARTITIONS", description = "even numbers; default 1000 1000 10000")
  List<Integer> counts = List.of(1000, 1000, 10_000);

  private final AtomicInteger starts = new AtomicInteger();

  @Override
  public void run() {
    try (BenchCluster cluster =
        BenchCluster.start(
            BenchTarget.LEASEHOLD, 1, "1g", SecurityMode.OPEN, MemberDisks.SHARED, List.of())) {
      counts.forEach(count -> measure(cluster, count));
    }
  }

  private void measure(BenchCluster cluster, int count) {
    LeaseClient client = LeaseClient.builder(cluster.urls()).build();
    List<Partitions> instances = new ArrayList<>();
    String name = "p" + System.nanoTime();
    Runnable join = () -> instances.add(client.partitions(name, count, TTL, this::consume));
    starts.set(0);
    long start = cpuMillis(join, () -> starts.get() >= count);
    long rebalance = cpuMillis(join, () -> starts.get() >= count * 3 / 2);
    long leave = cpuMillis(instances.get(1)::close, () -> starts.get() >= count * 2);
    long lost =
        client.statistics().leasesLost().entrySet().stream()
            .filter(one -> one.getKey() != LossReason.CLOSED)
            .mapToLong(Map.Entry::getValue)
            .sum();
    int threads = Thread.activeCount() - count;
    long close =
        cpuMillis(
            client::close,
            () -> ManagementFactory.getThreadMXBean().getThreadCount() < threads + 20);
    System.out.printf(
        "%d partitions: %d ms of CPU (start %d, join %d, leave %d, close %d), %d leases lost%n",
        count, start + rebalance + leave + close, start, rebalance, leave, close, lost);
  }

  private void consume(int partition, Hold hold) throws Exception {
    starts.incrementAndGet();
    hold.handOverRequested().get();
  }

  private static long cpuMillis(Runnable action, BooleanSupplier isDone) {
    Duration before = cpu();
    action.run();
    Conditions.await("the partitions settle", PHASE_MAX, isDone::getAsBoolean);
    return cpu().minus(before).toMillis();
  }

  private static Duration cpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }
}
