package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;

/**
 * Checks that a revoke answers with the revision that deletes its keys, so that a watch from there
 * sees the deletes. {@link Causes} matches the other writes with their events.
 */
final class RevokeRevisions implements Checker {
  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    if (!evidence.log().incompleteness().isEmpty()) {
      return Verdict.notApplicable(Property.REVOKE_REVISIONS, evidence.log().incompleteness());
    }
    Findings findings = new Findings(Property.REVOKE_REVISIONS);
    long compared = 0;
    for (Op op : evidence.trace().ops()) {
      if (op.request() instanceof Request.Revoke revoke && op.answer() instanceof Answer.Revoked) {
        Long deleted = evidence.causes().deathRevisions().get(revoke.leaseId());
        if (deleted == null) {
          continue;
        }
        compared++;
        if (deleted != op.revision()) {
          findings.violated(
              "the revoke of lease %d answers with revision %d, but deletes its keys at %d"
                  .formatted(revoke.leaseId(), op.revision(), deleted),
              op);
        }
      }
    }
    findings.figure("revokes of leases with keys", compared);
    return compared == 0
        ? findings.notApplicableUnlessViolated("no lease that had keys was revoked")
        : findings.verdict();
  }
}
