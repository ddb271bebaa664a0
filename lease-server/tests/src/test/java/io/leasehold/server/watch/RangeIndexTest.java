package io.leasehold.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RangeIndexTest {
  private static final int SEEDS = 20;
  private static final int STEPS = 2000;

  @Test
  void findsExactlyTheRangesThatHoldTheKey() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Random random = new Random(seed);
      RangeIndex<Integer> index = new RangeIndex<>();
      Map<Integer, KeyBounds> model = new HashMap<>();
      for (int step = 0; step < STEPS; step++) {
        if (model.isEmpty() || random.nextInt(5) < 3) {
          KeyBounds range = range(random);
          index.add(range, step);
          model.put(step, range);
        } else {
          Integer any = List.copyOf(model.keySet()).get(random.nextInt(model.size()));
          index.remove(model.remove(any), any);
        }
        ByteArray key = key(random);
        List<Integer> found = new ArrayList<>();
        index.forEachAt(key, found::add);
        // Sorted: AssertJ compares lists in any order in quadratic time.
        assertThat(found.stream().sorted().toList())
            .as("seed %d step %d key %s", seed, step, key)
            .isEqualTo(
                model.entrySet().stream()
                    .filter(entry -> entry.getValue().contains(key))
                    .map(Map.Entry::getKey)
                    .sorted()
                    .toList());
      }
    }
  }

  /** The ranges arrive in order, so an unbalanced tree would be a list. */
  @Test
  void looksAtFewOfManyRanges() {
    RangeTree<Integer> tree = new RangeTree<>();
    int ranges = 10_000;
    for (int i = 0; i < ranges; i++) {
      tree.add(KeyBounds.prefix(ByteArray.utf8(String.format("service/%06d/", i))), i);
    }
    for (int i = 0; i < ranges; i++) {
      List<Integer> found = new ArrayList<>();
      int examined =
          tree.forEachAt(ByteArray.utf8(String.format("service/%06d/member", i)), found::add);
      assertThat(found).isEqualTo(List.of(i));
      assertThat(examined).isBetween(1, 50);
    }
  }

  private static KeyBounds range(Random random) {
    return switch (random.nextInt(4)) {
      case 0 -> KeyBounds.single(key(random));
      case 1 -> KeyBounds.prefix(key(random));
      case 2 -> new KeyBounds(key(random), null);
      default -> {
        ByteArray a = key(random);
        ByteArray b = key(random);
        yield a.compareTo(b) < 0 ? new KeyBounds(a, b) : new KeyBounds(b, a);
      }
    };
  }

  private static ByteArray key(Random random) {
    byte[] key = new byte[random.nextInt(4)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (random.nextInt(4) * 85);
    }
    return ByteArray.wrap(key);
  }
}
