package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.WatchAnswer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.RecordedKeyValue;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects from the trace of a fault run the evidence that each lease was alive or gone. Only
 * requests sent after the grant was acknowledged can prove it gone: earlier, it may not exist yet.
 */
final class LeaseLives {
  private final Map<Long, LeaseLife> lives = new LinkedHashMap<>();

  private LeaseLives() {}

  static LeaseLives of(Trace trace, CanonicalLog log, Causes causes) {
    LeaseLives collected = new LeaseLives();
    for (Op op : trace.ops()) {
      Answer.Granted granted = op.answered(Answer.Granted.class);
      if (granted != null) {
        collected.life(granted.leaseId()).granted(op, granted.ttlSeconds());
      }
    }
    collected.readGrantsWithLocks(trace);
    for (Op op : trace.ops()) {
      collected.read(op);
    }
    collected.readLists(trace);
    collected.readDeaths(trace, log, causes);
    return collected;
  }

  Collection<LeaseLife> all() {
    return lives.values();
  }

  @Nullable LeaseLife get(long leaseId) {
    return lives.get(leaseId);
  }

  private LeaseLife life(long leaseId) {
    return lives.computeIfAbsent(leaseId, LeaseLife::new);
  }

  /** The TTL of a lease that came with a lock counts from the first attempt. */
  private void readGrantsWithLocks(Trace trace) {
    Map<Long, Op> firstAttempts = new HashMap<>();
    for (Op op : trace.ops()) {
      Request.Attempt attempt =
          op.request() instanceof Request.Acquire acquire ? acquire.attempt() : null;
      if (attempt == null || attempt.ownLeaseId() == 0) {
        continue;
      }
      Op first = firstAttempts.computeIfAbsent(attempt.ownLeaseId(), id -> op);
      LeaseLife life = life(attempt.ownLeaseId());
      if (op.answer() instanceof Answer.Acquired && life.grant() == null) {
        life.granted(op.withInvokedNanos(first.invokedNanos()), attempt.ttlSeconds());
      }
    }
  }

  private void read(Op op) {
    Request.Attempt attempt =
        op.request() instanceof Request.Release release ? release.attempt() : null;
    if (attempt != null && attempt.ownLeaseId() != 0) {
      LeaseLife life = life(attempt.ownLeaseId());
      life.revokeTried(op);
      if (op.answer() instanceof Answer.Released) {
        sawDead(life, op);
      }
    }
    if (op.request() instanceof Request.OnLease about && about.leaseId() != 0) {
      if (about instanceof Request.Acquire acquire && acquire.attempt() == null) {
        life(about.leaseId()).lockTried(op);
      }
      readAnswerAboutLease(op, life(about.leaseId()));
    }
    // A waiter of etcd's recipe that never gets its lock has sent only such a put.
    Writes.forEachPart(
        op.request(),
        part -> {
          if (part instanceof Request.Put put
              && put.leaseId() != 0
              && put.key().endsWith("/" + Long.toHexString(put.leaseId()))) {
            life(put.leaseId()).lockTried(op);
          }
        });
    if (op.isOk()) {
      Writes.forEachDone(op, (request, answer) -> readKeys(op, request, answer));
    } else if (op.isLeaseNotFound()) {
      // With several puts, it is unknown which lease was missing.
      Set<Long> named = new HashSet<>();
      Writes.forEachPart(
          op.request(),
          part -> {
            if (part instanceof Request.Put put && put.leaseId() != 0) {
              named.add(put.leaseId());
            }
          });
      if (named.size() == 1) {
        sawDead(life(named.iterator().next()), op);
      }
    }
  }

  private static void readAnswerAboutLease(Op op, LeaseLife life) {
    if (op.request() instanceof Request.Renew) {
      life.renewalTried(op);
    } else if (op.request() instanceof Request.Revoke) {
      life.revokeTried(op);
    }
    Answer answer = op.answer();
    if (op.isLeaseNotFound()
        || answer instanceof Answer.Revoked
        || (answer instanceof Answer.Renewed renewed && !renewed.isAlive())
        || (answer instanceof Answer.TimeLeft left && left.isGone())) {
      sawDead(life, op);
    } else if (answer instanceof Answer.Acquired
        || (answer instanceof Answer.TimeLeft left && left.isAlive())) {
      life.alive(LeaseLife.Sighting.of(op));
    }
  }

  private void readKeys(Op op, Request.OnKeys request, Answer answer) {
    if (request instanceof Request.Put put && put.leaseId() != 0) {
      life(put.leaseId()).alive(LeaseLife.Sighting.of(op));
    } else if (request instanceof Request.Range range
        && !range.serializable()
        && range.revision() == 0
        && answer instanceof Answer.Ranged ranged) {
      for (RecordedKeyValue found : ranged.found()) {
        if (found.leaseId() != 0) {
          life(found.leaseId()).alive(LeaseLife.Sighting.of(op));
        }
      }
    }
  }

  private static void sawDead(LeaseLife life, Op op) {
    if (life.isKnownGrantedBefore(op)) {
      life.dead(LeaseLife.Sighting.of(op));
    }
  }

  /**
   * Lease lists prove both presence and absence. A lease is tracked until a list first omits it.
   */
  private void readLists(Trace trace) {
    List<Op> lists = new ArrayList<>();
    for (Op op : trace.ops()) {
      if (op.isOk() && op.request() instanceof Request.ListLeases list && list.linearizable()) {
        lists.add(op);
      }
    }
    lists.sort(Comparator.comparingLong(Op::returnedNanos));
    List<LeaseLife> granted =
        new ArrayList<>(lives.values().stream().filter(life -> life.grant() != null).toList());
    granted.sort(
        Comparator.comparingLong(life -> Objects.requireNonNull(life.grant()).returnedNanos()));
    Deque<LeaseLife> notYet = new ArrayDeque<>(granted);
    Set<LeaseLife> sought = new HashSet<>();
    for (Op list : lists) {
      Set<Long> ids = new HashSet<>(((Answer.Leases) Objects.requireNonNull(list.answer())).ids());
      ids.forEach(id -> life(id).alive(LeaseLife.Sighting.of(list)));
      while (!notYet.isEmpty() && notYet.getFirst().isKnownGrantedBefore(list)) {
        sought.add(notYet.removeFirst());
      }
      for (Iterator<LeaseLife> each = sought.iterator(); each.hasNext(); ) {
        LeaseLife life = each.next();
        if (!ids.contains(life.leaseId()) && life.isKnownGrantedBefore(list)) {
          life.dead(LeaseLife.Sighting.of(list));
          each.remove();
        }
      }
    }
  }

  /**
   * Observing the revision that deleted a lease's keys, or a later one, proves that it had ended.
   */
  private void readDeaths(Trace trace, CanonicalLog log, Causes causes) {
    Map<Long, Entry> witnesses = new HashMap<>();
    for (WatchAnswer answer : trace.all(WatchAnswer.class)) {
      witnesses.putIfAbsent(answer.atNanos(), answer);
    }
    for (Op op : trace.ops()) {
      witnesses.putIfAbsent(op.returnedNanos(), op);
    }
    causes
        .deathRevisions()
        .forEach(
            (leaseId, revision) -> {
              long seenNanos = log.firstSeenNanos(revision);
              Entry witness = witnesses.get(seenNanos);
              LeaseLife life = life(leaseId);
              if (witness != null && life.grant() != null) {
                life.dead(new LeaseLife.Sighting(witness, seenNanos, seenNanos));
              }
            });
  }
}
