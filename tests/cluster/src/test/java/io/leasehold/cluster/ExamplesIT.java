package io.leasehold.cluster;

import static io.leasehold.cluster.ExampleRunner.SOON;
import static io.leasehold.cluster.ExampleRunner.awaitLastLine;
import static io.leasehold.cluster.ExampleRunner.finish;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.client.RunSchedule;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.SqlServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the guides' programs, also through a lost lease. The examples of tests run with the tests of
 * the test kit, and with those of the Python and Node clients.
 */
@Tag("tools")
@Timeout(180)
final class ExamplesIT {
  @TempDir static Path home;
  @AutoClose private static LoopbackCluster cluster;

  @BeforeAll
  static void startCluster() {
    assumeTrue(
        HostPrograms.works(ExampleRunner.PYTHON, "-c", "import psycopg")
            && Files.isDirectory(ExampleRunner.NODE_MODULES),
        "needs Python's psycopg, and npm install in clients/node");
    cluster = LoopbackCluster.start(home.resolve("cluster"), "256m", 1);
  }

  /** Runs a scenario with all the files at the same time, since the programs mostly sleep. */
  private static void withEach(String files, ThrowingConsumer<ExampleRunner> scenario) {
    CompletableFuture.allOf(
            Stream.of(files.split(" "))
                .map(
                    file ->
                        CompletableFuture.runAsync(
                            () -> with(file, scenario), task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  private static void with(String file, ThrowingConsumer<ExampleRunner> scenario) {
    try (ExampleRunner example = new ExampleRunner(file, cluster.endpoints(), home)) {
      scenario.accept(example);
    } catch (Throwable e) {
      throw new AssertionError(file + ": " + e.getMessage(), e);
    }
  }

  @Test
  void helloConnects() {
    withEach("Hello.java hello.py hello.mjs", ExampleRunner::runAsShown);
  }

  @Test
  void aKeyEndsWithItsLease() {
    withEach(
        "LeasedKey.java leased_key.py leased-key.mjs",
        example -> {
          ChildProcess worker = example.start();
          worker.awaitOutput("worker 7");
          example.revoke("workers/7");
          assertThat(finish(worker)).contains("lost the lease");
          example.assertShown(worker);
        });
  }

  @Test
  void aWatcherSeesAKeyComeAndGo() {
    withEach(
        "WatchKeys.java watch_keys.py watch-keys.mjs",
        example -> {
          ChildProcess watcher = example.start();
          watcher.awaitOutput("workers: 0");
          example.client.keys().put("workers/7", "idle", example.client.leases().grant(SOON).id());
          watcher.awaitOutput("idle");
          example.revoke("workers/7");
          assertThat(watcher.awaitLines(4)).isEqualTo(example.shown());
        });
  }

  @Test
  void aJobStopsWhenItLosesItsLock() {
    withEach(
        "LockedJob.java locked_job.py locked_job_async.py locked-job.mjs",
        example -> {
          assertThat(example.runAndLose("backup", "copying orders"))
              .noneMatch(line -> line.contains("customers"));
          example.runAsShown();
        });
  }

  @Test
  void aTransferTakesItsLocksInTheOrderOfTheirNames() {
    withEach("Transfer.java transfer.py transfer.mjs", ExampleRunner::runAsShown);
  }

  @Test
  void aLongJobStartsAgainAfterALoss() {
    withEach(
        "LongJob.java long_job.py long-job.mjs",
        example ->
            assertThat(example.runAndLose("report", "page 1"))
                .containsSubsequence(example.shown()));
  }

  @Test
  void aWorkerGoesOnAfterAnInterruptThatJoinHasKept() {
    with(
        "RetryingWorker.java",
        example -> {
          ChildProcess worker = example.start();
          worker.awaitOutput("sending");
          Conditions.await(
              "a lost lock",
              SOON,
              () -> {
                example.client.breakLock("outbox");
                return worker.output().contains("lost the lock");
              });
          Conditions.await(
              "the next batch",
              SOON,
              () -> worker.output().matches("(?s).*lost the lock.*sending.*"));
          stop(worker);
          example.assertShown(worker);
        });
  }

  @Test
  void aLostRunIsRepeatedAndAFinishedRunIsSkipped() {
    RunSchedule nights = RunSchedule.every("day").from("23:30").zone(ZoneId.of("Europe/Berlin"));
    withEach(
        "NightlyJob.java nightly_job.py nightly-job.mjs",
        example -> {
          assertThat(example.runAndLose("report", "writing")).doesNotContain("done");
          String run = nights.runName();
          example.runAsShown();
          List<String> again = finish(example.start());
          // The next night may begin during the test.
          if (nights.runName().equals(run)) {
            assertThat(again).containsExactly("skipped run " + run);
          }
        });
  }

  @Test
  void aLeaderLeadsAgainAfterALossAndResignsAtShutdown() {
    withEach(
        "ElectedWorker.java elected_worker.py elected-worker.mjs",
        example -> {
          ChildProcess worker = example.start();
          worker.awaitOutput("leading with");
          example.revoke("scheduler/");
          worker.awaitOutput("stopped leading");
          var next =
              Conditions.awaitValue(
                  "a new term", SOON, () -> example.client.holder("scheduler").orElse(null));
          worker.awaitOutput("leading with token " + next.fencingToken());
          stop(worker);
          assertThat(example.client.holder("scheduler")).isEmpty();
          example.assertShown(worker);
        });
  }

  @Test
  void instancesFindEachOtherAndRegisterAgainAfterALoss() {
    withEach(
        "RegisteredService.java registered_service.py registered-service.mjs",
        example -> {
          ChildProcess first = example.start();
          first.awaitOutput("web:");
          ChildProcess second = example.start("10.0.0.8:8080");
          second.awaitOutput("10.0.0.7:8080 10.0.0.8:8080");
          first.awaitOutput("10.0.0.8");
          stop(second);
          assertThat(example.client.keys().getPrefix("services/web/")).hasSize(1);
          assertThat(first.awaitLines(3)).isEqualTo(example.shown());

          example.revoke("services/web/");
          Conditions.await("a new registration", SOON, () -> example.leaseOf("services/web/") != 0);
        });
  }

  @Test
  void anImportContinuesFromItsCheckpointAndStoresNoneAfterALoss() {
    withEach(
        "Checkpoint.java checkpoint.py checkpoint.mjs",
        example -> {
          example.runAsShown();
          assertThat(example.runAndLose("import", "importing")).startsWith("importing batch 4");
          assertThat(example.client.keys().get("import.position")).contains("3");
        });
  }

  @Test
  void aDepositIsRolledBackAfterALoss() throws Exception {
    String guide = Files.readString(Distribution.ROOT.resolve("docs/use/protect.md"));
    try (SqlServer server = SqlServer.start(SqlServer.Kind.POSTGRESQL)) {
      withEach(
          "Deposit.java deposit.py deposit.mjs",
          example -> {
            server.execute("CREATE DATABASE \"" + example.file + "\"");
            String url = server.url().replace("/test", "/" + example.file);
            example.variables.put("DATABASE_URL", url);
            try (Connection database = DriverManager.getConnection("jdbc:" + url)) {
              SqlServer.execute(database, Guides.block(guide, "sql"));
              assertThat(example.runAndLose("accounts", "added")).doesNotContain("committed");
              example.runAsShown();
              assertThat(SqlServer.execute(database, "SELECT balance FROM accounts"))
                  .isEqualTo("100");
            }
          });
    }
  }

  @Test
  void workersShareTheQueuesAndContinueAfterALoss() {
    with(
        "QueueWorker.java",
        example -> {
          ChildProcess first = example.start();
          first.awaitOutput("owns 64");
          ChildProcess second = example.start();
          awaitLastLine(first, "owns 32 queues");
          second.awaitOutput("owns 32");
          stop(second);
          awaitLastLine(first, "owns 64 queues");
          example.assertShown(first);

          example.revoke("queues/partitions/7/");
          long atLoss = offset(example);
          Conditions.await("the queue is consumed again", SOON, () -> offset(example) > atLoss);
        });
  }

  private static long offset(ExampleRunner example) {
    return Long.parseLong(example.client.keys().get("offsets/7").orElse("0"));
  }

  private static void stop(ChildProcess process) {
    process.signal("TERM");
    // A JVM reports the signal in its exit code.
    assertThat(process.awaitExit(SOON)).as(process.output()).isIn(0, 143);
  }
}
