package io.leasehold.server.insight.holders;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.ReplicatedState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Shares a {@link NameCount} between requests, the longer the more keys it has read. Open consoles
 * therefore cost a fixed rate of keys, however many locks and consoles there are.
 *
 * <p>Any thread that may read the disk. A request waits for a count that is running.
 */
final class NameCountCache {
  /** The rate at which counts read keys. A count of fewer keys is not reused. */
  static final int KEYS_PER_SECOND = 2000;

  /** Maximum counts that are kept. Each user that may not read all keys needs its own. */
  private static final int COUNTS_MAX = 16;

  private final ReplicatedState state;
  private final NanoClock clock;

  /** The least recently used first. */
  @GuardedBy("this")
  private final Map<Scope, Entry> counts = new LinkedHashMap<>(COUNTS_MAX, 0.75f, true);

  private record Scope(Visibility.Scope visible, boolean isWithoutPartitions) {}

  private record Entry(NameCount count, long nanos) {}

  /** A count, and its age by the lease clock. */
  record Aged(NameCount count, long ageMillis) {}

  NameCountCache(ReplicatedState state, NanoClock clock) {
    this.state = state;
    this.clock = clock;
  }

  /** Returns a recent count of what a user may see, or makes one from a view. */
  synchronized Aged get(
      KeyReadTransaction view, Visibility visibility, boolean isWithoutPartitions) {
    Scope scope = new Scope(visibility.scope(), isWithoutPartitions);
    long nowNanos = clock.nanoTime();
    Entry known = counts.get(scope);
    if (known != null) {
      long ageMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - known.nanos());
      if (ageMillis < known.count().keys() * 1000L / KEYS_PER_SECOND) {
        return new Aged(known.count(), Math.max(1, ageMillis));
      }
      counts.remove(scope);
    }
    HoldsRequest all = HoldsRequest.newBuilder().setWithoutPartitions(isWithoutPartitions).build();
    NameCount count = NameCount.of(view, state, new ListingFilter(view, visibility, all));
    if (count.keys() > KEYS_PER_SECOND) {
      counts.put(scope, new Entry(count, nowNanos));
      if (counts.size() > COUNTS_MAX) {
        counts.remove(counts.keySet().iterator().next());
      }
    }
    return new Aged(count, 0);
  }
}
