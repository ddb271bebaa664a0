package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.WatchAnswer;
import io.leasehold.jepsen.trace.Entry.WatchOpened;
import io.leasehold.jepsen.trace.Event;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the checkers' reference log of key changes, ordered by revision, from the all-keys watches
 * recorded on every member. Revisions are consecutive, so gaps are detectable.
 */
public final class CanonicalLog {
  /** The revision of the first change that an empty cluster makes. */
  private static final long FIRST_REVISION = 2;

  private final NavigableMap<Long, Change> changes = new TreeMap<>();
  private final NavigableMap<Long, Long> seenNanos = new TreeMap<>();
  private final List<Violation> conflicts = new ArrayList<>();
  private final boolean recorded;
  private final long first;
  private final List<Event> inherited = new ArrayList<>();

  private CanonicalLog(boolean recorded, long first) {
    this.recorded = recorded;
    this.first = first;
  }

  /**
   * All events of one revision.
   *
   * @param told the first report of it
   */
  record Change(long revision, List<Event> events, WatchAnswer told) {}

  static CanonicalLog of(Trace trace) {
    Map<Long, WatchOpened> streams = new HashMap<>();
    for (WatchOpened opened : trace.all(WatchOpened.class)) {
      if (opened.canonical()) {
        streams.put(opened.stream(), opened);
      }
    }
    Op start = start(trace);
    CanonicalLog log =
        new CanonicalLog(!streams.isEmpty(), start == null ? FIRST_REVISION : start.revision() + 1);
    if (start != null && start.answer() instanceof Answer.Ranged ranged) {
      ranged.found().forEach(key -> log.inherited.add(Event.put(key)));
    }
    Map<Long, Long> reached = new HashMap<>();
    for (WatchAnswer answer : trace.all(WatchAnswer.class)) {
      WatchOpened opened = streams.get(answer.stream());
      if (opened != null) {
        log.add(opened, answer, reached);
      }
    }
    log.noteWhenSeen(trace);
    return log;
  }

  /** Returns the read of all keys with which the trace of a running cluster begins, if any. */
  private static @Nullable Op start(Trace trace) {
    long beginNanos = trace.begin(Entry.Phase.INHERITED).orElse(-1);
    return trace.ops().stream()
        .filter(op -> op.isOk() && op.returnedNanos() <= beginNanos)
        .findFirst()
        .orElse(null);
  }

  private void add(WatchOpened opened, WatchAnswer answer, Map<Long, Long> reached) {
    NavigableMap<Long, List<Event>> byRevision = new TreeMap<>();
    for (Event event : answer.events()) {
      byRevision
          .computeIfAbsent(event.revision(), revision -> new ArrayList<>())
          .add(new Event(event.type(), event.now(), null));
    }
    for (Map.Entry<Long, List<Event>> at : byRevision.entrySet()) {
      long revision = at.getKey();
      long next = reached.getOrDefault(opened.stream(), opened.firstRevision() - 1) + 1;
      if (revision != next) {
        conflict(
            "the canonical watch on %s tells of revision %d where %d was next"
                .formatted(opened.node(), revision, next),
            opened,
            answer);
      }
      reached.put(opened.stream(), revision);
      Change change = new Change(revision, List.copyOf(at.getValue()), answer);
      Change known = changes.putIfAbsent(revision, change);
      if (known != null && !known.events().equals(change.events())) {
        conflict(
            "two watches tell different things about revision " + revision, known.told(), answer);
      }
    }
  }

  private void conflict(String message, Entry... proof) {
    conflicts.add(new Violation(message, List.of(proof)));
  }

  private void noteWhenSeen(Trace trace) {
    NavigableMap<Long, Long> first = new TreeMap<>();
    for (Op op : trace.ops()) {
      if (op.revision() > 0) {
        first.merge(op.revision(), op.returnedNanos(), Math::min);
      }
    }
    for (WatchAnswer answer : trace.all(WatchAnswer.class)) {
      for (Event event : answer.events()) {
        first.merge(event.revision(), answer.atNanos(), Math::min);
      }
    }
    long earliest = Long.MAX_VALUE;
    for (Map.Entry<Long, Long> seen : first.descendingMap().entrySet()) {
      earliest = Math.min(earliest, seen.getValue());
      seenNanos.put(seen.getKey(), earliest);
    }
  }

  /** Whether a canonical watch was recorded. */
  public boolean isRecorded() {
    return recorded;
  }

  /** The revision of the first change. */
  long first() {
    return first;
  }

  /** Returns a new model of the keys before the first change. */
  KeyModel startingKeys() {
    KeyModel model = new KeyModel();
    model.apply(inherited);
    return model;
  }

  /** Sorted by revision. */
  Iterable<Change> changes() {
    return changes.values();
  }

  boolean has(long revision) {
    return changes.containsKey(revision);
  }

  /** The last revision that is known. */
  public long last() {
    return changes.isEmpty() ? first - 1 : changes.lastKey();
  }

  /** Where members reported different events or omitted some. */
  List<Violation> conflicts() {
    return conflicts;
  }

  /** Why this log does not cover the whole run; empty if it does. */
  String incompleteness() {
    if (!recorded) {
      return "no canonical watch was recorded";
    }
    long next = first;
    for (long revision : changes.keySet()) {
      if (revision != next) {
        return "the canonical log has nothing from revision " + next + " to " + (revision - 1);
      }
      next++;
    }
    return "";
  }

  /**
   * When this revision or a later one was first observed, so it had taken effect by then. The
   * maximum value if never observed.
   */
  long firstSeenNanos(long revision) {
    Map.Entry<Long, Long> seen = seenNanos.ceilingEntry(revision);
    return seen == null ? Long.MAX_VALUE : seen.getValue();
  }
}
