package io.leasehold.api.partition;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.partition.PartitionMap.Entry;
import io.leasehold.api.partition.PartitionMap.Instance;
import io.leasehold.api.partition.PartitionMap.Partition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the assignment on seeded random states, and the keys that it reads. */
final class PartitionMapTest {
  private static final int SEEDS = 300;

  /** Simulates the keys of a name. Instance N has lease N. */
  private static final class Keys {
    final Random random;
    final int count;
    final Map<Long, Entry> instances = new HashMap<>();
    final Map<Integer, Long> holders = new HashMap<>();
    long revision;

    /** Begins with up to 9 instances, whose holdings are skewed and incomplete. */
    Keys(int seed) {
      random = new Random(seed);
      count = 1 + random.nextInt(50);
      int size = 1 + random.nextInt(9);
      LongStream.rangeClosed(1, size).forEach(this::join);
      for (int number = 0; number < count; number++) {
        if (random.nextInt(4) > 0) {
          holders.put(number, 1L + random.nextInt(1 + random.nextInt(size)));
        }
      }
    }

    void join(long lease) {
      put(lease, false, List.of());
    }

    void put(long lease, boolean isAway, List<Integer> reserved) {
      Entry old = instances.get(lease);
      String value = new InstanceValue(count, isAway, reserved).text();
      long created = old == null ? ++revision : old.createRevision();
      instances.put(lease, new Entry("instances/" + lease, value, lease, created));
    }

    List<Integer> heldBy(long lease) {
      return holders.keySet().stream()
          .filter(one -> holders.getOrDefault(one, 0L) == lease)
          .toList();
    }

    List<Long> targets() {
      List<Entry> all = new ArrayList<>(instances.values());
      holders.forEach(
          (number, lease) -> all.add(new Entry("partitions/" + number + "/a", "", lease, 1000)));
      return new PartitionMap(all)
          .partitions().stream().map(one -> requireNonNull(one.target()).leaseId()).toList();
    }

    /** Releases and acquires in a random order; returns how many partitions got a new holder. */
    int settle() {
      List<Long> targets = targets();
      List<Integer> open = new ArrayList<>(IntStream.range(0, count).boxed().toList());
      open.removeIf(number -> targets.get(number).equals(holders.get(number)));
      int moves = open.size();
      while (!open.isEmpty()) {
        Integer number = open.get(random.nextInt(open.size()));
        if (holders.remove(number) == null) {
          holders.put(number, targets.get(number));
          open.remove(/* element */ number);
        }
        assertThat(targets()).as("the targets while they are carried out").isEqualTo(targets);
      }
      Map<Long, Long> shares = targets.stream().collect(groupingBy(lease -> lease, counting()));
      long least = count / instances.size();
      assertThat(instances.keySet())
          .allSatisfy(
              lease -> assertThat(shares.getOrDefault(lease, 0L)).isBetween(least, least + 1));
      return moves;
    }
  }

  @Test
  void anyStateBecomesEvenWithTheFewestMoves() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Keys keys = new Keys(seed);
      List<Integer> held =
          keys.instances.keySet().stream()
              .map(lease -> keys.heldBy(lease).size())
              .sorted(Comparator.reverseOrder())
              .toList();
      int size = held.size();
      int kept =
          IntStream.range(0, size)
              .map(i -> Math.min(held.get(i), keys.count / size + (i < keys.count % size ? 1 : 0)))
              .sum();
      assertThat(keys.settle()).as("seed %d", seed).isEqualTo(keys.count - kept);
    }
  }

  @Test
  void aJoinOrALeaveMovesOnlyTheShareOfThatInstance() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Keys keys = new Keys(seed);
      int unused = keys.settle();
      keys.join(100);
      assertThat(keys.settle()).as("seed %d", seed).isEqualTo(keys.count / keys.instances.size());
      int share = keys.heldBy(1).size();
      keys.instances.remove(1L);
      assertThat(keys.settle()).as("seed %d", seed).isEqualTo(share);
    }
  }

  @Test
  void instancesThatAreAwayAndReturnMoveNothing() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Keys keys = new Keys(seed);
      int unused = keys.settle();
      List<Long> before = keys.targets();
      Map<Long, List<Integer>> reserved = new HashMap<>();
      for (long lease : List.copyOf(keys.instances.keySet())) {
        if (keys.random.nextBoolean()) {
          reserved.put(lease, keys.heldBy(lease));
          keys.put(lease, true, keys.heldBy(lease));
          keys.heldBy(lease).forEach(keys.holders::remove);
          assertThat(keys.targets()).as("seed %d", seed).isEqualTo(before);
        }
      }
      reserved.forEach(
          (lease, numbers) -> {
            keys.put(lease, false, numbers);
            assertThat(keys.targets()).isEqualTo(before);
          });
    }
  }

  @Test
  void theOldestInstanceDecidesTheCountAndTheOldestKeyHoldsALock() {
    PartitionMap map =
        new PartitionMap(
            List.of(
                new Entry("instances/a", "partitions=3", 1, 20),
                new Entry("instances/b", "partitions=2", 2, 10),
                new Entry("instances/c/d", "partitions=2", 3, 1),
                new Entry("instances/e", "other", 4, 2),
                new Entry("partitions/0/2", "", 2, 31),
                new Entry("partitions/0/9", "", 9, 30),
                new Entry("partitions/1/nested/9", "", 9, 32),
                new Entry("partitions/7/9", "", 9, 33)));
    assertThat(map.instances()).extracting(Instance::name).containsExactly("b");
    assertThat(map.refused()).extracting(Instance::name).containsExactly("a");
    assertThat(map.partitions())
        .extracting(one -> one.holder() == null ? 0 : one.holder().leaseId())
        .containsExactly(9L, 0L);
    assertThat(map.partitions()).extracting(Partition::owner).containsOnlyNulls();
  }

  @Test
  void keysThatAreNoUtf8MayGiveTwoInstancesOneName() {
    PartitionMap map =
        new PartitionMap(
            List.of(
                new Entry("instances/\uFFFD", "partitions=3", 1, 1),
                new Entry("instances/\uFFFD", "partitions=3", 2, 2)));
    assertThat(map.partitions()).extracting(Partition::target).hasSize(3).doesNotContainNull();
  }

  @Test
  void aValueIsRejectedOrReadsBackTheSame() {
    List<String> parts =
        List.of(" away", " reserved=", " reserved=1", ",", ",2", "0", "7", "99999999999", "-", " ");
    Random random = new Random(1);
    int accepted = 0;
    for (int round = 0; round < 20_000; round++) {
      StringBuilder built = new StringBuilder("partitions=" + random.nextInt(12));
      random.ints(random.nextInt(6), 0, parts.size()).forEach(i -> built.append(parts.get(i)));
      String text = built.toString();
      InstanceValue value = InstanceValue.parse(text).orElse(null);
      if (value != null) {
        accepted++;
        assertThat(value.text()).isEqualTo(text);
        assertThat(value.count()).isBetween(1, PartitionMap.COUNT_MAX);
        assertThat(value.reserved()).allMatch(number -> number >= 0 && number < value.count());
      }
    }
    assertThat(accepted).isGreaterThan(1000);
    int most = PartitionMap.COUNT_MAX;
    InstanceValue largest =
        new InstanceValue(most, true, IntStream.range(0, most).boxed().toList());
    assertThat(InstanceValue.parse(largest.text())).contains(largest);
  }
}
