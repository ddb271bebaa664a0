package io.leasehold.raft.storage.rows;

import io.leasehold.core.auth.User;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.core.state.Incarnation;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.core.state.ReleaseRecord;
import io.leasehold.core.state.RestoreMarker;
import io.leasehold.raft.storage.db.DamagedValueException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the RocksDB rows of leases, members, alarms and other non-key state. {@link
 * io.leasehold.raft.storage} lists all kinds of rows. Stateless.
 */
public final class StateCodec {
  static final byte KIND_APPLIED = 0;
  public static final byte KIND_MEMBER = 1;
  public static final byte KIND_LEASE = 2;
  public static final byte KIND_ALARM = 3;

  // KeyCodec defines the contents of these.
  public static final byte KIND_KEYS = 4;
  public static final byte KIND_CURRENT = 5;
  public static final byte KIND_VERSION = 6;
  public static final byte KIND_HISTORY = 7;
  public static final byte KIND_ATTACHED = 8;

  public static final byte KIND_LEASE_TIME = 9;
  public static final byte KIND_CLUSTER_VERSION = 10;
  public static final byte KIND_RESTORATION = 15;

  // AuthRows defines the contents of these.
  public static final byte KIND_AUTH = 11;
  static final byte KIND_USER = 12;
  static final byte KIND_ROLE = 13;
  public static final byte KIND_LIMIT = 14;

  /** MembershipRow defines the contents. */
  public static final byte KIND_MEMBERSHIP = 16;

  public static final byte KIND_EVENTS = 17;
  public static final byte KIND_INCARNATION_ID = 18;
  public static final byte KIND_RELEASE = 19;
  public static final byte KIND_LOCK_NOTE = 20;

  public static final byte VERSION = 1;

  /**
   * The layout of a lease with a deadline in lease time. Releases without support must not read it.
   */
  private static final byte VERSION_WITH_END = 2;

  /** The layout of a lease with an owner. Releases without support must not read it. */
  private static final byte VERSION_WITH_OWNER = 3;

  /** The layout of a lease with holder details. Releases without support must not read it. */
  private static final byte VERSION_WITH_HOLDER = 4;

  /** The same layout, of a lease that came with a lock. */
  private static final byte VERSION_OF_A_LOCK = 5;

  /** The layout of a member with a peer URL. Releases without support must not read it. */
  private static final byte VERSION_WITH_PEER_URL = 2;

  private static final int LEASE_KEY_BYTES = 1 + Long.BYTES;
  private static final int RELEASE_BYTES = 1 + 3 * Long.BYTES;
  private static final int ALARM_KEY_BYTES = 1 + Long.BYTES + 1;
  private static final int LEASE_VALUE_BYTES = 1 + 2 * Long.BYTES;
  private static final int OWNED_LEASE_VALUE_BYTES = LEASE_VALUE_BYTES + Long.BYTES;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private StateCodec() {}

  public static byte[] appliedKey() {
    return new byte[] {KIND_APPLIED};
  }

  public static byte[] applied(long index, long term) {
    return ByteBuffer.allocate(LEASE_VALUE_BYTES).put(VERSION).putLong(index).putLong(term).array();
  }

  public static byte[] leaseKey(long leaseId) {
    return ByteBuffer.allocate(LEASE_KEY_BYTES).put(KIND_LEASE).putLong(leaseId).array();
  }

  public static long leaseId(byte[] key) {
    if (key.length != LEASE_KEY_BYTES) {
      throw new DamagedValueException("a lease's key of " + key.length + " bytes");
    }
    long leaseId = (long) LONG.get(key, 1);
    if (leaseId == 0) {
      throw new DamagedValueException("a lease with ID 0");
    }
    return leaseId;
  }

  /**
   * Encodes the value of a lease's row.
   *
   * @param owner ID of the user that the lease belongs to, or {@link User#NO_ID}
   */
  public static byte[] lease(long ttlMillis, long endMillis, long owner) {
    if (owner != User.NO_ID) {
      return ByteBuffer.allocate(OWNED_LEASE_VALUE_BYTES)
          .put(VERSION_WITH_OWNER)
          .putLong(ttlMillis)
          .putLong(endMillis)
          .putLong(owner)
          .array();
    }
    return ByteBuffer.allocate(LEASE_VALUE_BYTES)
        .put(endMillis == 0 ? VERSION : VERSION_WITH_END)
        .putLong(ttlMillis)
        .putLong(endMillis)
        .array();
  }

  /** Returns the value of a lease with its holder details. */
  public static byte[] lease(long ttlMillis, long endMillis, Holder holder) {
    if (holder.isOnlyUserId()) {
      return lease(ttlMillis, endMillis, holder.userId());
    }
    byte[] texts = HolderCodec.encode(holder);
    return ByteBuffer.allocate(OWNED_LEASE_VALUE_BYTES + texts.length)
        .put(holder.isForOneLock() ? VERSION_OF_A_LOCK : VERSION_WITH_HOLDER)
        .putLong(ttlMillis)
        .putLong(endMillis)
        .putLong(holder.userId())
        .put(texts)
        .array();
  }

  /** Returns a lease's value with its full TTL restored and all other fields unchanged. */
  public static byte[] leaseWithoutEnd(byte[] value) {
    long unused = endMillis(value); // checks it
    byte[] full = value.clone();
    full[0] = value[0] == VERSION_WITH_END ? VERSION : value[0];
    LONG.set(full, 1 + Long.BYTES, 0L);
    return full;
  }

  /** Returns the recorded holder details of a lease. */
  public static Holder holder(byte[] value) {
    long userId = value.length == LEASE_VALUE_BYTES ? User.NO_ID : number(value, 2);
    if (!hasHolder(value)) {
      return Holder.ofUser(userId);
    }
    Holder holder =
        HolderCodec.decode(
            userId,
            ByteBuffer.wrap(
                value, OWNED_LEASE_VALUE_BYTES, value.length - OWNED_LEASE_VALUE_BYTES));
    return value[0] == VERSION_OF_A_LOCK ? holder.forOneLock() : holder;
  }

  private static boolean hasHolder(byte[] value) {
    return value.length > 0 && (value[0] == VERSION_WITH_HOLDER || value[0] == VERSION_OF_A_LOCK);
  }

  public static byte[] releaseKey(long keyHash) {
    return ByteBuffer.allocate(LEASE_KEY_BYTES).put(KIND_RELEASE).putLong(keyHash).array();
  }

  public static byte[] release(ReleaseRecord release) {
    return ByteBuffer.allocate(RELEASE_BYTES)
        .put(VERSION)
        .putLong(release.sequence())
        .putLong(release.token())
        .putLong(release.attempt())
        .array();
  }

  public static ReleaseRecord release(byte[] key, byte[] value) {
    if (key.length != LEASE_KEY_BYTES || value.length != RELEASE_BYTES) {
      throw new DamagedValueException(
          "a release of " + key.length + " and " + value.length + " bytes");
    }
    ByteBuffer buffer = ByteBuffer.wrap(value);
    checkVersion(buffer.get());
    return new ReleaseRecord(
        (long) LONG.get(key, 1), buffer.getLong(), buffer.getLong(), buffer.getLong());
  }

  /**
   * Returns the key of the events of an entry; in order of entries, those with a negative index
   * first.
   */
  public static byte[] eventsKey(long index) {
    return ByteBuffer.allocate(LEASE_KEY_BYTES)
        .put(KIND_EVENTS)
        .putLong(index ^ Long.MIN_VALUE)
        .array();
  }

  public static long indexOfEvents(byte[] key) {
    if (key.length != LEASE_KEY_BYTES) {
      throw new DamagedValueException("an event key of " + key.length + " bytes");
    }
    return (long) LONG.get(key, 1) ^ Long.MIN_VALUE;
  }

  public static long ttlMillis(byte[] value) {
    long ttlMillis = number(value, 0);
    if (ttlMillis <= 0 || ttlMillis > Command.TTL_MAX_MILLIS) {
      throw new DamagedValueException("a TTL of " + ttlMillis + " ms");
    }
    return ttlMillis;
  }

  /**
   * Returns when a lease ends by its checkpoint, in lease time; 0 for none. Rows older than lease
   * time store the remaining TTL, which is equivalent while lease time is at its initial value.
   */
  public static long endMillis(byte[] value) {
    long endMillis = number(value, 1);
    if (endMillis < 0 || endMillis > Lease.END_MAX_MILLIS) {
      throw new DamagedValueException("a lease that ends after " + endMillis + " ms");
    }
    return endMillis;
  }

  public static byte[] leaseTimeKey() {
    return new byte[] {KIND_LEASE_TIME};
  }

  public static byte[] leaseTime(long millis) {
    return ByteBuffer.allocate(LEASE_VALUE_BYTES).put(VERSION).putLong(millis).putLong(0).array();
  }

  public static long leaseTimeMillis(byte[] value) {
    long millis = number(value, 0);
    if (millis < 0 || millis > Command.TIME_MAX_MILLIS) {
      throw new DamagedValueException("a lease time of " + millis + " ms");
    }
    return millis;
  }

  public static byte[] clusterVersionKey() {
    return new byte[] {KIND_CLUSTER_VERSION};
  }

  public static byte[] clusterVersion(int version) {
    return ByteBuffer.allocate(LEASE_VALUE_BYTES).put(VERSION).putLong(version).putLong(0).array();
  }

  public static int clusterVersion(byte[] value) {
    long version = number(value, 0);
    if (version <= ClusterVersion.NONE || version > ClusterVersion.NEWEST) {
      throw new DamagedValueException(
          "a cluster version of " + version + ", this version knows " + ClusterVersion.NEWEST);
    }
    return (int) version;
  }

  public static byte[] restorationKey() {
    return new byte[] {KIND_RESTORATION};
  }

  public static byte[] restoration(RestoreMarker restoration) {
    return ByteBuffer.allocate(LEASE_VALUE_BYTES)
        .put(VERSION)
        .putLong(restoration.savedMillis())
        .putLong(restoration.bump())
        .array();
  }

  public static RestoreMarker restoration(byte[] value) {
    try {
      return new RestoreMarker(number(value, 0), number(value, 1));
    } catch (IllegalArgumentException e) {
      throw new DamagedValueException(String.valueOf(e.getMessage()));
    }
  }

  public static byte[] incarnationKey() {
    return new byte[] {KIND_INCARNATION_ID};
  }

  /** Returns the ID of an incarnation, followed by those of its predecessors. */
  public static byte[] incarnation(Incarnation incarnation) {
    ByteBuffer value =
        ByteBuffer.allocate(1 + Long.BYTES * (1 + incarnation.predecessors().size()));
    value.put(VERSION).putLong(incarnation.id());
    incarnation.predecessors().forEach(value::putLong);
    return value.array();
  }

  public static Incarnation incarnation(byte[] value) {
    if (value.length < Long.BYTES || value.length % Long.BYTES != 1) {
      throw new DamagedValueException("an incarnation of " + value.length + " bytes");
    }
    checkVersion(value[0]);
    List<Long> predecessors = new ArrayList<>();
    for (int at = 1 + Long.BYTES; at < value.length; at += Long.BYTES) {
      predecessors.add((long) LONG.get(value, at));
    }
    return new Incarnation((long) LONG.get(value, 1), predecessors);
  }

  public static long appliedIndex(byte[] value) {
    return number(value, 0);
  }

  public static long appliedTerm(byte[] value) {
    return number(value, 1);
  }

  private static long number(byte[] value, int position) {
    boolean hasHolder = hasHolder(value);
    boolean hasOwner = hasHolder || (value.length > 0 && value[0] == VERSION_WITH_OWNER);
    if (value.length > 0 && !hasOwner && value[0] != VERSION_WITH_END) {
      checkVersion(value[0]);
    }
    int expected = hasOwner ? OWNED_LEASE_VALUE_BYTES : LEASE_VALUE_BYTES;
    if (hasHolder ? value.length < expected : value.length != expected) {
      throw new DamagedValueException("a value of " + value.length + " bytes");
    }
    return (long) LONG.get(value, 1 + position * Long.BYTES);
  }

  public static byte[] memberKey(String name) {
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(1 + utf8.length).put(KIND_MEMBER).put(utf8).array();
  }

  public static byte[] member(MemberRecord member) {
    List<byte[]> strings = new ArrayList<>();
    strings.add(member.name().getBytes(StandardCharsets.UTF_8));
    strings.add(member.identity().getBytes(StandardCharsets.UTF_8));
    boolean hasPeerUrl = !member.peerUrl().isEmpty();
    if (hasPeerUrl) {
      strings.add(member.peerUrl().getBytes(StandardCharsets.UTF_8));
    }
    for (String url : member.clientUrls()) {
      strings.add(url.getBytes(StandardCharsets.UTF_8));
    }
    int bytes = 1;
    for (byte[] string : strings) {
      bytes += Integer.BYTES + string.length;
    }
    ByteBuffer buffer =
        ByteBuffer.allocate(bytes).put(hasPeerUrl ? VERSION_WITH_PEER_URL : VERSION);
    for (byte[] string : strings) {
      buffer.putInt(string.length).put(string);
    }
    return buffer.array();
  }

  public static MemberRecord member(byte[] value) {
    try {
      ByteBuffer buffer = ByteBuffer.wrap(value);
      byte version = buffer.get();
      boolean hasPeerUrl = version == VERSION_WITH_PEER_URL;
      if (!hasPeerUrl) {
        checkVersion(version);
      }
      List<String> strings = new ArrayList<>();
      while (buffer.hasRemaining()) {
        int length = buffer.getInt();
        if (length < 0 || length > buffer.remaining()) {
          throw new DamagedValueException("a string of " + length + " bytes");
        }
        byte[] utf8 = new byte[length];
        buffer.get(utf8);
        strings.add(new String(utf8, StandardCharsets.UTF_8));
      }
      int urlsFrom = hasPeerUrl ? 3 : 2;
      if (strings.size() < urlsFrom) {
        throw new DamagedValueException("a member without name, identity or address");
      }
      return new MemberRecord(
          strings.get(0),
          strings.get(1),
          strings.subList(urlsFrom, strings.size()),
          hasPeerUrl ? strings.get(2) : "");
    } catch (BufferUnderflowException e) {
      throw new DamagedValueException("a member's record that ends early");
    }
  }

  public static byte[] alarmKey(AlarmRecord alarm) {
    return ByteBuffer.allocate(ALARM_KEY_BYTES)
        .put(KIND_ALARM)
        .putLong(alarm.memberId())
        .put(alarmNumber(alarm.alarm()))
        .array();
  }

  /** An alarm's row has a key and no data. */
  public static byte[] alarm() {
    return new byte[] {VERSION};
  }

  public static AlarmRecord alarm(byte[] key) {
    if (key.length != ALARM_KEY_BYTES) {
      throw new DamagedValueException("an alarm's key of " + key.length + " bytes");
    }
    byte number = key[key.length - 1];
    for (Alarm alarm : Alarm.values()) {
      if (alarmNumber(alarm) == number) {
        return new AlarmRecord((long) LONG.get(key, 1), alarm);
      }
    }
    throw new DamagedValueException("an alarm of kind " + number);
  }

  private static byte alarmNumber(Alarm alarm) {
    return switch (alarm) {
      case NO_SPACE -> 1;
      case CORRUPT -> 2;
    };
  }

  public static void checkVersion(byte version) {
    if (version != VERSION) {
      throw new DamagedValueException(
          "a value of layout " + version + ", this version reads " + VERSION);
    }
  }
}
