package io.leasehold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.cli.command.Terminal;
import io.leasehold.cli.time.Clocks;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** Runs a leasectl command line in this process, and holds its exit code and output. */
public record CommandResult(int code, String out, String err) {
  /** Runs a command line with these environment variables and this standard input. */
  public static CommandResult of(Map<String, String> environment, String input, List<String> words)
      throws InterruptedException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            new ByteArrayInputStream(input.getBytes(UTF_8)),
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8));
    int code = new Leasectl(environment, terminal, Clocks.system()).run(words);
    return new CommandResult(code, out.toString(UTF_8), err.toString(UTF_8));
  }

  /** Runs a command line against one member, without standard input. */
  public static CommandResult at(String endpoint, String... words) throws InterruptedException {
    return of(Map.of("ETCDCTL_ENDPOINTS", endpoint), "", List.of(words));
  }
}
