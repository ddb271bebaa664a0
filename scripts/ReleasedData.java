import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.Millis;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.Bytes;
import io.leasehold.core.key.KeyRange;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.Txn;
import io.leasehold.raft.Replica;
import io.leasehold.raft.cluster.Await;
import io.leasehold.raft.cluster.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Archives the data directories of three members of the release on the class path, for the test
 * that opens them with the current sources. Run from source by {@code released-data}.
 *
 * <p>Arguments: the archive, an empty directory to work in.
 */
public final class ReleasedData {
  private static final int SNAPSHOT_ENTRIES = 20;
  private static final long DAY_MILLIS = 86_400_000;

  /** RocksDB's own log and the locks: no part of the data. */
  private static final Pattern LEFT_OUT = Pattern.compile("LOG(\\.old\\..*)?|LOCK|lock");

  private ReleasedData() {}

  public static void main(String[] args) throws IOException {
    Path archive = Path.of(args[0]);
    Path root = Path.of(args[1]);
    StringBuilder expected = new StringBuilder();
    try (LocalCluster cluster = LocalCluster.started(root, 3, SNAPSHOT_ENTRIES)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      fill(cluster);
      cluster.awaitSameState();
      for (String name : cluster.names()) {
        Path snapshots = cluster.dataDirectory(name).resolve("raft").resolve("snapshot");
        Await.until(
            "a snapshot of " + name, LocalCluster.PATIENCE, () -> holdsASnapshot(snapshots));
        expected.append(name + "=localhost:" + cluster.link(name).port() + "\n");
      }
      Replica replica = cluster.replica("n1");
      expected.append("state.hash=" + Long.toHexString(replica.stateHash()) + "\n");
      expected.append("revision=" + replica.revision() + "\n");
      if (!cluster.fatalLines().isEmpty()) {
        throw new IllegalStateException("a member failed: " + cluster.fatalLines());
      }
    }
    write(archive, root, expected.toString());
    System.out.println(expected + archive.toString() + ": " + Files.size(archive) + " bytes");
  }

  /**
 * Writes one sample of each kind of data that a member stores. The test expects these samples.
 */
  private static void fill(LocalCluster cluster) {
    for (long leaseId : new long[] {1, 2, 3, 4, -5}) {
      expect(cluster, new Command.Grant(leaseId, DAY_MILLIS), Outcome.Granted.class);
    }
    for (int i = 1; i <= SNAPSHOT_ENTRIES; i++) {
      put(cluster, "history", "value " + i, 0);
    }
    put(cluster, "attached/a", "a", 1);
    put(cluster, "attached/b", "b", 1);
    put(cluster, "ended", "e", 4);
    Command revoke = new Command.Revoke(LeaseIds.of(4), RevokeCause.REQUESTED, Command.NOT_FENCED);
    expect(cluster, revoke, Outcome.Revoked.class);
    put(cluster, "deleted", "d", 0);
    TxnOp delete = new TxnOp.DeleteRange(KeyRange.single(Bytes.utf8("deleted")), false);
    expect(cluster, new Command.Transact(Txn.of(delete)), Outcome.Transacted.class);
    expect(cluster, new Command.Compact(10), Outcome.Compacted.class);
    checkpoint(cluster, 2, 40_000_000, 0);
    checkpoint(cluster, 3, 50_000_000, 1_000_000);
    expect(cluster, new Command.SetAlarm(7, Alarm.NO_SPACE, true), Outcome.AlarmSet.class);
  }

  private static void put(LocalCluster cluster, String key, String value, long leaseId) {
    TxnOp put = new TxnOp.Put(Bytes.utf8(key), Bytes.utf8(value), leaseId, false, false, false);
    expect(cluster, new Command.Transact(Txn.of(put)), Outcome.Transacted.class);
  }

  private static void checkpoint(
      LocalCluster cluster, long leaseId, long remainingMillis, long timeMillis) {
    long term = cluster.replica(cluster.awaitLeader()).leadership().term();
    expect(
        cluster,
        new Command.Checkpoint(LeaseIds.of(leaseId), Millis.of(remainingMillis), timeMillis, term),
        Outcome.Checkpointed.class);
  }

  private static void expect(
      LocalCluster cluster, Command command, Class<? extends Outcome> expected) {
    Outcome outcome = cluster.apply(command);
    if (!expected.isInstance(outcome)) {
      throw new IllegalStateException(command + ": " + outcome + "; run it again");
    }
  }

  private static boolean holdsASnapshot(Path snapshots) {
    String[] names = snapshots.toFile().list();
    return names != null && Stream.of(names).anyMatch(name -> name.startsWith("snapshot_"));
  }

  private static void write(Path archive, Path root, String expected) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(root)) {
      files =
          all.filter(Files::isRegularFile)
              .filter(file -> !LEFT_OUT.matcher(file.getFileName().toString()).matches())
              .sorted()
              .toList();
    }
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
      add(zip, "expected.properties", expected.getBytes(StandardCharsets.UTF_8));
      for (Path file : files) {
        add(zip, root.relativize(file).toString(), Files.readAllBytes(file));
      }
    }
  }

  private static void add(ZipOutputStream zip, String name, byte[] content) throws IOException {
    ZipEntry entry = new ZipEntry(name);
    entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
    zip.putNextEntry(entry);
    zip.write(content);
    zip.closeEntry();
  }
}
