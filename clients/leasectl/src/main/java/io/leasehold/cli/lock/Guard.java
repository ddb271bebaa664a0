package io.leasehold.cli.lock;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.leasehold.cli.lock.Signals.Signal;
import io.leasehold.cli.process.Child;
import io.leasehold.cli.process.CommandLines;
import io.leasehold.cli.process.OrphanReaper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Controls the shell that signals a command's processes, on request and at a deadline; see
 * guard.sh. Any thread.
 */
final class Guard {
  private static final Pattern UPTIME = Pattern.compile("([1-9]\\d*)\\.(\\d\\d) ");

  private final Process shell;
  private final Child command;
  private final CommandProcesses processes;

  private Guard(Process shell, Child command, String marker) {
    this.shell = shell;
    this.command = command;
    this.processes = new CommandProcesses(command, marker);
  }

  /** Starts the guard, and the command's first process, which waits for the first deadline. */
  static Guard start(List<String> words, Map<String, String> environment, Consumer<String> warnings)
      throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("leasectl");
    boolean hasSetsid = succeeds("command -v setsid >/dev/null 2>&1");
    // In a session of its own, the command would lose its terminal, or escape the guard of an outer
    // lock.
    boolean hasOwnSession =
        hasSetsid && System.getenv("LEASE_LOCK_KEY") == null && !succeeds("[ -t 0 ]");
    String marker = hasOwnSession ? "" : "LEASE_LOCK_" + directory.getFileName();

    // The guard's own session protects it from a KILL to leasectl's process group.
    List<String> guarding = new ArrayList<>(hasSetsid ? List.of("setsid") : List.of());
    guarding.addAll(
        CommandLines.shell(
            script("processes.sh") + script("guard.sh"), List.of(directory.toString(), marker)));
    Process shell =
        new ProcessBuilder(guarding).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    if (!"ready".equals(shell.inputReader(US_ASCII).readLine())) {
      shell.destroyForcibly();
      throw new IOException("cannot supervise the command: cannot create a FIFO in " + directory);
    }

    List<String> gated =
        new ArrayList<>(List.of(directory.resolve("gate").toString(), words.get(0)));
    Map<String, String> variables = new HashMap<>(environment);
    if (hasOwnSession) {
      gated.add("setsid");
    } else {
      variables.put(marker, "1");
    }
    gated.addAll(CommandLines.withEnvironment(words, variables));
    Guard guard =
        new Guard(
            shell, Child.start(CommandLines.shell(script("gate.sh"), gated), warnings), marker);
    guard.tell(Long.toString(guard.command.pid()));
    OrphanReaper.startIfFirstProcess(Set.of(shell.pid(), guard.command.pid()), warnings);
    return guard;
  }

  static String script(String name) throws IOException {
    try (InputStream in = Guard.class.getResourceAsStream("/io/leasehold/cli/" + name)) {
      if (in == null) {
        throw new IOException("no resource " + name);
      }
      return new String(in.readAllBytes(), US_ASCII);
    }
  }

  private static boolean succeeds(String script) throws IOException, InterruptedException {
    return new ProcessBuilder("sh", "-c", script).inheritIO().start().waitFor() == 0;
  }

  /** Returns the exit code of the command's first process. */
  CompletableFuture<Integer> exit() {
    return command.exit();
  }

  /** Replaces the deadline. It counts from now, also if the guard reads it later. */
  void endAfter(Duration untilTerm, Duration fromTermToKill) {
    String since = uptime();
    tell(seconds(untilTerm) + " " + seconds(fromTermToKill) + " " + since);
  }

  /** Returns the guard's clock, in hundredths of a second; empty where the system has none. */
  private static String uptime() {
    try {
      Matcher uptime = UPTIME.matcher(Files.readString(Path.of("/proc/uptime"), US_ASCII));
      return uptime.lookingAt() ? uptime.group(1) + uptime.group(2) : "";
    } catch (IOException e) {
      return "";
    }
  }

  private static String seconds(Duration duration) {
    return String.format(Locale.ROOT, "%d.%03d", duration.toSeconds(), duration.toMillisPart());
  }

  void send(Signal signal) {
    tell("signal " + signal);
  }

  void kill() {
    tell("signal KILL");
  }

  /** Returns the IDs of the command's living processes, with spaces between them. One thread. */
  String processes() throws IOException {
    tell("list");
    return Objects.requireNonNullElse(shell.inputReader(US_ASCII).readLine(), "").strip();
  }

  /** Ends the guard, and leaves the processes alone. Returns false if the guard had failed. */
  boolean close() throws InterruptedException {
    tell("done");
    return shell.waitFor() == 0;
  }

  private synchronized void tell(String line) {
    try {
      shell.outputWriter(US_ASCII).append(line).append('\n').flush();
    } catch (IOException e) {
      // Without its guard the command must not go on.
      killDirectly();
    }
  }

  /** Kills the command without the guard's help. */
  void killDirectly() {
    processes.kill();
  }
}
