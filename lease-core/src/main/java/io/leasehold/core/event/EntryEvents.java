package io.leasehold.core.event;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Lease;
import java.util.List;

/**
 * Holds the encoded lease, key and member events that one log entry caused. {@link EventReader}
 * reads it.
 *
 * @param index of the entry
 * @param revision of the keys after the entry
 * @param kept events that are part of the replicated state; empty for none
 * @param passing events that are streamed and not stored; empty for none
 * @param ended leases that have ended, as objects: they record which client renewed them through
 *     this member
 * @param keysDeleted keys that were deleted while their leases live on
 * @param keysOverwritten keys that were written without their leases
 * @param isRestore whether the entry completed a restore from a backup
 */
public record EntryEvents(
    long index,
    long revision,
    ByteArray kept,
    ByteArray passing,
    List<EndedLeases> ended,
    int keysDeleted,
    int keysOverwritten,
    boolean isRestore) {
  public EntryEvents {
    ended = List.copyOf(ended);
  }

  /** Leases that ended with one command. The list is not copied, since it may be long. */
  public record EndedLeases(EndCause cause, List<Lease> leases) {}
}
