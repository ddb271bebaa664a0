package io.leasehold.backup;

import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.auth.Permission;
import io.leasehold.core.auth.Role;
import io.leasehold.core.auth.User;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.state.StateSource;
import io.leasehold.raft.storage.backup.AuthRecords;
import io.leasehold.raft.storage.backup.LeaseRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Generates an in-memory state deterministically from a seed. */
final class RandomState implements StateSource {
  static final AuthState AUTH =
      AuthState.of(
          AuthMode.ON,
          7,
          ByteArray.utf8("secret"),
          List.of(
              new User("root", "$2a$10$hash", List.of("root"), 2, 2),
              new User("größe", "", List.of("app", "other"), 7, 5)),
          List.of(
              new Role("root", List.of()),
              new Role(
                  "app",
                  List.of(
                      new Permission(Permission.Kind.READ, ByteArray.utf8("a"), ByteArray.EMPTY),
                      new Permission(
                          Permission.Kind.WRITE, ByteArray.utf8("b"), ByteArray.utf8("c")),
                      new Permission(
                          Permission.Kind.READ_WRITE,
                          ByteArray.utf8("x"),
                          ByteArray.wrap(new byte[1]))))),
          List.of(new Limit(Limit.Kind.PREFIX_KEYS, ByteArray.utf8("a"), 9)));

  private static final int KEYS = 500;

  private final List<LeaseRecord> leases = new ArrayList<>();
  private final List<KeyEvent> changes = new ArrayList<>();
  private final Summary summary;

  RandomState(long seed) {
    this(seed, 0);
  }

  /** {@code bump} is the distance from the last change to the revision of the state. */
  RandomState(long seed, long bump) {
    Random random = new Random(seed);
    for (long id :
        random.longs(20).filter(id -> id != 0).boxed().sorted(Long::compareUnsigned).toList()) {
      leases.add(new LeaseRecord(id, 1 + random.nextInt(100_000)));
    }
    long revision = 2;
    for (int i = 0; i < KEYS; i++) {
      revision += random.nextInt(3);
      byte[] value = new byte[random.nextInt(50) == 0 ? 20_000 : random.nextInt(50)];
      random.nextBytes(value);
      long leaseId = random.nextBoolean() ? 0 : leases.get(random.nextInt(leases.size())).id();
      changes.add(
          new KeyEvent.Put(
              new VersionedKeyValue(
                  ByteArray.utf8("key " + i),
                  ByteArray.wrap(value),
                  1 + random.nextInt((int) revision),
                  revision,
                  1 + random.nextInt(9),
                  leaseId)));
    }
    revision++;
    changes.add(new KeyEvent.Deleted(ByteArray.utf8("gone"), revision));
    summary =
        new Summary(
            random.nextLong(),
            random.nextLong(),
            revision + bump,
            random.nextLong(),
            ClusterVersion.NEWEST);
  }

  List<LeaseRecord> leases() {
    return leases;
  }

  List<KeyEvent> changes() {
    return changes;
  }

  @Override
  public Summary summary() {
    return summary;
  }

  @Override
  public void forEachRecord(RecordVisitor visitor) throws IOException {
    for (LeaseRecord lease : leases) {
      lease.write(visitor);
    }
    AuthRecords.write(AUTH, visitor);
    visitor.record(new byte[] {100, 1}, new byte[] {7});
  }

  @Override
  public void forEachChange(ChangeVisitor visitor) throws IOException {
    for (KeyEvent event : changes) {
      visitor.change(event);
    }
  }
}
