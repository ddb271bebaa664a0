package io.leasehold.raft.jraft.apply;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.member.Membership;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.core.state.HashSampler;
import io.leasehold.core.state.Incarnation;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.jraft.snapshot.Snapshots;
import io.leasehold.raft.storage.RocksStateStore;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Holds the state machine with its store and snapshots, and publishes the applied state to other
 * threads. Only the apply thread changes it.
 */
public final class LocalState {
  /** A point-in-time view of the applied state, for other threads. */
  public record Applied(
      long index,
      long term,
      long stateHash,
      long revision,
      List<MemberRecord> members,
      List<Membership> memberships,
      List<AlarmRecord> alarms,
      int clusterVersion,
      Incarnation incarnation) {
    public LogPosition position() {
      return new LogPosition(term, index);
    }
  }

  private final LeaseStateMachine machine;
  private final RocksStateStore store;
  private final CommittedKeyChanges keyChanges;
  private final Snapshots snapshots;
  private final HashSampler hashes;
  private final AtomicLong steps = new AtomicLong();
  private volatile Applied applied;

  /**
   * Published before the matching state is committed, so a reader finds permissions at least as
   * recent as its key view.
   */
  private volatile AuthState auth;

  /** Loads the state machine from the store. */
  public LocalState(
      LeaseStateMachine machine,
      RocksStateStore store,
      CommittedKeyChanges keyChanges,
      Snapshots snapshots) {
    this.machine = machine;
    this.store = store;
    this.keyChanges = keyChanges;
    this.snapshots = snapshots;
    machine.reload();
    this.hashes = new HashSampler(machine, store.appliedIndex());
    this.auth = machine.auth();
    this.applied = view();
  }

  public LeaseStateMachine machine() {
    return machine;
  }

  public RocksStateStore store() {
    return store;
  }

  public CommittedKeyChanges keyChanges() {
    return keyChanges;
  }

  public Snapshots snapshots() {
    return snapshots;
  }

  public HashSampler hashes() {
    return hashes;
  }

  /** Returns the users, roles and limits as applied here. */
  public AuthState auth() {
    return auth;
  }

  /** Returns the last applied state. */
  public Applied applied() {
    return applied;
  }

  /** Returns the current and former members; the same list until they change. */
  public List<Membership> memberships() {
    return applied.memberships();
  }

  /** Returns a number that grows while the apply thread works, also within one commit. */
  public long steps() {
    return steps.get();
  }

  /** Records that an entry was read, applied or answered. */
  void step() {
    steps.lazySet(steps.get() + 1);
  }

  void publishAuth(AuthState current) {
    auth = current;
  }

  /** Publishes the state that the store has committed. */
  void publishApplied() {
    applied = view();
  }

  private Applied view() {
    return new Applied(
        store.appliedIndex(),
        store.appliedTerm(),
        machine.stateHash(),
        machine.revision(),
        machine.members(),
        machine.memberships(),
        machine.alarms(),
        machine.clusterVersion(),
        machine.incarnation());
  }
}
