package io.leasehold.core.state;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.member.Membership;
import java.util.function.Consumer;

/** Discards all writes, so that only in-memory work is measured. */
public final class DiscardingStore implements StateStore {
  @Override
  public void putLease(long leaseId, long ttlMillis, long endMillis, Holder holder) {}

  @Override
  public void putAuth(AuthState before, AuthState now) {}

  @Override
  public AuthState auth() {
    return AuthState.INITIAL;
  }

  @Override
  public void putLeaseTime(long millis) {}

  @Override
  public long leaseTimeMillis() {
    return 0;
  }

  @Override
  public void putClusterVersion(int version) {}

  @Override
  public int clusterVersion() {
    return 0;
  }

  @Override
  public void deleteLease(long leaseId) {}

  @Override
  public void putMember(MemberRecord member) {}

  @Override
  public void deleteMember(String name) {}

  @Override
  public void putMembership(Membership membership) {}

  @Override
  public void putAlarm(AlarmRecord alarm) {}

  @Override
  public void deleteAlarm(AlarmRecord alarm) {}

  @Override
  public void forEachLease(LeaseVisitor visitor) {}

  @Override
  public void forEachMember(Consumer<MemberRecord> visitor) {}

  @Override
  public void forEachMembership(Consumer<Membership> visitor) {}

  @Override
  public void forEachAlarm(Consumer<AlarmRecord> visitor) {}

  @Override
  public void putRelease(ReleaseRecord release) {}

  @Override
  public void deleteRelease(long keyHash) {}

  @Override
  public void forEachRelease(Consumer<ReleaseRecord> visitor) {}

  @Override
  public void putLockNote(LockNote note) {}

  @Override
  public void deleteLockNote(LockNote note) {}

  @Override
  public void forEachLockNote(Consumer<LockNote> visitor) {}
}
