package io.leasehold.deploy;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Controls one of the {@link Machines}. */
final class Machine implements AutoCloseable {
  private static final Duration BOOT_MAX = Duration.ofMinutes(2);
  private static final long HALT_SECONDS_MAX = 60;

  /**
   * In a shared control group, one machine's systemd would remove the groups of another's services.
   */
  private static final String IN_OWN_CGROUP =
      """
      own=$(sed -n 's/^0:://p' /proc/self/cgroup)/$0
      for tree in /sys/fs/cgroup /sys/fs/cgroup/unified /sys/fs/cgroup/systemd; do
        [ -e $tree/cgroup.procs ] || continue
        mkdir -p "$tree$own"
        echo $$ >"$tree$own/cgroup.procs"
      done
      exec "$@"
      """;

  private final int number;
  private final String namespace;
  private final Path root;
  private final Process container;

  Machine(String network, int number, Path debian, Path directory) throws IOException {
    this.number = number;
    namespace = network + "-" + number;
    root = Files.createDirectory(directory.resolve("root"));
    Path written = Files.createDirectory(directory.resolve("written"));
    Path work = Files.createDirectory(directory.resolve("work"));
    String layers = "lowerdir=" + debian + ",upperdir=" + written + ",workdir=" + work;
    HostPrograms.run("mount", "-t", "overlay", "overlay", "-o", layers, root.toString());
    connect(network);
    container =
        new ProcessBuilder(
                "sh",
                "-ec",
                IN_OWN_CGROUP,
                "leasehold-" + name(),
                "systemd-nspawn",
                "--quiet",
                "--boot",
                "--register=no",
                "--keep-unit",
                // What systemd takes for an order to halt.
                "--kill-signal=SIGRTMIN+3",
                "--machine=" + name(),
                "--network-namespace-path=/run/netns/" + namespace,
                "--directory=" + root)
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("console").toFile())
            .start();
  }

  private void connect(String network) {
    HostPrograms.run("ip", "netns", "add", namespace);
    String port = "port" + number;
    HostPrograms.run(
        "ip", "-n", network, "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns",
        namespace);
    HostPrograms.run("ip", "-n", network, "link", "set", port, "master", "bridge", "up");
    HostPrograms.run("ip", "-n", namespace, "address", "add", address() + "/24", "dev", "eth0");
    HostPrograms.run("ip", "-n", namespace, "link", "set", "eth0", "up");
    HostPrograms.run("ip", "-n", namespace, "link", "set", "lo", "up");
  }

  String name() {
    return "n" + number;
  }

  String address() {
    return "10.0.0." + number;
  }

  void awaitBooted() {
    Conditions.await(
        name() + " has booted",
        BOOT_MAX,
        () -> tryToRun("systemctl is-system-running").output().strip().contains("running"));
  }

  /** Copies a file to where scripts are run. */
  void put(Path file) throws IOException {
    Files.copy(file, root.resolve("root").resolve(file.getFileName()));
  }

  /** Runs a shell script that has to end well. */
  String run(String script) {
    HostPrograms.Ended result = tryToRun(script);
    if (result.exitCode() != 0) {
      throw new AssertionError(
          name() + " ended with " + result.exitCode() + ":\n" + script + "\n" + result.output());
    }
    return result.output().stripTrailing();
  }

  HostPrograms.Ended tryToRun(String script) {
    long init =
        container
            .children()
            .findFirst()
            .orElseThrow(() -> new AssertionError(name() + " does not run"))
            .pid();
    return HostPrograms.attempt(
        Path.of("/"),
        Map.of(),
        List.of(
            "nsenter",
            "--all",
            "--target=" + init,
            "env",
            "-i",
            "HOME=/root",
            "PATH=/usr/sbin:/usr/bin:/sbin:/bin",
            "sh",
            "-ec",
            "cd /root\n" + script));
  }

  @Override
  public void close() {
    container.destroy();
    try {
      if (!container.waitFor(HALT_SECONDS_MAX, TimeUnit.SECONDS)) {
        container.destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    for (List<String> command :
        List.of(List.of("umount", root.toString()), List.of("ip", "netns", "del", namespace))) {
      var unused = HostPrograms.attempt(Path.of("/"), Map.of(), command);
    }
  }
}
