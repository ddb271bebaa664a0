package io.leasehold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.leasehold.bolt.BoltReader;
import io.leasehold.bolt.BoltWriter;
import io.leasehold.bolt.Bucket;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.Permission;
import io.leasehold.core.auth.User;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.raft.state.StateSource;
import io.leasehold.raft.storage.backup.AuthRecords;
import io.leasehold.raft.storage.backup.LeaseRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupTest {
  private static final long SAVED_MILLIS = 1_700_000_000_000L;

  private static final byte[] ENABLED = "authEnabled".getBytes(StandardCharsets.US_ASCII);

  /** What {@code etcdctl snapshot save} got from etcd 3.5.30. */
  private static final Path OF_ETCD = Path.of("src/test/resources/etcd-3.5.db");

  @TempDir Path temp;

  private Path saved(StateSource state) throws IOException {
    Path file = temp.resolve("backup.db");
    BackupWriter writer = new BackupWriter(state, SAVED_MILLIS);
    try (OutputStream out = Files.newOutputStream(file)) {
      writer.writeTo(out);
    }
    assertThat(writer.bytes()).isEqualTo(Files.size(file));
    return file;
  }

  private static List<String> records(StateSource state) throws IOException {
    List<String> records = new ArrayList<>();
    HexFormat hex = HexFormat.of();
    state.forEachRecord(
        (key, value) -> records.add(hex.formatHex(key) + "=" + hex.formatHex(value)));
    return records;
  }

  private static List<KeyEvent> changes(StateSource state) throws IOException {
    List<KeyEvent> changes = new ArrayList<>();
    state.forEachChange(changes::add);
    return changes;
  }

  @Test
  void savedStateIsReadBack() throws IOException {
    for (int seed = 1; seed <= 5; seed++) {
      RandomState state = new RandomState(seed);
      try (BackupReader backup = BackupReader.open(saved(state), true)) {
        assertThat(backup.isOfEtcd()).isFalse();
        assertThat(backup.hasHistory()).isFalse();
        assertThat(backup.countChanges()).isEqualTo(state.changes().size());
        assertThat(backup.savedMillis()).isEqualTo(SAVED_MILLIS);
        assertThat(backup.summary()).isEqualTo(state.summary());
        assertThat(records(backup)).isEqualTo(records(state));
        assertThat(changes(backup)).isEqualTo(state.changes());
      }
    }
  }

  /** etcdutl adds {@code --bump-revision} to the revision of the last entry. */
  @Test
  void backupKeepsARevisionBumpedByARestore() throws IOException {
    RandomState state = new RandomState(1, 1_000_000_000);
    Path file = saved(state);
    assertThat(FileStatus.of(file).revision()).isEqualTo(state.summary().revision());
    try (BackupReader backup = BackupReader.open(file, true)) {
      assertThat(backup.isOfEtcd()).isFalse();
      assertThat(changes(backup)).isEqualTo(state.changes());
    }
  }

  @Test
  void originDependsOnContentAndRevisionBump() throws IOException {
    Path file = saved(new RandomState(1));
    byte[] bytes = Files.readAllBytes(file);
    String first = origin(file, true, 0);
    assertThat(first).endsWith(HexFormat.of().formatHex(Digest.begin().digest(bytes), 0, 8));
    assertThat(origin(file, false, 0)).isEqualTo(first);
    assertThat(origin(file, true, 5)).isNotEqualTo(first);

    bytes[bytes.length - 1]++; // another file of the same size
    Files.write(file, bytes);
    assertThat(origin(file, false, 0)).isNotEqualTo(first);
  }

  private static String origin(Path file, boolean checksDigest, long bump) throws IOException {
    try (BackupReader backup = BackupReader.open(file, checksDigest)) {
      return backup.origin(bump);
    }
  }

  @Test
  void fileThatIsNotWholeIsRefused() throws IOException {
    Path file = saved(new RandomState(1));
    byte[] whole = Files.readAllBytes(file);
    for (int bytes : new int[] {0, 31, 4096, whole.length / 2, whole.length - 32}) {
      Files.write(file, Arrays.copyOf(whole, bytes));
      assertThatThrownBy(() -> BackupReader.open(file, true))
          .as(bytes + " bytes")
          .isInstanceOf(BackupException.class)
          .hasMessageContaining("truncated");
    }
    // Of a length that a whole file may have.
    Files.write(file, Arrays.copyOf(whole, 8192 + 32));
    assertThatThrownBy(() -> BackupReader.open(file, true))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("damaged");
    whole[whole.length / 2]++;
    Files.write(file, whole);
    assertThatThrownBy(() -> BackupReader.open(file, true))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("damaged");
  }

  @Test
  void stateOfAnEtcdIsRead() throws IOException {
    try (BackupReader backup = BackupReader.open(OF_ETCD, true)) {
      assertThat(backup.isOfEtcd()).isTrue();
      assertThat(backup.hasHistory()).isTrue();
      assertThat(backup.savedMillis()).isEqualTo(Files.getLastModifiedTime(OF_ETCD).toMillis());
      assertThat(backup.summary())
          .isEqualTo(new StateSource.Summary(0, 12, 0, ClusterVersion.NONE));
      List<LeaseRecord> leases = new ArrayList<>();
      backup.forEachRecord(
          (key, value) -> {
            LeaseRecord lease = LeaseRecord.of(key, value);
            if (lease != null) {
              leases.add(lease);
            }
          });
      assertThat(leases)
          .extracting(LeaseRecord::ttlMillis)
          .containsExactly(600_000L, 3_600_000L, 86_400_000L);
      Map<String, String> keys = new TreeMap<>();
      backup.forEachChange(
          event -> {
            if (event instanceof KeyEvent.Put put && put.keyValue().value().length() < 100) {
              keys.put(text(event.key()), text(put.keyValue().value()));
            } else {
              keys.remove(text(event.key()));
            }
          });
      assertThat(keys)
          .isEqualTo(
              Map.of(
                  "config/a", "two",
                  "config/last", "value",
                  "locks/nightly/694d", "",
                  "services/web/1", "10.0.0.9:8080",
                  "services/web/2", "10.0.0.8:8080",
                  "txn/1", "a",
                  "txn/2", "b"));
      AuthState auth = AuthRecords.read(backup);
      assertThat(auth.mode()).isEqualTo(AuthMode.ON);
      assertThat(auth.revision()).isEqualTo(10);
      assertThat(auth.tokenKey().length()).isEqualTo(32);
      assertThat(auth.users()).extracting(User::name).containsExactly("cert", "root", "web");
      assertThat(auth.users())
          .extracting(User::id)
          .doesNotHaveDuplicates()
          .doesNotContain(User.NO_ID);
      assertThat(auth.user("cert").passwordHash()).isEmpty();
      assertThat(auth.user("web").passwordHash()).startsWith("$2a$10$");
      assertThat(auth.user("web").roles()).containsExactly("app");
      assertThat(auth.role("app").permissions())
          .containsExactly(
              new Permission(Permission.Kind.READ, ByteArray.utf8("config/a"), ByteArray.EMPTY),
              new Permission(
                  Permission.Kind.READ_WRITE,
                  ByteArray.utf8("services/"),
                  ByteArray.utf8("services0")));
    }
  }

  private static String text(ByteArray bytes) {
    return new String(bytes.array(), StandardCharsets.UTF_8);
  }

  @Test
  void snapshotOfAnEtcdThatWasCompactedAtZeroIsSound() throws IOException {
    Path file = temp.resolve("compacted.db");
    byte[] name = "finishedCompactRev".getBytes(StandardCharsets.US_ASCII);
    try (OutputStream out = Files.newOutputStream(file)) {
      new BoltWriter(
              List.of(
                  new Bucket(Buckets.KEY, visitor -> {}),
                  new Bucket(
                      Buckets.META, visitor -> visitor.entry(name, EtcdChange.revision(0, 0)))))
          .writeTo(out);
    }
    try (BackupReader backup = BackupReader.open(file, false)) {
      assertThat(backup.summary().revision()).isOne();
    }
  }

  /** An etcd that was restored from a backup keeps our bucket, and never changes it. */
  @Test
  void backupModifiedByEtcdIsReadAsAnEtcdSnapshot() throws IOException {
    Path changed = temp.resolve("changed.db");
    try (BoltReader file = BoltReader.open(saved(new RandomState(1)))) {
      List<Bucket> buckets = new ArrayList<>();
      for (String name : file.buckets()) {
        buckets.add(
            name.equals("auth")
                ? new Bucket(name, visitor -> visitor.entry(ENABLED, new byte[] {1}))
                : new Bucket(name, visitor -> file.forEach(name, visitor)));
      }
      try (OutputStream out = Files.newOutputStream(changed)) {
        new BoltWriter(buckets).writeTo(out);
      }
    }
    assertThatThrownBy(() -> BackupReader.open(changed, true)).hasMessageContaining("checksum");
    try (BackupReader backup = BackupReader.open(changed, false)) {
      assertThat(backup.isOfEtcd()).isTrue();
      assertThat(backup.summary().revision()).isEqualTo(new RandomState(1).summary().revision());
      assertThat(changes(backup)).isEqualTo(new RandomState(1).changes());
      AuthState auth = AuthRecords.read(backup);
      assertThat(auth.mode()).isEqualTo(AuthMode.ON);
      assertThat(List.copyOf(auth.roles())).isEqualTo(List.copyOf(RandomState.AUTH.roles()));
      assertThat(auth.users())
          .extracting(User::name, User::passwordHash, User::roles)
          .containsExactly(
              tuple("größe", "", List.of("app", "other")),
              tuple("root", "$2a$10$hash", List.of("root")));
    }
  }
}
