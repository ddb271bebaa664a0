package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Measures how long busy Java clients take no lock after the leader is killed or frozen. */
@Command(
    name = "client-failover",
    description = "measure the pause of busy lock clients when the leader fails")
public final class LockFailoverBench implements Runnable {
  private static final int CLIENTS = 6;

  /** Long enough for a client to move to the leader. */
  private static final Duration LOAD = Duration.ofSeconds(5);

  private static final Duration RECOVERY_MAX = Duration.ofSeconds(30);

  @Parameters(arity = "0..1", paramLabel = "ROUNDS", description = "default 5")
  int rounds = 5;

  @Override
  public void run() {
    List<Long> killed = new ArrayList<>();
    List<Long> frozen = new ArrayList<>();
    try (BenchCluster cluster = BenchCluster.start(BenchTarget.LEASEHOLD)) {
      for (int round = 0; round < rounds; round++) {
        cluster.startAndAwait(List.of(measure(cluster, MemberProcess::kill, killed)));
        measure(cluster, MemberProcess::freeze, frozen).thaw();
        cluster.awaitReady();
      }
    }
    print("killed", killed);
    print("frozen", frozen);
  }

  /** Adds each client's pause in milliseconds to a list, and returns the leader that has failed. */
  private static BenchMember measure(
      BenchCluster cluster, Consumer<MemberProcess> fault, List<Long> pauses) {
    List<LockClient> clients = new ArrayList<>();
    List<LockThreads> loads = new ArrayList<>();
    try {
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(new LeaseholdLockClient(List.of(cluster.urls())));
        loads.add(new LockThreads(false));
        loads.get(i).start("failover-" + i, clients.get(i));
      }
      loads.forEach(LockThreads::awaitActive);
      Conditions.letPass(LOAD);
      BenchMember leader = cluster.leader();
      fault.accept(leader);
      awaitLocks(loads, pauses);
      return leader;
    } finally {
      loads.forEach(LockThreads::close);
      clients.forEach(LockClient::close);
    }
  }

  private static void awaitLocks(List<LockThreads> loads, List<Long> pauses) {
    long begunNanos = System.nanoTime();
    // One more lock may have been granted before the fault.
    Map<LockThreads, Long> paused = new HashMap<>();
    loads.forEach(load -> paused.put(load, load.count() + 1));
    Conditions.await(
        "all clients take locks again",
        RECOVERY_MAX,
        () -> {
          for (LockThreads load : loads) {
            if (load.count() > paused.getOrDefault(load, Long.MAX_VALUE)) {
              paused.remove(load);
              pauses.add(Duration.ofNanos(System.nanoTime() - begunNanos).toMillis());
            }
          }
          return paused.isEmpty();
        });
  }

  private static void print(String fault, List<Long> pauses) {
    List<Long> sorted = pauses.stream().sorted().toList();
    System.out.printf(
        "leader %s: median %d ms, from %d to %d ms%n",
        fault, sorted.get(sorted.size() / 2), sorted.get(0), sorted.get(sorted.size() - 1));
  }
}
