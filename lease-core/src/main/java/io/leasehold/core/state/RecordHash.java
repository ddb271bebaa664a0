package io.leasehold.core.state;

import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.auth.Permission;
import io.leasehold.core.auth.Role;
import io.leasehold.core.auth.User;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.member.Membership;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the records of the replicated state; members compare the sum of these hashes to detect
 * divergence (rule S10). Stateless.
 */
final class RecordHash {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private RecordHash() {}

  static long of(Lease lease) {
    long h = spread(lease.id());
    h = spread(h ^ lease.ttlMillis());
    h = spread(h ^ lease.endMillis());
    Holder holder = lease.holder();
    if (holder.userId() != User.NO_ID) {
      h = spread(h ^ holder.userId());
    }
    return holder.isOnlyUserId() ? h : spread(h ^ holder.hashCode());
  }

  /** Hashes the events of an entry. Reads eight bytes at once, since there may be very many. */
  static long of(long index, ByteArray events) {
    byte[] array = events.array();
    long h = spread(index ^ 0x6576656eL);
    int at = 0;
    for (; at + Long.BYTES <= array.length; at += Long.BYTES) {
      h = (h ^ (long) LONG.get(array, at)) * 0x9e3779b97f4a7c15L;
      h ^= h >>> 32;
    }
    for (; at < array.length; at++) {
      h = (h ^ array[at]) * 0x9e3779b97f4a7c15L;
    }
    return spread(h);
  }

  /**
   * Hashes lease time. Its initial value adds nothing, to match members that predate lease time.
   */
  static long ofTime(long timeMillis) {
    return timeMillis == 0 ? 0 : spread(spread(timeMillis) ^ 0x74696d65L);
  }

  /** A missing address adds nothing, to match members that record no addresses. */
  static long of(MemberRecord member) {
    long peer = member.peerUrl().isEmpty() ? 0 : spread(member.peerUrl().hashCode());
    return spread(
        Objects.hash(member.name(), member.identity(), member.clientUrls()) ^ peer ^ 0x6d656d62L);
  }

  static long of(Membership member) {
    long h = spread(member.id() ^ 0x6a6f696eL);
    h = spread(h ^ member.replacedId());
    // Not the role's hashCode: that of an enum constant differs between processes.
    return spread(
        h
            ^ Objects.hash(
                member.name(), member.raftAddress(), member.peerUrl(), member.role().name()));
  }

  static long of(AlarmRecord alarm) {
    return spread(spread(alarm.memberId()) ^ alarm.alarm().name().hashCode() ^ 0x616c726dL);
  }

  /** A missing cluster version adds nothing, to match members that predate versions. */
  static long ofClusterVersion(int version) {
    return version == ClusterVersion.NONE ? 0 : spread(spread(version) ^ 0x76657273L);
  }

  /** A state that was not restored adds nothing, to match members that predate backups. */
  static long of(@Nullable RestoreMarker restoration) {
    return restoration == null
        ? 0
        : spread(spread(restoration.savedMillis()) ^ restoration.bump() ^ 0x72657374L);
  }

  static long of(ReleaseRecord release) {
    return spread(
        spread(spread(spread(release.keyHash()) ^ release.sequence()) ^ release.token())
            ^ release.attempt());
  }

  static long of(LockNote note) {
    long h =
        spread(
            spread(spread(note.leaseId() ^ 0x6e6f7465L) ^ note.key().hashCode()) ^ note.priority());
    h = spread(h ^ note.firstToken());
    h = note.frontOf().isEmpty() ? h : spread(h ^ note.frontOf().hashCode());
    HandOverRecord request = note.request();
    return request == null
        ? h
        : spread(
            spread(h ^ request.deadlineMillis())
                ^ Objects.hash(request.token(), request.reason(), request.to()));
  }

  /** {@link Incarnation#NONE} adds nothing, to match members that predate incarnations. */
  static long of(Incarnation incarnation) {
    long hash = incarnation.id();
    for (long predecessor : incarnation.predecessors()) {
      hash = spread(hash) ^ predecessor;
    }
    return incarnation.equals(Incarnation.NONE) ? 0 : spread(hash ^ 0x68697374L);
  }

  /** The initial auth state adds nothing, to match members that predate users. */
  static long of(AuthState auth) {
    if (auth.revision() == AuthState.INITIAL.revision() && auth.mode() == AuthMode.OFF) {
      return 0;
    }
    long h = spread(auth.revision() ^ 0x61757468L);
    h = spread(h ^ auth.mode().name().hashCode());
    h = spread(h ^ auth.tokenKey().hashCode());
    for (User user : auth.users()) {
      h = spread(h ^ hash(user));
    }
    for (Role role : auth.roles()) {
      h = spread(h ^ role.name().hashCode());
      for (Permission permission : role.permissions()) {
        // Not the record's hashCode: that of an enum constant differs between processes.
        h = spread(h ^ permission.kind().name().hashCode());
        h = spread(h ^ Objects.hash(permission.key(), permission.rangeEnd()));
      }
    }
    for (Limit limit : auth.limits()) {
      h = spread(h ^ limit.kind().name().hashCode());
      h = spread(h ^ Objects.hash(limit.subject(), limit.most()));
    }
    return h;
  }

  /** Not the hash of the record, which each JDK may compute in its own way. */
  private static int hash(User user) {
    return Objects.hash(
        user.name(), user.passwordHash(), user.roles(), user.passwordRevision(), user.id());
  }

  private static long spread(long z) {
    z = (z + 0x9e3779b97f4a7c15L) * 0xbf58476d1ce4e5b9L;
    return z ^ (z >>> 32);
  }
}
