package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * Drives one process of a client, by the commands in docs/reference/lock-protocol.md. Any thread.
 */
final class Adapter implements AutoCloseable {
  static final Duration SOON = Duration.ofSeconds(40);
  static final Path CLIENTS = Distribution.ROOT.resolve("clients");

  /** Debian's packages are for this one, whichever is first on the PATH. */
  static final String PYTHON =
      Files.exists(Path.of("/usr/bin/python3")) ? "/usr/bin/python3" : "python3";

  /** Names a client, and the shell command that runs its adapter. */
  record Language(String name, String command) {
    static Language java() {
      String command =
          "exec '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '%s' %s"
              .formatted(
                  System.getProperty("java.home"),
                  System.getProperty("java.class.path"),
                  JavaAdapter.class.getName());
      return new Language("java", command);
    }

    static Language python(Path clients) {
      return new Language(
          "python",
          "PYTHONPATH='%1$s/python' exec %2$s -B '%1$s/python/tests/adapter.py'"
              .formatted(clients, PYTHON));
    }

    static Language node(Path clients) {
      return new Language("node", "exec node '%s/node/test/adapter.js'".formatted(clients));
    }

    static boolean hasPython() {
      return HostPrograms.works(PYTHON, "-c", "import sys; assert sys.version_info >= (3, 10)");
    }

    static boolean hasNode() {
      return HostPrograms.works("node", "-e", "process.exit(+!Symbol.asyncDispose)");
    }

    /**
     * Returns Python and Node, and skips the test unless their development packages are installed.
     */
    static List<Language> scripted() {
      assumeTrue(
          HostPrograms.works(PYTHON, "-c", "import freezegun, psycopg2, pymysql, pytest")
              && Files.isDirectory(CLIENTS.resolve("node/node_modules")),
          "needs the Python packages that .ci/install.sh names, and npm install in clients/node");
      return List.of(python(CLIENTS), node(CLIENTS));
    }

    /** Returns Java and those of {@link #scripted}. */
    static List<Language> own() {
      return Stream.concat(all().stream().limit(1), scripted().stream()).toList();
    }

    /** Returns Java, the installed ones of Python and Node, and that of the property "adapter". */
    static List<Language> all() {
      List<Language> all = new ArrayList<>(List.of(java()));
      if (hasPython()) {
        all.add(python(CLIENTS));
      }
      if (hasNode()) {
        all.add(node(CLIENTS));
      }
      if (System.getProperty("adapter") != null) {
        all.add(new Language("other", "exec " + System.getProperty("adapter")));
      }
      return all;
    }
  }

  final String name;
  private final Process process;
  private final PrintStream commands;
  private final BufferedReader answers;
  private final Queue<String> log = new ConcurrentLinkedQueue<>();

  /** Starts it, without waiting for its connection. */
  Adapter(Language language, String role, String endpoints, Map<String, String> variables) {
    name = language.name() + "-" + role;
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", language.command());
    builder.environment().putAll(variables);
    builder.environment().put("LEASE_CLIENT_ENDPOINTS", endpoints);
    builder.environment().put("LEASE_CLIENT_NAME", name);
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    commands = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
    answers = process.inputReader(StandardCharsets.UTF_8);
    new Thread(() -> process.errorReader(StandardCharsets.UTF_8).lines().forEach(this::addToLog))
        .start();
  }

  private void addToLog(String line) {
    log.add(line);
    System.out.println(name + ": " + line);
  }

  /** Returns the lines that the process has written to its standard error. */
  List<String> log() {
    return List.copyOf(log);
  }

  synchronized String ask(String command) {
    commands.println(command);
    return answer();
  }

  private String answer() {
    try {
      String answer = answers.readLine();
      assertThat(answer).as("the answer of %s", name).isNotNull();
      return answer;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void run(String... commands) {
    for (String command : commands) {
      assertThat(ask(command)).as("%s: %s", name, command).isEqualTo("ok");
    }
  }

  /** Waits until the answer to a command matches a pattern, and returns it. */
  String await(String command, String pattern) {
    Conditions.until(SOON, () -> ask(command).matches(pattern));
    String answer = ask(command);
    assertThat(answer).as("%s: %s", name, command).matches(pattern);
    return answer;
  }

  void acquire(String mode, String lock, Duration ttl) {
    run("acquire %s %s %d 3600".formatted(mode, lock, ttl.toSeconds()));
  }

  /** Waits until a lock is alive, and returns its token. */
  long awaitHeld(String lock) {
    return Long.parseLong(await("state " + lock, "alive \\d+.*").split(" ", -1)[1]);
  }

  long hold(String mode, String lock, Duration ttl) {
    acquire(mode, lock, ttl);
    return awaitHeld(lock);
  }

  String state(String lock) {
    return ask("state " + lock);
  }

  void signal(String signal) {
    HostPrograms.run("sh", "-c", "kill -s " + signal + " " + process.pid());
  }

  /** Waits until the process has ended, and returns its exit code. */
  int awaitExit(Duration max) {
    Conditions.await("the exit of " + name, max, () -> !process.isAlive());
    return process.exitValue();
  }

  /** Continues a stopped process, whose first task is a command. */
  synchronized String thawAndAsk(String command) {
    commands.println(command);
    signal("CONT");
    return answer();
  }

  @Override
  public void close() {
    process.toHandle().destroyForcibly();
    process.onExit().join();
  }

  @Override
  public String toString() {
    return name;
  }
}
