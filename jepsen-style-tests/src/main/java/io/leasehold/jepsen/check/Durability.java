package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Entry.Phase;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.RecordedKeyValue;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks rule S9: every acknowledged change is present on every member at the end. The final reads
 * must show each key's last acknowledged write or a later one, every lease with TTL left, no lease
 * that was seen gone, and equal member states.
 */
final class Durability implements Checker {

  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    Trace trace = evidence.trace();
    OptionalLong begin = trace.begin(Phase.FINAL);
    if (begin.isEmpty()) {
      return Verdict.notApplicable(Property.DURABLE, "nothing was read in the end");
    }
    Findings findings = new Findings(Property.DURABLE);
    Keys keys = new Keys(trace, begin.getAsLong(), parameters, findings);
    long keyReads = 0;
    long leaseReads = 0;
    for (Op op : trace.ops()) {
      if (op.invokedNanos() < begin.getAsLong() || !op.isOk()) {
        continue;
      }
      if (op.request() instanceof Request.Range range
          && op.answer() instanceof Answer.Ranged ranged
          && range.revision() == 0
          && range.limit() == 0
          && !range.countOnly()) {
        keyReads++;
        keys.judge(op, range.range(), ranged, evidence.leases());
      } else if (op.request() instanceof Request.TimeToLive asked
          && op.answer() instanceof Answer.TimeLeft left) {
        leaseReads++;
        judgeLease(op, evidence.leases().get(asked.leaseId()), left, parameters, findings);
      }
    }
    long states = judgeStates(trace, begin.getAsLong(), findings);
    if (keyReads + leaseReads + states == 0) {
      return findings.notApplicableUnlessViolated("nothing was read in the final phase");
    }
    findings.figure("final reads of keys", keyReads);
    findings.figure("final reads of leases", leaseReads);
    findings.figure("members with a final state", states);
    findings.figure("keys acknowledged", keys.last.size());
    return findings.verdict();
  }

  private static void judgeLease(
      Op op,
      @Nullable LeaseLife life,
      Answer.TimeLeft left,
      RunParameters parameters,
      Findings findings) {
    if (life == null || life.grant() == null) {
      return;
    }
    LeaseLife.Sighting dead = life.dead();
    if (!left.isGone()) {
      if (dead != null && dead.toNanos() < op.invokedNanos()) {
        findings.violated(
            "lease %d was gone, and is there in the end, on %s"
                .formatted(life.leaseId(), op.node()),
            dead.entry(),
            op);
      }
      return;
    }
    if (life.mayHaveBeenRevokedBy(op.returnedNanos())) {
      return;
    }
    for (LeaseLife.Promise promise : life.promises()) {
      long until = promise.op().invokedNanos() + parameters.shortestNanos(promise.ttlSeconds());
      if (until > op.returnedNanos()) {
        findings.violated(
            "lease %d is lost in the end, on %s".formatted(life.leaseId(), op.node()),
            promise.op(),
            op);
        return;
      }
    }
  }

  /**
   * Checks each member's last state: states at the same index must be equal, and so must the final
   * ones.
   */
  private static long judgeStates(Trace trace, long beginNanos, Findings findings) {
    Map<String, MemberState> last = new HashMap<>();
    Map<String, MemberState> counted = new HashMap<>();
    for (MemberState state : trace.memberStates()) {
      if (state.atNanos() >= beginNanos && !state.digest().isEmpty()) {
        last.put(state.node(), state);
        // Most polls do not request the lease count.
        if (state.leases() >= 0) {
          counted.put(state.node(), state);
        }
      }
    }
    for (MemberState state : last.values()) {
      MemberState first = last.values().iterator().next();
      if (first.revision() != state.revision()) {
        findings.violated("members do not agree in the end", first, state);
      } else if (first.appliedIndex() == state.appliedIndex()
          && !first.digest().equals(state.digest())) {
        findings.violated("members differ in the end at the same index", first, state);
      }
    }
    for (MemberState state : counted.values()) {
      MemberState first = counted.values().iterator().next();
      if (first.leases() != state.leases()) {
        findings.violated("members do not have as many leases in the end", first, state);
      }
    }
    return last.size();
  }

  /**
   * The last acknowledged change of each key, and whether a change of unknown outcome may have
   * undone it.
   */
  private static final class Keys {
    private final Map<String, RecordedKeyValue> last = new HashMap<>();
    private final Map<String, Op> writers = new HashMap<>();
    private final Map<String, Long> deleted = new HashMap<>();
    private final Set<String> mayBeDeleted = new HashSet<>();
    private final List<RecordedKeyRange> mayBeDeletedRanges = new ArrayList<>();

    private final RunParameters parameters;
    private final Findings findings;

    Keys(Trace trace, long beginNanos, RunParameters parameters, Findings findings) {
      this.parameters = parameters;
      this.findings = findings;
      for (Op op : trace.ops()) {
        if (op.invokedNanos() >= beginNanos) {
          continue;
        }
        Writes.forEachDone(op, (request, answer) -> addDone(op, request));
        if (op.request() instanceof Request.Release release && op.mayHaveHappened()) {
          mayBeDeleted.add(release.lockKey());
        }
        if (op.result() == Result.INFO) {
          Writes.forEachPart(op.request(), this::addUnknown);
        }
      }
    }

    private void addDone(Op op, Request.OnKeys request) {
      if (request instanceof Request.Put put) {
        RecordedKeyValue before = last.get(put.key());
        if (before == null || op.revision() > before.modRevision()) {
          last.put(
              put.key(),
              new RecordedKeyValue(put.key(), put.value(), 0, op.revision(), 0, put.leaseId()));
          writers.put(put.key(), op);
        }
      } else if (request instanceof Request.Delete delete) {
        if (delete.range().isOneKey()) {
          deleted.merge(delete.range().key(), op.revision(), Math::max);
        } else {
          mayBeDeletedRanges.add(delete.range());
        }
      }
    }

    private void addUnknown(Request.OnKeys part) {
      if (part instanceof Request.Delete delete) {
        if (delete.range().isOneKey()) {
          mayBeDeleted.add(delete.range().key());
        } else {
          mayBeDeletedRanges.add(delete.range());
        }
      } else if (part instanceof Request.Put put && put.leaseId() != 0) {
        // The key may now be attached to that lease and have been deleted with it.
        mayBeDeleted.add(put.key());
      }
    }

    void judge(Op op, RecordedKeyRange range, Answer.Ranged ranged, LeaseLives leases) {
      Map<String, RecordedKeyValue> found = new HashMap<>();
      ranged.found().forEach(each -> found.put(each.key(), each));
      if (range.isOneKey()) {
        judgeKey(op, range.key(), found.get(range.key()), leases);
        return;
      }
      for (String key : last.keySet()) {
        if (range.contains(key)) {
          judgeKey(op, key, found.get(key), leases);
        }
      }
    }

    private void judgeKey(Op op, String key, @Nullable RecordedKeyValue found, LeaseLives leases) {
      RecordedKeyValue wanted = last.get(key);
      Op writer = writers.get(key);
      if (wanted == null) {
        return;
      }
      if (found == null) {
        if (!mayBeGone(wanted, op, leases)) {
          findings.violated("%s is lost in the end, on %s".formatted(key, op.node()), writer, op);
        }
      } else if (found.modRevision() < wanted.modRevision()) {
        findings.violated(
            "%s is older in the end than what was acknowledged, on %s".formatted(key, op.node()),
            writer,
            op);
      } else if (found.modRevision() == wanted.modRevision()
          && !found.value().equals(wanted.value())) {
        findings.violated(
            "%s is another in the end than what was acknowledged, on %s".formatted(key, op.node()),
            writer,
            op);
      }
    }

    private boolean mayBeGone(RecordedKeyValue wanted, Op read, LeaseLives leases) {
      String key = wanted.key();
      if (deleted.getOrDefault(key, 0L) > wanted.modRevision()
          || mayBeDeleted.contains(key)
          || mayBeDeletedRanges.stream().anyMatch(range -> range.contains(key))) {
        return true;
      }
      LeaseLife life = wanted.leaseId() == 0 ? null : leases.get(wanted.leaseId());
      return life != null && !isOwed(life, read);
    }

    /** Whether its lease cannot have ended before this was read, so that its keys must be there. */
    private boolean isOwed(LeaseLife life, Op read) {
      LeaseLife.Sighting alive = life.lastAlive();
      if (alive != null && alive.fromNanos() > read.returnedNanos()) {
        return true;
      }
      return !life.mayHaveBeenRevokedBy(read.returnedNanos())
          && life.promises().stream()
              .anyMatch(
                  promise ->
                      promise.op().invokedNanos() + parameters.shortestNanos(promise.ttlSeconds())
                          > read.returnedNanos());
    }
  }
}
