package io.leasehold.core.state;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.event.StoredEvents;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.MemoryKeyStore;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.member.Membership;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stores the replicated state, including its keys, in memory. */
public final class MemoryStore implements StateStore {
  private record Stored(long ttlMillis, long endMillis, Holder holder) {}

  private final TreeMap<Long, Stored> leases = new TreeMap<>();
  private long leaseTimeMillis;
  private int clusterVersion;
  private @Nullable RestoreMarker restoration;
  private Incarnation incarnation = Incarnation.NONE;
  private AuthState auth = AuthState.INITIAL;
  private final TreeMap<String, MemberRecord> members = new TreeMap<>();
  private final TreeMap<Long, Membership> memberships = new TreeMap<>();
  private final TreeSet<AlarmRecord> alarms = new TreeSet<>();
  private final TreeMap<Long, ByteArray> events = new TreeMap<>();
  private final TreeMap<Long, ReleaseRecord> releases = new TreeMap<>();
  private final Map<List<Object>, LockNote> notes = new HashMap<>();
  private final MemoryKeyStore keys;

  public MemoryStore() {
    this(new MemoryKeyStore());
  }

  private MemoryStore(MemoryKeyStore keys) {
    this.keys = keys;
  }

  /** Returns the keys. */
  public MemoryKeyStore keys() {
    return keys;
  }

  @Override
  public void putLease(long leaseId, long ttlMillis, long endMillis, Holder holder) {
    leases.put(leaseId, new Stored(ttlMillis, endMillis, holder));
  }

  @Override
  public void putEvents(long index, ByteArray record) {
    events.put(index, record);
  }

  @Override
  public void deleteEvents(long fromIndex, long beforeIndex) {
    events.subMap(fromIndex, beforeIndex).clear();
  }

  @Override
  public List<StoredEvents> events(long fromIndex, long beforeIndex) {
    return events.subMap(fromIndex, beforeIndex).entrySet().stream()
        .map(stored -> new StoredEvents(stored.getKey(), stored.getValue()))
        .toList();
  }

  @Override
  public void forEachEvents(EventsVisitor visitor) {
    events.forEach(visitor::events);
  }

  @Override
  public void deleteLease(long leaseId) {
    leases.remove(leaseId);
  }

  @Override
  public void putLeaseTime(long millis) {
    leaseTimeMillis = millis;
  }

  @Override
  public long leaseTimeMillis() {
    return leaseTimeMillis;
  }

  @Override
  public void putClusterVersion(int version) {
    clusterVersion = version;
  }

  @Override
  public int clusterVersion() {
    return clusterVersion;
  }

  @Override
  public void putRelease(ReleaseRecord release) {
    releases.put(release.keyHash(), release);
  }

  @Override
  public void deleteRelease(long keyHash) {
    releases.remove(keyHash);
  }

  @Override
  public void forEachRelease(Consumer<ReleaseRecord> visitor) {
    releases.values().forEach(visitor);
  }

  @Override
  public void putLockNote(LockNote note) {
    notes.put(List.of(note.leaseId(), note.key()), note);
  }

  @Override
  public void deleteLockNote(LockNote note) {
    notes.remove(List.of(note.leaseId(), note.key()));
  }

  @Override
  public void forEachLockNote(Consumer<LockNote> visitor) {
    notes.values().forEach(visitor);
  }

  @Override
  public void putIncarnation(Incarnation newIncarnation) {
    incarnation = newIncarnation;
  }

  @Override
  public Incarnation incarnation() {
    return incarnation;
  }

  /** Makes this the state of a backup. */
  public void restored(RestoreMarker newRestoration) {
    restoration = newRestoration;
  }

  @Override
  public @Nullable RestoreMarker restoration() {
    return restoration;
  }

  @Override
  public void endRestoration() {
    restoration = null;
  }

  @Override
  public void putAuth(AuthState before, AuthState now) {
    auth = now;
  }

  @Override
  public AuthState auth() {
    return auth;
  }

  @Override
  public void putMember(MemberRecord member) {
    members.put(member.name(), member);
  }

  @Override
  public void deleteMember(String name) {
    members.remove(name);
  }

  @Override
  public void putMembership(Membership membership) {
    memberships.put(membership.id(), membership);
  }

  @Override
  public void putAlarm(AlarmRecord alarm) {
    alarms.add(alarm);
  }

  @Override
  public void deleteAlarm(AlarmRecord alarm) {
    alarms.remove(alarm);
  }

  @Override
  public void forEachLease(LeaseVisitor visitor) {
    leases.forEach(
        (id, stored) -> visitor.lease(id, stored.ttlMillis(), stored.endMillis(), stored.holder()));
  }

  @Override
  public void forEachMember(Consumer<MemberRecord> visitor) {
    members.values().forEach(visitor);
  }

  @Override
  public void forEachMembership(Consumer<Membership> visitor) {
    memberships.values().forEach(visitor);
  }

  @Override
  public void forEachAlarm(Consumer<AlarmRecord> visitor) {
    alarms.forEach(visitor);
  }

  /** Returns a store with the same content. */
  public MemoryStore copy() {
    MemoryStore copy = new MemoryStore(keys.copy());
    copy.leases.putAll(leases);
    copy.leaseTimeMillis = leaseTimeMillis;
    copy.clusterVersion = clusterVersion;
    copy.restoration = restoration;
    copy.incarnation = incarnation;
    copy.releases.putAll(releases);
    copy.notes.putAll(notes);
    copy.auth = auth;
    copy.members.putAll(members);
    copy.memberships.putAll(memberships);
    copy.alarms.addAll(alarms);
    copy.events.putAll(events);
    return copy;
  }

  /** Damages the store. */
  public void forgetEnds() {
    leases.replaceAll((id, stored) -> new Stored(stored.ttlMillis(), 0, stored.holder()));
  }

  /** Damages the store. */
  public void dropOneLease() {
    leases.pollFirstEntry();
  }
}
