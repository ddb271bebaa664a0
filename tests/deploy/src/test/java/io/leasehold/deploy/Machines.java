package io.leasehold.deploy;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Boots minimal Debian machines with systemd and a JRE on an isolated network, as systemd-nspawn
 * containers in network namespaces. Closing removes everything. Test thread only.
 */
final class Machines implements AutoCloseable {
  private static final String PACKAGES =
      "systemd,systemd-sysv,dbus,iproute2,openjdk-17-jre-headless";

  private final String network = "lease" + ProcessHandle.current().pid();
  private final List<Machine> machines = new ArrayList<>();

  /** Skips the test, and says why, where there can be no such machines. */
  static void assumeUsable() {
    assumeTrue("root".equals(System.getProperty("user.name")), "machines take root");
    for (List<String> program :
        List.of(
            List.of("debootstrap", "--version"),
            List.of("systemd-nspawn", "--version"),
            List.of("ip", "-V"),
            List.of("nsenter", "--version"))) {
      assumeTrue(
          HostPrograms.works(program.get(0), program.get(1)),
          "no " + program.get(0) + " (Debian: debootstrap, systemd-container, iproute2)");
    }
  }

  /** Boots machines with the addresses 10.0.0.1 and so on. */
  static Machines boot(Path directory, int count) throws IOException {
    Machines all = new Machines();
    try {
      all.bootAll(directory, count);
      return all;
    } catch (IOException | RuntimeException | Error e) {
      all.close();
      throw e;
    }
  }

  private void bootAll(Path directory, int count) throws IOException {
    Path debian = debian();
    HostPrograms.run("ip", "netns", "add", network);
    HostPrograms.run("ip", "-n", network, "link", "add", "bridge", "type", "bridge");
    HostPrograms.run("ip", "-n", network, "link", "set", "bridge", "up");
    for (int i = 1; i <= count; i++) {
      machines.add(
          new Machine(network, i, debian, Files.createDirectory(directory.resolve("" + i))));
    }
    machines.forEach(Machine::awaitBooted);
  }

  /** Returns the directory of a Debian, which is made once. */
  private static Path debian() throws IOException {
    Path debian = SourceTree.path("tests/deploy/target/debian");
    if (!Files.exists(debian)) {
      Path making = debian.resolveSibling("debian.making");
      HostPrograms.run("rm", "-rf", making.toString());
      Files.createDirectories(making);
      HostPrograms.run(
          Path.of("/"),
          Map.of("DEBIAN_FRONTEND", "noninteractive"),
          List.of(
              "debootstrap",
              "--variant=minbase",
              "--include=" + PACKAGES,
              "bookworm",
              "" + making));
      Files.move(making, debian);
    }
    return debian;
  }

  List<Machine> all() {
    return Collections.unmodifiableList(machines);
  }

  @Override
  public void close() {
    machines.forEach(Machine::close);
    var unused =
        HostPrograms.attempt(Path.of("/"), Map.of(), List.of("ip", "netns", "del", network));
  }
}
