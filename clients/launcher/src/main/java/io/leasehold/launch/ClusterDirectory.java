package io.leasehold.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads and writes the directory of a local cluster, and derives its members' addresses.
 *
 * <pre>
 * cluster   "SIZE BASE_PORT", where 0 stands for the well-known ports. Once a member was added or
 *           removed, the numbers of all members follow
 * endpoints those of all members, for the script leasectl
 * flags     further server flags, one a line
 * tls/      certificates, if the cluster uses TLS
 * nI/       the data directory of member I, with nI.log and nI.pid beside it
 * </pre>
 */
final class ClusterDirectory {
  private static final int NUMBER_MAX = 9;
  private static final int CLIENT_PORT_MAX = 65_533;

  final Path path;
  private final List<Integer> numbers = new ArrayList<>();
  private int basePort;
  private boolean isResized;

  ClusterDirectory(Path path) {
    this.path = path;
  }

  /** Describes a new cluster, which {@link #save} persists. */
  void define(int size, int basePort) {
    this.basePort = basePort;
    IntStream.rangeClosed(1, size).forEach(numbers::add);
  }

  /** Reads the cluster; returns false if the directory holds none. */
  boolean load() {
    Path file = path.resolve("cluster");
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try {
      String[] fields = Files.readString(file).strip().split("\\s+", -1);
      isResized = fields.length > 2;
      define(isResized ? 0 : Integer.parseInt(fields[0]), Integer.parseInt(fields[1]));
      Stream.of(fields).skip(2).map(Integer::valueOf).forEach(numbers::add);
      return true;
    } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
      throw new LaunchException("cannot read " + file + ".");
    }
  }

  void save() {
    String listed = isResized ? numbers.stream().map(n -> " " + n).collect(joining()) : "";
    write("cluster", size() + " " + basePort + listed);
    write(
        "endpoints", numbers.stream().map(n -> "127.0.0.1:" + clientPort(n)).collect(joining(",")));
  }

  /** Replaces a file atomically, since another launcher may read it. */
  void write(String name, String lines) {
    try {
      Path next = Files.writeString(path.resolve(name + ".new"), lines + "\n");
      Files.move(next, path.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new LaunchException("cannot write to " + path + ".");
    }
  }

  /**
   * Returns the lines of a file, of a long one those of its last megabyte; none if it is missing.
   */
  List<String> read(String name) throws IOException {
    try (InputStream in = Files.newInputStream(path.resolve(name))) {
      in.skipNBytes(Math.max(0, Files.size(path.resolve(name)) - (1 << 20)));
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  /** Adds a member's number or removes it, and persists the change. */
  void setMember(int number, boolean belongs) {
    numbers.removeIf(other -> other == number);
    if (belongs) {
      numbers.add(number);
    }
    isResized = true;
    save();
  }

  List<Integer> numbers() {
    return List.copyOf(numbers);
  }

  int size() {
    return numbers.size();
  }

  int basePort() {
    return basePort;
  }

  /** Returns the lowest number that no member has. */
  int freeNumber() {
    return IntStream.rangeClosed(1, NUMBER_MAX)
        .filter(n -> !numbers.contains(n) && clientPort(n) <= CLIENT_PORT_MAX)
        .findFirst()
        .orElseThrow(
            () ->
                new LaunchException(
                    "there is no port for another member beside the "
                        + size()
                        + " in "
                        + path
                        + "."));
  }

  /** Returns a member's client port. Its peer port and its metrics port follow. */
  int clientPort(int number) {
    if (basePort != 0) {
      return basePort + (number - 1) * 10;
    }
    return number == 1 ? 2379 : number * 10_000 + 2379;
  }

  String url(int port) {
    return (tls().isPresent() ? "https" : "http") + "://127.0.0.1:" + port;
  }

  Optional<Path> tls() {
    return Optional.of(path.resolve("tls")).filter(tls -> Files.exists(tls.resolve("ca.pem")));
  }

  Path data(int number) {
    return path.resolve("n" + number);
  }

  boolean isMajority(long members) {
    return members * 2 > size();
  }

  /**
   * Whether a member that starts for the first time must join instead of bootstrapping the cluster.
   */
  boolean isJoinedByNewMembers() {
    return isResized && countWith("started") > 0;
  }

  /** Whether a majority has lost its data since the cluster has served. */
  boolean hasLostMajority() {
    return countWith("started") > 0 && !isMajority(countWith("member.properties"));
  }

  /** Whether a member was recovered, and votes alone until the others have joined. */
  boolean isRecovered() {
    return countWith("former") > 0;
  }

  private long countWith(String file) {
    return numbers.stream().filter(n -> Files.exists(data(n).resolve(file))).count();
  }
}
