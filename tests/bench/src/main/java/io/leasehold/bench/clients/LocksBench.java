package io.leasehold.bench.clients;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Lock;
import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.load.Latencies;
import io.leasehold.client.DistributedLock;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Session;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Measures locks through jetcd and through Leasehold's client, in turn and on the same members. */
@Command(name = "client-locks", description = "measure locks through jetcd and the Java client")
public final class LocksBench implements Callable<Integer> {
  private static final Duration TTL = Duration.ofSeconds(60);
  private static final int CONTENDERS = 64;
  private static final int ROUNDS = 2;

  @Parameters(index = "0", arity = "0..1", paramLabel = "SECONDS", description = "default 10")
  int seconds = 10;

  @Parameters(index = "1", arity = "0..1", paramLabel = "LEASEHOLD|ETCD")
  BenchTarget target = BenchTarget.LEASEHOLD;

  private int names;

  /** Contends for one lock, with a lease of its own. */
  private record Contender(Step lockAndUnlock, Step leave) {}

  private interface Step {
    void run() throws Exception;
  }

  @Override
  public Integer call() throws Exception {
    try (BenchCluster cluster = BenchCluster.start(target)) {
      System.out.printf("%s, %d s each, the first turn warms up%n", target, seconds);
      for (int turn = 0; turn <= ROUNDS; turn++) {
        for (int contenders : List.of(1, CONTENDERS)) {
          measure(cluster, turn, "jetcd", contenders);
          measure(cluster, turn, "lease-client", contenders);
        }
      }
    }
    return 0;
  }

  private void measure(BenchCluster cluster, int turn, String client, int count) throws Exception {
    String name = "bench/" + names++;
    ExecutorService threads = Executors.newFixedThreadPool(count);
    try (Client jetcd = Client.builder().endpoints(cluster.urls()).build();
        LeaseClient ours = LeaseClient.builder(cluster.urls()).build()) {
      List<Contender> contenders = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        contenders.add(client.equals("jetcd") ? contender(jetcd, name) : contender(ours, name));
      }
      long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
      Latencies all = new Latencies();
      for (Future<Latencies> each :
          contenders.stream().map(one -> threads.submit(() -> contend(one, endNanos))).toList()) {
        all.add(each.get());
      }
      System.out.printf(
          Locale.ROOT,
          "%d %-12s %2d contenders: %7.0f times a second, lock and unlock p50 %8.2f ms, p99 %8.2f ms%n",
          turn,
          client,
          count,
          (double) all.count() / seconds,
          all.millis(50),
          all.millis(99));
      for (Contender contender : contenders) {
        contender.leave().run();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static Latencies contend(Contender contender, long endNanos) {
    Latencies latencies = new Latencies();
    try {
      while (System.nanoTime() - endNanos < 0) {
        long startNanos = System.nanoTime();
        contender.lockAndUnlock().run();
        latencies.record(System.nanoTime() - startNanos);
      }
    } catch (Exception e) {
      System.out.println("failed: " + e);
    }
    return latencies;
  }

  private static Contender contender(Client client, String name) throws Exception {
    Lock locks = client.getLockClient();
    ByteSequence key = ByteSequence.from(name, StandardCharsets.UTF_8);
    long leaseId = client.getLeaseClient().grant(TTL.toSeconds()).get().getID();
    return new Contender(
        () -> locks.unlock(locks.lock(key, leaseId).get().getKey()).get(),
        () -> client.getLeaseClient().revoke(leaseId).get());
  }

  @SuppressWarnings("LockNotBeforeTry") // nothing is done under the lock
  private static Contender contender(LeaseClient client, String name) {
    Session session = client.openSession(TTL);
    DistributedLock lock = session.lock(name);
    return new Contender(
        () -> {
          lock.lock();
          lock.unlock();
        },
        session::close);
  }
}
