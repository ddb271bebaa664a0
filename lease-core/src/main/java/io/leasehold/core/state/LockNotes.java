package io.leasehold.core.state;

import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;

/**
 * Keeps the {@link LockNote}s of all locks. Replicated. The apply thread writes; any thread may
 * read.
 */
public final class LockNotes {
  private final StateStore store;
  private final LeaseTable leases;
  private final Map<Long, Map<ByteArray, LockNote>> byLease = new ConcurrentHashMap<>();
  private final Set<LockNote> byDeadline =
      new ConcurrentSkipListSet<>(
          Comparator.comparingLong(LockNotes::deadlineOf)
              .thenComparingLong(LockNote::leaseId)
              .thenComparing(LockNote::key));
  private final Map<ByteArray, Set<ByteArray>> fronts = new HashMap<>();
  private long hash;
  private Set<LockNote> asked = new LinkedHashSet<>();

  LockNotes(StateStore store, LeaseTable leases) {
    this.store = store;
    this.leases = leases;
  }

  /** Returns the note of a key; an empty one if it has none. */
  public LockNote of(long leaseId, ByteArray key) {
    LockNote known = byLease.getOrDefault(leaseId, Map.of()).get(key);
    return known != null ? known : LockNote.empty(leaseId, key);
  }

  LockNote of(VersionedKeyValue own) {
    return of(own.leaseId(), own.key());
  }

  /** Returns the keys at the front of a name's queue, in no order. Apply thread. */
  Set<ByteArray> frontOf(ByteArray name) {
    return fronts.getOrDefault(name, Set.of());
  }

  /**
   * Returns the notes that have a deadline, the earliest first. The caller removes those it is done
   * with.
   */
  public Iterator<LockNote> deadlines() {
    return byDeadline.iterator();
  }

  /** Passes on the notes that have gained a request since the last call. Apply thread. */
  public void takeAsked(Consumer<LockNote> action) {
    if (!asked.isEmpty()) {
      asked.forEach(action);
      asked = new LinkedHashSet<>();
    }
  }

  private static long deadlineOf(LockNote note) {
    HandOverRecord request = note.request();
    return request == null ? Long.MAX_VALUE : request.deadlineMillis();
  }

  private void forget(LockNote former) {
    hash -= RecordHash.of(former);
    asked.remove(former);
    byDeadline.remove(former);
    Set<ByteArray> front = fronts.get(former.frontOf());
    if (front != null && front.remove(former.key()) && front.isEmpty()) {
      fronts.remove(former.frontOf());
    }
  }

  long hash() {
    return hash;
  }

  /** Reloads the notes, after the leases. */
  void reload() {
    byLease.clear();
    byDeadline.clear();
    fronts.clear();
    asked.clear();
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
    if (former != null) {
      forget(former);
    }
    hash += RecordHash.of(note);
    if (!note.frontOf().isEmpty()) {
      fronts.computeIfAbsent(note.frontOf(), name -> new HashSet<>()).add(note.key());
    }
    if (note.request() != null) {
      asked.add(note);
    }
    if (deadlineOf(note) != Long.MAX_VALUE) {
      byDeadline.add(note);
    }
    Lease lease = leases.get(note.leaseId());
    if (lease != null && note.key().isEmpty()) {
      lease.stopRenewals();
    }
  }

  void remove(long leaseId, ByteArray key) {
    Map<ByteArray, LockNote> notes = byLease.get(leaseId);
    LockNote former = notes == null ? null : notes.remove(key);
    if (notes != null && former != null) {
      forget(former);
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
