package io.leasehold.core.state;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.User;
import io.leasehold.core.event.StoredEvents;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.member.Membership;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Persists the replicated state together with the log index up to which it is applied. Writes
 * between two commits take effect together, with the applied index, or not at all.
 *
 * <p>Called by the apply thread only. Methods throw {@link StateStoreException} when the storage
 * fails; the member then stops, since its state can no longer be trusted.
 */
public interface StateStore {
  /**
   * Writes a lease.
   *
   * @param endMillis its checkpointed expiry, in lease time; 0 without a checkpoint
   * @param holder has the ID of the user that the lease belongs to
   */
  void putLease(long leaseId, long ttlMillis, long endMillis, Holder holder);

  /**
   * Writes a lease whose holder is known only by user ID.
   *
   * @param owner ID of the user, or {@link User#NO_ID}
   */
  default void putLease(long leaseId, long ttlMillis, long endMillis, long owner) {
    putLease(leaseId, ttlMillis, endMillis, Holder.ofUser(owner));
  }

  /** Writes a lease without an owner. */
  default void putLease(long leaseId, long ttlMillis, long endMillis) {
    putLease(leaseId, ttlMillis, endMillis, Holder.UNKNOWN);
  }

  /**
   * Writes the events of a log entry.
   *
   * @param record see {@link io.leasehold.core.event.EventReader}
   */
  default void putEvents(long index, ByteArray record) {}

  /** Deletes the events in a half-open range of log indexes. */
  default void deleteEvents(long fromIndex, long beforeIndex) {}

  /**
   * Returns the events in a half-open range of log indexes, in order, including uncommitted writes.
   */
  default List<StoredEvents> events(long fromIndex, long beforeIndex) {
    return List.of();
  }

  /** Calls the visitor for the events of each entry that has some, in order. */
  default void forEachEvents(EventsVisitor visitor) {}

  /** Writes the current lease time, in milliseconds. */
  void putLeaseTime(long millis);

  /** Returns the stored lease time; 0 if it was never written. */
  long leaseTimeMillis();

  /** Writes the version of the cluster. */
  void putClusterVersion(int version);

  /** Returns the version of the cluster; 0 when it was never written. */
  int clusterVersion();

  void deleteLease(long leaseId);

  void putMember(MemberRecord member);

  /** Deletes what a member has registered. */
  void deleteMember(String name);

  void putMembership(Membership membership);

  void putAlarm(AlarmRecord alarm);

  void deleteAlarm(AlarmRecord alarm);

  /** Returns the pending restore from a backup; null if there is none. */
  default @Nullable RestoreMarker restoration() {
    return null;
  }

  /** Deletes the restore marker, since the restore is complete. */
  default void endRestoration() {}

  /** Writes the record of a release, replacing that of the same key. */
  void putRelease(ReleaseRecord release);

  void deleteRelease(long keyHash);

  /** Calls the visitor for each stored release, in no particular order. */
  void forEachRelease(java.util.function.Consumer<ReleaseRecord> visitor);

  /** Writes the note of a lock's key, replacing that of the same lease and key. */
  void putLockNote(LockNote note);

  void deleteLockNote(LockNote note);

  /** Calls the visitor for each stored note, in no particular order. */
  void forEachLockNote(java.util.function.Consumer<LockNote> visitor);

  /** Writes the ID and the predecessors of the incarnation. */
  default void putIncarnation(Incarnation incarnation) {}

  /** Returns the incarnation; {@link Incarnation#NONE} when it was never written. */
  default Incarnation incarnation() {
    return Incarnation.NONE;
  }

  /**
   * Writes the changed users, roles and limits.
   *
   * @param before the state that was written last
   */
  void putAuth(AuthState before, AuthState now);

  /** Returns what was written last; {@link AuthState#INITIAL} when nothing ever was. */
  AuthState auth();

  /**
   * Calls the visitor for each stored lease, in no particular order. Used once, when the state is
   * opened.
   */
  void forEachLease(LeaseVisitor visitor);

  /** Calls the visitor for each stored member, in order of names. */
  void forEachMember(java.util.function.Consumer<MemberRecord> visitor);

  /** Calls the visitor for each stored membership, in no particular order. */
  void forEachMembership(java.util.function.Consumer<Membership> visitor);

  /** Calls the visitor for each stored alarm, in no particular order. */
  void forEachAlarm(java.util.function.Consumer<AlarmRecord> visitor);

  /** Receives a stored lease. */
  @FunctionalInterface
  interface LeaseVisitor {
    void lease(long leaseId, long ttlMillis, long endMillis, Holder holder);
  }

  /** Receives the stored events of an entry. */
  @FunctionalInterface
  interface EventsVisitor {
    void events(long index, ByteArray record);
  }
}
