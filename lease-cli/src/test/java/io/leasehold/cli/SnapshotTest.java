package io.leasehold.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.SnapshotRequest;
import io.leasehold.api.etcdserverpb.SnapshotResponse;
import io.leasehold.cli.start.StubMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups from a scripted server, and the data directories restored from them. */
@Timeout(60)
final class SnapshotTest {
  private static final Path OF_ETCD =
      Path.of(System.getProperty("leasehold.root", ".."))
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
    assertThat(cut.err()).startsWith("Error: " + file + ": it ");
    assertThat(files()).isEmpty();
  }

  @Test
  void oneMemberIsAsked() throws Exception {
    CommandResult result = run("snapshot", "save", "x", "--endpoints", "127.0.0.1:1,127.0.0.1:2");
    assertThat(result.code()).isEqualTo(128);
    assertThat(result.err()).contains("snapshot must be requested to one selected node");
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
    assertThat(run(restore))
        .isEqualTo(
            new CommandResult(
                0,
                "Restored revision 12 into "
                    + data
                    + "\nStart member n1 with --initial-cluster-token leasehold\n",
                ""));
    assertThat(run(restore).err()).contains("is not empty");
    String[] recover = {"recover", "--data-dir", data.toString(), "--dry-run=false"};
    assertThat(run(Arrays.copyOf(recover, 3)))
        .isEqualTo(
            new CommandResult(
                0,
                """
                n1: last entry 1 of term 1, applied up to 1 (this one)
                n2: no answer
                n3: no answer

                n1 can begin a new cluster with everything up to entry 1.
                Lost is what the other members have acknowledged without n1.
                Nothing was changed. --dry-run=false does it.
                """,
                ""));
    assertThat(run(recover).out()).contains("Start n1 as before");
    Path backup = data.resolve("former/recovery.db");
    assertThat(run("snapshot", "status", backup.toString()).code()).isZero();
    assertThat(run(recover).err()).contains("from before an earlier recovery");

    // The backup is of a cluster with the default token and these members.
    restore[2] = backup.toString();
    restore[6] = temp.resolve("other").toString();
    assertThat(run(restore).err()).contains("give another --initial-cluster-token");
    String[] withToken = Arrays.copyOf(restore, restore.length + 2);
    withToken[restore.length] = "--initial-cluster-token";
    withToken[restore.length + 1] = "second";
    assertThat(run(withToken).code()).isZero();
  }

  @Test
  void mistakesAreNamed() throws Exception {
    assertThat(run("recover").err()).contains("recover needs --data-dir");
    assertThat(run("recover", "--data-dir", temp.toString()).err())
        .contains("no member's data directory");
    assertThat(run("snapshot", "restore", "nosuch.db").err())
        .isEqualTo("Error: nosuch.db: no such file\n");
    assertThat(
            run("snapshot", "restore", "x.db", "--name", "n9", "--initial-cluster", "n1=x").err())
        .contains("x is not the URL of a peer port");
    assertThat(
            run("snapshot", "restore", "x", "--name", "n9", "--initial-cluster", "n1=http://a:1")
                .err())
        .contains("member n9 is not among them");
  }
}
