package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.LeaseClient;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the shaded jar in an application that is a module, or that a server loads and unloads. */
@Tag("tools")
final class DeployedClientIT extends WithClient {
  private static final String MAIN =
      """
  package app;

  import io.leasehold.client.LeaseClient;
  import java.time.Duration;

  public class Main {
    public static void main(String[] endpoints) throws Exception {
      Duration time = Duration.ofSeconds(60);
      try (LeaseClient client = LeaseClient.builder(endpoints).requestTimeout(time).build()) {
        client.tryHold("app", time, time).orElseThrow();
        client.holder("app").orElseThrow();
        client.<java.sql.SQLException>withLock("app-work", hold -> {});
        client.lead("app-lead", hold -> Thread.sleep(60_000));
        client.withLockAsync("app-async", java.util.concurrent.CompletableFuture::completedFuture).get();
        client.cache("app", entries -> {});
      }
    }
  }
  """;

  @TempDir Path application;
  private final List<Path> paths = new ArrayList<>();

  @BeforeEach
  void compile() throws Exception {
    for (Class<?> type : List.of(LeaseClient.class, org.slf4j.Logger.class)) {
      paths.add(Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()));
    }
    Path module =
        Files.writeString(
            application.resolve("module-info.java"),
            "module app { requires io.leasehold.client; }");
    Path main = Files.writeString(application.resolve("Main.java"), MAIN);
    String[] arguments = {
      "-p", modulePath(), "-d", application.toString(), module.toString(), main.toString()
    };
    assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments))
        .isZero();
    paths.add(application);
  }

  private String modulePath() {
    return String.join(File.pathSeparator, paths.stream().map(Path::toString).toList());
  }

  @Test
  void aModuleRequiresOnlyTheClient() {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        List.of(java, "-XX:TieredStopAtLevel=1", "-p", modulePath(), "-m", "app/app.Main");
    try (ChildProcess program = ChildProcess.start(Map.of(), command, cluster.endpoints())) {
      assertThat(program.awaitExit(SOON)).as(program::output).isZero();
    }
  }

  @Test
  void aClosedClientKeepsNeitherThreadsNorItsClassLoader() throws Exception {
    WeakReference<ClassLoader> loader = deployAndUndeploy();
    useAnotherRecord();
    Conditions.await(
        "the class loader is collected",
        SOON,
        () -> {
          System.gc();
          return loader.get() == null;
        });
  }

  private WeakReference<ClassLoader> deployAndUndeploy() throws Exception {
    List<URL> urls = new ArrayList<>();
    for (Path path : paths) {
      urls.add(path.toUri().toURL());
    }
    Thread server = Thread.currentThread();
    ClassLoader before = server.getContextClassLoader();
    try (var loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      server.setContextClassLoader(loader);
      loader
          .loadClass("app.Main")
          .getMethod("main", String[].class)
          .invoke(null, (Object) new String[] {cluster.endpoints()});
      assertThat(Thread.getAllStackTraces().keySet())
          .filteredOn(thread -> loader.equals(thread.getContextClassLoader()))
          .containsExactly(server);
      return new WeakReference<>(loader);
    } finally {
      server.setContextClassLoader(before);
    }
  }

  /** JDK 17 keeps the record class whose generated methods it has linked last. */
  private static void useAnotherRecord() {
    record Other(String name) {}
    assertThat(new Other("a"))
        .isEqualTo(new Other("a"))
        .hasSameHashCodeAs(new Other("a"))
        .hasToString("Other[name=a]");
  }
}
