package io.leasehold.core.event;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.lease.Holder;
import java.util.List;

/**
 * Describes an event in the event log that operators query: a lease granted or ended, a key
 * attached or detached, or a cluster change.
 */
public sealed interface ClusterEvent {

  /** A lease was granted. */
  record LeaseGranted(long leaseId, long ttlMillis, Holder holder) implements ClusterEvent {}

  /**
   * A lease has ended, and its keys with it.
   *
   * @param cause {@link EndCause#EXPIRED} or {@link EndCause#REVOKED}
   * @param by who revoked it
   * @param keys the first {@link io.leasehold.core.key.KeySpace#DELETED_ONE_BY_ONE_MAX}, in order
   */
  record LeaseEnded(
      long leaseId, Holder holder, EndCause cause, ClientIdentity by, List<Attachment> keys)
      implements ClusterEvent {
    public LeaseEnded {
      keys = List.copyOf(keys);
    }
  }

  /** A key was attached to a lease: a client holds it, or waits in the queue of a lock. */
  record KeyAttached(long leaseId, Holder holder, Attachment key) implements ClusterEvent {}

  /**
   * A key was detached from a lease that is still alive.
   *
   * @param cause {@link EndCause#DELETED} or {@link EndCause#OVERWRITTEN}
   * @param by who did that; the holder itself when it releases a lock
   */
  record KeyDetached(long leaseId, Holder holder, Attachment key, EndCause cause, ClientIdentity by)
      implements ClusterEvent {}

  /**
   * A holder was asked to hand over.
   *
   * @param isOverdue whether this is the end of the request's deadline, and of the lease's renewals
   */
  record HandOverAsked(
      long leaseId, Holder holder, Attachment key, HandOverRecord request, boolean isOverdue)
      implements ClusterEvent {}

  /** A member has become leader. */
  record LeaderChanged(long term, String leader) implements ClusterEvent {}

  /** A member has joined the cluster or changed its address. */
  record MemberRegistered(String member, String peerUrl) implements ClusterEvent {}

  /** A member has left the cluster. */
  record MemberLeft(String member) implements ClusterEvent {}

  /**
   * The cluster was restored from a backup. Leases granted after the backup are gone.
   *
   * <p>Omits the backup's time: for an etcd snapshot, it may differ between members.
   */
  record StateRestored() implements ClusterEvent {}
}
