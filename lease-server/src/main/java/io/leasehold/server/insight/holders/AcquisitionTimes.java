package io.leasehold.server.insight.holders;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.LockKey;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds when the holders on a page acquired their locks. Remembers the results, so that a page that
 * is refreshed does not read the event log again. Reads the disk; any thread.
 */
final class AcquisitionTimes {
  private static final int REMEMBERED_MAX = 2000;

  private final EndedKeys past;

  /** The least recently used first. */
  @GuardedBy("itself")
  private final Map<Acquisition, Long> known = new LinkedHashMap<>(16, 0.75f, true);

  private record Acquisition(long leaseId, long token, int keyHash) {
    static Acquisition of(LeasedKey holder) {
      return new Acquisition(holder.leaseId(), holder.token(), holder.key().key().hashCode());
    }
  }

  AcquisitionTimes(EndedKeys past) {
    this.past = past;
  }

  /**
   * Returns the time of each name's holder; 0 if it is not known.
   *
   * @param holders at most one of each name
   * @param isLongList whether more pages are likely to follow
   */
  Map<ByteArray, Long> of(List<LeasedKey> holders, WaitRule rule, boolean isLongList) {
    Map<ByteArray, Long> times = new HashMap<>();
    Map<ByteArray, LeasedKey> missing = new HashMap<>();
    synchronized (known) {
      for (LeasedKey holder : holders) {
        Long millis = known.get(Acquisition.of(holder));
        if (millis != null) {
          times.put(holder.role().name(), millis);
        } else if (holder.key().sinceMillis() > 0) {
          missing.put(holder.role().name(), holder);
        }
      }
    }
    if (missing.isEmpty()) {
      return times;
    }
    Map<ByteArray, Map<LockKey.Kind, Long>> ends = past.olderEnds(missing, rule, isLongList);
    synchronized (known) {
      for (LeasedKey holder : missing.values()) {
        ByteArray name = holder.role().name();
        long millis = rule.acquiredMillis(holder, ends.getOrDefault(name, Map.of()));
        times.put(name, millis);
        known.put(Acquisition.of(holder), millis);
        if (known.size() > REMEMBERED_MAX) {
          known.remove(known.keySet().iterator().next());
        }
      }
    }
    return times;
  }
}
