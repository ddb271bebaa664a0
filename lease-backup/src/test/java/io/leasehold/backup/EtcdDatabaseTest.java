package io.leasehold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.User;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads a data directory of etcd 3.5.30 whose database lacks the last 400 random requests of its
 * log. {@code complete.db} is the database after etcd itself has applied them.
 */
class EtcdDatabaseTest {
  private static final Path STOPPED = Path.of("src/test/resources/stopped-etcd-3.5");
  private static final Path DATABASE = STOPPED.resolve("member/snap/db");
  private static final Path COMPLETE = STOPPED.resolve("complete.db");
  private static final String LOG_FILE = "0000000000000000-0000000000000000.wal";
  private static final int COMPACTED = 12;

  @TempDir Path temp;

  /** Returns the origin, the records, and the changes that etcd has not compacted. */
  private static List<Object> content(Path database, @Nullable Path log) throws IOException {
    try (BackupReader reader = BackupReader.open(database, false, log)) {
      List<Object> content = new ArrayList<>(List.of(reader.origin(0), reader.summary()));
      HexFormat hex = HexFormat.of();
      reader.forEachRecord((key, value) -> content.add(hex.formatHex(key) + hex.formatHex(value)));
      List<KeyEvent> changes = new ArrayList<>();
      reader.forEachChange(changes::add);
      changes.stream().filter(change -> change.revision() > COMPACTED).forEach(content::add);
      return content;
    }
  }

  private static byte[] log() throws IOException {
    return Files.readAllBytes(STOPPED.resolve("member/wal").resolve(LOG_FILE));
  }

  private List<Object> contentWith(byte[] log) throws IOException {
    Files.write(temp.resolve(LOG_FILE), log);
    return content(DATABASE, temp);
  }

  @Test
  void walIsReplayedOntoTheDatabaseAsEtcdDoes() throws IOException {
    List<Object> complete = content(COMPLETE, null);
    assertThat(content(DATABASE, EtcdDatabase.logOf(DATABASE))).isEqualTo(complete);
    assertThat(content(COMPLETE, EtcdDatabase.logOf(DATABASE))).isEqualTo(complete);
    assertThat(content(DATABASE, null).size()).isLessThan(complete.size() - 150);
    assertThat(content(DATABASE, null).get(0)).isNotEqualTo(complete.get(0));
  }

  @Test
  void aMissingLogIsRefused() {
    assertThat(EtcdDatabase.logOf(COMPLETE)).isNull();
    assertThatThrownBy(() -> content(DATABASE, temp))
        .hasMessageContainingAll("write-ahead log is not in " + temp, "--skip-wal");
  }

  @Test
  void aWriteThatACrashCutOffIsDropped() throws IOException {
    byte[] log = log();
    int sector = log.length / 2 / 512 * 512;
    List<Object> cut = contentWith(Arrays.copyOf(log, sector));
    Arrays.fill(log, sector, log.length, (byte) 0);
    assertThat(contentWith(log)).isEqualTo(cut);
    assertThat(cut.size())
        .isStrictlyBetween(content(DATABASE, null).size(), content(COMPLETE, null).size());
  }

  @Test
  void damageIsNeverTakenForTheEndOfTheLog() throws IOException {
    List<Object> complete = content(COMPLETE, null);
    Random random = new Random(1);
    int refused = 0;
    for (int i = 0; i < 300; i++) {
      byte[] log = log();
      // A damaged last record cannot be told from one that was cut off.
      int at = random.nextInt(log.length - 1024);
      log[at] ^= (byte) (1 << random.nextInt(8));
      try {
        assertThat(contentWith(log)).as("byte %d", at).isEqualTo(complete);
      } catch (BackupException e) {
        assertThat(e).hasMessageContaining("--skip-wal");
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(200);
  }

  private static ByteString request(int field, String user) {
    ByteString put =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build().toByteString();
    UnknownFieldSet header =
        UnknownFieldSet.newBuilder()
            .addField(2, bytes(ByteString.copyFromUtf8(user)))
            .addField(3, Field.newBuilder().addVarint(7).build())
            .build();
    return UnknownFieldSet.newBuilder()
        .addField(100, bytes(header.toByteString()))
        .addField(field, bytes(put))
        .build()
        .toByteString();
  }

  private static Field bytes(ByteString value) {
    return Field.newBuilder().addLengthDelimited(value).build();
  }

  private static int steps(ByteString request, boolean hasAlarm) throws BackupException {
    List<User> users =
        List.of(new User("root", "", List.of("root"), 1, 1), new User("app", "", List.of(), 1, 2));
    AuthState auth = AuthState.of(AuthMode.ON, 7, ByteArray.utf8("k"), users, List.of(), List.of());
    return new EtcdReplay(new EtcdState(1, 0, new TreeMap<>()), auth, hasAlarm)
        .steps(List.of(request))
        .size();
  }

  @Test
  void walRequestWithUncertainOutcomeFailsTheImport() throws IOException {
    assertThat(steps(request(4, "root"), false)).isOne();
    assertThat(steps(request(1012, "app"), true)).as("a login").isZero();
    assertThatThrownBy(() -> steps(request(4, "app"), false)).hasMessageContaining("user \"app\"");
    assertThatThrownBy(() -> steps(request(4, "root"), true)).hasMessageContaining("alarm");
    assertThatThrownBy(() -> steps(request(1100, "root"), false))
        .hasMessageContaining("user or role change");
  }
}
