import io.leasehold.backup.BackupWriter;
import io.leasehold.core.Polling;
import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.auth.Permission;
import io.leasehold.core.command.AcquireOptions;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Description;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RemainingTimes;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.member.MemberChange;
import io.leasehold.raft.ClusterMembers.Answer;
import io.leasehold.raft.Replica;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.state.StateCopy;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Archives the data directories of three members of the release on the class path, and saves a
 * backup of them, for the tests that open both with the current sources. Run from source by {@code
 * released-data}.
 *
 * <p>Arguments: the archives of the stopped and of the crashed members, the backup, an empty
 * directory to work in.
 */
public final class ReleasedData {
  private static final int SNAPSHOT_ENTRIES = 20;
  private static final long DAY_MILLIS = 86_400_000;

  /** RocksDB's own log and the locks: no part of the data. */
  private static final Pattern LEFT_OUT = Pattern.compile("LOG(\\.old\\..*)?|LOCK|lock");

  /** Of the password "secret". */
  private static final String PASSWORD_HASH =
      "$2a$04$LeaseholdReleasedData.7KSv4Py9qW8C1mPPGzrjf4/U3ikS2vO";

  private ReleasedData() {}

  public static void main(String[] args) throws IOException {
    Path archive = Path.of(args[0]);
    Path crashedArchive = Path.of(args[1]);
    Path backup = Path.of(args[2]);
    Path root = Path.of(args[3]);
    StringBuilder expected = new StringBuilder();
    try (LocalCluster cluster = LocalCluster.started(root, 2, SNAPSHOT_ENTRIES)) {
      changeMembers(cluster);
      fill(cluster);
      addUsers(cluster);
      cluster.awaitSameState();
      for (String name : cluster.runningNames()) {
        Path snapshots = cluster.dataDirectory(name).resolve("raft").resolve("snapshot");
        Polling.await("a snapshot of " + name).until(() -> holdsASnapshot(snapshots));
        expected.append(name + ".id=" + cluster.memberId(name) + "\n");
      }
      Replica replica = cluster.replica("n1");
      expected.append("state.hash=" + Long.toHexString(replica.state().stateHash()) + "\n");
      expected.append("revision=" + replica.state().revision() + "\n");
      expected.append("history=" + replica.state().incarnation().id() + "\n");
      expected.append("cluster.id=" + cluster.member("n1").clusterId() + "\n");
      expected.append(
          "events="
              + replica.state().eventsBefore(Long.MAX_VALUE, Integer.MAX_VALUE).stream()
                  .map(events -> events.index() + ":" + Arrays.hashCode(events.record().array()))
                  .collect(Collectors.joining(","))
              + "\n");
      // The files of idle members are those that kill -9 would leave.
      write(crashedArchive, root, expected.toString());
      try (StateCopy state = replica.maintenance().copyState();
          OutputStream out = Files.newOutputStream(backup)) {
        new BackupWriter(state, System.currentTimeMillis()).writeTo(out);
      }
      if (!cluster.fatalLines().isEmpty()) {
        throw new IllegalStateException("a member failed: " + cluster.fatalLines());
      }
    }
    write(archive, root, expected.toString());
    System.out.println(expected + archive.toString() + ": " + Files.size(archive) + " bytes");
  }

  /** Leaves two initial members, a member that has joined, and the record of a removed one. */
  private static void changeMembers(LocalCluster cluster) {
    cluster.awaitMembershipsOnRecord(cluster.awaitLeader());
    cluster.join("n3", false, null);
    cluster.awaitVoters("n1", "n2", "n3");
    cluster.join("n4", true, null);
    cluster.awaitMembersOnRecord(cluster.awaitLeader());
    long removed = cluster.memberId("n4");
    cluster.stop("n4");
    cluster.wipe("n4");
    if (cluster.change(new MemberChange.Remove(removed)).answer() != Answer.DONE) {
      throw new IllegalStateException("n4 is not removed; run it again");
    }
  }

  private static void addUsers(LocalCluster cluster) {
    Permission permission =
        new Permission(
            Permission.Kind.READ, ByteArray.utf8("attached/"), ByteArray.utf8("attached0"));
    for (AuthChange change :
        List.of(
            new AuthChange.AddUser("root", PASSWORD_HASH),
            new AuthChange.AddRole("root"),
            new AuthChange.GrantRole("root", "root"),
            new AuthChange.AddUser("web", PASSWORD_HASH),
            new AuthChange.AddRole("app"),
            new AuthChange.GrantPermission("app", permission),
            new AuthChange.GrantRole("web", "app"),
            new AuthChange.SetLimit(new Limit(Limit.Kind.USER_LEASES, ByteArray.utf8("web"), 9)),
            new AuthChange.Enable(
                AuthMode.ON, ByteArray.utf8("the key of the tokens in fixtures")))) {
      cluster.apply(new Command.ChangeAuth(change));
    }
  }

  /**
   * Writes one sample of each kind of data that a member stores. The test expects these samples.
   */
  private static void fill(LocalCluster cluster) {
    for (long leaseId : new long[] {1, 2, 3, 4, -5}) {
      Description holder =
          new Description("holder-" + leaseId, new TreeMap<>(Map.of("host", "web")));
      expect(cluster, new Command.Grant(leaseId, DAY_MILLIS, holder), Outcome.Granted.class);
    }
    for (int i = 1; i <= SNAPSHOT_ENTRIES; i++) {
      put(cluster, "history", "value " + i, 0);
    }
    put(cluster, "attached/a", "a", 1);
    put(cluster, "attached/b", "b", 1);
    put(cluster, "ended", "e", 4);
    put(cluster, "nightly/4", "", 4);
    put(cluster, "nightly/2", "", 2);
    Command revoke = new Command.Revoke(LeaseIds.of(4), RevokeCause.REQUESTED, Command.NOT_FENCED);
    expect(cluster, revoke, Outcome.Revoked.class);
    put(cluster, "deleted", "d", 0);
    TxnOp delete = new TxnOp.DeleteRange(KeyBounds.single(ByteArray.utf8("deleted")), false);
    expect(cluster, new Command.Transact(Transaction.of(delete)), Outcome.Transacted.class);
    expect(cluster, new Command.Compact(10), Outcome.Compacted.class);
    addLocks(cluster);
    checkpoint(cluster, 2, 40_000_000, 0);
    checkpoint(cluster, 3, 50_000_000, 1_000_000);
    expect(cluster, new Command.SetAlarm(7, Alarm.NO_SPACE, true), Outcome.AlarmSet.class);
  }

  /** Leaves a recent release, a holder that is asked to hand over, and a waiter with a priority. */
  private static void addLocks(LocalCluster cluster) {
    QueueRule job = new QueueRule(ByteArray.utf8("job"), QueueRule.Mode.EXCLUSIVE, 1);
    long released = acquire(cluster, job, 2, null, 0);
    expect(cluster, new Command.Release(job.key(2, 0), released, 0, 0), Outcome.LockDecided.class);
    long held = acquire(cluster, job, 8, new Command.Grant(8, DAY_MILLIS), 0);
    acquire(cluster, job, 3, null, 7);
    Command handOver = new Command.HandOver(job.name(), 8, held, 0, "deploy", 0);
    expect(cluster, handOver, Outcome.HandOverDecided.class);
  }

  private static long acquire(
      LocalCluster cluster, QueueRule rule, long leaseId, Command.Grant grant, int priority) {
    AcquireOptions options = new AcquireOptions(true, true, priority);
    Command acquire = new Command.Acquire(rule, 0, rule.name(), leaseId, grant, 5, 0, options);
    return ((Outcome.LockDecided) cluster.apply(acquire)).token();
  }

  private static void put(LocalCluster cluster, String key, String value, long leaseId) {
    TxnOp put =
        new TxnOp.Put(ByteArray.utf8(key), ByteArray.utf8(value), leaseId, false, false, false);
    expect(cluster, new Command.Transact(Transaction.of(put)), Outcome.Transacted.class);
  }

  private static void checkpoint(
      LocalCluster cluster, long leaseId, long remainingMillis, long timeMillis) {
    long term = cluster.replica(cluster.awaitLeader()).log().leadership().term();
    expect(
        cluster,
        new Command.Checkpoint(
            LeaseIds.of(leaseId), RemainingTimes.of(remainingMillis), timeMillis, term),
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
