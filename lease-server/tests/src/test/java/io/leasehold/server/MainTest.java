package io.leasehold.server;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.KeyCalls.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.leasehold.api.etcdserverpb.DefragmentRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.raft.FatalError;
import io.leasehold.server.config.LogSettings;
import io.leasehold.server.process.Logging;
import io.leasehold.server.wiring.StartException;
import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the server as a separate process, on the real engine. */
final class MainTest {
  private static final byte[] PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

  @TempDir Path directory;

  private Process run(String... arguments) throws IOException {
    return run(List.of(), Main.class, arguments);
  }

  private Process run(List<String> options, Class<?> main, String... arguments) throws IOException {
    return start(command(options, main, arguments));
  }

  private static List<String> command(List<String> options, Class<?> main, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Dcom.google.protobuf.use_unsafe_pre22_gencode=true");
    command.add("-Xmx256m");
    command.add("-XX:TieredStopAtLevel=1");
    command.addAll(options);
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add(main.getName());
    command.addAll(List.of(arguments));
    return command;
  }

  private Process start(List<String> command) throws IOException {
    return new ProcessBuilder(command)
        .redirectError(directory.resolve("err").toFile())
        .redirectOutput(directory.resolve("out").toFile())
        .start();
  }

  private String errors() throws IOException {
    return Files.readString(directory.resolve("err"));
  }

  private String[] member(int clientPort, int peerPort) {
    return new String[] {
      "--name=solo",
      "--data-dir=" + directory.resolve("data"),
      "--listen-client-urls=http://127.0.0.1:" + clientPort,
      "--listen-peer-urls=http://127.0.0.1:" + peerPort,
      "--listen-metrics-urls=",
    };
  }

  @Test
  void wrongSettingIsOneLineAndExitCodeTwo() throws Exception {
    Process process = run("--nmae", "x");
    assertThat(process.waitFor()).isEqualTo(2);
    assertThat(errors())
        .isEqualTo("leasehold: --nmae: unknown option; did you mean --name?" + "\n");
  }

  /** The directory is relative to the working directory, which only a process can choose. */
  @Test
  void dataInADirectoryNamedTildeIsNotLeftBehind() throws Exception {
    Files.createFile(Files.createDirectory(directory.resolve("~")).resolve("started"));
    Files.writeString(directory.resolve("f.yaml"), "data-dir: ~\n");
    Process process =
        new ProcessBuilder(command(List.of(), Main.class, "--config-file=f.yaml", "--check-config"))
            .directory(directory.toFile())
            .redirectError(directory.resolve("err").toFile())
            .start();
    assertThat(process.waitFor()).isEqualTo(2);
    assertThat(errors()).contains("change the line to data-dir: \"~\"");
  }

  /** Stops with an error of the given kind, whose line reads like a removal. */
  static final class Fail {
    static final String LINE = "key a was removed from the cluster for good";

    private Fail() {}

    public static void main(String[] arguments) {
      Logging.configure("error", LogSettings.Format.valueOf(arguments[1]));
      FatalError.Kind kind = FatalError.Kind.valueOf(arguments[0]);
      Main.fail(
          new StartException(new FatalError(kind, LINE, new IllegalStateException())).error());
    }
  }

  @ParameterizedTest
  @CsvSource({"EXPECTED, 1", "REMOVED, 4"})
  void expectedErrorIsOneLineAndItsKindDecidesTheExitCode(String kind, int code) throws Exception {
    assertThat(run(List.of(), Fail.class, kind, "TEXT").waitFor()).isEqualTo(code);
    assertThat(errors().lines()).containsExactly("leasehold: " + Fail.LINE);
  }

  @ParameterizedTest
  @CsvSource({"TEXT, java.lang.IllegalStateException", "JSON, stack_trace"})
  void unexpectedExceptionIsTracedBeforeTheFinalLine(String format, String start) throws Exception {
    assertThat(run(List.of(), Fail.class, "UNEXPECTED", format).waitFor()).isEqualTo(1);
    assertThat(errors()).containsSubsequence(start, "at " + Fail.class.getName() + ".main(");
    assertThat(errors().lines()).last().isEqualTo("leasehold: " + Fail.LINE);
  }

  /** What the JVM goes by: it has several settings for this, of which one has its way. */
  static final class PrintNameCache {
    private PrintNameCache() {}

    public static void main(String[] arguments) throws ReflectiveOperationException {
      Main.shortenDnsCache();
      Class<?> policy = Class.forName("sun.net.InetAddressCachePolicy");
      System.out.println(
          policy.getMethod("get").invoke(null)
              + " "
              + policy.getMethod("getNegative").invoke(null));
    }
  }

  @Test
  void aNameThatWasNotThereIsLookedUpAgainSoon() throws Exception {
    List<String> options = List.of("--add-exports=java.base/sun.net=ALL-UNNAMED");
    assertThat(run(options, PrintNameCache.class).waitFor()).isZero();
    assertThat(Files.readString(directory.resolve("out"))).isEqualTo("2 1\n");
  }

  @Test
  void helpAndVersionArePrinted() throws Exception {
    assertThat(run("--help").waitFor()).isZero();
    assertThat(Files.readString(directory.resolve("out"))).contains("--listen-client-urls");
    assertThat(run("--version").waitFor()).isZero();
    assertThat(Files.readString(directory.resolve("out"))).matches("leasehold \\d+\\..*\\R");
  }

  @Test
  void requestsAreLimitedToWhatTheHeapCanTake() throws Exception {
    String data = "--data-dir=" + directory.resolve("data");
    assertThat(run("--check-config", data, "--max-request-bytes=7MiB").waitFor()).isZero();
    assertThat(errors()).doesNotContain("heap");
    assertThat(run("--check-config", data, "--max-request-bytes=9MiB").waitFor()).isZero();
    assertThat(errors()).containsPattern("9MiB: too large for this heap; using 8\\d{6} ");
  }

  @Test
  void settingsAreCheckedWithoutStarting() throws Exception {
    Path data = directory.resolve("data");
    assertThat(
            run(
                    "--check-config",
                    "--name=n1",
                    "--data-dir=" + data,
                    "--initial-cluster-token=secret",
                    "--election-timeout=1s",
                    "--quota-backend-bytes=2GiB",
                    "--log-level=INFO")
                .waitFor())
        .isZero();
    assertThat(Files.readString(directory.resolve("out")))
        .isEqualTo(
            "name: n1\ndata-dir: "
                + data
                + "\nadvertise-client-urls: http://localhost:2379\n"
                + "# name = n1 (from --name)\n# data-dir = "
                + data
                + " (from --data-dir)\n# initial-cluster-token = (hidden) (from --initial-cluster-token)\n");
    assertThat(data).doesNotExist();
    String[] wrong = {
      "--check-config",
      "--log-level=loud",
      "--max-wals=1",
      "--listen-client-urls=https://127.0.0.1:1",
      "--cert-file=none",
      "--key-file=none"
    };
    assertThat(run(wrong).waitFor()).isEqualTo(2);
    assertThat(errors().lines())
        .satisfiesExactly(
            line -> assertThat(line).startsWith("leasehold: warning: --max-wals has no effect: "),
            line -> assertThat(line).startsWith("leasehold: --log-level loud: "),
            line -> assertThat(line).startsWith("leasehold: none: no such file"));
  }

  @Test
  @Tag("cluster")
  void portInUseIsOneLineAndExitCodeOne() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Process process = run(member(taken.getLocalPort(), FreePorts.run(1)));
      assertThat(process.waitFor()).isEqualTo(1);
      assertThat(errors().lines().filter(line -> line.startsWith("leasehold: ")).toList())
          .singleElement()
          .asString()
          .startsWith(
              "leasehold: --listen-client-urls http://127.0.0.1:"
                  + taken.getLocalPort()
                  + ": cannot listen:")
          .endsWith(
              "; check that the address belongs to this machine and that the port is free and allowed for this user");
      assertThat(errors()).doesNotContain("\tat ");
    }
  }

  @Test
  @Tag("cluster")
  void memberServesSaysReadyAndStopsGracefullyOnASignal() throws Exception {
    int clientPort = FreePorts.run(1);
    // Native libraries cannot be loaded from there, as from a directory that is mounted noexec.
    String uselessTemporary = "-Djava.io.tmpdir=" + directory.resolve("missing");
    Process process =
        run(List.of(uselessTemporary), Main.class, member(clientPort, FreePorts.run(1)));
    try {
      await().until(() -> isReady(process));
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", clientPort).usePlaintext().build();
      assertThat(
              LeaseGrpc.newBlockingStub(channel)
                  .withWaitForReady()
                  .withDeadlineAfter(20, TimeUnit.SECONDS)
                  .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(10).build())
                  .getTTL())
          .isEqualTo(10);
      StatusResponse status =
          MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
      // Nothing is on disk yet.
      assertThat(status.getDbSizeInUse()).isBetween(1L, status.getDbSize());
      channel.shutdownNow();
      process.destroy();
      assertThat(process.waitFor()).isZero();
      assertThat(errors())
          .contains("ready name=solo client=http://127.0.0.1:" + clientPort + " leader=solo")
          .doesNotContain("\tat ");
    } finally {
      process.destroyForcibly();
    }
  }

  /** With the limit of files that many systems set. */
  @Test
  @Tag("cluster")
  void clientsThatOnlyConnectDoNotTakeTheFilesOfStorage() throws Exception {
    int clientPort = FreePorts.run(1);
    List<String> command =
        new ArrayList<>(List.of("bash", "-c", "ulimit -n 1024 && exec \"$@\"", "member"));
    command.addAll(command(List.of(), Main.class, member(clientPort, FreePorts.run(1))));
    Process process = start(command);
    List<Socket> clients = new ArrayList<>();
    try {
      await().until(() -> isReady(process));
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", clientPort).usePlaintext().build();
      KVGrpc.KVBlockingStub keys =
          KVGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
      ByteString name = bytes("a");
      PutRequest put = PutRequest.newBuilder().setKey(name).setValue(name).build();
      assertThat(keys.put(put).hasHeader()).isTrue();
      for (int i = 0; i < 1_100; i++) {
        Socket client = new Socket(InetAddress.getLoopbackAddress(), clientPort);
        clients.add(client);
        client.getOutputStream().write(PREFACE);
      }
      await().until(() -> hasSaid(process, "descriptors are reserved for storage"));
      // Opens new tables in both databases.
      for (int i = 0; i < 3; i++) {
        assertThat(keys.put(put).hasHeader()).isTrue();
        assertThat(
                MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(60, TimeUnit.SECONDS)
                    .defragment(DefragmentRequest.getDefaultInstance())
                    .hasHeader())
            .isTrue();
      }
      assertThat(process.isAlive()).isTrue();
      channel.shutdownNow();
    } finally {
      process.destroyForcibly();
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  private boolean isReady(Process process) throws IOException {
    return hasSaid(process, " ready name=");
  }

  private boolean hasSaid(Process process, String text) throws IOException {
    assertThat(process.isAlive()).as(errors()).isTrue();
    return errors().contains(text);
  }
}
