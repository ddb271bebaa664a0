package io.leasehold.core.state;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the priorities and hand-over requests of locks. Replicated. The apply thread writes; any
 * thread may read.
 */
public final class LockNotes {
  private final StateStore store;
  private final LeaseTable leases;
  private final Map<Long, Map<ByteArray, LockNote>> byLease = new ConcurrentHashMap<>();
  private long hash;
  private long requestsSeen;

  LockNotes(StateStore store, LeaseTable leases) {
    this.store = store;
    this.leases = leases;
  }

  /** Returns the note of a key; an empty one if it has none. */
  public LockNote of(long leaseId, ByteArray key) {
    LockNote known = byLease.getOrDefault(leaseId, Map.of()).get(key);
    return known != null ? known : new LockNote(leaseId, key, 0, 0, null);
  }

  LockNote of(VersionedKeyValue own) {
    return of(own.leaseId(), own.key());
  }

  /** Returns the notes of all holders that are asked to hand over. */
  public List<LockNote> asked() {
    return byLease.values().stream()
        .flatMap(notes -> notes.values().stream())
        .filter(note -> note.request() != null)
        .toList();
  }

  /**
   * Returns a number that grows whenever {@link #asked} may have gained a request. Apply thread.
   */
  public long requestsSeen() {
    return requestsSeen;
  }

  long hash() {
    return hash;
  }

  /** Reloads the notes, after the leases. */
  void reload() {
    byLease.clear();
    hash = 0;
    store.forEachLockNote(this::remember);
  }

  void put(LockNote note) {
    remember(note);
    store.putLockNote(note);
  }

  private void remember(LockNote note) {
    LockNote former =
        byLease
            .computeIfAbsent(note.leaseId(), id -> new ConcurrentHashMap<>())
            .put(note.key(), note);
    hash += RecordHash.of(note) - (former == null ? 0 : RecordHash.of(former));
    requestsSeen += note.request() == null ? 0 : 1;
    Lease lease = leases.get(note.leaseId());
    if (lease != null && note.key().isEmpty()) {
      lease.stopRenewals();
    }
  }

  void remove(long leaseId, ByteArray key) {
    Map<ByteArray, LockNote> notes = byLease.get(leaseId);
    LockNote former = notes == null ? null : notes.remove(key);
    if (notes != null && former != null) {
      hash -= RecordHash.of(former);
      store.deleteLockNote(former);
      if (notes.isEmpty()) {
        byLease.remove(leaseId);
      }
    }
  }

  void leaseEnded(long leaseId) {
    Map<ByteArray, LockNote> notes = byLease.isEmpty() ? null : byLease.get(leaseId);
    if (notes != null) {
      notes.keySet().forEach(key -> remove(leaseId, key));
    }
  }
}
