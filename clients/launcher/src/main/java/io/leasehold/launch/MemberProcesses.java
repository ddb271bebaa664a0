package io.leasehold.launch;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Starts, finds and stops the processes of a local cluster's members. Thread-safe. */
final class MemberProcesses {
  /** Allows a member to transfer its leadership and to sync its files. */
  private static final long STOP_SECONDS_MAX = 20;

  private static final long KILL_SECONDS_MAX = 5;
  private static final long LOG_BYTES_MAX = 20_000_000;
  private static final int LAST_LINES = 15;

  private final Script script;
  private final ClusterDirectory cluster;

  /** The children of this launcher, whose arguments cannot be read during an exec. */
  private final Map<Integer, Process> started = new ConcurrentHashMap<>();

  MemberProcesses(Script script, ClusterDirectory cluster) {
    this.script = script;
    this.cluster = cluster;
  }

  /** Returns the PID of a member; 0 if it is down, also if another process has reused its PID. */
  long pid(int number) {
    Process child = started.get(number);
    if (child != null) {
      return child.isAlive() ? child.pid() : 0;
    }
    try {
      long pid = Long.parseLong(Files.readString(pidFile(number)).strip());
      return Processes.hasArgument(pid, marker(number)) ? pid : 0;
    } catch (IOException | NumberFormatException e) {
      return 0;
    }
  }

  private String marker(int number) {
    return "-Dleasehold.member=" + cluster.data(number);
  }

  Path pidFile(int number) {
    return cluster.path.resolve("n" + number + ".pid");
  }

  Path log(int number) {
    return cluster.path.resolve("n" + number + ".log");
  }

  List<Integer> running() {
    return cluster.numbers().stream().filter(number -> pid(number) != 0).toList();
  }

  ClusterApi.Member describe(int number) {
    long pid = pid(number);
    return new ClusterApi.Member(
        "n" + number, cluster.clientPort(number), pid, pid != 0 && Processes.isFrozen(pid));
  }

  /** Starts a member, which outlives this launcher and ignores the signals of its terminal. */
  synchronized void start(int number, List<String> flags, Map<String, String> environment)
      throws IOException {
    String jdk = script.get("jdk");
    String jvm = memberJvm("--no-archive", jdk);
    if (jvm.isEmpty()) {
      throw Script.notBuilt();
    }
    ProcessBuilder member = new ProcessBuilder("sh", "-c", "trap '' HUP INT QUIT; exec \"$@\"");
    List<String> command = member.command();
    Collections.addAll(command, "sh", jdk + "/bin/java", marker(number), "-Xmx512m");
    jvm.lines().forEach(command::add);
    String options = environment.getOrDefault("LEASEHOLD_JAVA_OPTS", "");
    options.replaceAll("\\s+", "\n").strip().lines().forEach(command::add);
    command.add("io.leasehold.server.Main");
    command.addAll(serverFlags(number));
    command.addAll(flags);
    command.addAll(cluster.read("flags"));
    member.environment().clear();
    member.environment().putAll(environment);
    // etcd's variables describe a member of another cluster.
    member.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
    // JRaft takes SIGUSR2, with which the JVM would stop threads for its Flight Recorder.
    member.environment().put("_JAVA_SR_SIGNUM", "16");
    // glibc's pools, one a thread, take memory for nothing.
    member.environment().putIfAbsent("MALLOC_ARENA_MAX", "2");
    Path log = log(number);
    if (Files.exists(log) && Files.size(log) > LOG_BYTES_MAX) {
      Files.move(log, Path.of(log + ".1"), StandardCopyOption.REPLACE_EXISTING);
    }
    member.directory(cluster.path.toFile()).redirectInput(new File("/dev/null"));
    member.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    Process process = member.start();
    started.put(number, process);
    cluster.write("n" + number + ".pid", "" + process.pid());
  }

  /** Makes a missing CDS or AOT cache in the background, for as long as a member runs. */
  void prepareLaterStarts() throws IOException {
    if (started.values().stream().anyMatch(Process::isAlive)) {
      String pids = running().stream().map(number -> "" + pid(number)).collect(joining(" "));
      memberJvm("--background", pids, script.get("jdk"));
    }
  }

  private String memberJvm(String... arguments) throws IOException {
    ProcessBuilder program = new ProcessBuilder("sh", script.get("member-jvm"));
    Collections.addAll(program.command(), arguments);
    return Processes.output(program);
  }

  private List<String> serverFlags(int number) {
    int port = cluster.clientPort(number);
    String peers =
        cluster.numbers().stream()
            .map(n -> "n" + n + "=" + cluster.url(cluster.clientPort(n) + 1))
            .collect(joining(","));
    List<String> flags = new ArrayList<>();
    Collections.addAll(flags, "--name", "n" + number, "--data-dir", "" + cluster.data(number));
    Collections.addAll(flags, "--listen-client-urls", cluster.url(port));
    Collections.addAll(flags, "--advertise-client-urls", cluster.url(port));
    Collections.addAll(flags, "--listen-peer-urls", cluster.url(port + 1));
    Collections.addAll(flags, "--initial-advertise-peer-urls", cluster.url(port + 1));
    Collections.addAll(flags, "--listen-metrics-urls", cluster.url(port + 2));
    Collections.addAll(flags, "--initial-cluster", peers);
    Collections.addAll(flags, "--initial-cluster-token", "leasehold-local");
    if (cluster.tls().isPresent()) {
      Path tls = cluster.tls().orElseThrow();
      for (String prefix : List.of("--", "--peer-")) {
        Collections.addAll(flags, prefix + "cert-file", tls + "/member.pem");
        Collections.addAll(flags, prefix + "key-file", tls + "/member.key");
        Collections.addAll(flags, prefix + "trusted-ca-file", tls + "/ca.pem");
      }
      Collections.addAll(flags, "--peer-cert-allowed-cn", "member");
    }
    if (cluster.isJoinedByNewMembers()) {
      Collections.addAll(flags, "--initial-cluster-state", "existing");
    }
    return flags;
  }

  /** Stops members with SIGTERM, and kills those that take too long. */
  void stop(List<Integer> numbers, Consumer<String> report) throws IOException {
    List<Integer> waiting = new ArrayList<>();
    for (int number : numbers) {
      long pid = pid(number);
      if (pid == 0) {
        Files.deleteIfExists(pidFile(number));
      } else {
        Processes.signal(pid, "CONT");
        Processes.signal(pid, "TERM");
        waiting.add(number);
      }
    }
    Consumer<Integer> stopped = number -> report.accept("n" + number + " stopped");
    waiting = awaitExit(waiting, STOP_SECONDS_MAX, stopped);
    for (int number : waiting) {
      long pid = pid(number);
      if (pid != 0 && Processes.signal(pid, "KILL")) {
        report.accept(
            "n%s (pid %s) did not stop within %s s: killed"
                .formatted(number, pid, STOP_SECONDS_MAX));
      }
    }
    waiting = awaitExit(waiting, KILL_SECONDS_MAX, stopped);
    if (!waiting.isEmpty()) {
      String left = waiting.stream().map(number -> " " + number).collect(joining());
      throw new LaunchException("members" + left + " cannot be killed; see their processes.");
    }
  }

  void awaitKilled(int number) throws IOException {
    awaitExit(List.of(number), KILL_SECONDS_MAX, exited -> {});
  }

  /** Deletes the PID files of members as they exit, and returns the members that still run. */
  private List<Integer> awaitExit(List<Integer> numbers, long secondsMax, Consumer<Integer> onExit)
      throws IOException {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsMax);
    List<Integer> waiting = new ArrayList<>(numbers);
    while (!waiting.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
      Processes.pause();
      for (Integer exited : waiting.stream().filter(number -> pid(number) == 0).toList()) {
        waiting.remove(/* element */ exited);
        Files.deleteIfExists(pidFile(exited));
        onExit.accept(exited);
      }
    }
    return waiting;
  }

  /** Returns the end of a member's log, under a heading. */
  String lastLines(int number) throws IOException {
    List<String> lines = cluster.read("n" + number + ".log");
    List<String> last = lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size());
    return "The last lines of " + log(number) + ":\n" + String.join("\n", last).indent(2);
  }
}
