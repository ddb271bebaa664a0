package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.ExpiryLoadResponse;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.event.EntryEvents.EndedLeases;
import io.leasehold.core.event.EventReader;
import io.leasehold.raft.time.WallClock;

/**
 * Counts the leases that expired or were revoked in the last hour, in wall-clock intervals. The
 * apply thread adds, any thread reads.
 */
final class EndedLeaseCounter {
  static final long INTERVAL_MILLIS = 20_000;
  static final int INTERVALS = 180;

  private final WallClock clock;
  private final long startedMillis;

  /** The number of an interval since 1970, modulo {@link #INTERVALS}, is its index. */
  private final int[] expired = new int[INTERVALS];

  private final int[] revoked = new int[INTERVALS];

  /** The interval up to which both are valid. */
  private long newest;

  EndedLeaseCounter(WallClock clock) {
    this.clock = clock;
    this.startedMillis = clock.millis();
  }

  /** Counts by the time at which the leader proposed the ends: this member may apply them late. */
  void add(EntryEvents events) {
    if (events.ended().isEmpty() || events.kept().isEmpty()) {
      return;
    }
    long proposed = EventReader.timeMillis(events.kept()) / INTERVAL_MILLIS;
    synchronized (this) {
      advance();
      // The leader's clock may be ahead.
      long interval = Math.min(proposed, newest);
      if (interval > newest - INTERVALS) {
        for (EndedLeases ended : events.ended()) {
          int[] counts = ended.cause() == EndCause.EXPIRED ? expired : revoked;
          counts[index(interval)] += ended.leases().size();
        }
      }
    }
  }

  /** Returns the counts, the oldest first. */
  synchronized ExpiryLoadResponse.Builder counts() {
    advance();
    ExpiryLoadResponse.Builder response =
        ExpiryLoadResponse.newBuilder()
            .setMillis((newest + 1) * INTERVAL_MILLIS)
            .setIntervalMillis(INTERVAL_MILLIS)
            .setStartedMillis(startedMillis);
    for (long interval = newest - INTERVALS + 1; interval <= newest; interval++) {
      response.addExpired(expired[index(interval)]).addRevoked(revoked[index(interval)]);
    }
    return response;
  }

  /** Begins the intervals that have come since the last call. */
  private void advance() {
    long now = clock.millis() / INTERVAL_MILLIS;
    for (long next = Math.max(newest, now - INTERVALS) + 1; next <= now; next++) {
      expired[index(next)] = 0;
      revoked[index(next)] = 0;
    }
    newest = now;
  }

  private static int index(long interval) {
    return Math.floorMod(interval, INTERVALS);
  }
}
