package io.leasehold.raft.storage.rows;

import io.leasehold.core.member.Membership;
import io.leasehold.core.member.Membership.Role;
import io.leasehold.raft.storage.db.DamagedValueException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Reads and writes the RocksDB row of a current or former member. The row's key is the kind and the
 * member's ID. Stateless.
 */
public final class MembershipRow {
  private static final int KEY_BYTES = 1 + Long.BYTES;
  private static final int STRINGS = 3;

  private MembershipRow() {}

  public static byte[] key(long memberId) {
    return ByteBuffer.allocate(KEY_BYTES).put(StateCodec.KIND_MEMBERSHIP).putLong(memberId).array();
  }

  public static byte[] value(Membership member) {
    byte[][] strings = {
      utf8(member.name()), utf8(member.raftAddress()), utf8(member.peerUrl()),
    };
    int bytes = 2 + Long.BYTES;
    for (byte[] string : strings) {
      bytes += Integer.BYTES + string.length;
    }
    ByteBuffer buffer =
        ByteBuffer.allocate(bytes)
            .put(StateCodec.VERSION)
            .put(number(member.role()))
            .putLong(member.replacedId());
    for (byte[] string : strings) {
      buffer.putInt(string.length).put(string);
    }
    return buffer.array();
  }

  public static Membership membership(byte[] key, byte[] value) {
    if (key.length != KEY_BYTES) {
      throw new DamagedValueException("a member's key of " + key.length + " bytes");
    }
    try {
      ByteBuffer buffer = ByteBuffer.wrap(value);
      StateCodec.checkVersion(buffer.get());
      Role role = role(buffer.get());
      long replacedId = buffer.getLong();
      String[] strings = new String[STRINGS];
      for (int i = 0; i < STRINGS; i++) {
        strings[i] = string(buffer);
      }
      return new Membership(
          ByteBuffer.wrap(key).getLong(1), strings[0], strings[1], strings[2], role, replacedId);
    } catch (BufferUnderflowException e) {
      throw new DamagedValueException("a member's row that ends early");
    } catch (IllegalArgumentException e) {
      throw new DamagedValueException(String.valueOf(e.getMessage()));
    }
  }

  private static byte[] utf8(String string) {
    return string.getBytes(StandardCharsets.UTF_8);
  }

  private static String string(ByteBuffer buffer) {
    int length = buffer.getInt();
    if (length < 0 || length > buffer.remaining()) {
      throw new DamagedValueException("a string of " + length + " bytes");
    }
    byte[] utf8 = new byte[length];
    buffer.get(utf8);
    return new String(utf8, StandardCharsets.UTF_8);
  }

  private static byte number(Role role) {
    return switch (role) {
      case LEARNER -> 1;
      case JOINING -> 2;
      case VOTER -> 3;
      case LEAVING -> 4;
      case REMOVED -> 5;
    };
  }

  private static Role role(byte number) {
    for (Role role : Role.values()) {
      if (number(role) == number) {
        return role;
      }
    }
    throw new DamagedValueException("a member of role " + number);
  }
}
