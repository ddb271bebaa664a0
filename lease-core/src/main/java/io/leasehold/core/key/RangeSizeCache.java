package io.leasehold.core.key;

import io.leasehold.core.time.NanoClock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Caches the answer sizes of range queries for a second, for {@link AnswerEstimate}. Any thread.
 */
public final class RangeSizeCache {
  static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** With {@link #BOUNDS_BYTES_MAX}, this limits the cache to a third of a megabyte. */
  static final int QUERIES_MAX = 256;

  static final int BOUNDS_BYTES_MAX = 1 << 10;

  /** A scan ends once it exceeds {@code bytesMax}, so its size holds only for that limit. */
  private record Scan(RangeQuery query, long bytesMax) {}

  private record Size(long bytes, long measuredNanos) {}

  private final NanoClock clock;

  /** The oldest measurement first. */
  private final Map<Scan, Size> sizes = new LinkedHashMap<>();

  public RangeSizeCache(NanoClock clock) {
    this.clock = clock;
  }

  synchronized OptionalLong get(RangeQuery query, long bytesMax) {
    Size size = sizes.get(new Scan(query, bytesMax));
    return size == null || clock.nanoTime() - size.measuredNanos() >= AGE_NANOS_MAX
        ? OptionalLong.empty()
        : OptionalLong.of(size.bytes());
  }

  synchronized void put(RangeQuery query, long bytesMax, long bytes) {
    ByteArray end = query.range().end();
    if (query.range().first().length() + (end == null ? 0 : end.length()) > BOUNDS_BYTES_MAX) {
      return;
    }
    Scan scan = new Scan(query, bytesMax);
    sizes.remove(scan);
    sizes.put(scan, new Size(bytes, clock.nanoTime()));
    if (sizes.size() > QUERIES_MAX) {
      sizes.remove(sizes.keySet().iterator().next());
    }
  }
}
