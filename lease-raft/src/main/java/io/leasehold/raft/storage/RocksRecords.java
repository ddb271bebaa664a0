package io.leasehold.raft.storage;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.event.StoredEvents;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.member.Membership;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.core.state.Incarnation;
import io.leasehold.core.state.LockNote;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.core.state.ReleaseRecord;
import io.leasehold.core.state.RestoreMarker;
import io.leasehold.core.state.StateStore;
import io.leasehold.raft.storage.db.Database;
import io.leasehold.raft.storage.db.RocksSettings;
import io.leasehold.raft.storage.rows.AuthRows;
import io.leasehold.raft.storage.rows.EventRows;
import io.leasehold.raft.storage.rows.LockNoteRows;
import io.leasehold.raft.storage.rows.MembershipRow;
import io.leasehold.raft.storage.rows.StateCodec;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;

/**
 * Reads and writes the rows of all state except keys. Writes take effect with {@link
 * RocksStateStore#commit}. Apply thread.
 */
final class RocksRecords implements StateStore {
  private final Database database;
  private final EventRows events;

  RocksRecords(Database database, EventRows events) {
    this.database = database;
    this.events = events;
  }

  @Override
  public void putLease(long leaseId, long ttlMillis, long endMillis, Holder holder) {
    put(StateCodec.leaseKey(leaseId), StateCodec.lease(ttlMillis, endMillis, holder));
  }

  @Override
  public void putEvents(long index, ByteArray record) {
    events.put(index, record);
  }

  @Override
  public void deleteEvents(long fromIndex, long beforeIndex) {
    events.delete(fromIndex, beforeIndex);
  }

  @Override
  public List<StoredEvents> events(long fromIndex, long beforeIndex) {
    return events.between(fromIndex, beforeIndex);
  }

  @Override
  public void forEachEvents(EventsVisitor visitor) {
    scan(
        StateCodec.KIND_EVENTS,
        (key, value) -> visitor.events(StateCodec.indexOfEvents(key), ByteArray.wrap(value)));
  }

  @Override
  public void putAuth(AuthState before, AuthState now) {
    AuthRows.write(before, now, database.batch());
  }

  @Override
  public AuthState auth() {
    AuthRows rows = new AuthRows();
    for (byte kind = StateCodec.KIND_AUTH; kind <= StateCodec.KIND_LIMIT; kind++) {
      scan(kind, rows::add);
    }
    return rows.state();
  }

  @Override
  public void putLeaseTime(long millis) {
    put(StateCodec.leaseTimeKey(), StateCodec.leaseTime(millis));
  }

  @Override
  public long leaseTimeMillis() {
    AtomicLong millis = new AtomicLong();
    scan(StateCodec.KIND_LEASE_TIME, (key, value) -> millis.set(StateCodec.leaseTimeMillis(value)));
    return millis.get();
  }

  @Override
  public void putClusterVersion(int version) {
    put(StateCodec.clusterVersionKey(), StateCodec.clusterVersion(version));
  }

  @Override
  public int clusterVersion() {
    AtomicInteger version = new AtomicInteger(ClusterVersion.NONE);
    scan(
        StateCodec.KIND_CLUSTER_VERSION,
        (key, value) -> version.set(StateCodec.clusterVersion(value)));
    return version.get();
  }

  @Override
  public @Nullable RestoreMarker restoration() {
    byte[] value = database.ask("cannot read the state", db -> db.get(StateCodec.restorationKey()));
    return value == null ? null : StateCodec.restoration(value);
  }

  @Override
  public void endRestoration() {
    delete(StateCodec.restorationKey());
  }

  @Override
  public void putRelease(ReleaseRecord release) {
    put(StateCodec.releaseKey(release.keyHash()), StateCodec.release(release));
  }

  @Override
  public void deleteRelease(long keyHash) {
    delete(StateCodec.releaseKey(keyHash));
  }

  @Override
  public void forEachRelease(Consumer<ReleaseRecord> visitor) {
    scan(StateCodec.KIND_RELEASE, (key, value) -> visitor.accept(StateCodec.release(key, value)));
  }

  @Override
  public void putLockNote(LockNote note) {
    put(LockNoteRows.key(note), LockNoteRows.value(note));
  }

  @Override
  public void deleteLockNote(LockNote note) {
    delete(LockNoteRows.key(note));
  }

  @Override
  public void forEachLockNote(Consumer<LockNote> visitor) {
    scan(StateCodec.KIND_LOCK_NOTE, (key, value) -> visitor.accept(LockNoteRows.note(key, value)));
  }

  @Override
  public void putIncarnation(Incarnation incarnation) {
    put(StateCodec.incarnationKey(), StateCodec.incarnation(incarnation));
  }

  @Override
  public Incarnation incarnation() {
    byte[] value = database.ask("cannot read the state", db -> db.get(StateCodec.incarnationKey()));
    return value == null ? Incarnation.NONE : StateCodec.incarnation(value);
  }

  @Override
  public void deleteLease(long leaseId) {
    delete(StateCodec.leaseKey(leaseId));
  }

  @Override
  public void putMember(MemberRecord member) {
    put(StateCodec.memberKey(member.name()), StateCodec.member(member));
  }

  @Override
  public void deleteMember(String name) {
    delete(StateCodec.memberKey(name));
  }

  @Override
  public void putMembership(Membership membership) {
    put(MembershipRow.key(membership.id()), MembershipRow.value(membership));
  }

  @Override
  public void putAlarm(AlarmRecord alarm) {
    put(StateCodec.alarmKey(alarm), StateCodec.alarm());
  }

  @Override
  public void deleteAlarm(AlarmRecord alarm) {
    delete(StateCodec.alarmKey(alarm));
  }

  @Override
  public void forEachLease(LeaseVisitor visitor) {
    scan(
        StateCodec.KIND_LEASE,
        (key, value) ->
            visitor.lease(
                StateCodec.leaseId(key),
                StateCodec.ttlMillis(value),
                StateCodec.endMillis(value),
                StateCodec.holder(value)));
  }

  @Override
  public void forEachMember(Consumer<MemberRecord> visitor) {
    scan(StateCodec.KIND_MEMBER, (key, value) -> visitor.accept(StateCodec.member(value)));
  }

  @Override
  public void forEachMembership(Consumer<Membership> visitor) {
    scan(
        StateCodec.KIND_MEMBERSHIP,
        (key, value) -> visitor.accept(MembershipRow.membership(key, value)));
  }

  @Override
  public void forEachAlarm(Consumer<AlarmRecord> visitor) {
    scan(StateCodec.KIND_ALARM, (key, value) -> visitor.accept(StateCodec.alarm(key)));
  }

  private void put(byte[] key, byte[] value) {
    database.batch().put(key, value);
  }

  private void delete(byte[] key) {
    database.batch().delete(key);
  }

  private interface Visitor {
    void entry(byte[] key, byte[] value);
  }

  private void scan(byte kind, Visitor visitor) {
    database.use(
        "the state is damaged",
        db -> {
          try (ReadOptions reads = RocksSettings.scan();
              RocksIterator iterator = db.newIterator(reads)) {
            for (iterator.seek(new byte[] {kind}); iterator.isValid(); iterator.next()) {
              byte[] key = iterator.key();
              if (key[0] != kind) {
                break;
              }
              visitor.entry(key, iterator.value());
            }
            iterator.status();
          }
        });
  }
}
