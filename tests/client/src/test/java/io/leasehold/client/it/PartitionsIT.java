package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Partitions;
import io.leasehold.harness.Background;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests instances that share partitions, each with its own client. */
@Tag("tools")
final class PartitionsIT extends WithClient {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final List<Instance> instances = new ArrayList<>();
  private final Map<Integer, Hold> consuming = new ConcurrentHashMap<>();
  private final Map<Integer, Long> tokens = new ConcurrentHashMap<>();
  private final Map<Integer, Long> stoppedNanos = new ConcurrentHashMap<>();
  private final List<String> violations = new CopyOnWriteArrayList<>();
  private final AtomicInteger starts = new AtomicInteger();
  private final AtomicLong lastStartNanos = new AtomicLong();
  private final LongAccumulator longestGapNanos = new LongAccumulator(Math::max, 0);

  private record Instance(LeaseClient client, Partitions partitions) {
    void close() {
      partitions.close();
      client.close();
    }
  }

  @AfterEach
  void closeAll() {
    instances.parallelStream().forEach(Instance::close);
    assertThat(violations).isEmpty();
  }

  private void consume(int partition, Hold hold) throws Exception {
    long now = System.nanoTime();
    Hold other = consuming.put(partition, hold);
    Long before = tokens.put(partition, hold.fencingToken());
    if (other != null || (before != null && before > hold.fencingToken())) {
      violations.add("partition " + partition + " with token " + hold.fencingToken());
    }
    longestGapNanos.accumulate(now - stoppedNanos.getOrDefault(partition, now));
    lastStartNanos.set(now);
    starts.incrementAndGet();
    try {
      var unused = hold.handOverRequested().get();
      // The last write of a consumer, during which a wrongly admitted successor would start.
      client.keys().put("offsets/" + partition, "");
    } finally {
      stoppedNanos.put(partition, System.nanoTime());
      consuming.remove(partition);
    }
  }

  private Instance start(String name, int count, int number) {
    LeaseClient own = LeaseClient.connect(cluster.endpoints());
    return new Instance(own, own.partitions(name, count, TTL, "i" + number, GRACE, this::consume));
  }

  /** Waits until the instances of this process have even shares of so many partitions. */
  private void awaitEven(int count) {
    int least = count / instances.size();
    Conditions.await(
        "even shares",
        SOON.multipliedBy(2),
        () -> {
          var shares = instances.stream().mapToInt(one -> one.partitions.owned().size());
          var all = shares.summaryStatistics();
          return all.getSum() == count
              && consuming.size() == count
              && all.getMin() >= least
              && all.getMax() <= least + 1;
        });
  }

  /** Adds an instance, and returns the number of moves. */
  private int join(String name, int count) {
    starts.set(0);
    instances.add(start(name, count, instances.size()));
    awaitEven(count);
    return starts.get();
  }

  /** Restarts the instances one at a time, and checks that no partition moves. */
  private void restartEach(String name, int count) {
    starts.set(0);
    for (int i = 0; i < instances.size(); i++) {
      List<Integer> before = instances.get(i).partitions.owned();
      instances.get(i).close();
      instances.set(i, start(name, count, i));
      awaitEven(count);
      assertThat(instances.get(i).partitions.owned()).isEqualTo(before);
    }
    assertThat(starts).hasValue(count);
  }

  @Test
  void aJoinMovesOneShareAndARollingRestartNothing() {
    assertThat(join("small", 16)).isEqualTo(16);
    assertThat(join("small", 16)).isEqualTo(8);
    assertThat(join("small", 16)).isEqualTo(5);
    restartEach("small", 16);
  }

  @Test
  void anOwnerThatIsAskedReleasesToAWaiterAndTakesThePartitionBack() throws Exception {
    Assumptions.assumeTrue(server == Server.LEASEHOLD);
    int unused = join("asked", 2);
    String lock = "asked/partitions/1";
    var waiter = Background.call(() -> client.tryHold(lock, SOON, TTL));
    awaitQueue(lock + "/", 2);
    assertThat(client.handOver(lock).request().isTold()).isTrue();
    try (Hold hold = waiter.get().orElseThrow()) {
      assertThat(hold.isHeld()).isTrue();
      assertThat(consuming).containsOnlyKeys(0);
    }
    awaitEven(2);
    assertThat(starts).hasValue(3);
  }

  @Test
  @Tag("long")
  @Timeout(600)
  void twentyInstancesShare1024Partitions() {
    while (instances.size() < 19) {
      int unused = join("large", 1024);
    }
    long begin = System.nanoTime();
    int moves = join("large", 1024);
    assertThat(moves).isEqualTo(51);
    print("a join moves " + moves + " partitions and settles in", lastStartNanos.get() - begin);

    longestGapNanos.reset();
    restartEach("large", 1024);
    print("a rolling restart leaves a partition unserved for", longestGapNanos.get());

    longestGapNanos.reset();
    int share = instances.get(19).partitions.owned().size();
    starts.set(0);
    instances.remove(19).close();
    awaitEven(1024);
    assertThat(starts).hasValue(share);
    print(
        "an instance that stays away, beyond the grace,", longestGapNanos.get() - GRACE.toNanos());

    try (ChildProcess victim = Contender.startJava(Victim.class, cluster.endpoints())) {
      victim.awaitOutput("owns 51");
      starts.set(0);
      begin = System.nanoTime();
      victim.kill();
      awaitEven(1024);
      assertThat(starts).hasValue(51);
      print("after kill -9, with a TTL of 10 s, all are served in", lastStartNanos.get() - begin);
    }
  }

  private void print(String what, long nanos) {
    System.out.printf("partitions on %s: %s %d ms%n", server, what, nanos / 1_000_000);
  }

  /** Runs an instance in a process of its own. */
  static final class Victim {
    private Victim() {}

    public static void main(String[] arguments) throws InterruptedException {
      AtomicInteger owned = new AtomicInteger();
      Partitions unused =
          LeaseClient.connect(arguments[0])
              .partitions(
                  "large",
                  1024,
                  TTL,
                  (partition, hold) -> {
                    System.out.println("owns " + owned.incrementAndGet());
                    var unusedRequest = hold.handOverRequested().get();
                  });
      new CountDownLatch(1).await();
    }
  }
}
