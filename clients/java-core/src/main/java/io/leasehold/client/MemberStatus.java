package io.leasehold.client;

import java.util.List;

/**
 * Describes the status that a member reports.
 *
 * @param memberId its ID
 * @param leaderId the member that it considers leader, or 0
 * @param version the etcd API version that it serves
 * @param sizeBytes the size of its data
 * @param term its current Raft term
 * @param logIndex the index that its log has reached
 * @param appliedIndex its last applied index
 * @param isLearner whether it has no vote yet
 * @param problems the errors that it reports
 */
public record MemberStatus(
    long memberId,
    long leaderId,
    String version,
    long sizeBytes,
    long term,
    long logIndex,
    long appliedIndex,
    boolean isLearner,
    List<String> problems) {
  public MemberStatus {
    problems = List.copyOf(problems);
  }

  /** Returns whether the member considers itself the leader. */
  public boolean isLeader() {
    return leaderId != 0 && leaderId == memberId;
  }
}
