package io.leasehold.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.SnapshotRequest;
import io.leasehold.api.etcdserverpb.SnapshotResponse;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.backup.BackupReader;
import io.leasehold.cli.start.StubMember;
import io.leasehold.core.state.RestoreMarker;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.start.RestoredMember;
import io.leasehold.raft.state.RestoreSettings;
import io.leasehold.raft.state.StateSource;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.io.file.PathUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests backups from a scripted server, and the data directories restored from them. */
@Timeout(60)
final class SnapshotTest {
  private static final Path OF_ETCD =
      Path.of(System.getProperty("leasehold.root"))
          .resolve("lease-backup/src/test/resources/etcd-3.5.db");

  private static final int PART_BYTES = 10_000;

  @TempDir private Path temp;
  private final StubMember member =
      new StubMember().stream(MaintenanceGrpc.getSnapshotMethod(), this::send);
  private byte[] sent;
  private Status end = Status.OK;

  @BeforeEach
  void start() throws IOException {
    System.setProperty(EngineProcess.MARK, "true");
    sent = Files.readAllBytes(OF_ETCD);
  }

  @AfterEach
  void stop() {
    System.clearProperty(EngineProcess.MARK);
    member.close();
  }

  private void send(SnapshotRequest request, Consumer<SnapshotResponse> parts) {
    for (int from = 0; from < sent.length; from += PART_BYTES) {
      int length = Math.min(PART_BYTES, sent.length - from);
      parts.accept(
          SnapshotResponse.newBuilder()
              .setBlob(ByteString.copyFrom(sent, from, length))
              .setRemainingBytes(sent.length - from - length)
              .build());
    }
    if (!end.isOk()) {
      throw end.asRuntimeException();
    }
  }

  private CommandResult run(String... words) throws InterruptedException {
    return CommandResult.at(member.endpoint(), words);
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(temp)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    }
  }

  @Test
  void backupIsSavedWhole() throws Exception {
    Path file = temp.resolve("backup.db");
    assertThat(run("snapshot", "save", file.toString()))
        .isEqualTo(new CommandResult(0, "Snapshot saved at " + file + "\n", ""));
    assertThat(file).hasBinaryContent(sent);
    assertThat(run("snapshot", "status", file.toString()).out())
        .isEqualTo("dffd35af, 12, 28, 53 kB\n");
    assertThat(run("snapshot", "status", file.toString(), "-w", "json").out())
        .isEqualTo("{\"hash\":3757913519,\"revision\":12,\"totalKey\":28,\"totalSize\":53248}\n");
  }

  @Test
  void incompleteBackupLeavesNoFile() throws Exception {
    Path file = temp.resolve("backup.db");
    end = Status.UNAVAILABLE.withDescription("etcdserver: server stopped");
    assertThat(run("snapshot", "save", file.toString()))
        .isEqualTo(new CommandResult(1, "", "Error: etcdserver: server stopped\n"));
    end = Status.OK;
    sent = Arrays.copyOf(sent, 20_000);
    CommandResult cut = run("snapshot", "save", file.toString());
    assertThat(cut.code()).isEqualTo(1);
    assertThat(cut.err()).startsWith("Error: " + file + ": the file ");
    assertThat(files()).isEmpty();
  }

  private static StubMember withStatus(StubMember stub, long leader) {
    return stub.on(
        MaintenanceGrpc.getStatusMethod(),
        request -> StatusResponse.newBuilder().setLeader(leader).build());
  }

  @Test
  void ofSeveralEndpointsOneWithALeaderIsUsed() throws Exception {
    Path file = temp.resolve("backup.db");
    try (StubMember cutOff =
            withStatus(new StubMember(), 0).stream(
                MaintenanceGrpc.getSnapshotMethod(), this::send);
        StubMember failing = withStatus(new StubMember(), 1)) {
      String all =
          String.join(
              ",",
              "127.0.0.1:1",
              cutOff.endpoint(),
              failing.endpoint(),
              withStatus(member, 1).endpoint());
      CommandResult result = run("snapshot", "save", file.toString(), "--endpoints", all);
      assertThat(result.code()).as(result.err()).isZero();
      assertThat(result.err()).endsWith("Saving from " + member.endpoint() + "\n");
      assertThat(file).hasBinaryContent(sent);
    }
  }

  private void failReads(int count, Status error) {
    AtomicInteger reads = new AtomicInteger();
    member.on(
        KVGrpc.getRangeMethod(),
        request -> {
          if (!request.getSerializable() && reads.incrementAndGet() <= count) {
            throw error.asRuntimeException();
          }
          return RangeResponse.getDefaultInstance();
        });
  }

  /** A member that is behind may still know a leader. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void aStaleStateReplacesABackupOnlyOnRequest(long leader) throws Exception {
    Path file = Files.writeString(temp.resolve("backup.db"), "good");
    withStatus(member, leader);
    failReads(Integer.MAX_VALUE, Status.UNAVAILABLE);

    CommandResult refused = run("snapshot", "save", file.toString(), "--command-timeout=1s");
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.err()).contains("add --allow-stale");
    assertThat(file).hasContent("good");

    String withDeadMember = "--endpoints=127.0.0.1:1," + member.endpoint();
    assertThat(
            run("snapshot", "save", file.toString(), "--command-timeout=1s", withDeadMember).err())
        .containsPattern("Error: .*add --allow-stale");

    CommandResult saved = run("snapshot", "save", file.toString(), "--allow-stale");
    assertThat(saved.err().contains("has no leader, so the backup may lack"))
        .isEqualTo(leader == 0);
    assertThat(file).hasBinaryContent(sent);
  }

  @Test
  void neitherAnElectionNorAnAlarmFailsABackup() throws Exception {
    Path file = temp.resolve("backup.db");
    CommandResult saved = new CommandResult(0, "Snapshot saved at " + file + "\n", "");
    withStatus(member, 0);
    failReads(2, Status.UNAVAILABLE.withDescription("etcdserver: no leader"));
    assertThat(run("snapshot", "save", file.toString())).isEqualTo(saved);
    failReads(Integer.MAX_VALUE, Status.DATA_LOSS.withDescription("etcdserver: corrupt cluster"));
    assertThat(run("snapshot", "save", file.toString())).isEqualTo(saved);
  }

  private Path gzip(String name, byte[] content) throws IOException {
    Path file = temp.resolve(name);
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write(content);
    }
    return file;
  }

  private String statusError(byte[] content) throws Exception {
    CommandResult result =
        run("snapshot", "status", Files.write(temp.resolve("x"), content).toString());
    assertThat(result.code()).isEqualTo(1);
    return result.err();
  }

  @Test
  void gzipBackupIsReadAndOtherFileTypesAreIdentified() throws Exception {
    Path packed = gzip("backup.db.gz", sent);
    assertThat(run("snapshot", "status", packed.toString()).out())
        .isEqualTo("dffd35af, 12, 28, 53 kB\n");
    assertThat(run("snapshot", "restore", packed.toString(), "--data-dir", temp + "/data").out())
        .startsWith("Restored revision 12");

    assertThat(statusError(Arrays.copyOf(Files.readAllBytes(packed), 500)))
        .contains("gzip file is truncated");
    assertThat(statusError(HexFormat.of().parseHex("28b52ffd0000")))
        .contains("compressed with zstd");
    byte[] tar = new byte[1024];
    System.arraycopy("ustar".getBytes(StandardCharsets.US_ASCII), 0, tar, 257, 5);
    assertThat(statusError(Files.readAllBytes(gzip("a.tgz", tar)))).contains("tar archive");
    assertThat(statusError(new byte[0])).contains("is empty");
    assertThat(statusError("<html>Access denied</html>".getBytes(StandardCharsets.US_ASCII)))
        .contains("not a Leasehold or etcd backup");
    assertThat(run("snapshot", "status", temp.toString()).err()).contains("is a directory");
    Path bare = Files.write(temp.resolve("db"), Arrays.copyOf(sent, sent.length - 32));
    assertThat(run("snapshot", "status", bare.toString()).err()).contains("no checksum");
    assertThat(run("snapshot", "restore", bare.toString(), "--data-dir", temp + "/other").err())
        .contains("--skip-hash-check");
  }

  @Test
  void aCopyOfEtcdsDatabaseNeedsItsLogOrSkipWal() throws Exception {
    Path stopped = OF_ETCD.resolveSibling("stopped-etcd-3.5/member");
    String copy = Files.copy(stopped.resolve("snap/db"), temp.resolve("db")).toString();
    String restore = "snapshot restore " + copy + " --skip-hash-check --data-dir=" + temp;

    CommandResult refused = run((restore + "/a").split(" ", -1));
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.err()).contains("--etcd-wal-dir", "--skip-wal");
    assertThat(files()).containsExactly("db");

    String withLog = restore + "/a --etcd-wal-dir=" + stopped.resolve("wal");
    assertThat(run(withLog.split(" ", -1)).code()).isZero();
    assertThat(run((restore + "/b --skip-wal").split(" ", -1)).code()).isZero();
    assertThat(restore("c", "--skip-hash-check").code()).as("a snapshot has no log").isZero();
  }

  @Test
  void anInterruptedRestoreStartsNoMemberAndCanBeRepeated() throws Exception {
    Path data = temp.resolve("data");
    Path interrupted = temp.resolve("interrupted");
    String[] restore = {"snapshot", "restore", OF_ETCD.toString(), "--data-dir", data.toString()};
    try (BackupReader backup = BackupReader.open(OF_ETCD, true)) {
      StateSource stopping =
          new StateSource() {
            @Override
            public Summary summary() {
              return backup.summary();
            }

            @Override
            public void forEachRecord(RecordVisitor visitor) throws IOException {
              backup.forEachRecord(visitor);
            }

            // Keeps the files as a kill would leave them.

            @Override
            public void forEachChange(ChangeVisitor visitor) throws IOException {
              PathUtils.copyDirectory(data, interrupted);
              try {
                assertThat(run(restore).err()).contains("another restore is running");
              } catch (InterruptedException e) {
                throw new AssertionError(e);
              }
              backup.forEachChange(visitor);
            }
          };
      new RestoredMember(
              data,
              "default",
              new TreeMap<>(Map.of("default", new PeerAddress("a", 1))),
              "t",
              "o",
              Set.of("default"))
          .create(stopping, new RestoreSettings(new RestoreMarker(1, 0), Duration.ZERO), () -> 1);
    }
    assertThatThrownBy(() -> DataDirectory.open(interrupted, "default", 1, () -> 1).close())
        .hasMessageContaining("restore into it was interrupted");
    restore[4] = interrupted.toString();
    Path foreign = Files.createFile(interrupted.resolve("backup.db"));
    assertThat(run(restore).err()).contains("backup.db was not written by a restore");
    Files.delete(foreign);
    assertThat(run(restore).out()).startsWith("Restored revision 12");
    assertThat(run(restore).err()).contains("is not empty");
  }

  @Test
  void memberIsRestoredFromABackupAndRecoveredAsASurvivor() throws Exception {
    Path data = temp.resolve("data");
    Files.createDirectories(data.resolve("lost+found"));
    String[] restore = {
      "snapshot",
      "restore",
      OF_ETCD.toString(),
      "--name",
      "n1",
      "--data-dir",
      data.toString(),
      "--initial-cluster",
      "n1=http://127.0.0.1:2380,n2=https://[::1]:2380,n3=http://c:2380"
    };
    CommandResult restored = run(restore);
    assertThat(restored.code()).isZero();
    assertThat(restored.out())
        .startsWith(
            "Restored revision 12 into "
                + data
                + "\nStart member n1 with --initial-cluster-token leasehold\n");
    // A restore reports its progress after a second.
    assertThat(restored.err().lines()).allMatch(line -> line.endsWith(" s)"));
    assertThat(run(restore).err()).contains("is not empty");
    String[] recover = {"recover", "--data-dir", data.toString(), "--dry-run=false"};
    assertThat(run(Arrays.copyOf(recover, 3)))
        .isEqualTo(
            new CommandResult(
                0,
                """
                n1 (this member): last index 1, term 1, applied index 1
                n2: no response
                n3: no response

                n1 can start a new cluster from its log, up to index 1.
                Writes that the other members committed without n1 will be lost.
                Nothing was changed. To recover, run this again with --dry-run=false.
                """,
                ""));
    assertThat(run(recover).out())
        .contains("start n1 with its usual settings", "no lock for its first 60 seconds");
    Path backup = data.resolve("former/recovery.db");
    assertThat(run("snapshot", "status", backup.toString()).code()).isZero();
    assertThat(run(recover).err()).contains("from before an earlier recovery");

    // The backup is of a cluster with the default token and these members.
    restore[2] = backup.toString();
    restore[6] = temp.resolve("other").toString();
    assertThat(run(restore).err()).contains("a different --initial-cluster-token");
    String[] withToken = Arrays.copyOf(restore, restore.length + 2);
    withToken[restore.length] = "--initial-cluster-token";
    withToken[restore.length + 1] = "second";
    assertThat(run(withToken).code()).isZero();
  }

  @Test
  void secondJvmUsesTheCacheOfTheFirst() {
    String cache = "-XX:AOTCache=/a b/start.archive";
    System.setProperty(EngineProcess.CACHE, cache);
    try {
      assertThat(EngineProcess.command(List.of("recover"), List.of()))
          .containsSubsequence("-XX:+UseSerialGC", cache, Main.class.getName(), "recover");
    } finally {
      System.clearProperty(EngineProcess.CACHE);
    }
  }

  @Test
  void onlyASmallBackupIsRestoredWithoutTheOptimizingCompiler() throws IOException {
    String quick = "-XX:TieredStopAtLevel=1";
    List<String> files = List.of(temp.resolve("backup.db").toString());
    try (RandomAccessFile backup = new RandomAccessFile(files.get(0), "rw")) {
      backup.setLength(EngineProcess.OPTIMIZED_BYTES_MIN - 1);
      assertThat(EngineProcess.command(files, files)).contains(quick);
      backup.setLength(EngineProcess.OPTIMIZED_BYTES_MIN);
      assertThat(EngineProcess.command(files, files)).doesNotContain(quick);
    }
    assertThat(EngineProcess.command(List.of("recover"), List.of())).doesNotContain(quick);
  }

  @Test
  void invalidArgumentsAreNamed() throws Exception {
    assertThat(run("recover").err()).contains("recover needs --data-dir");
    assertThat(run("recover", "--data-dir", temp.toString()).err())
        .contains("not a member's data directory");
    assertThat(run("snapshot", "restore", "nosuch.db").err())
        .isEqualTo("Error: nosuch.db: no such file or directory\n");
    assertThat(
            run("snapshot", "restore", "x.db", "--name", "n9", "--initial-cluster", "n1=x").err())
        .contains("the peer URL x ");
    assertThat(
            run("snapshot", "restore", "x", "--name", "n9", "--initial-cluster", "n1=http://a:1")
                .err())
        .contains("has no member named n9");
  }

  @Test
  void aRestoreSaysWhereRevisionsContinueAndForHowLongLocksAreDelayed() throws Exception {
    assertThat(restore("a").out())
        .containsPattern("continue at about \\d{1,2}(,\\d{3}){4}\\.")
        .contains("no lock for its first 60 seconds", "leasectl lease revoke 726573746f726564");
    assertThat(restore("b", "--bump-revision=5000000000000000", "--lock-delay=5m").out())
        .contains("continue at about 5,000,000,000,000,012.", "its first 300 seconds");
    assertThat(restore("c", "--lock-delay=0s").out()).contains("grant locks at once");
    assertThat(restore("d", "--bump-revision=9007199254740992").err()).contains("2^53");
    assertThat(restore("d", "--lock-delay=-1s").err()).contains("--lock-delay");
    assertThat(temp.resolve("d")).doesNotExist();
  }

  private CommandResult restore(String directory, String... flags) throws InterruptedException {
    Stream<String> words =
        Stream.of(
            "snapshot", "restore", OF_ETCD.toString(), "--data-dir=" + temp.resolve(directory));
    return run(Stream.concat(words, Stream.of(flags)).toArray(String[]::new));
  }
}
