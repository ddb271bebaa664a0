package io.leasehold.raft;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.event.StoredEvents;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.core.state.History;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.raft.state.StateCopy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes commands, reads the replicated state and reports the leader, for the services of one
 * member.
 *
 * <p>All methods may be called from any thread and none of them blocks, except {@link #close},
 * {@link #defragment}, {@link #copyState} and {@link #lastEntry}. Callbacks run on the engine's
 * threads and must not block.
 */
public interface Replica extends CommandLog, AutoCloseable {

  /** Returns the live leases as applied by this member. */
  LeaseTable leases();

  /**
   * Returns the lessor, when this member leads and has been promoted, else null. A caller that acts
   * on it later passes {@link Lessor#term()} along, so that leadership lost in between is noticed.
   */
  @Nullable Lessor lessor();

  /** Returns the leadership as this member sees it now. */
  Leadership leadership();

  /**
   * Calls the listener after each change of what {@link #leadership} or {@link #lessor} return, in
   * order.
   */
  void onLeadershipChange(Consumer<Leadership> listener);

  /**
   * Returns whether this member certainly led {@code term} at some moment within this call (rule
   * S6). False means "not known": ask for {@link #leaderBarrier}. Costs a clock read and two
   * volatile reads.
   */
  boolean isCertainlyLeader(long term);

  /**
   * Calls back with true once this member is known to have led {@code term} at some moment after
   * this call, or false if that cannot be confirmed. Concurrent calls share heartbeat rounds.
   */
  void leaderBarrier(long term, Consumer<Boolean> done);

  /**
   * Calls back once this member has applied everything that was committed anywhere before this
   * call, so that a read of local state is linearizable; false when that cannot be established (no
   * leader, timeout). Concurrent calls share rounds.
   */
  void readBarrier(Consumer<Boolean> done);

  /**
   * Calls back once this member has applied the entry at {@code index}, at once if it already has.
   */
  void whenApplied(long index, Runnable done);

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

  /** Sets the listener for applied entries, replacing any previous one. */
  void onApply(EntryListener listener);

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

  /** Returns the member records as applied here, sorted by name. */
  List<MemberRecord> members();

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

  /** Returns the history that this member belongs to. Once it is bound, it never changes. */
  default History history() {
    return History.NONE;
  }

  /** Returns the names of members that may vote now, in order, as far as this member knows. */
  List<String> voters();

  /**
   * Returns the names of the voters that have answered this member within an election timeout, in
   * order, itself included; none when it does not lead.
   */
  List<String> answeringVoters();

  /** Returns the hash of the state as applied here, without waiting. */
  default long stateHash() {
    return status().stateHash();
  }

  /** Returns the revision of the key space as applied by this member. Cheap: called per renewal. */
  default long revision() {
    return status().revision();
  }

  /**
   * Returns why this member makes no progress, in a few words; null if it does. Call at least twice
   * per election timeout, since only the calls measure how long a stall has lasted.
   */
  default @Nullable String stall() {
    return null;
  }

  /**
   * Returns whether Raft has this member as its leader. Unlike {@link #leadership}, this does not
   * wait for the apply thread, which may hang.
   */
  default boolean leadsInRaft() {
    return leadership().isLeader();
  }

  /** Returns how many entries this member knows to be committed, and has not applied yet. */
  default long backlog() {
    return 0;
  }

  /** Returns a point-in-time status, for status calls, metrics and tests. */
  Status status();

  /** Returns the last entry that this member holds, committed or not. Reads the disk. */
  LogPosition lastEntry();

  /** Returns storage and proposal metrics, by name. */
  Map<String, Long> figures();

  /**
   * Rewrites this member's state to reclaim the space of deleted data. Blocks until done; commits
   * and reads continue. Ends early when the state is replaced or closed. Fails with a {@link
   * io.leasehold.core.state.StateStoreException} when the disk has no room for a second copy of the
   * state.
   */
  void defragment();

  /**
   * Copies the state as applied by this member, for a backup; to be closed by the caller. Blocks
   * until done; commits and reads continue. Fails with a {@link
   * io.leasehold.core.state.StateStoreException} when the disk has no room for a second copy of the
   * state.
   */
  StateCopy copyState();

  /**
   * Starts a leadership transfer to the named member; returns false if this member is not the
   * leader or cannot transfer. The transfer may still fail if the target is down or too far behind.
   */
  boolean transferLeadership(String member);

  /**
   * Starts a leadership transfer to another member; does nothing if this member is not the leader.
   */
  void transferLeadership();

  /**
   * Transfers leadership if held, waits at most {@code handOver} for a new leader, and stops. If
   * that is zero, stops at once without a transfer. The state stays on disk. Blocks.
   */
  void close(Duration handOver);

  @Override
  void close();

  /**
   * The position of an entry in the log. Of two logs, the one whose last entry has the higher term,
   * or in the same term the higher index, holds all that was committed in either.
   */
  record LogPosition(long term, long index) {}

  /**
   * The leadership as one member sees it.
   *
   * @param term the current Raft term
   * @param leader name of the leader, or null when none is known
   * @param isLeader whether this member leads; may be stale
   */
  record Leadership(long term, @Nullable String leader, boolean isLeader) {}

  /**
   * A point-in-time status.
   *
   * @param stateHash hash of the replicated state at {@code appliedIndex}
   * @param revision revision of the key space at {@code appliedIndex}
   * @param stateBytes size of the state on disk
   */
  record Status(
      long term,
      long lastLogIndex,
      long committedIndex,
      long appliedIndex,
      long snapshotIndex,
      long stateHash,
      long revision,
      long stateBytes) {}
}
