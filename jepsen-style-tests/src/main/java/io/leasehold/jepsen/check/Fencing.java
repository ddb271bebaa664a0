package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry.FencedWrite;
import io.leasehold.jepsen.trace.Event;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that fencing tokens protect against stale lock holders. A token is unique and equals the
 * create revision of its lock key. That key is attached to the requested lease, so it is deleted
 * when the lease ends. A client that is granted the lock has its turn in the queue at that
 * revision, and its key still exists. A transaction guarded by a token takes effect only while that
 * key exists. A store that rejects tokens smaller than one it has seen never has to accept one. A
 * request that is repeated after its release takes nothing and reports no loss.
 */
final class Fencing implements Checker {

  /** The life of one key of a lock. */
  private record Hold(String key, long leaseId, long created, long deleted) {}

  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    Findings findings = new Findings(Property.FENCING);
    List<Op> acquired =
        evidence.trace().ops().stream()
            .filter(op -> op.answer() instanceof Answer.Acquired)
            .toList();
    List<FencedWrite> offered = evidence.trace().all(FencedWrite.class);
    if (acquired.isEmpty() && offered.isEmpty()) {
      return Verdict.notApplicable(Property.FENCING, "no client acquired a lock");
    }
    findings.figure("locks taken", acquired.size());
    judgeUniqueness(acquired, findings);
    judgeRepeats(evidence.trace().ops(), findings);
    judgeStore(offered, findings);
    String incompleteness = evidence.log().incompleteness();
    if (!incompleteness.isEmpty()) {
      findings.unknown(incompleteness);
      return findings.verdict();
    }
    Set<String> locks = new HashSet<>();
    acquired.forEach(op -> locks.add(((Request.Acquire) op.request()).lock()));
    Map<String, LockQueue> queues = queues(evidence.log(), locks);
    for (Op op : acquired) {
      LockQueue queue = queues.get(((Request.Acquire) op.request()).lock());
      judgeHold(op, queue == null ? new LockQueue() : queue, evidence.log(), findings);
    }
    judgeGuards(evidence, queues, locks, findings);
    return findings.verdict();
  }

  private static void judgeUniqueness(List<Op> acquired, Findings findings) {
    Map<Long, Op> byToken = new HashMap<>();
    for (Op op : acquired) {
      // One revision creates one key of a lock, so that no two locks share a token either.
      Op other = byToken.putIfAbsent(((Answer.Acquired) answer(op)).token(), op);
      if (other != null) {
        findings.violated("two holders got the same token", other, op);
      }
    }
  }

  private static void judgeRepeats(List<Op> ops, Findings findings) {
    Map<String, Op> releases = new HashMap<>();
    for (Op op : ops) {
      String key;
      if (op.request() instanceof Request.Acquire acquire && acquire.attempt() != null) {
        key = acquire.lockKey();
      } else if (op.request() instanceof Request.Release release && release.attempt() != null) {
        key = release.lockKey();
      } else {
        continue;
      }
      // Each key serves one acquisition, and one client sends its requests.
      Op released = releases.get(key);
      if (released == null && op.answer() instanceof Answer.Released) {
        releases.put(key, op);
      } else if (released != null && op.answer() instanceof Answer.Acquired) {
        findings.violated("an attempt took a lock after its own release", released, op);
      } else if (released != null && new Answer.NotHeld("LOST").equals(op.answer())) {
        findings.violated("a lock that was released is reported as lost", released, op);
      }
    }
    findings.figure("released through leasehold.v1", releases.size());
  }

  private static void judgeStore(List<FencedWrite> offered, Findings findings) {
    List<FencedWrite> sorted = new ArrayList<>(offered);
    sorted.sort(Comparator.comparingLong(FencedWrite::sequence));
    Map<String, FencedWrite> greatest = new HashMap<>();
    long refused = 0;
    for (FencedWrite write : sorted) {
      FencedWrite before = greatest.get(write.resource());
      if (!write.accepted()) {
        refused++;
        continue;
      }
      if (before != null && write.token() < before.token()) {
        findings.violated(
            "%s accepted token %d after %d"
                .formatted(write.resource(), write.token(), before.token()),
            before,
            write);
      }
      if (before == null || write.token() > before.token()) {
        greatest.put(write.resource(), write);
      }
    }
    findings.figure("writes that the store refused", refused);
  }

  private static Answer answer(Op op) {
    return Objects.requireNonNull(op.answer());
  }

  /** The queue of one lock: the keys of its waiters and holders, in creation order. */
  private static final class LockQueue {
    private final NavigableMap<Long, Hold> holds = new TreeMap<>();

    void created(String key, long leaseId, long revision) {
      holds.put(revision, new Hold(key, leaseId, revision, Long.MAX_VALUE));
    }

    void deleted(String key, long revision) {
      for (Hold hold : holds.descendingMap().values()) {
        if (hold.key().equals(key)) {
          holds.put(hold.created(), new Hold(key, hold.leaseId(), hold.created(), revision));
          return;
        }
      }
    }

    @Nullable Hold find(long token, String key) {
      Hold hold = holds.get(token);
      return hold != null && hold.key().equals(key) ? hold : null;
    }

    /** Returns the revision from which the older rivals had left a permit of a mode. */
    long turnOf(Hold hold, Request.Mode mode) {
      List<Hold> rivals =
          holds.headMap(hold.created()).values().stream()
              .filter(older -> older.deleted() > hold.created() && !older.key().endsWith("/status"))
              .toList();
      Predicate<Hold> shares = older -> mode.isShared() && modeOf(older.key()) == mode;
      long ofOtherKinds = lastButSome(rivals.stream().filter(shares.negate()), 0);
      return mode == Request.Mode.PERMIT
          ? Math.max(ofOtherKinds, lastButSome(rivals.stream().filter(shares), mode.permits() - 1))
          : ofOtherKinds;
    }

    /** Returns the revision from which at most so many of some keys were left. */
    private static long lastButSome(Stream<Hold> keys, int left) {
      return keys.map(Hold::deleted)
          .sorted(Comparator.reverseOrder())
          .skip(left)
          .findFirst()
          .orElse(0L);
    }

    private static Request.Mode modeOf(String key) {
      if (!key.endsWith("-0")) {
        return Request.Mode.EXCLUSIVE;
      } else if (key.contains("/read/")) {
        return Request.Mode.READ;
      }
      return key.contains("/write/") ? Request.Mode.WRITE : Request.Mode.PERMIT;
    }
  }

  /** A lock's key is the lock name itself, or has it as a prefix as in etcd's recipe. */
  private static Map<String, LockQueue> queues(CanonicalLog log, Set<String> locks) {
    Map<String, LockQueue> queues = new HashMap<>();
    for (CanonicalLog.Change change : log.changes()) {
      for (Event event : change.events()) {
        String lock = lockOf(event.key(), locks);
        if (lock.isEmpty()) {
          continue;
        }
        LockQueue queue = queues.computeIfAbsent(lock, name -> new LockQueue());
        if (event.type() == Event.Type.DELETE) {
          queue.deleted(event.key(), change.revision());
        } else if (event.now().createRevision() == change.revision()) {
          queue.created(event.key(), event.now().leaseId(), change.revision());
        }
      }
    }
    return queues;
  }

  private static String lockOf(String key, Set<String> locks) {
    if (locks.contains(key)) {
      return key;
    }
    String parent =
        key.substring(0, Math.max(0, key.lastIndexOf('/'))).replaceFirst("/(read|write)$", "");
    return locks.contains(parent) ? parent : "";
  }

  private static void judgeHold(Op op, LockQueue queue, CanonicalLog log, Findings findings) {
    Answer.Acquired acquired = (Answer.Acquired) answer(op);
    if (Math.max(acquired.token(), acquired.heldRevision()) > log.last()) {
      findings.unknown("the canonical log ends at revision " + log.last());
      return;
    }
    Hold own = queue.find(acquired.token(), acquired.lockKey());
    if (own == null) {
      findings.violated(
          "token %d is no create revision of %s".formatted(acquired.token(), acquired.lockKey()),
          op);
      return;
    }
    long leaseId = ((Request.Acquire) op.request()).leaseId();
    if (leaseId != 0 && own.leaseId() != leaseId) {
      findings.violated(
          "a lock was granted on lease %d, and its key hangs on %d"
              .formatted(leaseId, own.leaseId()),
          op);
    }
    if (log.firstSeenNanos(own.deleted()) < op.invokedNanos()) {
      findings.violated("a lock was granted whose key was seen to be gone before", op);
    }
    long held = acquired.heldRevision();
    if (held == 0) {
      findings.count("grants of unknown revision");
      return;
    }
    if (held < own.created() || held >= own.deleted()) {
      findings.violated(
          "a lock was granted at revision %d, though its key was there from %d to %d only"
              .formatted(held, own.created(), own.deleted()),
          op);
    }
    long turn = queue.turnOf(own, ((Request.Acquire) op.request()).mode());
    if (held < turn) {
      findings.violated(
          "a lock was granted at revision %d, though another had it until %d".formatted(held, turn),
          op);
    }
  }

  private static void judgeGuards(
      Evidence evidence, Map<String, LockQueue> queues, Set<String> locks, Findings findings) {
    long guarded = 0;
    for (Op op : evidence.trace().ops()) {
      boolean written =
          op.answer() instanceof Answer.Decided decided
              && decided.succeeded()
              && Writes.changedSomething(op);
      if (!written || !(op.request() instanceof Request.Txn txn)) {
        continue;
      }
      for (Request.Guard guard : txn.guards()) {
        LockQueue queue = queues.get(lockOf(guard.key(), locks));
        boolean isToken =
            guard.target() == Request.Target.CREATE
                && guard.relation() == Request.Relation.EQUAL
                && guard.number() > 0;
        if (queue == null || !isToken) {
          continue;
        }
        guarded++;
        Hold hold = queue.find(guard.number(), guard.key());
        if (hold == null || op.revision() <= hold.created() || op.revision() > hold.deleted()) {
          findings.violated(
              "a write guarded by token %d took effect at revision %d, without its key"
                  .formatted(guard.number(), op.revision()),
              op);
        }
      }
    }
    findings.figure("writes guarded by a token", guarded);
  }
}
