package io.leasehold.backup;

import static io.leasehold.backup.BackupException.parseOrThrow;

import io.leasehold.bolt.BoltReader;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.raft.proto.v1.EtcdLeaseRecord;
import io.leasehold.raft.state.StateSource.ChangeVisitor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the database in a stopped etcd's data directory, {@code member/snap/db}, and completes it
 * from the write-ahead log: etcd acknowledges a change before the database has it. Stateless.
 */
public final class EtcdDatabase {
  private static final String MEMBERS = "members";
  private static final String ALARMS = "alarm";

  private EtcdDatabase() {}

  /** Returns the default directory of the log; null if the file is in no data directory. */
  public static @Nullable Path logOf(Path database) {
    Path snap = database.toAbsolutePath().normalize().getParent();
    return snap != null && snap.endsWith(Path.of("member", "snap"))
        ? snap.resolveSibling("wal")
        : null;
  }

  /** Returns etcd's record of each member of its cluster, in JSON. */
  public static List<String> members(Path database) throws IOException {
    try (BoltReader file = BoltReader.open(database)) {
      return members(file);
    }
  }

  static List<String> members(BoltReader file) throws IOException {
    List<String> members = new ArrayList<>();
    file.forEach(MEMBERS, (id, json) -> members.add(new String(json, StandardCharsets.UTF_8)));
    return members;
  }

  /**
   * Returns the leases and the revision, and the changes that only the log has.
   *
   * @param revision the newest one in the database
   * @param log the directory of the write-ahead log; null to do without
   */
  static EtcdState read(BoltReader file, long revision, @Nullable Path log) throws IOException {
    SortedMap<Long, Long> ttlSeconds = new TreeMap<>();
    file.forEach(
        Buckets.LEASE,
        (key, value) -> {
          EtcdLeaseRecord lease = parseOrThrow(EtcdLeaseRecord.parser(), value, "a lease");
          ttlSeconds.put(lease.getId(), lease.getTtl());
        });
    EtcdState state = new EtcdState(revision, meta(file, "scheduledCompactRev"), ttlSeconds);
    if (log != null) {
      boolean[] hasAlarm = {false};
      file.forEach(ALARMS, (key, value) -> hasAlarm[0] = true);
      List<Consumer<EtcdState>> steps =
          new EtcdReplay(state, EtcdAuth.read(file), hasAlarm[0])
              .steps(EtcdLog.requestsAfter(log, meta(file, "consistent_index")));
      if (!steps.isEmpty()) {
        forEachChange(file, state::load);
        steps.forEach(step -> step.accept(state));
      }
    }
    return state;
  }

  /** Returns the number that a value of the bucket meta begins with; 0 if there is none. */
  private static long meta(BoltReader file, String name) throws IOException {
    long[] found = {0};
    file.forEach(
        Buckets.META,
        (key, value) -> {
          if (new String(key, StandardCharsets.US_ASCII).equals(name)
              && value.length >= Long.BYTES) {
            found[0] = ByteBuffer.wrap(value).getLong();
          }
        });
    return found[0];
  }

  /** Visits the changes of keys in etcd's bucket, by revision. */
  static void forEachChange(BoltReader file, ChangeVisitor visitor) throws IOException {
    file.forEach(
        Buckets.KEY,
        (key, value) -> {
          // An entry without a value only records a revision.
          if (value.length > 0) {
            visitor.change(EtcdChange.event(key, value));
          }
        });
  }

  /**
   * Returns a digest that is equal for members of one etcd cluster that have the same state,
   * although their files differ. It omits compacted revisions, which each deletes at its own pace.
   */
  static byte[] digest(BoltReader file, EtcdState state) throws IOException {
    MessageDigest digest = Digest.begin();
    update(digest, state.revision(), state.compactedRevision());
    state.ttlSeconds().keySet().forEach(lease -> update(digest, lease));
    for (String bucket : List.of(Buckets.AUTH, Buckets.USERS, Buckets.ROLES)) {
      file.forEach(bucket, (key, value) -> digest.update(value));
    }
    Consumer<KeyEvent> add =
        event -> {
          if (event.revision() > state.compactedRevision()) {
            update(digest, event.revision());
            digest.update(EtcdChange.entryValue(event));
          }
        };
    forEachChange(file, add::accept);
    state.changes().forEach(add);
    return digest.digest();
  }

  private static void update(MessageDigest digest, long... numbers) {
    for (long number : numbers) {
      digest.update(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }
  }
}
