package io.leasehold.harness;

import io.leasehold.sockets.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Extends a Compose file of the repository for one cluster: with flags, a loopback address of its
 * own, published metrics, logs as text, no automatic restarts, and labels for finding leftovers.
 */
final class ComposeFiles {
  static final String OWNER_LABEL = "io.leasehold.jepsen.owner";

  /** As the files publish them. */
  private static final List<Integer> CLIENT_PORTS = List.of(2379, 22379, 32379, 42379, 52379);

  /** From 198.18.0.0/15, which is reserved for such tests and overlaps no real network. */
  private final String subnet;

  private final Loopback loopback;
  private final List<Machine> machines;
  private final Map<String, String> settings =
      new HashMap<>(Map.of("LEASEHOLD_LOG_FORMAT", "text"));

  /** Takes 3 or 5 members, and flags as names and values by turns. */
  ComposeFiles(int size, List<String> flags) {
    loopback = reserve(size);
    machines = machinesAt(loopback.last(), size);
    subnet = "198.19." + loopback.last() + ".";
    for (int i = 0; i < flags.size(); i += 2) {
      String name = flags.get(i).substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
      settings.put("LEASEHOLD_" + name, flags.get(i + 1));
    }
  }

  private record Loopback(int last, Runnable release) {}

  /** Free ports are not enough: another test's containers may be about to take them. */
  private static Loopback reserve(int size) {
    // Not every system has other loopback addresses than the first.
    for (int last : IntStream.concat(IntStream.range(81, 100), IntStream.of(1)).toArray()) {
      Optional<Runnable> release = FreePorts.reserveLoopback(last);
      if (release.isPresent() && machinesAt(last, size).stream().allMatch(ComposeFiles::isFree)) {
        return new Loopback(last, release.get());
      }
      release.ifPresent(Runnable::run);
    }
    throw new HarnessException("ports " + CLIENT_PORTS + " are taken");
  }

  /** Lets other tests use the address and the subnet. */
  void release() {
    loopback.release().run();
  }

  private static List<Machine> machinesAt(int last, int size) {
    return IntStream.range(0, size)
        .mapToObj(i -> Machine.at("n" + (i + 1), "127.0.0." + last, CLIENT_PORTS.get(i)))
        .toList();
  }

  private static boolean isFree(Machine machine) {
    return FreePorts.isFree(machine.client()) && FreePorts.isFree(machine.metrics());
  }

  List<Machine> machines() {
    return machines;
  }

  Map<String, String> labels() {
    return Map.of(OWNER_LABEL, RunTag.current(), "io.leasehold.jepsen.subnet", subnet);
  }

  /** Returns the variables that the files read. */
  Map<String, String> variables() {
    return Map.of(
        "LEASEHOLD_BIND", machines.get(0).client().host(), "LEASEHOLD_IMAGE", Compose.IMAGE);
  }

  /** Returns an address of the upper half, which the engine never assigns. */
  String address(int number) {
    return subnet + (128 + number % 127);
  }

  /** Writes the extension, and returns all files in their order. */
  List<File> write(Path home) {
    String labels = "labels: " + yaml(labels());
    List<String> lines = new ArrayList<>(List.of("services:"));
    for (Machine machine : machines) {
      lines.add(
          "  %s: {%s, restart: 'no', environment: %s, ports: ['%s:2381']}"
              .formatted(machine.name(), labels, yaml(settings), machine.metrics()));
    }
    lines.add("volumes:");
    machines.forEach(machine -> lines.add("  %s: {%s}".formatted(machine.name(), labels)));
    lines.add(
        "networks: {default: {%s, ipam: {config: [{subnet: %s0/24, ip_range: %s0/25}]}}}"
            .formatted(labels, subnet, subnet));
    String base = machines.size() == 5 ? "deploy/docker-compose.5.yml" : "docker-compose.yml";
    try {
      Path extension = Files.write(Files.createDirectories(home).resolve("compose.yml"), lines);
      return List.of(Repository.root().resolve(base).toFile(), extension.toFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String yaml(Map<String, String> map) {
    return map.entrySet().stream()
        .map(entry -> entry.getKey() + ": '" + entry.getValue().replace("'", "''") + "'")
        .collect(Collectors.joining(", ", "{", "}"));
  }
}
