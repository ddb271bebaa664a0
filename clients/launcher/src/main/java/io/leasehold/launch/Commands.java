package io.leasehold.launch;

import static java.util.stream.Collectors.joining;

import io.leasehold.launch.CommandLine.UsageException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Implements the launcher's commands, except {@code up} and the script's own {@code help}. */
final class Commands {
  /** The script evaluates this option. */
  static final String NO_BUILD = "--no-build";

  final Script script;
  final CommandLine line;
  final ClusterDirectory cluster;
  final MemberProcesses processes;

  /** Loaded on demand, so that the other commands start fast and work without a build. */
  final Supplier<ClusterApi> api;

  Commands(Script script, CommandLine line, Supplier<ClusterApi> api) {
    this.script = script;
    this.line = line;
    this.api = api;
    cluster = new ClusterDirectory(line.data());
    processes = new MemberProcesses(script, cluster);
  }

  void run() throws IOException {
    switch (line.command()) {
      case "up" -> new UpCommand(this).run();
      case "down" -> down();
      case "status" -> {
        load(0);
        api.get().printStatus(describe());
      }
      case "logs" -> logs();
      case "kill" -> signal("KILL");
      case "pause" -> signal("STOP");
      case "resume" -> signal("CONT");
      case "stop" -> stop();
      case "restart" -> restart();
      case "add" -> {
        load(0, NO_BUILD);
        if (!script.isDryRun()) {
          add(script.environment());
        }
      }
      case "remove" -> remove();
      default -> throw new UsageException("unknown command " + line.command() + ".");
    }
    processes.prepareLaterStarts();
  }

  /** Checks the options that follow the given number of arguments, and reads the cluster. */
  private void load(int arguments, String... options) {
    line.requireOptions(arguments, options);
    if (!cluster.load()) {
      throw new LaunchException(
          "no cluster in " + cluster.path + ". Start one with " + line.suggest("up") + ".");
    }
  }

  /**
   * As {@link #load}, and returns the member that {@code 2}, {@code n2} or {@code leader} names.
   */
  private int loadMember(String... options) {
    String given = line.member();
    load(1, options);
    String name = given.equals("leader") ? api.get().leader(describe()) : given;
    for (int number : cluster.numbers()) {
      if (name.matches("n?" + number)) {
        return number;
      }
    }
    String all = cluster.numbers().stream().map(String::valueOf).collect(joining(", "));
    throw new LaunchException("no member " + name + ": this cluster has members " + all + ".");
  }

  private long requireRunning(int number) {
    long pid = processes.pid(number);
    if (pid == 0) {
      throw new LaunchException("member n" + number + " is not running.");
    }
    return pid;
  }

  /** Describes the members as they are now, and further ones that do not belong to them yet. */
  ClusterApi.Cluster describe(Integer... further) {
    Stream<Integer> all = Stream.concat(cluster.numbers().stream(), Stream.of(further));
    return new ClusterApi.Cluster(
        all.map(processes::describe).toList(), cluster.tls(), line::suggest);
  }

  void say(String text) {
    script.out().println(text);
  }

  private void down() throws IOException {
    load(0);
    boolean isDown = processes.running().isEmpty();
    processes.stop(cluster.numbers(), this::say);
    say(
        isDown
            ? "No member is running in " + cluster.path + "."
            : "The data stays in "
                + cluster.path
                + "; "
                + line.suggest("up")
                + " goes on with it.");
  }

  private void logs() throws IOException {
    int number = loadMember("-f");
    Path log = processes.log(number);
    if (!Files.exists(log)) {
      throw new LaunchException("member n" + number + " has no log yet: no file " + log + ".");
    }
    if (line.arguments().contains("-f")) {
      new ProcessBuilder("tail", "-n", "50", "-f", "" + log).inheritIO().start().onExit().join();
    } else {
      Files.copy(log, script.out());
    }
  }

  private void signal(String signal) throws IOException {
    int number = loadMember();
    long pid = requireRunning(number);
    String member = "n" + number + " (pid " + pid + ")";
    if (!Processes.signal(pid, signal)) {
      throw new LaunchException("cannot send SIG" + signal + " to " + member + ".");
    }
    switch (signal) {
      case "STOP" ->
          say(member + " frozen; " + line.suggest("resume " + number) + " lets it go on");
      case "CONT" -> say(member + " goes on");
      default -> {
        processes.awaitKilled(number);
        say(member + " killed");
      }
    }
  }

  private void stop() throws IOException {
    if (line.arguments().size() != 1) {
      throw new UsageException("stop: which member?");
    }
    int number = loadMember();
    requireRunning(number);
    processes.stop(List.of(number), this::say);
  }

  private void restart() throws IOException {
    if (line.member().equals("leader")) {
      throw new UsageException("restart: give the member's number.");
    }
    int number = loadMember("--replace", NO_BUILD);
    boolean replaces = line.arguments().contains("--replace");
    long voters =
        processes.running().stream()
            .filter(other -> other != number && !processes.describe(other).isFrozen())
            .count();
    if (replaces && !cluster.isRecovered() && !cluster.isMajority(voters)) {
      throw new LaunchException(
          "restart %s --replace: only a majority of running members can give n%s its place back. Start others first with %s."
              .formatted(number, number, line.suggest("restart N")));
    }
    if (script.isDryRun()) {
      return;
    }
    processes.stop(List.of(number), this::say);
    if (replaces) {
      moveAside(number, "replaced");
    }
    prepareStart(List.of(number), false);
    List<String> flags = replaces ? List.of("--replace-member=true") : List.of();
    processes.start(number, flags, script.environment());
    try {
      api.get().awaitCaughtUp(describe(), "n" + number);
    } catch (LaunchException e) {
      throw e.followedBy(processes.lastLines(number) + adviceIfExited(number));
    }
  }

  /** Returns how to start a member that has exited; nothing if it runs. */
  String adviceIfExited(int number) throws IOException {
    if (processes.pid(number) != 0) {
      return "";
    }
    Files.deleteIfExists(processes.pidFile(number));
    String restart = "restart " + number;
    String advice =
        "n" + number + " does not run. Once the reason is gone: " + line.suggest(restart);
    if (processes.lastLines(number).contains("--replace-member")) {
      advice += "\nIf the data of n" + number + " is gone for good: ";
      advice += line.suggest(restart + " --replace");
    }
    return advice + "\n";
  }

  /** Checks the members' ports, and renews the certificates, which expire after a year. */
  void prepareStart(List<Integer> numbers, boolean enablesTls) {
    ClusterApi built = api.get();
    Stream<Integer> clientPorts = numbers.stream().map(cluster::clientPort);
    Ports.requireFree(clientPorts.flatMap(port -> Stream.of(port, port + 1, port + 2)).toList());
    if (enablesTls || cluster.tls().isPresent()) {
      built.issueCertificates(cluster.path.resolve("tls"));
    }
  }

  /** Adds a member to the running cluster, starts it and waits until it votes. */
  void add(Map<String, String> environment) throws IOException {
    int number = cluster.freeNumber();
    prepareStart(List.of(number), false);
    moveAside(number, "removed");
    api.get().add(describe(number), "n" + number);
    cluster.setMember(number, true);
    processes.start(number, List.of(), environment);
    try {
      api.get().awaitVote(describe(), "n" + number);
    } catch (LaunchException e) {
      String advice =
          "n%s belongs to the cluster, and gets its vote once it runs and has caught up: %s, or %s"
              .formatted(
                  number, line.suggest("restart " + number), line.suggest("remove " + number));
      throw e.followedBy(processes.lastLines(number) + advice);
    }
  }

  private void remove() throws IOException {
    int number = loadMember();
    if (cluster.size() == 1) {
      throw new LaunchException(
          "remove " + line.member() + ": n" + number + " is the only member.");
    }
    api.get().remove(describe(), "n" + number);
    say("n" + number + " belongs to the cluster no more");
    processes.stop(List.of(number), this::say);
    cluster.setMember(number, false);
    moveAside(number, "removed");
  }

  private void moveAside(int number, String reason) {
    Path data = cluster.data(number);
    if (Files.isDirectory(data)) {
      LocalDateTime now = LocalDateTime.now(ZoneId.systemDefault());
      String aside =
          data + "." + reason + DateTimeFormatter.ofPattern(".yyyyMMdd-HHmmss").format(now);
      if (!data.toFile().renameTo(new File(aside))) {
        throw new LaunchException("cannot move " + data + " aside.");
      }
      say("What was left of n" + number + "'s data is now in " + aside);
    }
  }
}
