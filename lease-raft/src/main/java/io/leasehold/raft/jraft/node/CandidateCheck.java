package io.leasehold.raft.jraft.node;

import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.directory.VotingRight;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Accepts only candidates whose logs reach the last entry that this member has applied or synced.
 * JRaft compares a candidate with this member's log alone, which may lack that entry. Any thread.
 */
public final class CandidateCheck {
  private final VotingRight votingRight;
  private final Supplier<LogPosition> applied;
  private final AtomicLong accepted = new AtomicLong();

  CandidateCheck(VotingRight votingRight, Supplier<LogPosition> applied) {
    this.votingRight = votingRight;
    this.applied = applied;
  }

  /** As {@link VotingRight#requiredEntry}. */
  LogPosition requiredEntry() {
    return votingRight.requiredEntry(applied.get());
  }

  /** Returns whether a member with this last entry may be elected; it may be this member. */
  boolean accepts(LogPosition last) {
    if (!votingRight.acceptsCandidate(last) || last.isBefore(requiredEntry())) {
      return false;
    }
    accepted.incrementAndGet();
    return true;
  }

  /** Returns a number that grows while an acceptable candidate campaigns. */
  public long acceptedRequests() {
    return accepted.get();
  }
}
