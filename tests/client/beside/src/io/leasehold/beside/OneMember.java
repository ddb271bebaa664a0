package io.leasehold.beside;

import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Starts a single-member cluster the way a user would, without depending on server classes. */
final class OneMember implements AutoCloseable {
  private static final Path LEASEHOLD =
      Path.of(System.getProperty("leasehold.root")).resolve("leasehold");

  private final Path data;
  private final int port;

  private OneMember(Path data, int port) {
    this.data = data;
    this.port = port;
  }

  static OneMember start(Path data) throws IOException {
    OneMember member = new OneMember(data, FreePorts.run(3));
    member.leasehold(
        "up", "--no-build", "--nodes", "1", "--base-port", Integer.toString(member.port));
    return member;
  }

  String endpoint() {
    return "127.0.0.1:" + port;
  }

  private void leasehold(String command, String... arguments) throws IOException {
    List<String> all = new ArrayList<>(List.of("sh", LEASEHOLD.toString(), command));
    all.addAll(List.of("--data-dir", data.toString()));
    all.addAll(List.of(arguments));
    Path output = Files.createTempFile("leasehold", ".out");
    try {
      // Uses a file, because the member would inherit a pipe and keep it open.
      Process process =
          new ProcessBuilder(all).redirectErrorStream(true).redirectOutput(output.toFile()).start();
      if (!process.waitFor(150, TimeUnit.SECONDS) || process.exitValue() != 0) {
        process.destroyForcibly();
        throw new AssertionError(all + "\n" + Files.readString(output));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    } finally {
      Files.delete(output);
    }
  }

  @Override
  public void close() throws IOException {
    leasehold("down");
  }
}
