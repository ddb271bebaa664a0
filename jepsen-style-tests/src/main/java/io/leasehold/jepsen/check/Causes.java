package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Event;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Attributes each revision of the canonical log to its cause: a request or the end of a lease. */
final class Causes {
  private final Map<Long, Cause> byRevision = new TreeMap<>();
  private final Map<Long, Long> deathRevisions = new HashMap<>();

  private Causes() {}

  /** Why a revision is there. */
  sealed interface Cause {}

  /** A request; if its outcome was unknown, it is known now. */
  record ByOp(Op op) implements Cause {}

  record ByLeaseEnd(long leaseId) implements Cause {}

  /** A client whose requests are not recorded, on its own keys. */
  record Unrecorded() implements Cause {}

  /** Both the end of a lease and a request of unknown outcome would look like this. */
  record Ambiguous(long leaseId) implements Cause {}

  /**
   * No recorded operation explains the revision.
   *
   * @param leaseIds leases of the deleted keys
   */
  record Unexplained(String why, Set<Long> leaseIds, List<Entry> proof) implements Cause {}

  static Causes of(Trace trace, CanonicalLog log) {
    Causes causes = new Causes();
    Candidates candidates = new Candidates(trace);
    KeyModel model = log.startingKeys();
    for (CanonicalLog.Change change : log.changes()) {
      Cause cause = candidates.explain(change, model);
      causes.byRevision.put(change.revision(), cause);
      if (cause instanceof ByLeaseEnd end) {
        causes.deathRevisions.putIfAbsent(end.leaseId(), change.revision());
      }
      model.apply(change.events());
    }
    return causes;
  }

  @Nullable Cause of(long revision) {
    return byRevision.get(revision);
  }

  /** The revision at which each lease that had keys ended. */
  Map<Long, Long> deathRevisions() {
    return Collections.unmodifiableMap(deathRevisions);
  }

  /** All requests that might have changed a key, by what they would have changed. */
  private static final class Candidates {
    private final Map<Long, Op> acknowledged = new HashMap<>();
    private final Map<Long, List<Op>> locks = new HashMap<>();
    private final Map<String, List<Op>> puts = new HashMap<>();
    private final Map<Long, List<Op>> acquires = new HashMap<>();
    private final Map<String, List<Op>> deletesOfOneKey = new HashMap<>();
    private final List<Op> deletesOfRanges = new ArrayList<>();
    private final IdentityHashMap<Op, Long> floors = new IdentityHashMap<>();
    private final Set<Op> used = Collections.newSetFromMap(new IdentityHashMap<>());

    Candidates(Trace trace) {
      trace.ops().forEach(this::add);
      noteFloors(trace);
    }

    /** A request cannot have created a revision that was observed before it was sent. */
    private void noteFloors(Trace trace) {
      List<Op> seen =
          trace.ops().stream().sorted(Comparator.comparingLong(Op::returnedNanos)).toList();
      int next = 0;
      long highest = 0;
      for (Op op : trace.ops()) {
        while (next < seen.size() && seen.get(next).returnedNanos() < op.invokedNanos()) {
          highest = Math.max(highest, seen.get(next).revision());
          next++;
        }
        if (op.result() == Result.INFO) {
          floors.put(op, highest);
        }
      }
    }

    private void add(Op op) {
      if (Writes.changedSomething(op)) {
        acknowledged.putIfAbsent(op.revision(), op);
      }
      if (op.request() instanceof Request.Acquire acquire) {
        acquires.computeIfAbsent(acquire.leaseId(), id -> new ArrayList<>()).add(op);
        Answer.Acquired acquired = op.answered(Answer.Acquired.class);
        if (acquired != null) {
          locks.computeIfAbsent(acquired.token(), token -> new ArrayList<>()).add(op);
        }
      } else if (op.request() instanceof Request.Release release) {
        if (op.isOk()) {
          // A request that found its key already deleted reports a revision that it did not create.
          locks.computeIfAbsent(op.revision(), revision -> new ArrayList<>()).add(op);
        } else {
          deletesOfOneKey.computeIfAbsent(release.lockKey(), key -> new ArrayList<>()).add(op);
        }
      }
      Writes.forEachPart(op.request(), part -> addPart(op, part));
    }

    private void addPart(Op op, Request.OnKeys part) {
      if (part instanceof Request.Put put) {
        puts.computeIfAbsent(put.key() + '\0' + put.value(), value -> new ArrayList<>()).add(op);
      } else if (part instanceof Request.Delete delete && op.result() == Result.INFO) {
        if (delete.range().isOneKey()) {
          deletesOfOneKey.computeIfAbsent(delete.range().key(), key -> new ArrayList<>()).add(op);
        } else {
          deletesOfRanges.add(op);
        }
      }
    }

    Cause explain(CanonicalLog.Change change, KeyModel model) {
      Op op = acknowledged.get(change.revision());
      if (op != null) {
        return new ByOp(op);
      }
      if (change.events().stream()
          .map(Event::key)
          .allMatch(RecordedKeyRange.UNRECORDED::contains)) {
        return new Unrecorded();
      }
      for (Op lock : locks.getOrDefault(change.revision(), List.of())) {
        if (isItsDoing(lock, change)) {
          return new ByOp(lock);
        }
      }
      for (Event event : change.events()) {
        if (event.type() == Event.Type.PUT) {
          return explainPut(change, event, model);
        }
      }
      return explainDelete(change, model);
    }

    /** The revision in a lock response may belong to an unrelated change. */
    private static boolean isItsDoing(Op lock, CanonicalLog.Change change) {
      if (change.events().size() != 1) {
        return false;
      }
      Event event = change.events().get(0);
      return lock.answer() instanceof Answer.Acquired acquired
          ? event.type() == Event.Type.PUT && event.key().equals(acquired.lockKey())
          : lock.request() instanceof Request.Release release
              && event.type() == Event.Type.DELETE
              && event.key().equals(release.lockKey());
    }

    private Cause explainPut(CanonicalLog.Change change, Event put, KeyModel model) {
      List<Op> sameValue = puts.getOrDefault(put.key() + '\0' + put.now().value(), List.of());
      for (Op op : sameValue) {
        if (op.result() == Result.INFO && !used.contains(op) && wouldDo(op, change, model)) {
          used.add(op);
          return new ByOp(op);
        }
      }
      for (Op op : acquires.getOrDefault(put.now().leaseId(), List.of())) {
        boolean itsKey = put.key().startsWith(((Request.Acquire) op.request()).lock() + "/");
        if (!isAcquired(op) && itsKey && change.events().size() == 1 && used.add(op)) {
          return new ByOp(op);
        }
      }
      List<Entry> proof = new ArrayList<>(sameValue);
      proof.add(change.told());
      String what = "revision " + change.revision() + " puts " + put.key();
      if (sameValue.isEmpty()) {
        return new Unexplained(what + " to a value that nobody wrote", Set.of(), proof);
      }
      return new Unexplained(what + why(sameValue.get(0)), Set.of(), proof);
    }

    private String why(Op op) {
      return switch (op.result()) {
        case OK -> " though that was acknowledged at revision " + op.revision();
        case FAIL -> " though that was refused";
        case INFO ->
            used.contains(op)
                ? ", which happened once already"
                : ", together with what the request did not ask for";
      };
    }

    private Cause explainDelete(CanonicalLog.Change change, KeyModel model) {
      Set<String> deleted =
          change.events().stream().map(Event::key).collect(Collectors.toCollection(TreeSet::new));
      Set<Long> leaseIds = new TreeSet<>();
      for (String key : deleted) {
        var before = model.get(key);
        leaseIds.add(before == null ? 0 : before.leaseId());
      }
      long leaseId = leaseIds.size() == 1 ? leaseIds.iterator().next() : 0;
      Op request = deleter(deleted, change, model);
      if (request == null && deleted.size() == 1) {
        request = abandonedWait(deleted.iterator().next(), leaseId);
      }
      if (leaseId != 0 && model.attachedTo(leaseId).equals(deleted)) {
        return request == null ? new ByLeaseEnd(leaseId) : new Ambiguous(leaseId);
      }
      if (request != null) {
        used.add(request);
        return new ByOp(request);
      }
      leaseIds.remove(0L);
      String what = "revision " + change.revision() + " deletes " + deleted;
      String why =
          switch (leaseIds.size()) {
            case 0 -> ", which nobody asked for";
            case 1 ->
                " but to lease "
                    + leaseIds.iterator().next()
                    + " were attached "
                    + model.attachedTo(leaseIds.iterator().next());
            default -> " of the leases " + leaseIds + " together";
          };
      return new Unexplained(what + why, leaseIds, List.of(change.told()));
    }

    private @Nullable Op deleter(Set<String> deleted, CanonicalLog.Change change, KeyModel model) {
      // A single-key request can explain nothing else, so it is matched first.
      List<Op> possible =
          new ArrayList<>(deletesOfOneKey.getOrDefault(deleted.iterator().next(), List.of()));
      possible.addAll(deletesOfRanges);
      for (Op op : possible) {
        boolean ofLock = op.request() instanceof Request.Release && deleted.size() == 1;
        boolean inTime = floors.getOrDefault(op, 0L) < change.revision();
        if (inTime && !used.contains(op) && (ofLock || wouldDo(op, change, model))) {
          return op;
        }
      }
      return null;
    }

    /** The lock service deletes the key of a client that stopped waiting. */
    private @Nullable Op abandonedWait(String key, long leaseId) {
      for (Op op : acquires.getOrDefault(leaseId, List.of())) {
        boolean isSuperseded = new Answer.NotHeld("SUPERSEDED").equals(op.answer());
        if (!isAcquired(op)
            && !isSuperseded
            && key.startsWith(((Request.Acquire) op.request()).lock() + "/")) {
          return op;
        }
      }
      return null;
    }

    private static boolean isAcquired(Op op) {
      return op.answer() instanceof Answer.Acquired;
    }

    private static boolean wouldDo(Op op, CanonicalLog.Change change, KeyModel model) {
      return op.request() instanceof Request.OnKeys request
          && model.run(request, change.revision()).events().equals(change.events());
    }
  }
}
