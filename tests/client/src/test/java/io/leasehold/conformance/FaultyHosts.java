package io.leasehold.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Runs a host for each language on three members, and injects faults while a host works under their
 * lock.
 */
final class FaultyHosts implements AutoCloseable {
  static final String LOCK = "work";
  private static final Duration TTL = Duration.ofSeconds(3);

  /** The other hosts may have nothing to do. */
  private static final Duration SUCCESSOR_MAX = Duration.ofSeconds(15);

  private enum Fault {
    PAUSE,
    CUT,
    KILL,
    KILL_LEADER
  }

  final LoopbackCluster cluster;
  final List<Host> hosts;
  private final long seed = Long.getLong("seed", 1);
  private final AtomicInteger arrivals = new AtomicInteger();

  /**
   * Holds a successor in the middle of its work while the former holder ends its own. Guards the
   * fields below.
   */
  private final ReentrantLock turn = new ReentrantLock(true);

  private final Random random = new Random(seed);
  private final List<Fault> injected = new CopyOnWriteArrayList<>();
  private final List<Fault> planned = new ArrayList<>();
  private final Set<String> disturbed = new HashSet<>();
  private int stepsToFault = 5;

  /** The clock of each host is {@code skew} behind that of the one before. */
  FaultyHosts(Path home, List<Adapter.Language> languages, Duration skew) {
    assumeTrue(HostPrograms.works("faketime", "--version"), "faketime is not installed");
    cluster = LoopbackCluster.start(home);
    hosts =
        languages.stream()
            .map(it -> new Host(it, skew.multipliedBy(languages.indexOf(it))))
            .toList();
  }

  /** Drives one client process. One thread. */
  final class Host {
    private final Adapter.Language language;
    private final Network network = new Network(cluster.members().stream().map(List::of).toList());
    final Duration behind;
    Adapter client;

    Host(Adapter.Language language, Duration behind) {
      this.language = language;
      this.behind = behind;
      start();
    }

    private void start() {
      client =
          new Adapter(
              language, "host", network.endpoints(), behind.isZero() ? Map.of() : clockVariables());
    }

    /** The program faketime would stand between the test's signals and the client. */
    private Map<String, String> clockVariables() {
      return Map.of(
          "LD_PRELOAD",
          HostPrograms.run("faketime", "-m", "-f", "+0", "printenv", "LD_PRELOAD").strip(),
          "FAKETIME",
          "-" + behind.toSeconds(),
          "FAKETIME_DONT_FAKE_MONOTONIC",
          "1",
          "FAKETIME_FORCE_MONOTONIC_FIX",
          "0");
    }

    /** Waits for the lock, and returns its token. */
    long lock() {
      while (true) {
        client.acquire("lock", LOCK, TTL);
        Conditions.await(
            "the lock", Duration.ofMinutes(2), () -> !client.state(LOCK).equals("waiting"));
        String[] state = client.state(LOCK).split(" ", -1);
        if (!state[0].equals("error")) {
          return Long.parseLong(state[1]);
        }
        System.out.println(client.name + ": " + String.join(" ", state));
      }
    }

    /**
     * Ends the work and releases, at times after a fault. Returns false if that fails, or the host
     * is killed. Work of one name meets one fault at most, so that another host can do it.
     */
    boolean finish(String work, BooleanSupplier rest) {
      int arrival = arrivals.incrementAndGet();
      turn.lock();
      try {
        if (--stepsToFault <= 0 && disturbed.add(work) && !survives(nextFault(), arrival)) {
          return false;
        }
        boolean isDone = rest.getAsBoolean();
        client.run("release " + LOCK);
        return isDone;
      } finally {
        turn.unlock();
      }
    }

    private boolean survives(Fault fault, int arrival) {
      switch (fault) {
        case PAUSE -> {
          client.signal("STOP");
          awaitSuccessor(arrival);
          client.signal("CONT");
        }
        case CUT -> {
          network.setDown(true);
          awaitSuccessor(arrival);
          network.setDown(false);
        }
        case KILL -> {
          client.close();
          start();
        }
        case KILL_LEADER -> {
          cluster.awaitReady();
          MemberProcess leader = cluster.leader();
          leader.kill();
          leader.start();
        }
      }
      return fault != Fault.KILL;
    }
  }

  private Fault nextFault() {
    if (planned.isEmpty()) {
      planned.addAll(List.of(Fault.values()));
    }
    Fault fault = planned.remove(random.nextInt(planned.size()));
    stepsToFault = 5 + random.nextInt(20);
    injected.add(fault);
    return fault;
  }

  private void awaitSuccessor(int arrival) {
    Conditions.until(SUCCESSOR_MAX, () -> arrivals.get() > arrival && turn.hasQueuedThreads());
    // In every second round of faults, the successor ends first.
    if ((injected.size() - 1) / Fault.values().length % 2 == 1) {
      turn.unlock();
      turn.lock();
    }
  }

  int faults() {
    return injected.size();
  }

  @Override
  public String toString() {
    return "seed " + seed + ", faults " + injected;
  }

  @Override
  public void close() {
    for (Host host : hosts) {
      host.client.close();
      host.network.close();
    }
    cluster.close();
  }
}
