package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.HostPrograms.Ended;
import io.leasehold.harness.LogEnd;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that Debian's Patroni keeps exactly one of two PostgreSQL servers writable while Leasehold
 * leaders crash. The servers start as in the example.
 */
@Tag("long")
@Timeout(600)
final class PatroniIT {
  private static final Path SCRIPT = Distribution.ROOT.resolve("clients/examples/patroni/run");
  private static final Path POSTGRESQL = Path.of("/usr/lib/postgresql");
  private static final Duration STEP_MAX = Duration.ofSeconds(90);
  private static final Duration REQUEST_MAX = Duration.ofSeconds(5);
  private static final long LOOK_MILLIS = 100;

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir Path home;

  @Test
  void thereIsOnePrimaryThroughSwitchoverAndFailover() throws Exception {
    assumeTrue(
        HostPrograms.works("patroni", "--version") && Files.isDirectory(POSTGRESQL),
        "Patroni or PostgreSQL is not installed (Debian packages patroni, python3-etcd,"
            + " postgresql)");
    // PostgreSQL runs as a different user, which cannot access the other directory.
    Path data = Files.createTempDirectory("leasehold-patroni");
    ScheduledExecutorService observer = Executors.newSingleThreadScheduledExecutor();
    AtomicInteger looks = new AtomicInteger();
    AtomicInteger doubles = new AtomicInteger();
    try (LoopbackCluster cluster = LoopbackCluster.start(home);
        Node first = new Node("pg1", FreePorts.run(2), cluster, data);
        Node second = new Node("pg2", FreePorts.run(2), cluster, data)) {
      var unused =
          observer.scheduleWithFixedDelay(
              () -> {
                looks.incrementAndGet();
                // The first is asked again, since it may have stepped down before the second rose.
                if (first.isPrimary() && second.isPrimary() && first.isPrimary()) {
                  doubles.incrementAndGet();
                }
              },
              0,
              LOOK_MILLIS,
              TimeUnit.MILLISECONDS);

      try {
        switchOverAndFailOver(cluster, first, second);
      } catch (AssertionError | HarnessException e) {
        throw new AssertionError(
            e.getMessage() + "\n" + LogEnd.of(first.log) + "\n" + LogEnd.of(second.log), e);
      }
    } finally {
      observer.shutdownNow();
      HostPrograms.run("rm", "-rf", data.toString());
    }
    assertThat(doubles).as("times that both were the primary").hasValue(0);
    assertThat(looks).hasValueGreaterThan(100);
  }

  private static void switchOverAndFailOver(LoopbackCluster cluster, Node first, Node second)
      throws Exception {
    first.start();
    Conditions.await("pg1 is the primary", STEP_MAX, first::isPrimary);
    second.start();
    Conditions.await("pg2 is a replica", STEP_MAX, second::isReplica);
    first.write("create table written (step int)");
    first.write("insert into written values (1)");
    second.awaitSteps("1");

    MemberProcess killed = cluster.leader();
    killed.kill();
    first.switchOverTo(second);
    Conditions.await("pg2 is the primary", STEP_MAX, second::isPrimary);
    Conditions.await("pg1 is a replica", STEP_MAX, first::isReplica);
    killed.start();
    cluster.awaitReady();
    second.write("insert into written values (2)");
    first.awaitSteps("1,2");

    killed = cluster.leader();
    killed.kill();
    second.kill();
    Conditions.await("pg1 takes over", STEP_MAX, first::isPrimary);
    first.write("insert into written values (3)");
    killed.start();
    cluster.awaitReady();
    second.start();
    second.awaitSteps("1,2,3");
    assertThat(first.isPrimary()).isTrue();
  }

  /** One server with the Patroni that looks after it. */
  private static final class Node implements AutoCloseable {
    private final String name;
    private final Path data;
    private final Path log;
    private final int port;
    private final int apiPort;
    private final String endpoints;
    private volatile boolean isStarted;
    private Process patroni;

    Node(String name, int port, LoopbackCluster cluster, Path data) {
      this.name = name;
      this.data = data;
      this.log = data.resolve(name + ".log");
      this.port = port;
      this.apiPort = port + 1;
      this.endpoints = cluster.endpoints();
    }

    void start() throws IOException {
      ProcessBuilder builder =
          new ProcessBuilder("sh", SCRIPT.toString(), name)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
      builder
          .environment()
          .putAll(
              Map.of(
                  "LEASEHOLD_ENDPOINTS",
                  endpoints,
                  "EXAMPLE_HOME",
                  data.toString(),
                  "PG_PORT",
                  Integer.toString(port),
                  "API_PORT",
                  Integer.toString(apiPort)));
      patroni = builder.start();
      isStarted = true;
    }

    /** Returns what Patroni says of the server, which it asks for that; nothing when it is down. */
    private String status() {
      if (!isStarted) {
        return "";
      }
      try {
        HttpResponse<String> response =
            HTTP.send(request("/patroni").GET().build(), BodyHandlers.ofString());
        return response.body().contains("\"state\": \"running\"") ? response.body() : "";
      } catch (IOException e) {
        return "";
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return "";
      }
    }

    private HttpRequest.Builder request(String path) {
      return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + apiPort + path))
          .timeout(REQUEST_MAX);
    }

    boolean isPrimary() {
      String status = status();
      // Patroni 4 has renamed it.
      return status.contains("\"role\": \"master\"") || status.contains("\"role\": \"primary\"");
    }

    boolean isReplica() {
      return status().contains("\"role\": \"replica\"");
    }

    /**
     * Hands the role over. Patroni writes the order to the cluster only once, and refuses if the
     * member that it is connected to has just died. The order is then given again.
     */
    void switchOverTo(Node other) {
      String roles = "{\"leader\":\"" + name + "\",\"candidate\":\"" + other.name + "\"}";
      Conditions.await(
          name + " hands over to " + other.name,
          STEP_MAX,
          () -> {
            // An order whose answer came too early may have been carried out since.
            if (other.isPrimary()) {
              return true;
            }
            HttpResponse<String> response =
                HTTP.send(
                    request("/switchover")
                        .timeout(STEP_MAX)
                        .POST(BodyPublishers.ofString(roles))
                        .build(),
                    BodyHandlers.ofString());
            if (response.statusCode() != 200) {
              throw new IOException(response.statusCode() + " " + response.body());
            }
            return true;
          });
    }

    /** Returns what the server answers, or why it does not. */
    private String ask(String statement) {
      List<String> psql =
          List.of("psql", "-h", "127.0.0.1", "-p", Integer.toString(port), "-U", "postgres");
      Ended ended =
          ChildProcess.start(Map.of("PGPASSWORD", "example"), psql, "-Atc", statement).finish();
      return ended.exitCode() == 0 ? ended.output().strip() : "failed: " + ended.output();
    }

    void write(String statement) throws Exception {
      assertThat(ask(statement)).as(statement).doesNotStartWith("failed: ");
    }

    void awaitSteps(String steps) {
      Conditions.await(
          name + " has steps " + steps,
          STEP_MAX,
          () -> ask("select string_agg(step::text, ',' order by step) from written").equals(steps));
    }

    /** Kills Patroni and PostgreSQL, which is no child of it. */
    void kill() {
      try {
        List<String> pidFile = Files.readAllLines(data.resolve(name + "/data/postmaster.pid"));
        patroni.destroyForcibly();
        ProcessHandle.of(Long.parseLong(pidFile.get(0).strip()))
            .ifPresent(ProcessHandle::destroyForcibly);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      assertThat(hasEnded()).isTrue();
    }

    private boolean hasEnded() {
      try {
        return patroni.waitFor(STEP_MAX.toSeconds(), TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }

    /** Stops both gracefully. */
    @Override
    public void close() {
      if (isStarted) {
        patroni.destroy();
        if (!hasEnded()) {
          kill();
        }
      }
    }
  }
}
