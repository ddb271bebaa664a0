package io.leasehold.server.insight.holders;

import io.leasehold.raft.proto.v1.ContactRecord;
import io.leasehold.raft.proto.v1.ContactsRequest;
import io.leasehold.raft.proto.v1.ContactsResponse;
import io.leasehold.server.contact.LastRenewal;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.insight.peers.PeerFanOut;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Queries all members for the last renewals of leases, and keeps the latest. Any thread. */
public final class LastRenewalQuery {

  private final LastRenewals own;
  private final PeerFanOut peers;

  LastRenewalQuery(LastRenewals own, PeerFanOut peers) {

    this.own = own;
    this.peers = peers;
  }

  /**
   * Queries live or ended leases.
   *
   * @param done called once, on any thread
   */
  void ask(Collection<Long> leaseIds, Consumer<ClusterLastRenewals> done) {
    ask(ContactsRequest.newBuilder().addAllLeaseIds(leaseIds).build(), done);
  }

  /**
   * Finds leases whose holders have disconnected from a member; they may renew through another.
   * Visits all leases.
   */
  void disconnected(int mostPerMember, Consumer<Set<Long>> done) {
    ask(
        ContactsRequest.newBuilder().setDisconnected(mostPerMember).build(),
        seen -> done.accept(seen.latest().keySet()));
  }

  private void ask(ContactsRequest request, Consumer<ClusterLastRenewals> done) {
    Map<Long, ClusterLastRenewals.Contact> latest = new HashMap<>();
    for (ContactRecord record : answer(own, request).getContactsList()) {
      latest.put(record.getLeaseId(), contact(peers.ownName(), record));
    }
    peers.<ContactsResponse>ask(
        (stub, observer) -> stub.contacts(request, observer),
        answers -> {
          answers
              .byMember()
              .forEach(
                  (member, response) ->
                      response
                          .getContactsList()
                          .forEach(record -> add(latest, contact(member, record))));
          done.accept(new ClusterLastRenewals(latest, answers.silent()));
        });
  }

  /**
   * Names the member that received a renewal, which may have reported it to the responding member.
   */
  private static ClusterLastRenewals.Contact contact(String answering, ContactRecord record) {
    return new ClusterLastRenewals.Contact(
        record.getMember().isEmpty() ? answering : record.getMember(), record);
  }

  private static void add(
      Map<Long, ClusterLastRenewals.Contact> latest, ClusterLastRenewals.Contact contact) {
    latest.merge(
        contact.record().getLeaseId(),
        contact,
        (known, other) ->
            other.record().getRenewedMillis() > known.record().getRenewedMillis() ? other : known);
  }

  /** Returns what one member remembers. */
  public static ContactsResponse answer(LastRenewals renewals, ContactsRequest request) {
    List<Long> leaseIds = new ArrayList<>(request.getLeaseIdsList());
    if (request.getDisconnected() > 0) {
      leaseIds.addAll(renewals.disconnected(request.getDisconnected()));
    }
    ContactsResponse.Builder response = ContactsResponse.newBuilder();
    for (long leaseId : leaseIds) {
      LastRenewal known = renewals.find(leaseId);
      if (known != null) {
        response.addContacts(LastRenewalMessages.record(known));
      }
    }
    return response.build();
  }
}
