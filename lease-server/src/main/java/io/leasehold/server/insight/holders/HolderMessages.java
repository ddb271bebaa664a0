package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.Blocker;
import io.leasehold.api.v1.ConnectionState;
import io.leasehold.api.v1.End;
import io.leasehold.api.v1.EndCause;
import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.Holder;
import io.leasehold.api.v1.LastRenewal;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.state.LockNote;
import io.leasehold.core.state.LockNotes;
import io.leasehold.raft.proto.v1.ContactRecord;
import io.leasehold.server.keys.HandOverMessages;
import io.leasehold.server.keys.KeyMessages;

/**
 * Converts current and past lock and lease holders to the messages of {@code leasehold.v1}. Any
 * thread.
 */
public final class HolderMessages {
  private final LeaseTable leases;

  public HolderMessages(LeaseTable leases) {
    this.leases = leases;
  }

  public Hold hold(LeasedKey leased, ClusterLastRenewals seen) {
    Hold.Builder hold =
        Hold.newBuilder()
            .setKey(KeyMessages.field(leased.key().key()))
            .setLeaseId(leased.leaseId())
            .setHolder(holder(leased.holder()))
            .setFencingToken(leased.token())
            .setSinceMillis(leased.key().sinceMillis())
            .setDisplayName(leased.name())
            .setValue(KeyMessages.field(leased.key().value()))
            .setIsValueCut(leased.isValueCut())
            .setState(leased.state())
            .setAcquiredMillis(leased.acquiredMillis())
            .setMode(mode(leased.role()))
            .setIsInDoubt(leased.role().isInDoubt());
    Lease lease = leases.get(leased.leaseId());
    if (lease != null) {
      hold.setTtlMillis(lease.ttlMillis()).setMissedHandOver(lease.areRenewalsStopped());
    }
    ClusterLastRenewals.Contact contact = seen.latest().get(leased.leaseId());
    return contact == null ? hold.build() : hold.setLastRenewal(renewal(contact)).build();
  }

  private static Hold.Mode mode(KeyRole role) {
    if (!role.isRival()) {
      return Hold.Mode.MODE_UNSPECIFIED;
    }
    return switch (role.rivalKind()) {
      case EXCLUSIVE -> Hold.Mode.EXCLUSIVE;
      case PERMIT -> Hold.Mode.PERMIT;
      case READ -> Hold.Mode.READ;
      case WRITE -> Hold.Mode.WRITE;
    };
  }

  static Blocker blocker(LockQueue.Blocked blocked) {
    return Blocker.newBuilder()
        .setKey(KeyMessages.field(blocked.by().key()))
        .setLeaseId(blocked.by().leaseId())
        .setWaiter(KeyMessages.field(blocked.waiter().key().key()))
        .build();
  }

  End end(LeasedKey.End end, ClusterLastRenewals seen) {
    return End.newBuilder()
        .setHold(hold(end.leased(), seen).toBuilder().setMissedHandOver(end.wasOverdue()))
        .setCause(cause(end.cause()))
        .setMillis(end.millis())
        .setReleased(end.wasReleased())
        .setByUser(end.by().user())
        .setByAddress(end.by().address())
        .setByHolder(end.isByHolder(seen.latest().get(end.leased().leaseId())))
        .build();
  }

  static Holder holder(io.leasehold.core.lease.Holder holder) {
    return Holder.newBuilder()
        .setUser(holder.user())
        .setHost(holder.host())
        .setName(holder.description().name())
        .putAllLabels(holder.description().labels())
        .build();
  }

  public static EndCause cause(io.leasehold.core.event.EndCause cause) {
    return switch (cause) {
      case EXPIRED -> EndCause.EXPIRED;
      case REVOKED -> EndCause.REVOKED;
      case DELETED -> EndCause.DELETED;
      case OVERWRITTEN -> EndCause.OVERWRITTEN;
      case RESTORED -> EndCause.RESTORED;
    };
  }

  static LastRenewal renewal(ClusterLastRenewals.Contact contact) {
    ContactRecord record = contact.record();
    return LastRenewal.newBuilder()
        .setMillis(record.getRenewedMillis())
        .setMember(contact.member())
        .setUser(record.getUser())
        .setAddress(record.getAddress())
        .setConnection(
            switch (record.getConnection()) {
              case CONNECTION_ANSWERS -> ConnectionState.ANSWERS;
              case CONNECTION_CLOSED -> ConnectionState.CLOSED;
              case CONNECTION_SILENT -> ConnectionState.SILENT;
              case CONNECTION_UNREACHABLE -> ConnectionState.UNREACHABLE;
              case CONNECTION_UNOBSERVED -> ConnectionState.UNOBSERVED;
              case CONNECTION_UNKNOWN, UNRECOGNIZED -> ConnectionState.CONNECTION_STATE_UNSPECIFIED;
            })
        .setConnectionMillis(record.getConnectionMillis())
        .build();
  }

  /** Adds the priority and a pending hand-over. */
  static void addNote(LockNotes notes, Hold.Builder hold) {
    LockNote note = notes.of(hold.getLeaseId(), KeyMessages.bytes(hold.getKey()));
    hold.setPriority(note.priority());
    HandOverRecord request = note.request();
    if (request != null && request.token() == hold.getFencingToken()) {
      hold.setHandOver(HandOverMessages.pending(request));
    }
  }
}
