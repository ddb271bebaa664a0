package io.leasehold.raft.storage.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.raft.storage.keys.KeyIntervals.Whole;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class KeyIntervalsTest {
  private static final int INTERVAL_KEYS = 4;
  private static final int KEYS = 500;
  private static final int STEPS = 2_000;
  private static final long SEEDS = 20;

  @Test
  void countsMatchAReferenceSet() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Random random = new Random(seed);
      TreeSet<ByteArray> keys = new TreeSet<>();
      for (int i = random.nextInt(KEYS); i > 0; i--) {
        keys.add(key(random.nextInt(KEYS)));
      }
      KeyIntervals intervals = counted(keys);
      for (int step = 0; step < STEPS; step++) {
        // First there come to be more keys, then fewer.
        boolean isPut = random.nextInt(STEPS) > step;
        ByteArray key = key(random.nextInt(KEYS));
        if (isPut ? keys.add(key) : keys.remove(key)) {
          intervals.add(key, isPut ? 1 : -1);
        }
        splitOne(intervals, keys);
        check(intervals, keys, range(random));
      }
      check(intervals, keys, new KeyBounds(ByteArray.EMPTY, null));
      assertThat(intervals.size())
          .as("intervals of %d keys, seed %d", keys.size(), seed)
          .isLessThanOrEqualTo(2 * keys.size() / INTERVAL_KEYS + 2);
    }
  }

  /**
   * Checks that the whole intervals lie within the range, and that the remainder spans at most two
   * intervals.
   */
  private static void check(KeyIntervals intervals, NavigableSet<ByteArray> keys, KeyBounds range) {
    Whole whole = intervals.within(range);
    long expected = in(keys, range).size();
    if (whole == null) {
      assertThat(expected).as("%s", range).isLessThanOrEqualTo(2L * (2 * INTERVAL_KEYS + 1));
      return;
    }
    assertThat(whole.keys()).as("%s", whole).isEqualTo(in(keys, whole.range()).size());
    assertThat(whole.range().first()).isGreaterThanOrEqualTo(range.first());
    if (range.end() != null) {
      assertThat(whole.range().end()).isNotNull().isLessThanOrEqualTo(range.end());
    }
    assertThat(expected - whole.keys())
        .as("read of %s", range)
        .isBetween(0L, 2L * (2 * INTERVAL_KEYS + 1));
  }

  @Test
  void keysThatAreNotCountedYetChangeNothing() {
    KeyIntervals intervals = new KeyIntervals(INTERVAL_KEYS);
    assertThat(intervals.covers(ByteArray.EMPTY)).isFalse();
    intervals.add(key(1), 1);
    assertThat(intervals.within(new KeyBounds(ByteArray.EMPTY, null))).isNull();
    intervals.append(3, key(10));
    intervals.add(key(10), 1);
    intervals.add(key(9), 1);
    Whole whole = intervals.within(new KeyBounds(ByteArray.EMPTY, null));
    assertThat(whole).isEqualTo(new Whole(new KeyBounds(ByteArray.EMPTY, key(10)), 4));
    intervals.append(1, null);
    assertThatThrownBy(() -> intervals.append(1, null)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void copyIsUnaffectedByLaterChanges() {
    KeyIntervals intervals = new KeyIntervals(INTERVAL_KEYS);
    intervals.append(8, key(10));
    intervals.append(8, null);
    KeyIntervals copy = intervals.copy();
    for (int i = 0; i < 8; i++) {
      intervals.add(key(i), -1);
    }
    KeyBounds all = new KeyBounds(ByteArray.EMPTY, null);
    assertThat(copy.within(all)).isEqualTo(new Whole(all, 16));
    assertThat(intervals.within(all)).isEqualTo(new Whole(all, 8));
  }

  @Test
  void separatorBetweenTwoKeysIsShort() {
    assertThat(KeyIntervals.between(ByteArray.utf8("pods/a/17"), ByteArray.utf8("pods/b/03")))
        .isEqualTo(ByteArray.utf8("pods/b"));
    assertThat(KeyIntervals.between(ByteArray.utf8("a"), ByteArray.utf8("a/long/name")))
        .isEqualTo(ByteArray.utf8("a/"));
    assertThat(KeyIntervals.between(ByteArray.EMPTY, ByteArray.utf8("key")))
        .isEqualTo(ByteArray.utf8("k"));
  }

  private static KeyIntervals counted(NavigableSet<ByteArray> keys) {
    KeyIntervals intervals = new KeyIntervals(INTERVAL_KEYS);
    List<ByteArray> rest = new ArrayList<>(keys);
    while (rest.size() > INTERVAL_KEYS) {
      intervals.append(
          INTERVAL_KEYS,
          KeyIntervals.between(rest.get(INTERVAL_KEYS - 1), rest.get(INTERVAL_KEYS)));
      rest = rest.subList(INTERVAL_KEYS, rest.size());
    }
    intervals.append(rest.size(), null);
    return intervals;
  }

  private static void splitOne(KeyIntervals intervals, NavigableSet<ByteArray> keys) {
    int tooLarge = intervals.tooLarge();
    assertThat(tooLarge >= 0).isEqualTo(intervals.isLatestTooLarge());
    if (tooLarge >= 0) {
      List<ByteArray> within = new ArrayList<>(in(keys, intervals.rangeOf(tooLarge)));
      intervals.split(
          tooLarge,
          INTERVAL_KEYS,
          KeyIntervals.between(within.get(INTERVAL_KEYS - 1), within.get(INTERVAL_KEYS)));
    }
  }

  private static NavigableSet<ByteArray> in(NavigableSet<ByteArray> keys, KeyBounds range) {
    if (range.isEmpty()) {
      return new TreeSet<>();
    }
    return range.end() == null
        ? keys.tailSet(range.first(), true)
        : keys.subSet(range.first(), true, range.end(), false);
  }

  private static KeyBounds range(Random random) {
    ByteArray first = key(random.nextInt(KEYS));
    return new KeyBounds(first, random.nextInt(5) == 0 ? null : key(random.nextInt(KEYS)));
  }

  private static ByteArray key(int i) {
    return ByteArray.utf8("k" + (char) ('a' + i / 26) + (char) ('a' + i % 26));
  }
}
