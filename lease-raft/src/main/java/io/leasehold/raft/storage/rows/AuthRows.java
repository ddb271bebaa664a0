package io.leasehold.raft.storage.rows;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.auth.Role;
import io.leasehold.core.auth.User;
import io.leasehold.core.key.ByteArray;
import io.leasehold.raft.codec.AuthCodec;
import io.leasehold.raft.codec.AuthCodec.Settings;
import io.leasehold.raft.codec.CorruptEntryException;
import io.leasehold.raft.state.StateSource.RecordVisitor;
import io.leasehold.raft.storage.db.DamagedValueException;
import io.leasehold.raft.storage.db.RowBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the RocksDB rows of users, roles and limits. A row's value is the version of its
 * layout and then a message of {@code auth.proto}.
 */
public final class AuthRows {
  private static final byte[] SETTINGS = {StateCodec.KIND_AUTH};

  /** More changes than there can have been since a backup was made. */
  private static final long REVISIONS_SKIPPED = 1_000_000_000;

  private @Nullable Settings settings;
  private final List<User> users = new ArrayList<>();
  private final List<Role> roles = new ArrayList<>();
  private final List<Limit> limits = new ArrayList<>();

  /** Writes those rows in which two states differ. */
  public static void write(AuthState before, AuthState now, RowBatch batch) {
    for (User user : before.users()) {
      if (now.user(user.name()) == null) {
        batch.delete(key(StateCodec.KIND_USER, ByteArray.utf8(user.name())));
      }
    }
    for (User user : now.users()) {
      if (!user.equals(before.user(user.name()))) {
        batch.put(
            key(StateCodec.KIND_USER, ByteArray.utf8(user.name())), value(AuthCodec.encode(user)));
      }
    }
    for (Role role : before.roles()) {
      if (now.role(role.name()) == null) {
        batch.delete(key(StateCodec.KIND_ROLE, ByteArray.utf8(role.name())));
      }
    }
    for (Role role : now.roles()) {
      if (!role.equals(before.role(role.name()))) {
        batch.put(
            key(StateCodec.KIND_ROLE, ByteArray.utf8(role.name())), value(AuthCodec.encode(role)));
      }
    }
    writeLimits(before, now, batch);
    batch.put(
        SETTINGS,
        value(AuthCodec.encode(new Settings(now.mode(), now.revision(), now.tokenKey()))));
  }

  /**
   * Returns the settings row for a restored state. Tokens carry the revision at which they were
   * issued: a token issued after the backup must not survive the next password change.
   */
  public static byte[] restoredSettings(byte[] value) {
    AuthRows rows = new AuthRows();
    rows.add(SETTINGS, value);
    AuthState saved = rows.state();
    return value(
        AuthCodec.encode(
            new Settings(saved.mode(), saved.revision() + REVISIONS_SKIPPED, saved.tokenKey())));
  }

  /** Visits the rows of a state in order. */
  public static void forEachRow(AuthState state, RecordVisitor visitor) throws IOException {
    visitor.record(
        SETTINGS,
        value(AuthCodec.encode(new Settings(state.mode(), state.revision(), state.tokenKey()))));
    SortedMap<ByteArray, byte[]> rows = new TreeMap<>();
    for (User user : state.users()) {
      rows.put(
          ByteArray.wrap(key(StateCodec.KIND_USER, ByteArray.utf8(user.name()))),
          value(AuthCodec.encode(user)));
    }
    for (Role role : state.roles()) {
      rows.put(
          ByteArray.wrap(key(StateCodec.KIND_ROLE, ByteArray.utf8(role.name()))),
          value(AuthCodec.encode(role)));
    }
    for (Limit limit : state.limits()) {
      rows.put(ByteArray.wrap(limitKey(limit)), value(AuthCodec.encode(limit)));
    }
    for (Map.Entry<ByteArray, byte[]> row : rows.entrySet()) {
      visitor.record(row.getKey().array(), row.getValue());
    }
  }

  private static void writeLimits(AuthState before, AuthState now, RowBatch batch) {
    Set<Limit> old = new HashSet<>(before.limits());
    Set<Limit> kept = new HashSet<>(now.limits());
    for (Limit limit : before.limits()) {
      if (!kept.contains(limit)) {
        batch.delete(limitKey(limit));
      }
    }
    for (Limit limit : now.limits()) {
      if (!old.contains(limit)) {
        batch.put(limitKey(limit), value(AuthCodec.encode(limit)));
      }
    }
  }

  private static byte[] key(byte kind, ByteArray name) {
    return ByteBuffer.allocate(1 + name.length()).put(kind).put(name.array()).array();
  }

  private static byte[] limitKey(Limit limit) {
    byte kind =
        switch (limit.kind()) {
          case USER_LEASES -> 1;
          case USER_WATCHERS -> 2;
          case USER_REQUESTS -> 3;
          case PREFIX_KEYS -> 4;
        };
    return ByteBuffer.allocate(2 + limit.subject().length())
        .put(StateCodec.KIND_LIMIT)
        .put(kind)
        .put(limit.subject().array())
        .array();
  }

  private static byte[] value(byte[] message) {
    return ByteBuffer.allocate(1 + message.length).put(StateCodec.VERSION).put(message).array();
  }

  /** Returns whether a row belongs to users, roles or limits. */
  public static boolean isOne(byte[] key) {
    return key.length > 0 && key[0] >= StateCodec.KIND_AUTH && key[0] <= StateCodec.KIND_LIMIT;
  }

  /** Decodes one row. */
  public void add(byte[] key, byte[] value) {
    if (value.length == 0) {
      throw new DamagedValueException("an empty user or role record");
    }
    StateCodec.checkVersion(value[0]);
    ByteString message = UnsafeByteOperations.unsafeWrap(value, 1, value.length - 1);
    try {
      switch (key[0]) {
        case StateCodec.KIND_AUTH -> settings = AuthCodec.settings(message);
        case StateCodec.KIND_USER -> users.add(AuthCodec.user(message));
        case StateCodec.KIND_ROLE -> roles.add(AuthCodec.role(message));
        case StateCodec.KIND_LIMIT -> limits.add(AuthCodec.limit(message));
        default -> throw new IllegalArgumentException("no record of users or roles: " + key[0]);
      }
    } catch (CorruptEntryException | IllegalArgumentException e) {
      throw new DamagedValueException("an invalid user or role record: " + e.getMessage());
    }
  }

  /** Returns the state decoded from the rows. */
  public AuthState state() {
    Settings known = settings;
    return known == null
        ? AuthState.INITIAL
        : AuthState.of(known.mode(), known.revision(), known.tokenKey(), users, roles, limits);
  }
}
