package io.leasehold.client.internal.keepalive;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the renewals on streams that were replaced for their silence, so that a late response
 * still counts. Closes such a stream when no response can extend a lease. Confined to the owner
 * thread.
 */
final class SlowRenewals {
  private static final int STREAMS_MAX = 8;

  /** Represents a renewal without a response. */
  record Attempt(KeepAliveState kept, long sentNanos) {
    boolean canExtend() {
      return kept.isKept && (!kept.isConfirmed() || sentNanos - kept.confirmedNanos > 0);
    }
  }

  /** The attempts by stream number, and then by lease ID. */
  private final NavigableMap<Long, Map<Long, Attempt>> streams = new TreeMap<>();

  /** By stream number, all leases for which a response may still come, also useless ones. */
  private final Map<Long, Set<Long>> owed = new HashMap<>();

  private final LongConsumer closeStream;

  SlowRenewals(LongConsumer closeStream) {
    this.closeStream = closeStream;
  }

  /** Takes over a stream with the renewals that are in flight on it. */
  void add(long number, Collection<KeepAliveState> leases, Set<Long> droppedInFlight) {
    if (streams.size() == STREAMS_MAX) {
      // If all members are slow, the oldest streams respond first.
      close(streams.lastKey());
    }
    Map<Long, Attempt> attempts = new LinkedHashMap<>();
    for (KeepAliveState kept : leases) {
      if (kept.isInFlight && !kept.isAnothersInFlight) {
        attempts.put(kept.id, new Attempt(kept, kept.sentNanos));
      }
    }
    streams.put(number, attempts);
    Set<Long> ids = new HashSet<>(droppedInFlight);
    leases.stream().filter(kept -> kept.isInFlight).forEach(kept -> ids.add(kept.id));
    owed.put(number, ids);
  }

  /**
   * Stops tracking a stream and leaves it open, if no old response can pass for that of a new
   * renewal.
   */
  boolean takeBack(long number) {
    return owed.remove(number, Set.of()) && streams.remove(number) != null;
  }

  /** Returns the attempt that a response belongs to; null if a later one has been confirmed. */
  @Nullable Attempt answered(long number, long leaseId) {
    Set<Long> ids = owed.get(number);
    if (ids != null) {
      ids.remove(leaseId);
    }
    Map<Long, Attempt> attempts = streams.get(number);
    Attempt attempt = attempts == null ? null : attempts.remove(leaseId);
    return attempt != null && attempt.canExtend() ? attempt : null;
  }

  /** Closes the streams without a useful attempt, in amortized constant time. */
  void closeObsolete() {
    if (!streams.isEmpty()) {
      streams.entrySet().stream()
          .filter(stream -> !skipToUseful(stream.getValue().values().iterator()))
          .map(Map.Entry::getKey)
          .toList()
          .forEach(this::close);
    }
  }

  private static boolean skipToUseful(Iterator<Attempt> attempts) {
    while (attempts.hasNext()) {
      if (attempts.next().canExtend()) {
        return true;
      }
      attempts.remove();
    }
    return false;
  }

  void close(long number) {
    if (streams.remove(number) != null) {
      owed.remove(number);
      closeStream.accept(number);
    }
  }

  void closeAll() {
    while (!streams.isEmpty()) {
      close(streams.firstKey());
    }
  }
}
