package io.leasehold.server.insight.holders;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.LockKey;
import java.util.Arrays;

/**
 * Indexes the recorded ends of locks and elections by name, so that the pages of a long list share
 * one read of the event log.
 *
 * <p>A chained hash table in arrays, with 32 bytes for each end; the size of the event log limits
 * it. Filled by one thread, and then read by any.
 */
final class EndIndex {
  private static final int FIRST_CAPACITY = 1024;
  private static final int BUCKETS = 1 << 17;
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /**
   * Each end has a row of the hash of its name and kind, its token, its time, and the next row of
   * its bucket. Row 0 ends a chain.
   */
  private static final int COLUMNS = 4;

  private final int[] buckets = new int[BUCKETS];
  private long[] rows = new long[FIRST_CAPACITY * COLUMNS];
  private int used = COLUMNS;

  void add(ByteArray name, LockKey.Kind kind, long token, long millis) {
    if (used == rows.length) {
      rows = Arrays.copyOf(rows, 2 * used);
    }
    long hash = hash(name, kind);
    rows[used] = hash;
    rows[used + 1] = token;
    rows[used + 2] = millis;
    rows[used + 3] = buckets[bucket(hash)];
    buckets[bucket(hash)] = used;
    used += COLUMNS;
  }

  /** Returns when a key of the name and kind with a lower token last ended; 0 if none did. */
  long lastEndBefore(ByteArray name, LockKey.Kind kind, long token) {
    long hash = hash(name, kind);
    long latest = 0;
    for (int row = buckets[bucket(hash)]; row != 0; row = (int) rows[row + 3]) {
      if (rows[row] == hash && rows[row + 1] < token) {
        latest = Math.max(latest, rows[row + 2]);
      }
    }
    return latest;
  }

  private static int bucket(long hash) {
    return Long.hashCode(hash) & (BUCKETS - 1);
  }

  private static long hash(ByteArray name, LockKey.Kind kind) {
    long hash = (FNV_OFFSET ^ kind.name().hashCode()) * FNV_PRIME;
    for (byte next : name.array()) {
      hash = (hash ^ Byte.toUnsignedInt(next)) * FNV_PRIME;
    }
    return hash;
  }
}
