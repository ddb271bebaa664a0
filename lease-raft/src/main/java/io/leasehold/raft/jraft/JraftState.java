package io.leasehold.raft.jraft;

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
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.apply.LeaseStateMachineAdapter;
import io.leasehold.raft.jraft.apply.LocalState;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Implements {@link ReplicatedState} with what the apply thread has published and stored. */
record JraftState(
    LocalState local,
    LeaseStateMachineAdapter stateMachine,
    DataDirectory directory,
    OptionalLong formerClusterId)
    implements ReplicatedState {
  @Override
  public LeaseTable leases() {
    return local.machine().leases();
  }

  @Override
  public KeyReadTransaction openKeys() {
    return local.store().openKeys();
  }

  @Override
  public long keysAbout(KeyBounds range) {
    return local.store().keysAbout(range);
  }

  @Override
  public void whenReadAhead(KeyBounds range, Runnable done) {
    local.store().whenReadAhead(range, done);
  }

  @Override
  public void onKeyChange(KeyListener listener) {
    local.keyChanges().listener(listener);
  }

  @Override
  public void onEvents(Consumer<EntryEvents> listener) {
    stateMachine.eventListener(listener);
  }

  @Override
  public List<StoredEvents> eventsBefore(long beforeIndex, int bytesMax) {
    return local.store().eventsBefore(beforeIndex, bytesMax);
  }

  @Override
  public void whenPurged(long revision, Consumer<Boolean> done) {
    local.store().whenPurged(revision, done);
  }

  @Override
  public List<Membership> memberships() {
    return local.memberships();
  }

  @Override
  public List<MemberRecord> members() {
    return local.applied().members();
  }

  @Override
  public List<AlarmRecord> alarms() {
    return local.applied().alarms();
  }

  @Override
  public AuthState auth() {
    return local.auth();
  }

  @Override
  public int clusterVersion() {
    return local.applied().clusterVersion();
  }

  @Override
  public Incarnation incarnation() {
    Incarnation incarnation = local.applied().incarnation();
    // After a crash, the state may lack the entry that the directory has seen applied.
    long id = incarnation.isBound() ? incarnation.id() : directory.incarnation();
    return new Incarnation(id, incarnation.predecessors()).after(formerClusterId);
  }

  @Override
  public HashSamples hashSamples() {
    return local.hashes().samples();
  }

  @Override
  public long stateHash() {
    return local.applied().stateHash();
  }

  @Override
  public long revision() {
    return local.applied().revision();
  }

  @Override
  public LockTable locks() {
    return local.machine().locks();
  }
}
