package io.leasehold.raft.jraft.log;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** Tracks how many bytes each stretch of the Raft log takes on disk. Any thread. */
public final class LogSizes {
  /** Entries are counted together until they have this size. It is the precision of the sums. */
  private static final long STRETCH_BYTES = 256 << 10;

  /** The bytes of each stretch, by its last index. */
  private final NavigableMap<Long, Long> stretches = new TreeMap<>();

  private final AtomicLong addedBytes = new AtomicLong();

  /** Counts entries that end at an index. */
  synchronized void add(long lastIndex, long bytes) {
    addedBytes.addAndGet(bytes);
    long sum = bytes;
    Map.Entry<Long, Long> previous = stretches.lowerEntry(lastIndex);
    if (previous != null && previous.getValue() < STRETCH_BYTES) {
      stretches.remove(previous.getKey());
      sum += previous.getValue();
    }
    stretches.merge(lastIndex, sum, Long::sum);
  }

  synchronized void removeBefore(long index) {
    stretches.headMap(index).clear();
  }

  /**
   * Counts replaced entries with the last one that is kept, since they stay on disk for a while.
   */
  synchronized void replacedAfter(long index) {
    long bytes = bytesAfter(index);
    stretches.tailMap(index, false).clear();
    stretches.merge(index, bytes, Long::sum);
  }

  /** Returns the size of the entries after an index. */
  public synchronized long bytesAfter(long index) {
    return stretches.tailMap(index, false).values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the size of all entries that were ever counted. Takes no lock. */
  public long addedBytes() {
    return addedBytes.get();
  }
}
