package io.leasehold.raft.jraft.apply;

import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.raft.jraft.snapshot.Snapshots;
import io.leasehold.raft.storage.RocksStateStore;

/**
 * Holds the state machine with its store, the key changes that it has yet to announce, and the
 * snapshots of the store.
 */
public record LocalState(
    LeaseStateMachine machine,
    RocksStateStore store,
    CommittedKeyChanges keyChanges,
    Snapshots snapshots) {}
