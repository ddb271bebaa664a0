package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HolderStatus;
import io.leasehold.raft.proto.v1.ContactRecord;
import java.util.List;
import java.util.Map;

/**
 * Keeps the last renewal of each queried lease, as collected from all members.
 *
 * @param latest the last renewal of each lease
 * @param silentMembers members that did not respond, in order
 */
public record ClusterLastRenewals(Map<Long, Contact> latest, List<String> silentMembers) {
  /** Stands for renewals that were not queried. */
  public static final ClusterLastRenewals NONE = new ClusterLastRenewals(Map.of(), List.of());

  /** Allows for the age of the leader's answer, and for clocks that differ. */
  private static final long SLACK_MILLIS = 2000;

  /**
   * Judges the holder of a live lease by its last renewal.
   *
   * @param remainingMillis the lease's remaining time according to the leader; -1 if unknown
   */
  HolderStatus status(long leaseId, long ttlMillis, long remainingMillis, long nowMillis) {
    Contact contact = latest.get(leaseId);
    if (contact == null) {
      return remainingMillis >= 0 && ExpiringLeaseFinder.isAtRisk(remainingMillis, ttlMillis)
          ? HolderStatus.OVERDUE
          : HolderStatus.HOLDER_STATUS_UNSPECIFIED;
    }
    long ageMillis = nowMillis - contact.record().getRenewedMillis();
    HolderStatus status =
        switch (contact.record().getConnection()) {
          case CONNECTION_CLOSED -> HolderStatus.DISCONNECTED;
          case CONNECTION_SILENT, CONNECTION_UNREACHABLE -> HolderStatus.UNRESPONSIVE;
          // Clients renew after a third of the TTL.
          case CONNECTION_ANSWERS, CONNECTION_UNOBSERVED, CONNECTION_UNKNOWN, UNRECOGNIZED ->
              ageMillis > ttlMillis / 2 ? HolderStatus.OVERDUE : HolderStatus.RENEWED;
        };
    // A member that did not answer, or has restarted, may have received a later renewal.
    boolean mayBeMissing = !silentMembers.isEmpty() || ageMillis > ttlMillis;
    boolean isConfirmed =
        remainingMillis >= 0
            && remainingMillis <= Math.max(0, ttlMillis - ageMillis) + SLACK_MILLIS;
    return status == HolderStatus.RENEWED || !mayBeMissing || isConfirmed
        ? status
        : HolderStatus.HOLDER_STATUS_UNSPECIFIED;
  }

  /** The last renewal of a lease, and the member that it came through. */
  record Contact(String member, ContactRecord record) {}
}
