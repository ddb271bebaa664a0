package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the number of keys in each of many adjacent intervals, so that a wide range can be counted
 * without reading its keys.
 *
 * <p>Two neighbours together have more keys than {@code intervalKeys}, unless their values are so
 * large that fewer were counted at once. An interval takes about a hundred bytes. Not thread-safe.
 */
public final class KeyIntervals {
  private static final int CAPACITY_INITIAL = 16;

  private final int intervalKeys;

  /**
   * The first key of each interval, or a shorter key that sorts after all keys of the previous
   * interval.
   */
  private final List<ByteArray> starts;

  private int[] counts;

  /** The first key that is not counted; null when all are. */
  private @Nullable ByteArray end;

  /** The interval that changed last: most often the next change is in it, too. */
  private int latest;

  /**
   * @param intervalKeys keys of an interval when it is made; it is too large with twice as many
   */
  KeyIntervals(int intervalKeys) {
    this.intervalKeys = intervalKeys;
    this.starts = new ArrayList<>();
    this.counts = new int[CAPACITY_INITIAL];
    this.end = ByteArray.EMPTY;
  }

  private KeyIntervals(KeyIntervals other) {
    this.intervalKeys = other.intervalKeys;
    this.starts = new ArrayList<>(other.starts);
    this.counts = Arrays.copyOf(other.counts, Math.max(1, other.starts.size()));
    this.end = other.end;
  }

  /**
   * Intervals fully contained in a range.
   *
   * @param range from the first of them to the last
   */
  public record Whole(KeyBounds range, long keys) {}

  KeyIntervals copy() {
    return new KeyIntervals(this);
  }

  int size() {
    return starts.size();
  }

  /** Returns how many keys an interval has when it is made. */
  int intervalKeys() {
    return intervalKeys;
  }

  /** Returns the first key that is not counted; null when all are. */
  @Nullable ByteArray end() {
    return end;
  }

  /** Returns whether a key lies in the counted range. */
  boolean covers(ByteArray key) {
    return end == null || key.compareTo(end) < 0;
  }

  /** Returns the intervals fully contained in a range, or null when there are none. */
  public @Nullable Whole within(KeyBounds range) {
    int from = atOrAfter(range.first());
    int to = endingIn(range);
    if (from >= to) {
      return null;
    }
    long keys = 0;
    for (int i = from; i < to; i++) {
      keys += counts[i];
    }
    return new Whole(new KeyBounds(starts.get(from), endOf(to - 1)), keys);
  }

  /** Returns the index of the first interval that starts at a key or after it. */
  private int atOrAfter(ByteArray key) {
    int found = Collections.binarySearch(starts, key);
    return found >= 0 ? found : -found - 1;
  }

  /** Returns the number of intervals that end before the end of the range does, or with it. */
  private int endingIn(KeyBounds range) {
    ByteArray rangeEnd = range.end();
    if (rangeEnd == null || (end != null && end.compareTo(rangeEnd) <= 0)) {
      return starts.size();
    }
    int found = Collections.binarySearch(starts, rangeEnd);
    return found >= 0 ? found : Math.max(0, -found - 2);
  }

  private @Nullable ByteArray endOf(int interval) {
    return interval + 1 < starts.size() ? starts.get(interval + 1) : end;
  }

  /**
   * Adjusts the count for a created or deleted key; ignores keys beyond the counted range.
   *
   * @param difference 1 or -1
   */
  void add(ByteArray key, int difference) {
    if (!covers(key)) {
      return;
    }
    int interval = intervalOf(key);
    counts[interval] += difference;
    latest = difference < 0 ? mergedWithNeighbours(interval) : interval;
  }

  private int intervalOf(ByteArray key) {
    if (latest < starts.size() && starts.get(latest).compareTo(key) <= 0) {
      ByteArray latestEnd = endOf(latest);
      if (latestEnd == null || key.compareTo(latestEnd) < 0) {
        return latest;
      }
    }
    int found = Collections.binarySearch(starts, key);
    return found >= 0 ? found : -found - 2;
  }

  /** Merges small adjacent intervals; returns the index of the result. */
  private int mergedWithNeighbours(int interval) {
    if (interval + 1 < starts.size() && counts[interval] + counts[interval + 1] <= intervalKeys) {
      mergeWithNext(interval);
    }
    if (interval > 0 && counts[interval - 1] + counts[interval] <= intervalKeys) {
      mergeWithNext(interval - 1);
      return interval - 1;
    }
    return interval;
  }

  private void mergeWithNext(int interval) {
    counts[interval] += counts[interval + 1];
    System.arraycopy(counts, interval + 2, counts, interval + 1, starts.size() - interval - 2);
    starts.remove(interval + 1);
  }

  /**
   * Counts further keys: those from {@link #end} on.
   *
   * @param newEnd the first key that is not counted now; null when all are
   */
  void append(int keys, @Nullable ByteArray newEnd) {
    ByteArray start = end;
    if (start == null) {
      throw new IllegalStateException("all keys are counted");
    }
    insert(starts.size(), start, keys);
    end = newEnd;
  }

  /** Returns the index of an interval with too many keys, or -1. */
  int tooLarge() {
    for (int i = 0; i < starts.size(); i++) {
      if (isTooLarge(i)) {
        return i;
      }
    }
    return -1;
  }

  /** Returns whether the interval that changed last has too many keys. */
  boolean isLatestTooLarge() {
    return latest < starts.size() && isTooLarge(latest);
  }

  private boolean isTooLarge(int interval) {
    return counts[interval] > 2 * intervalKeys;
  }

  /** Returns the range of an interval. */
  KeyBounds rangeOf(int interval) {
    return new KeyBounds(starts.get(interval), endOf(interval));
  }

  /**
   * Splits an interval.
   *
   * @param keysBefore how many of its keys are before {@code at}
   */
  void split(int interval, int keysBefore, ByteArray at) {
    insert(interval + 1, at, counts[interval] - keysBefore);
    counts[interval] = keysBefore;
  }

  private void insert(int interval, ByteArray start, int keys) {
    int size = starts.size();
    if (size == counts.length) {
      counts = Arrays.copyOf(counts, 2 * size);
    }
    System.arraycopy(counts, interval, counts, interval + 1, size - interval);
    counts[interval] = keys;
    starts.add(interval, start);
  }

  /** Returns the shortest key that is greater than one key and not greater than the next. */
  static ByteArray between(ByteArray below, ByteArray next) {
    int common = Arrays.mismatch(below.array(), next.array());
    return ByteArray.wrap(Arrays.copyOf(next.array(), common + 1));
  }

  @Override
  public String toString() {
    return starts.size() + " intervals up to " + end;
  }
}
