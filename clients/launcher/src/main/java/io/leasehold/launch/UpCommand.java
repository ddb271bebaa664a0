package io.leasehold.launch;

import static java.util.stream.Collectors.joining;

import io.leasehold.launch.CommandLine.UsageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Implements {@code up}, which starts a cluster, smoke-tests it and adds missing members. */
final class UpCommand {
  private static final int INTERRUPTED = 130;

  private final Commands commands;
  private final Script script;
  private final CommandLine line;
  private final ClusterDirectory cluster;
  private final MemberProcesses processes;
  private final Map<String, String> environment;

  // The options; 0 where none is given.
  private final List<String> serverFlags = new ArrayList<>();
  private int nodes;
  private int basePort;
  private boolean enablesTls;

  UpCommand(Commands commands) {
    this.commands = commands;
    script = commands.script;
    line = commands.line;
    cluster = commands.cluster;
    processes = commands.processes;
    environment = new HashMap<>(script.environment());
    // It is meant for one member of the compose file, not for all of these.
    environment.remove("LEASEHOLD_REPLACE_MEMBER");
  }

  void run() throws IOException {
    parseOptions();
    requireWritable(cluster.path);
    boolean isRunning = false;
    if (cluster.load()) {
      isRunning = checkExisting();
    } else {
      cluster.define(nodes == 0 ? 3 : nodes, basePort);
    }
    if (script.isDryRun()) {
      return;
    }
    if (!isRunning) {
      start();
    }
    while (cluster.size() < nodes) {
      commands.add(environment);
    }
    String endpoints =
        cluster.numbers().stream()
            .map(n -> "127.0.0.1:" + cluster.clientPort(n))
            .collect(joining(","));
    commands.say((isRunning ? "" : "\n") + "Endpoints: " + endpoints);
    if (!isRunning) {
      suggestCommands(script.get("leasectl") + " --endpoints=" + endpoints);
    }
  }

  private void parseOptions() {
    Map<String, String> values = new HashMap<>();
    Deque<String> words = new ArrayDeque<>(line.arguments());
    while (!words.isEmpty()) {
      String word = words.remove();
      if (word.matches("--(nodes|base-port)(=.*)?")) {
        String[] parts = word.split("=", 2);
        if (parts.length == 1 && words.isEmpty()) {
          throw new UsageException(word + ": has no value.");
        }
        values.put(parts[0], parts.length == 1 ? words.remove() : parts[1]);
      } else if (word.equals("--")) {
        serverFlags.addAll(words);
        break;
      } else if (word.equals("--tls")) {
        enablesTls = true;
      } else if (!word.equals(Commands.NO_BUILD)) {
        throw line.unknown(word);
      }
    }
    String size = values.getOrDefault("--nodes", "");
    String port = values.getOrDefault("--base-port", "");
    if (!size.matches("[135]?")) {
      throw new UsageException("--nodes " + size + ": choose 1, 3 or 5.");
    }
    if (!port.matches("[0-9]{0,5}")) {
      throw new UsageException("--base-port " + port + ": not a port number.");
    }
    nodes = Integer.parseInt("0" + size);
    basePort = Integer.parseInt("0" + port);
    if (!port.isEmpty() && (basePort < 1024 || basePort > 65_400)) {
      throw new UsageException("--base-port " + port + ": choose one from 1024 to 65400.");
    }
  }

  private static void requireWritable(Path data) {
    try {
      Path probe = data.resolve(".writable." + ProcessHandle.current().pid());
      try {
        Files.createDirectories(Files.isDirectory(data) ? data.toRealPath() : data);
        Files.writeString(probe, "x\n");
      } finally {
        probe.toFile().delete();
      }
    } catch (IOException e) {
      String reason = e instanceof AccessDeniedException ? "Permission denied" : e.getMessage();
      throw new LaunchException(
          "cannot write to %s: %s. Choose another directory with --data-dir, or make room."
              .formatted(data, reason));
    }
  }

  /** Rejects options that contradict the existing cluster, and returns whether it is running. */
  private boolean checkExisting() {
    String running = processes.running().stream().map(n -> " n" + n).collect(joining());
    String refusal = "";
    if (!running.isEmpty() && nodes <= cluster.size()) {
      refusal =
          "a cluster is already running in %s:%s. Stop it with %s, or start single members with %s."
              .formatted(cluster.path, running, line.suggest("down"), line.suggest("restart N"));
    } else if (nodes != 0 && nodes < cluster.size()) {
      refusal =
          "--nodes %s: %s holds a cluster of %s. Leave the option out, and take members out with %s."
              .formatted(nodes, cluster.path, cluster.size(), line.suggest("remove N"));
    } else if (basePort != 0 && basePort != cluster.basePort()) {
      refusal =
          "--base-port %s: the cluster in %s uses %s. Leave the option out, or choose another --data-dir."
              .formatted(basePort, cluster.path, cluster.basePort());
    } else if (!running.isEmpty() && (enablesTls || !serverFlags.isEmpty())) {
      refusal =
          "--nodes %s: members that run keep their flags. Leave them out, or stop the cluster first with %s."
              .formatted(nodes, line.suggest("down"));
    } else if (running.isEmpty() && cluster.hasLostMajority()) {
      refusal =
          "a majority of the members has lost its data in %s, and with it what only they knew. A member that is left can begin anew: %s recover --data-dir %s/nN. Or start a new cluster with another --data-dir."
              .formatted(cluster.path, script.get("leasectl"), cluster.path);
    }
    if (!refusal.isEmpty()) {
      throw new LaunchException(refusal);
    }
    return !running.isEmpty();
  }

  private void start() throws IOException {
    commands.prepareStart(cluster.numbers(), enablesTls);
    cluster.save();
    if (!serverFlags.isEmpty()) {
      cluster.write("flags", String.join("\n", serverFlags));
    } else if (!cluster.read("flags").isEmpty()) {
      commands.say("Server flags as last time: " + String.join(" ", cluster.read("flags")) + " ");
    }
    String members = cluster.size() == 1 ? "1 member" : cluster.size() + " members";
    int jdk = Runtime.version().feature();
    commands.say("Starting " + members + " on JDK " + jdk + ", data in " + cluster.path);
    try {
      startAndSmokeTest();
    } catch (LaunchException e) {
      StringBuilder lines = new StringBuilder(exitedMembers());
      processes.stop(cluster.numbers(), stopped -> lines.append(stopped).append('\n'));
      throw e.followedBy(lines.toString());
    } catch (IOException | RuntimeException e) {
      processes.stop(cluster.numbers(), stopped -> {});
      throw e;
    }
    script.err().print(exitedMembers());
    for (int number : cluster.numbers()) {
      script.err().print(commands.adviceIfExited(number));
    }
  }

  /** Starts all members. SIGINT or SIGTERM to the launcher stops them until this returns. */
  private void startAndSmokeTest() throws IOException {
    Thread hook = new Thread(this::abort);
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      for (int number : cluster.numbers()) {
        processes.start(number, List.of(), environment);
      }
      commands.api.get().smokeTest(commands.describe());
      if (enablesTls) {
        commands.api.get().enableAuth(commands.describe());
      }
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException shuttingDown) {
        // Blocks until the hook halts, so that the members it stops are not reported as failures.
        Runtime.getRuntime().exit(INTERRUPTED);
      }
    }
  }

  private void abort() {
    // Holding the lock keeps the main thread from starting another member.
    synchronized (processes) {
      script.err().println("\nleasehold: interrupted; stopping what was started.");
      try {
        processes.stop(cluster.numbers(), commands::say);
      } catch (IOException | LaunchException e) {
        script.err().println("leasehold: " + e.getMessage());
      }
      Runtime.getRuntime().halt(INTERRUPTED);
    }
  }

  private String exitedMembers() throws IOException {
    StringBuilder lines = new StringBuilder();
    for (int number : cluster.numbers()) {
      if (processes.pid(number) == 0) {
        lines.append("leasehold: member n" + number + " did not start.\n");
        lines.append(processes.lastLines(number));
      }
    }
    return lines.toString();
  }

  private void suggestCommands(String leasectl) throws IOException {
    String indent = " ".repeat("Try:       ".length());
    commands.say("Try:       " + leasectl + credentials("client") + " lease grant 10");
    if (cluster.tls().isPresent()) {
      commands.say(indent + "That is the user root. The user app has the keys below app/:");
      commands.say(indent + leasectl + credentials("app") + " put app/greeting hello");
    }
    // A smaller cluster does not survive the loss of a member.
    String kill = cluster.numbers().size() < 3 ? "" : line.suggest("kill leader") + " && ";
    commands.say(indent + kill + line.suggest("status"));
  }

  private String credentials(String user) {
    return cluster
        .tls()
        .map(
            tls ->
                " --cacert=%1$s/ca.pem --cert=%1$s/%2$s.pem --key=%1$s/%2$s.key"
                    .formatted(tls, user))
        .orElse("");
  }
}
