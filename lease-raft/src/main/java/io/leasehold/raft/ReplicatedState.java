package io.leasehold.raft;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.event.StoredEvents;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.member.Membership;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.core.state.HashSamples;
import io.leasehold.core.state.Incarnation;
import io.leasehold.core.state.LockTable;
import io.leasehold.core.state.MemberRecord;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads the leases, keys, members and users as this member has applied them. A read is linearizable
 * after {@link ReplicatedLog#readBarrier}.
 *
 * <p>Any thread. Callbacks run on the engine's threads and must not block.
 */
public interface ReplicatedState {
  /** Returns the live leases as applied by this member. */
  LeaseTable leases();

  /**
   * Returns the keys as applied by this member at this moment, to be closed by the caller. Opening
   * takes microseconds; reading may wait for the disk, so event loops leave it to another thread.
   */
  KeyReadTransaction openKeys();

  /**
   * Estimates the number of keys in a range; may return 0 if there are few. Does not read the disk.
   */
  default long keysAbout(KeyBounds range) {
    return 0;
  }

  /**
   * Calls back once this member has prefetched the keys of a range whose deletion was announced and
   * applied here; at once if it is not prefetching them.
   */
  default void whenReadAhead(KeyBounds range, Runnable done) {
    done.run();
  }

  /**
   * Sets the listener for key changes, replacing any previous one. It is notified in order, after
   * the change is committed and visible to {@link #openKeys}, and before the proposer gets its
   * response. It runs on the apply thread, so it must only record the change.
   */
  void onKeyChange(KeyListener listener);

  /**
   * Sets the listener for the events of applied entries, replacing any previous one. It is notified
   * after the entry is committed, on the apply thread, so it must only record the events.
   */
  void onEvents(Consumer<EntryEvents> listener);

  /**
   * Returns the event records of entries applied here, newest first. Reads the disk.
   *
   * @param beforeIndex exclusive upper bound on the entry index
   * @param bytesMax the size limit, unless a single record exceeds it
   */
  List<StoredEvents> eventsBefore(long beforeIndex, int bytesMax);

  /**
   * Calls back with true once this member has deleted all history compacted at {@code revision}, at
   * once if it already has; with false if it stops first. The compaction must have been applied
   * here.
   */
  void whenPurged(long revision, Consumer<Boolean> done);

  /**
   * Returns the state of the locks. Only for the apply thread: within a listener of keys, or the
   * answer to a command that was applied.
   */
  LockTable locks();

  /** Returns the member records as applied here, sorted by name. */
  List<MemberRecord> members();

  /** Returns the present and removed members as applied here; empty until they are on record. */
  List<Membership> memberships();

  /** Returns the alarms that are raised, in order, as applied here. */
  List<AlarmRecord> alarms();

  /**
   * Returns the users, roles and limits as applied here. A reader calls this after opening its key
   * view, so the permissions are at least as recent as the view.
   */
  AuthState auth();

  /**
   * Returns the version of the cluster as applied here, one of {@link
   * io.leasehold.core.command.ClusterVersion}.
   */
  int clusterVersion();

  /** Returns the incarnation that this member belongs to. Once it is bound, it never changes. */
  default Incarnation incarnation() {
    return Incarnation.NONE;
  }

  /** Returns the hash of the state as applied here, without waiting. */
  long stateHash();

  /** Returns the hashes after some applied entries, for a comparison with other members. */
  HashSamples hashSamples();

  /** Returns the revision of the key space as applied by this member. Cheap: called per renewal. */
  long revision();
}
