package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Event;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.RecordedKeyValue;
import io.leasehold.jepsen.trace.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks rule S7: revoking or expiring a lease deletes exactly its attached keys, atomically, in
 * one revision that contains no other change. None of these keys is read at that revision or later,
 * or after the lease was seen gone, and none is attached again.
 */
final class AtomicEnds implements Checker {

  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    CanonicalLog log = evidence.log();
    if (!log.isRecorded()) {
      return Verdict.notApplicable(Property.ATOMIC_ENDS, "no canonical watch was recorded");
    }
    Findings findings = new Findings(Property.ATOMIC_ENDS);
    if (!log.incompleteness().isEmpty()) {
      // If the attached keys are unknown, so are the expected deletions.
      return Verdict.unknown(Property.ATOMIC_ENDS, log.incompleteness());
    }
    Map<Long, Long> deaths = evidence.causes().deathRevisions();
    KeyModel model = replay(evidence, deaths, findings);
    judgeReads(evidence, deaths, findings);
    judgeRemains(evidence, model, findings);
    if (deaths.isEmpty()) {
      return findings.notApplicableUnlessViolated("no lease that had keys ended");
    }
    findings.figure("leases that ended with keys", deaths.size());
    return findings.verdict();
  }

  private static KeyModel replay(Evidence evidence, Map<Long, Long> deaths, Findings findings) {
    Map<Long, List<Op>> revokes = new HashMap<>();
    for (Op op : evidence.trace().ops()) {
      if (op.answer() instanceof Answer.Revoked && op.revision() > 0) {
        revokes.computeIfAbsent(op.revision(), revision -> new ArrayList<>()).add(op);
      }
    }
    KeyModel model = evidence.log().startingKeys();
    long keys = 0;
    for (CanonicalLog.Change change : evidence.log().changes()) {
      Causes.Cause cause = evidence.causes().of(change.revision());
      if (cause instanceof Causes.Unexplained unexplained && !unexplained.leaseIds().isEmpty()) {
        findings.violated(new Violation(unexplained.why(), unexplained.proof()));
      } else if (cause instanceof Causes.ByLeaseEnd) {
        keys += change.events().size();
      }
      model.apply(change.events());
      for (Event event : change.events()) {
        judgeAttachment(event, change, deaths, findings);
      }
      for (Op revoke : revokes.getOrDefault(change.revision(), List.of())) {
        long leaseId = ((Request.Revoke) revoke.request()).leaseId();
        if (!model.attachedTo(leaseId).isEmpty()) {
          findings.violated(
              "lease %d was revoked by revision %d, and keeps %s"
                  .formatted(leaseId, change.revision(), model.attachedTo(leaseId)),
              revoke,
              change.told());
        }
      }
    }
    findings.figure("keys that went with leases", keys);
    return model;
  }

  private static void judgeAttachment(
      Event event, CanonicalLog.Change change, Map<Long, Long> deaths, Findings findings) {
    Long death = deaths.get(event.now().leaseId());
    if (event.type() == Event.Type.PUT && death != null && change.revision() > death) {
      findings.violated(
          "%s is attached at revision %d to lease %d, which ended at %d"
              .formatted(event.key(), change.revision(), event.now().leaseId(), death),
          change.told());
    }
  }

  private static void judgeReads(Evidence evidence, Map<Long, Long> deaths, Findings findings) {
    for (Op op : evidence.trace().ops()) {
      Writes.forEachDone(
          op,
          (request, answer) -> {
            if (request instanceof Request.Range range && answer instanceof Answer.Ranged ranged) {
              long revision = range.revision() > 0 ? range.revision() : op.revision();
              boolean isCurrent = !range.serializable() && range.revision() == 0;
              for (RecordedKeyValue found : ranged.found()) {
                Long death = deaths.get(found.leaseId());
                if (death != null && revision >= death) {
                  findings.violated(
                      "%s is read at revision %d, after its lease %d ended at %d"
                          .formatted(found.key(), revision, found.leaseId(), death),
                      op);
                } else if (death == null && isCurrent) {
                  judgeCurrentRead(evidence, op, found, findings);
                }
              }
            }
          });
    }
  }

  /** A lease that leaves all its keys behind has no end revision, so this compares timestamps. */
  private static void judgeCurrentRead(
      Evidence evidence, Op read, RecordedKeyValue found, Findings findings) {
    LeaseLife life = evidence.leases().get(found.leaseId());
    LeaseLife.Sighting dead = life == null ? null : life.dead();
    if (dead != null && dead.toNanos() < read.invokedNanos()) {
      findings.violated(
          "%s is read after its lease %d was seen gone".formatted(found.key(), found.leaseId()),
          dead.entry(),
          read);
    }
  }

  /**
   * Checks for keys that remain at the end although their lease was seen gone. The log covers
   * everything that happened before its last request was sent.
   */
  private static void judgeRemains(Evidence evidence, KeyModel model, Findings findings) {
    Op latest = null;
    for (Op op : evidence.trace().ops()) {
      boolean inLog = Writes.changedSomething(op) && op.revision() <= evidence.log().last();
      if (inLog && (latest == null || op.invokedNanos() > latest.invokedNanos())) {
        latest = op;
      }
    }
    for (LeaseLife life : evidence.leases().all()) {
      LeaseLife.Sighting dead = life.dead();
      if (latest != null
          && dead != null
          && dead.toNanos() < latest.invokedNanos()
          && !model.attachedTo(life.leaseId()).isEmpty()) {
        findings.violated(
            "lease %d is gone, and leaves %s behind"
                .formatted(life.leaseId(), model.attachedTo(life.leaseId())),
            dead.entry(),
            latest);
      }
    }
  }
}
