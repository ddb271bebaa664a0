package io.leasehold.server.insight.holders;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.event.ClusterEvent;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EventReader;
import io.leasehold.core.event.StoredEvents;
import io.leasehold.core.event.TimedEvent;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.LockKey;
import io.leasehold.raft.ReplicatedState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the past holders of a lock, key or lease in the stored event log. Reads the disk; any
 * thread.
 */
final class EndedKeys {
  /** Bytes read per batch. */
  private static final int READ_BYTES = 1 << 20;

  /** Many queries need only the newest events. */
  private static final int FIRST_READ_BYTES = 1 << 14;

  /** How long the pages of a list share an index. */
  private static final long INDEX_SECONDS = 30;

  /** Keeps the ends up to a log entry. */
  private record IndexedEnds(EndIndex ends, long lastEntry) {}

  private final ReplicatedState state;
  private final AtomicReference<@Nullable IndexedEnds> shared = new AtomicReference<>();

  EndedKeys(ReplicatedState state) {
    this.state = state;
  }

  /**
   * Returns ended leased keys and cluster restores, newest first.
   *
   * @param most maximum number of results
   */
  List<LeasedKey.End> find(Predicate<LeasedKey> isWanted, int most) {
    // Events move to an earlier record when the log is reduced, and may then be read twice.
    Set<LeasedKey.End> found = new LinkedHashSet<>();
    Set<Long> overdue = new HashSet<>();
    newestFirst(
        Long.MIN_VALUE,
        event -> {
          addEnds(event, isWanted, found);
          if (event.event() instanceof ClusterEvent.HandOverAsked asked && asked.isOverdue()) {
            overdue.add(asked.leaseId());
          }
          return found.size() < most;
        });
    return found.stream()
        .map(
            end ->
                new LeasedKey.End(
                    end.leased(),
                    end.cause(),
                    end.by(),
                    end.millis(),
                    end.entry(),
                    end.cause() == EndCause.EXPIRED && overdue.contains(end.leased().leaseId()),
                    end.leased().token() != 0
                        && state
                            .locks()
                            .wasReleased(end.leased().key().key(), end.leased().token())))
        .toList();
  }

  /** Returns the latest end of a wanted key; null if none is on record. */
  LeasedKey.@Nullable End latest(Predicate<LeasedKey> isWanted) {
    List<LeasedKey.End> found = new ArrayList<>();
    newestFirst(
        Long.MIN_VALUE,
        event -> {
          addEnds(event, isWanted, found);
          found.removeIf(LeasedKey.End::isRestore);
          return found.isEmpty();
        });
    return found.isEmpty() ? null : found.get(0);
  }

  /**
   * Returns when the last older key of each kind ended, for the holder of each name. Omits ends
   * that cannot have made it the holder.
   *
   * @param isLongList whether more pages are likely to follow
   */
  Map<ByteArray, Map<LockKey.Kind, Long>> olderEnds(
      Map<ByteArray, LeasedKey> holders, WaitRule rule, boolean isLongList) {
    IndexedEnds indexed = isLongList ? index() : null;
    long earliest =
        holders.values().stream().mapToLong(holder -> holder.key().sinceMillis()).min().orElse(0);
    Map<ByteArray, Map<LockKey.Kind, Long>> times = new HashMap<>();
    Map<ByteArray, LeasedKey> open = new HashMap<>(holders);
    newestFirst(
        indexed == null ? Long.MIN_VALUE : indexed.lastEntry(),
        event -> {
          List<LeasedKey.End> ends = new ArrayList<>();
          addEnds(event, leased -> leased.role().isRival(), ends);
          for (LeasedKey.End end : ends) {
            KeyRole role = end.leased().role();
            LeasedKey holder = open.get(role.name());
            if (holder != null && end.leased().token() < holder.token()) {
              timesOf(times, role.name()).putIfAbsent(role.rivalKind(), end.millis());
              if (rule.excludes(role.rivalKind(), holder.role().rivalKind())) {
                open.remove(role.name());
              }
            }
          }
          return !open.isEmpty() && event.timeMillis() >= earliest;
        });
    if (indexed != null) {
      for (LeasedKey holder : open.values()) {
        ByteArray name = holder.role().name();
        for (LockKey.Kind kind : LockKey.Kind.values()) {
          timesOf(times, name)
              .putIfAbsent(kind, indexed.ends().lastEndBefore(name, kind, holder.token()));
        }
      }
    }
    return times;
  }

  private static Map<LockKey.Kind, Long> timesOf(
      Map<ByteArray, Map<LockKey.Kind, Long>> times, ByteArray name) {
    return times.computeIfAbsent(name, any -> new EnumMap<>(LockKey.Kind.class));
  }

  private IndexedEnds index() {
    IndexedEnds known = shared.get();
    if (known != null) {
      return known;
    }
    EndIndex ends = new EndIndex();
    long[] lastEntry = {Long.MIN_VALUE};
    newestFirst(
        Long.MIN_VALUE,
        event -> {
          lastEntry[0] = Math.max(lastEntry[0], event.position().index());
          List<LeasedKey.End> found = new ArrayList<>();
          addEnds(event, leased -> true, found);
          for (LeasedKey.End end : found) {
            KeyRole role = end.leased().role();
            if (role.isRival()) {
              ends.add(role.name(), role.rivalKind(), end.leased().token(), end.millis());
            }
          }
          return true;
        });
    IndexedEnds built = new IndexedEnds(ends, lastEntry[0]);
    shared.set(built);
    CompletableFuture.delayedExecutor(INDEX_SECONDS, TimeUnit.SECONDS)
        .execute(() -> shared.set(null));
    return built;
  }

  /** Visits the events recorded after a log entry, until the visitor returns false. */
  private void newestFirst(long afterEntry, Predicate<TimedEvent> visitor) {
    List<StoredEvents> chunk = state.eventsBefore(Long.MAX_VALUE, FIRST_READ_BYTES);
    while (!chunk.isEmpty()) {
      for (StoredEvents entry : chunk) {
        if (entry.index() <= afterEntry) {
          return;
        }
        List<TimedEvent> events = new ArrayList<>();
        EventReader.read(entry.index(), entry.record(), events::add);
        for (int i = events.size() - 1; i >= 0; i--) {
          if (!visitor.test(events.get(i))) {
            return;
          }
        }
      }
      chunk = state.eventsBefore(chunk.get(chunk.size() - 1).index(), READ_BYTES);
    }
  }

  private static void addEnds(
      TimedEvent timed, Predicate<LeasedKey> isWanted, Collection<LeasedKey.End> found) {
    if (timed.event() instanceof ClusterEvent.LeaseEnded end) {
      List<Attachment> keys = end.keys().isEmpty() ? List.of(LeasedKey.NO_KEY) : end.keys();
      for (Attachment key : keys) {
        LeasedKey leased = new LeasedKey(end.leaseId(), end.holder(), key);
        if (isWanted.test(leased)) {
          found.add(
              new LeasedKey.End(
                  leased, end.cause(), end.by(), timed.timeMillis(), timed.position().index()));
        }
      }
    } else if (timed.event() instanceof ClusterEvent.KeyDetached lost) {
      LeasedKey leased = new LeasedKey(lost.leaseId(), lost.holder(), lost.key());
      if (isWanted.test(leased)) {
        found.add(
            new LeasedKey.End(
                leased, lost.cause(), lost.by(), timed.timeMillis(), timed.position().index()));
      }
    } else if (timed.event() instanceof ClusterEvent.StateRestored) {
      found.add(
          new LeasedKey.End(
              LeasedKey.UNKNOWN,
              EndCause.RESTORED,
              ClientIdentity.NONE,
              timed.timeMillis(),
              timed.position().index()));
    }
  }
}
