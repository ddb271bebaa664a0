package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.ExamineResponse;
import io.leasehold.api.v1.ExamineResponse.Finding;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.LockKey;
import io.leasehold.raft.ReplicatedState;

/**
 * Finds the locks whose first client waits for a key that is not a lock's, for a diagnosis. Any
 * thread.
 */
final class BlockedLocksQuery {
  private static final int FINDINGS_MAX = 20;

  private final ReplicatedState state;
  private final CurrentKeys present;
  private final NameCountCache counts;

  BlockedLocksQuery(ReplicatedState state, NameCountCache counts) {
    this.state = state;
    this.present = new CurrentKeys(state.leases());
    this.counts = counts;
  }

  /** Returns the findings, and what was examined. */
  ExamineResponse examine(KeyReadTransaction view, Visibility visibility) {
    NameCount count = counts.get(view, visibility, true).count();
    ExamineResponse.Builder response =
        ExamineResponse.newBuilder()
            .addExamined(
                count.areAllChecked()
                    ? "keys that block locks"
                    : "keys that block the oldest locks");
    for (GroupId id : count.blocked()) {
      CurrentKeys.Keys keys =
          present.ofName(view, id.name(), any -> true, NameCount.CHECKED_KEYS_MAX);
      LockQueue.Blocked blocked =
          LockQueue.of(view, state, keys.rivals(), keys.foreign()).blocked();
      // To wait for a nested lock is what etcd's recipe is meant to do.
      if (blocked != null
          && !blocked.by().isOfNestedLock()
          && response.getFindingsCount() < FINDINGS_MAX) {
        boolean isForever =
            blocked.by().leaseId() == 0 && blocked.waiter().role().mode() != LockKey.Kind.PERMIT;
        response
            .addFindingsBuilder()
            .setSeverity(isForever ? Finding.Severity.PROBLEM : Finding.Severity.WARNING)
            .setText(QueueAdvice.problem(blocked))
            .setRemedy(QueueAdvice.remedy(blocked));
      }
    }
    return response.build();
  }
}
