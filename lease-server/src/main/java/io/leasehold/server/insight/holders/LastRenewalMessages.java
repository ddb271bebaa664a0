package io.leasehold.server.insight.holders;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.raft.proto.v1.ConnectionRecord;
import io.leasehold.raft.proto.v1.ContactRecord;
import io.leasehold.server.contact.ClientProber;
import io.leasehold.server.contact.ConnectionState;
import io.leasehold.server.contact.LastRenewal;

/**
 * Converts the last renewal of a lease to and from the message that members exchange. Stateless.
 */
public final class LastRenewalMessages {
  private LastRenewalMessages() {}

  static ContactRecord record(LastRenewal renewal) {
    return ContactRecord.newBuilder()
        .setLeaseId(renewal.leaseId())
        .setRenewedMillis(renewal.millis())
        .setUser(renewal.client().user())
        .setAddress(renewal.client().address())
        .setConnection(record(renewal.connection().state()))
        .setConnectionMillis(renewal.connection().millis())
        .setMember(renewal.member())
        .build();
  }

  public static LastRenewal renewal(ContactRecord record) {
    return new LastRenewal(
        record.getLeaseId(),
        record.getRenewedMillis(),
        new ClientIdentity(record.getUser(), record.getAddress()),
        new ClientProber.Finding(state(record.getConnection()), record.getConnectionMillis()),
        record.getMember());
  }

  private static ConnectionState state(ConnectionRecord record) {
    return switch (record) {
      case CONNECTION_ANSWERS -> ConnectionState.ANSWERS;
      case CONNECTION_CLOSED -> ConnectionState.CLOSED;
      case CONNECTION_SILENT -> ConnectionState.SILENT;
      case CONNECTION_UNREACHABLE -> ConnectionState.UNREACHABLE;
      case CONNECTION_UNOBSERVED -> ConnectionState.UNOBSERVED;
      case CONNECTION_UNKNOWN, UNRECOGNIZED -> ConnectionState.UNKNOWN;
    };
  }

  private static ConnectionRecord record(ConnectionState state) {
    return switch (state) {
      case UNKNOWN -> ConnectionRecord.CONNECTION_UNKNOWN;
      case ANSWERS -> ConnectionRecord.CONNECTION_ANSWERS;
      case CLOSED -> ConnectionRecord.CONNECTION_CLOSED;
      case SILENT -> ConnectionRecord.CONNECTION_SILENT;
      case UNOBSERVED -> ConnectionRecord.CONNECTION_UNOBSERVED;
      case UNREACHABLE -> ConnectionRecord.CONNECTION_UNREACHABLE;
    };
  }
}
