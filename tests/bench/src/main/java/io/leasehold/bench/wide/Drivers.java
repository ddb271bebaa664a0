package io.leasehold.bench.wide;

import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.cluster.MemberDisks;
import io.leasehold.bench.cluster.ZooKeeperCluster;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.sockets.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts the driver of each interface, and the servers of the peers. All end when the cluster
 * closes. Main thread only.
 */
final class Drivers {
  /** Debian installs redis-py and kazoo for this Python alone. */
  private static final String PYTHON = "/usr/bin/python3";

  private static final String JAVA_DRIVERS = "io.leasehold.bench.clients.wide.";
  private static final String SPRING_MAIN = "SpringFeatures";
  private static final Path NODE_PEERS = Distribution.ROOT.resolve("tests/bench/target");
  private static final Duration JIT_WARM_UP = Duration.ofSeconds(4);
  private static final Duration OTHER_WARM_UP = Duration.ofMillis(500);

  private final BenchCluster cluster;
  private final WideOptions options;
  private final Path release;
  private final Path folder;
  private final Map<Client, Driver> started = new EnumMap<>(Client.class);
  private @Nullable String redis;
  private @Nullable String zooKeeper;

  Drivers(BenchCluster cluster, WideOptions options) {
    this.cluster = cluster;
    this.options = options;
    this.release = options.release();
    this.folder = BenchCluster.temporaryHome(cluster);
  }

  /** Returns what this machine lacks to measure an interface; empty if it has everything. */
  Optional<String> lacks(Client client) {
    return switch (client) {
      case JAVA -> unless(jar("clients/java").isPresent(), "the client's jar; see make bench-wide");
      case SPRING ->
          unless(
              jar("clients/integrations/spring-boot").isPresent(),
              "the integration's jar; see make bench-wide");
      case THREADS, ASYNCIO -> unless(HostPrograms.works(PYTHON, "-V"), "python3");
      case NODE -> unless(HostPrograms.works("node", "-v"), "node");
      case REDIS_PY -> unless(hasRedis() && imports("redis"), "redis-server or python3-redis");
      case KAZOO -> unless(imports("kazoo"), "python3-kazoo");
      case REDLOCK ->
          unless(
              hasRedis() && Files.isDirectory(NODE_PEERS.resolve("node_modules/redlock")),
              "redis-server or redlock; see make bench-wide");
      case ETCDCTL -> unless(HostPrograms.works("etcdctl", "version"), "etcd-client");
      case CURATOR, LEASECTL, GATEWAY, CONSOLE -> Optional.empty();
    };
  }

  private static Optional<String> unless(boolean isPresent, String need) {
    return isPresent ? Optional.empty() : Optional.of(need);
  }

  private static boolean hasRedis() {
    return HostPrograms.works("redis-server", "--version");
  }

  private static boolean imports(String module) {
    return HostPrograms.works(PYTHON, "-c", "import " + module);
  }

  /** Returns the driver for a cell. Only a library's first lock has a driver of its own. */
  Driver of(Client client, Feature feature) {
    if (feature == Feature.FIRST_LOCK && client.kind() != Client.Kind.TOOL) {
      return CommandDriver.firstLock(command(client), folder, options.limit());
    }
    return started.computeIfAbsent(client, unknown -> cluster.own(start(client)));
  }

  private Driver start(Client client) {
    BenchMember member = cluster.member(0);
    Duration limit = options.limit();
    return switch (client) {
      case LEASECTL -> {
        String leasectl = release.resolve("leasectl").toString();
        HostPrograms.run(leasectl, "--prepare");
        yield new CtlDriver(leasectl, leasectl, member.endpoint(), folder, limit);
      }
      case ETCDCTL -> {
        String restorer = HostPrograms.works("etcdutl", "version") ? "etcdutl" : "etcdctl";
        yield new CtlDriver("etcdctl", restorer, member.endpoint(), folder, limit);
      }
      case GATEWAY, CONSOLE -> new HttpDriver(member, client == Client.CONSOLE, limit);
      case THREADS, ASYNCIO, REDIS_PY, KAZOO -> library(client, OTHER_WARM_UP);
      case NODE, REDLOCK -> library(client, JIT_WARM_UP.dividedBy(2));
      case JAVA, SPRING, CURATOR -> library(client, JIT_WARM_UP);
    };
  }

  private Driver library(Client client, Duration warmUp) {
    return new ProcessDriver(
        command(client), options.isCheck ? Duration.ZERO : warmUp, options.limit());
  }

  private List<String> command(Client library) {
    String member = cluster.member(0).endpoint();
    return switch (library) {
      case JAVA -> java("JavaFeatures", member, "slf4j-api", "clients/java");
      case SPRING ->
          java(
              SPRING_MAIN,
              member,
              "slf4j-api|spring|micrometer",
              "clients/java",
              "clients/integrations/spring-boot");
      case CURATOR ->
          java(
              "CuratorFeatures",
              zooKeeper(),
              "slf4j-api|curator|zookeeper|guava|failureaccess|netty-(handler|common|transport)");
      case THREADS -> python("with_threads", member);
      case ASYNCIO -> python("with_asyncio", member);
      case REDIS_PY -> python("with_redis", redis());
      case KAZOO -> python("with_kazoo", zooKeeper());
      case NODE -> node("with-leasehold", release.resolve("clients/node"), member);
      case REDLOCK -> node("with-redlock", NODE_PEERS, redis());
      case LEASECTL, ETCDCTL, GATEWAY, CONSOLE ->
          throw new IllegalArgumentException(library.label());
    };
  }

  /**
   * Returns a JVM with only the jars that a library's user has, since others would slow its start.
   *
   * @param libraries matches the beginnings of the names of this program's jars
   * @param modules of the measured release
   */
  private List<String> java(String main, String endpoint, String libraries, String... modules) {
    List<String> classPath = new ArrayList<>();
    classPath.add(Distribution.ROOT.resolve("tests/bench/target/classes").toString());
    Stream.of(modules).forEach(module -> classPath.add(jar(module).orElseThrow().toString()));
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(jar -> new File(jar).getName().matches("(" + libraries + ").*"))
        .forEach(classPath::add);
    if (options.isFormer() && main.equals(SPRING_MAIN)) {
      classPath.add(0, recompile(main, classPath).toString());
    }
    return List.of(
        jdkProgram("java"),
        // The time of a compiler thread that has ended could not be subtracted.
        "-XX:-UseDynamicNumberOfCompilerThreads",
        "-Dslf4j.internal.verbosity=ERROR",
        "--enable-native-access=ALL-UNNAMED",
        "-Dsun.misc.unsafe.memory.access=allow",
        "-cp",
        String.join(File.pathSeparator, classPath),
        JAVA_DRIVERS + main,
        endpoint);
  }

  /** A class file records the types of an annotation's attributes, which a release may change. */
  private Path recompile(String main, List<String> classPath) {
    String source = "tests/bench/src/main/java/" + JAVA_DRIVERS.replace('.', '/') + main + ".java";
    Path classes = folder.resolve("classes");
    HostPrograms.run(
        jdkProgram("javac"),
        "-proc:none",
        "-cp",
        String.join(File.pathSeparator, classPath),
        "-d",
        classes.toString(),
        Distribution.ROOT.resolve(source).toString());
    return classes;
  }

  private static String jdkProgram(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  private Optional<Path> jar(String module) {
    try (Stream<Path> files = Files.list(release.resolve(module).resolve("target"))) {
      return files
          .filter(file -> file.toFile().getName().matches("lease-.*\\d(-SNAPSHOT)?\\.jar"))
          .max(Comparator.comparingLong(file -> file.toFile().lastModified()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private List<String> python(String module, String endpoint) {
    String driver = Distribution.ROOT.resolve("clients/python/tests/wide/driver.py").toString();
    String path = "PYTHONPATH=" + release.resolve("clients/python");
    // Like an installed package, the client starts from its bytecode.
    return List.of("env", path, "PYTHONDONTWRITEBYTECODE=", PYTHON, driver, module, endpoint);
  }

  private static List<String> node(String module, Path library, String endpoint) {
    String driver = Distribution.ROOT.resolve("clients/node/test/wide/driver.js").toString();
    return List.of("node", driver, module, library.toString(), endpoint);
  }

  private String redis() {
    if (redis == null) {
      String port = Integer.toString(FreePorts.run(1));
      List<String> command =
          List.of("redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "");
      cluster
          .own(ChildProcess.start(Map.of(), command, "--dir", folder.toString()))
          .awaitOutput("Ready to accept connections");
      redis = "127.0.0.1:" + port;
    }
    return redis;
  }

  private String zooKeeper() {
    if (zooKeeper == null) {
      zooKeeper =
          cluster.own(ZooKeeperCluster.start(1, "512m", MemberDisks.SHARED)).member(0).endpoint();
    }
    return zooKeeper;
  }
}
