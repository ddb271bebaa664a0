package io.leasehold.cli.it;

import io.leasehold.cli.Leasectl;
import io.leasehold.cli.command.Terminal;
import io.leasehold.cli.time.Clocks;
import io.leasehold.harness.HostPrograms;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs a command-line tool, either etcd's or Leasehold's. */
public enum Tool {
  /** Debian's {@code etcd-client}, version 3.4. */
  ETCDCTL {
    @Override
    public Result run(String endpoints, String input, List<String> words) {
      List<String> command = new ArrayList<>(List.of("etcdctl", "--endpoints=" + endpoints));
      command.addAll(words);
      ProcessBuilder builder = new ProcessBuilder(command);
      builder.environment().put("ETCDCTL_API", "3");
      try {
        Path errors = Files.createTempFile("etcdctl", ".err");
        errors.toFile().deleteOnExit();
        HostPrograms.Ended ended =
            HostPrograms.attempt(input, builder.redirectError(errors.toFile()));
        return new Result(ended.exitCode(), ended.output(), text(Files.readAllBytes(errors)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  },

  /** Ours, in this JVM. */
  LEASECTL {
    @Override
    public Result run(String endpoints, String input, List<String> words) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      ByteArrayOutputStream err = new ByteArrayOutputStream();
      Terminal terminal =
          new Terminal(
              new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
              new PrintStream(out, true, StandardCharsets.UTF_8),
              new PrintStream(err, true, StandardCharsets.UTF_8));
      try {
        int code =
            new Leasectl(Map.of("ETCDCTL_ENDPOINTS", endpoints), terminal, Clocks.system())
                .run(words);
        terminal.out().flush();
        return new Result(code, text(out.toByteArray()), text(err.toByteArray()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError(e);
      }
    }
  };

  /** What one run came to. */
  public record Result(int code, String out, String err) {}

  public abstract Result run(String endpoints, String input, List<String> words);

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
