package io.leasehold.server.insight;

import io.leasehold.raft.proto.v1.ContactRecord;
import java.util.List;
import java.util.Map;

/**
 * Holds the last renewal of each queried lease, as collected from all members.
 *
 * @param latest the last renewal of each lease
 * @param silentMembers members that did not respond, in order
 */
record ClusterLastRenewals(Map<Long, Contact> latest, List<String> silentMembers) {
  /** The last renewal of a lease, and the member that it came through. */
  record Contact(String member, ContactRecord record) {}
}
