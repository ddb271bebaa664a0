package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Read;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs copies of one example program in a namespace of their own, and kills them at the end. */
final class ExampleRunner implements AutoCloseable {
  static final Duration SOON = Duration.ofSeconds(40);
  static final Path NODE_MODULES = Distribution.ROOT.resolve("clients/node/node_modules");

  /** Debian's packages are for this interpreter, whichever is first on the PATH. */
  static final String PYTHON =
      Files.exists(Path.of("/usr/bin/python3")) ? "/usr/bin/python3" : "python3";

  private static final Path MODULE = Distribution.ROOT.resolve("tests/cluster");
  private static final String PYTHON_PAUSE =
      Distribution.ROOT + "/clients/python/tests/paused_example.py";
  private static final String NODE_PAUSE =
      Distribution.ROOT + "/clients/node/test/paused-example.cjs";

  final String file;
  final LeaseClient client;
  final Map<String, String> variables = new HashMap<>();

  private final Path source;
  private final List<String> command;
  private final List<String> pausedCommand;
  private final List<ChildProcess> started = new ArrayList<>();

  ExampleRunner(String file, String endpoints, Path home) throws IOException {
    this.file = file;
    if (file.endsWith(".java")) {
      source = Guides.JAVA.resolve(file);
      command = List.of(Guides.EXAMPLES + "/java/run", file.replace(".java", ""));
      pausedCommand = pausedJavaCommand(file.replace(".java", ""));
    } else if (file.endsWith(".py")) {
      source = Guides.EXAMPLES.resolve("python/" + file);
      command = List.of(PYTHON, "-B", "-u", source.toString());
      pausedCommand = List.of(PYTHON, "-B", "-u", PYTHON_PAUSE, source.toString());
      variables.put("PYTHONPATH", Distribution.ROOT + "/clients/python");
    } else {
      source = Guides.EXAMPLES.resolve("node/" + file);
      String copy = copyToNodeProject(source, home.resolve(file)).toString();
      command = List.of("node", copy);
      pausedCommand = List.of("node", "--require", NODE_PAUSE, copy);
    }
    variables.put("LEASE_CLIENT_ENDPOINTS", endpoints);
    variables.put("LEASE_CLIENT_NAMESPACE", file + "/");
    client = LeaseClient.fromEnvironment(variables).build();
    // This also connects, so that a later revoke is quick.
    assertThat(client.keys().getPrefix("")).isEmpty();
  }

  private static List<String> pausedJavaCommand(String example) {
    Path built = Guides.EXAMPLES.resolve("java/target");
    return List.of(
        System.getProperty("java.home") + "/bin/java",
        "-Xmx64m",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-cp",
        String.join(":", built + "/classes", built + "/lib/*", MODULE + "/target/test-classes"),
        PausedExample.class.getName(),
        example);
  }

  private static Path copyToNodeProject(Path source, Path project) throws IOException {
    Path modules = Files.createDirectories(project.resolve("node_modules"));
    Files.createSymbolicLink(modules.resolve("leasehold"), NODE_MODULES.getParent());
    Files.createSymbolicLink(modules.resolve("pg"), NODE_MODULES.resolve("pg"));
    return Files.copy(source, project.resolve(source.getFileName()));
  }

  ChildProcess start(String... arguments) {
    return start(command, arguments);
  }

  /** Starts the program through another command, such as a web server. */
  ChildProcess start(List<String> launcher, String... arguments) {
    ChildProcess process = ChildProcess.start(variables, launcher, arguments);
    started.add(process);
    return process;
  }

  /** Starts a copy that pauses after its first line, until its standard input ends. */
  ChildProcess startPaused(String... arguments) {
    return start(pausedCommand, arguments);
  }

  /** Returns the output that the guide shows. */
  List<String> shown() throws IOException {
    return Guides.block(Guides.from(source), "text").lines().toList();
  }

  /** Runs the program to its end, and compares its output with the guide's. */
  void runAsShown() throws IOException {
    assertThat(plain(finish(start()))).isEqualTo(plain(shown()));
  }

  /** Checks that the guide's lines were printed in their order, possibly with others between. */
  void assertShown(ChildProcess process) throws IOException {
    assertThat(plain(process.lines())).containsSubsequence(plain(shown()));
  }

  /** Runs the program, revokes its lock while its first step is paused, and returns its output. */
  List<String> runAndLose(String lock, String firstStep) {
    ChildProcess process = startPaused();
    process.awaitOutput(firstStep);
    revoke(lock + "/");
    process.endInput();
    List<String> lines = finish(process);
    assertThat(lines).contains("lost the lock");
    return lines;
  }

  /** Returns the lease of the first key under a prefix, or 0 if there is no key. */
  long leaseOf(String prefix) {
    var entries = client.keys().read(Read.of(KeyRange.prefix(prefix))).entries();
    return entries.isEmpty() ? 0 : entries.get(0).leaseId();
  }

  /** Revokes the lease of the first key under a prefix. */
  void revoke(String prefix) {
    client.leases().revoke(leaseOf(prefix));
  }

  static List<String> finish(ChildProcess process) {
    assertThat(process.awaitExit(SOON)).as(process.output()).isZero();
    return process.lines();
  }

  static void awaitLastLine(ChildProcess process, String line) {
    assertThat(Conditions.until(SOON, () -> process.output().endsWith(line + "\n")))
        .as("%s at the end of:%n%s", line, process.output())
        .isTrue();
  }

  /** Removes the tokens and times, which differ from run to run. */
  private static List<String> plain(List<String> lines) {
    return lines.stream().map(line -> line.replaceAll("(token|run) \\d\\S*", "$1")).toList();
  }

  @Override
  public void close() {
    started.forEach(ChildProcess::kill);
    client.close();
  }
}
