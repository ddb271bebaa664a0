package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Event;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.RecordedKeyValue;
import io.leasehold.jepsen.trace.Request;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Models the keys at one revision and computes a correct cluster's response to each request.
 * Written for readability, not speed. Confined to one thread.
 */
final class KeyModel {
  private final NavigableMap<String, RecordedKeyValue> keys = new TreeMap<>();
  private final Map<Long, Set<String>> attached = new HashMap<>();

  /** What a request would do and answer. */
  record Run(List<Event> events, Answer answer) {}

  /** Collects the events of a request under evaluation, and the values to restore afterwards. */
  private record Trial(
      long revision, List<Event> events, Map<String, @Nullable RecordedKeyValue> undo) {}

  @Nullable RecordedKeyValue get(String key) {
    return keys.get(key);
  }

  Collection<RecordedKeyValue> all() {
    return keys.values();
  }

  /** The keys attached to a lease. */
  Set<String> attachedTo(long leaseId) {
    return attached.getOrDefault(leaseId, Set.of());
  }

  /** Applies the events reported for one revision. */
  void apply(List<Event> events) {
    for (Event event : events) {
      set(event.key(), event.type() == Event.Type.PUT ? event.now() : null);
    }
  }

  /** Evaluates a request as if it created this revision. Does not change the model. */
  Run run(Request.OnKeys request, long revision) {
    Trial trial = new Trial(revision, new ArrayList<>(), new TreeMap<>());
    Answer answer = execute(request, trial);
    trial.undo().forEach(this::set);
    return new Run(trial.events(), answer);
  }

  private Answer execute(Request.OnKeys request, Trial trial) {
    if (request instanceof Request.Put put) {
      return put(put, trial);
    } else if (request instanceof Request.Delete delete) {
      return delete(delete, trial);
    } else if (request instanceof Request.Range range) {
      return read(range);
    }
    Request.Txn txn = (Request.Txn) request;
    boolean succeeded = txn.guards().stream().allMatch(this::holds);
    List<Answer> parts = new ArrayList<>();
    for (Request.OnKeys part : txn.branch(succeeded)) {
      parts.add(execute(part, trial));
    }
    return new Answer.Decided(succeeded, parts);
  }

  private Answer put(Request.Put put, Trial trial) {
    RecordedKeyValue before = keys.get(put.key());
    RecordedKeyValue now =
        new RecordedKeyValue(
            put.key(),
            put.value(),
            before == null ? trial.revision() : before.createRevision(),
            trial.revision(),
            before == null ? 1 : before.version() + 1,
            put.leaseId());
    change(put.key(), now, trial.undo());
    trial.events().add(Event.put(now));
    return new Answer.Written(put.previous() ? before : null);
  }

  private Answer delete(Request.Delete delete, Trial trial) {
    List<RecordedKeyValue> gone = List.copyOf(in(delete.range()));
    for (RecordedKeyValue each : gone) {
      change(each.key(), null, trial.undo());
      trial.events().add(Event.delete(each.key(), trial.revision()));
    }
    return new Answer.Deleted(gone.size(), delete.previous() ? gone : List.of());
  }

  Answer.Ranged read(Request.Range range) {
    List<RecordedKeyValue> found = new ArrayList<>(in(range.range()));
    long count = found.size();
    found.sort(order(range.order()));
    boolean more = range.limit() > 0 && count > range.limit();
    if (more) {
      found = found.subList(0, (int) range.limit());
    }
    return new Answer.Ranged(
        range.countOnly() ? List.of() : found, count, more && !range.countOnly());
  }

  private static Comparator<RecordedKeyValue> order(Request.Order order) {
    // The sort is stable, so keys with equal numbers stay in the order of their names.
    return switch (order) {
      case KEY -> Comparator.comparing(RecordedKeyValue::key);
      case CREATE_ASCENDING -> Comparator.comparingLong(RecordedKeyValue::createRevision);
      case CREATE_DESCENDING ->
          Comparator.comparingLong(RecordedKeyValue::createRevision).reversed();
      case MOD_ASCENDING -> Comparator.comparingLong(RecordedKeyValue::modRevision);
      case MOD_DESCENDING -> Comparator.comparingLong(RecordedKeyValue::modRevision).reversed();
    };
  }

  private Collection<RecordedKeyValue> in(RecordedKeyRange range) {
    if (range.isOneKey()) {
      RecordedKeyValue found = keys.get(range.key());
      return found == null ? List.of() : List.of(found);
    }
    if (range.end().equals(RecordedKeyRange.NO_END)) {
      return keys.tailMap(range.key(), true).values();
    }
    return range.end().compareTo(range.key()) < 0
        ? List.of()
        : keys.subMap(range.key(), true, range.end(), false).values();
  }

  private boolean holds(Request.Guard guard) {
    RecordedKeyValue found = keys.get(guard.key());
    if (guard.target() == Request.Target.VALUE) {
      return found != null && holds(guard.relation(), found.value().compareTo(guard.value()));
    }
    long number = found == null ? 0 : number(found, guard.target());
    return holds(guard.relation(), Long.compare(number, guard.number()));
  }

  private static long number(RecordedKeyValue found, Request.Target target) {
    return switch (target) {
      case VERSION -> found.version();
      case CREATE -> found.createRevision();
      case MOD -> found.modRevision();
      case LEASE -> found.leaseId();
      case VALUE -> throw new IllegalArgumentException("a value is no number");
    };
  }

  private static boolean holds(Request.Relation relation, int comparison) {
    return switch (relation) {
      case EQUAL -> comparison == 0;
      case NOT_EQUAL -> comparison != 0;
      case LESS -> comparison < 0;
      case GREATER -> comparison > 0;
    };
  }

  private void change(
      String key, @Nullable RecordedKeyValue now, Map<String, @Nullable RecordedKeyValue> undo) {
    if (!undo.containsKey(key)) {
      undo.put(key, keys.get(key));
    }
    set(key, now);
  }

  private void set(String key, @Nullable RecordedKeyValue now) {
    RecordedKeyValue before = now == null ? keys.remove(key) : keys.put(key, now);
    if (before != null && before.leaseId() != 0) {
      Set<String> rest = attached.get(before.leaseId());
      if (rest != null && rest.remove(key) && rest.isEmpty()) {
        attached.remove(before.leaseId());
      }
    }
    if (now != null && now.leaseId() != 0) {
      attached.computeIfAbsent(now.leaseId(), id -> new TreeSet<>()).add(key);
    }
  }
}
