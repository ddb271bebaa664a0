package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.client.HeldTask;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.SqlFence;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.SqlServer;
import io.leasehold.harness.SqlServer.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the SQL fence of each client on each database, with the Java client as its rival. */
@ParameterizedClass
@EnumSource(Kind.class)
@Timeout(180)
@Tag("tools")
final class FenceConformanceIT {
  private static final Duration TTL = Duration.ofMinutes(1);

  @AutoClose private static LoopbackCluster cluster;
  @AutoClose private static LeaseClient rival;
  @AutoClose private static Network network;
  private static List<Adapter> clients = List.of();
  private static SqlServer database;

  @Parameter Kind kind;

  @BeforeAll
  static void start(@TempDir Path home) {
    cluster = LoopbackCluster.start(home, "256m", 1);
    rival = LeaseClient.connect(cluster.endpoints());
    network = new Network(List.of(cluster.members()));
    clients =
        Adapter.Language.own().stream()
            .map(
                it ->
                    new Adapter(
                        it,
                        "sql",
                        network.endpoints(),
                        Map.of("LEASE_CLIENT_NAMESPACE", "team's/")))
            .toList();
  }

  @AfterAll
  static void stop() {
    clients.forEach(Adapter::close);
  }

  @BeforeParameterizedClassInvocation
  static void startDatabase(Kind kind) throws Exception {
    database = SqlServer.start(kind);
    database.execute("CREATE TABLE work (name varchar(99))");
  }

  @AfterParameterizedClassInvocation
  static void stopDatabase() {
    if (database != null) {
      database.close();
      database = null;
    }
  }

  @BeforeEach
  void connect() {
    Parallel.each(clients, client -> client.run("connect " + database.url()));
  }

  private String lockOf(Adapter client, String purpose) {
    return (kind + client.name + purpose).replace(' ', '-');
  }

  /** Takes a lock as the rival, and writes its name under the fence. */
  private static void rivalWorks(String lock) throws Exception {
    try (Hold hold = rival.tryHold("team's/" + lock, Adapter.SOON, TTL).orElseThrow();
        Connection connection = database.connect()) {
      connection.setAutoCommit(false);
      SqlFence fence = SqlFence.raise(hold, connection);
      SqlServer.execute(connection, "INSERT INTO work VALUES ('" + lock + "')");
      connection.commit();
      fence.close();
    }
  }

  @Test
  void theManualsCleanUpDeletesOnlyTheOldRowsOfAPrefix() throws Exception {
    List<String> page =
        Files.readAllLines(Distribution.ROOT.resolve("docs/reference/fence-and-runs.md"));
    int first = page.indexOf("SELECT max(token) FROM leasehold_fence;");
    String oldRow = "SELECT count(*) FROM leasehold_fence WHERE name = 'team''s/order-1'";
    for (String lock : List.of("order-1", "order-2", "scheduler", "order-3")) {
      rivalWorks(lock);
    }
    String mark = database.execute(page.get(first));
    rivalWorks("order-2");
    int rows = fenceRows();

    database.execute(page.get(first + 1).replace("order-", "team''s/order-").replace("?", mark));
    assertThat(database.execute(oldRow)).isEqualTo("0");
    assertThat(fenceRows()).isEqualTo(rows - 1);

    rivalWorks("order-1");
    assertThat(database.execute(oldRow)).isEqualTo("1");
  }

  private static int fenceRows() throws SQLException {
    return Integer.parseInt(database.execute("SELECT count(*) FROM leasehold_fence"));
  }

  private void isolate(Adapter client, String level) {
    client.run(
        "sql SET SESSION "
            + (kind == Kind.POSTGRESQL ? "CHARACTERISTICS AS " : "")
            + "TRANSACTION ISOLATION LEVEL "
            + level);
  }

  @ParameterizedTest
  @ValueSource(strings = {"READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"})
  void aReadBeforeTheFenceNeverHidesTheFormerHoldersWork(String level) throws Exception {
    database.execute("CREATE TABLE IF NOT EXISTS other (id int)");
    // On MariaDB, serializable reads take locks instead of a snapshot.
    boolean hasSnapshot =
        level.equals("REPEATABLE READ")
            || (level.equals("SERIALIZABLE") && kind == Kind.POSTGRESQL);
    for (Adapter client : clients) {
      String lock = lockOf(client, level);
      isolate(client, level);
      // The first round has no row in its snapshot.
      for (int round = 1; round <= 2; round++) {
        client.run("sql BEGIN", "sql SELECT id FROM other");
        rivalWorks(lock);
        client.hold("lock", lock, TTL);
        if (hasSnapshot) {
          assertThat(client.ask("fence " + lock))
              .matches("error .*(could not serialize|repeat the transaction).*")
              .doesNotContain("Lost");
          client.run("sql ROLLBACK", "sql BEGIN");
        }
        client.run("fence " + lock);
        assertThat(client.ask("sql SELECT count(*) FROM work WHERE name = '" + lock + "'"))
            .isEqualTo("" + round);
        // Only the second of these two fences is closed.
        client.run(
            "sql COMMIT",
            "sql BEGIN",
            "fence " + lock,
            "fence " + lock,
            "sql COMMIT",
            "release " + lock);
        assertNoIdleTimeout(client);
      }
      assertThat(
              database.execute(
                  "SELECT uses FROM leasehold_fence WHERE name = 'team''s/" + lock + "'"))
          .isEqualTo("8");
    }
  }

  private void assertNoIdleTimeout(Adapter client) {
    String query =
        switch (kind) {
          case POSTGRESQL -> "SHOW idle_in_transaction_session_timeout";
          case MARIADB -> "SELECT @@idle_write_transaction_timeout";
          case MYSQL -> "SELECT @@wait_timeout <> @@global.wait_timeout";
        };
    assertThat(client.ask("sql " + query)).isEqualTo("0");
  }

  @Test
  void aHolderThatHasNotHeardOfItsLossIsRefused() {
    Parallel.each(clients, client -> client.hold("lock", lockOf(client, "deaf"), TTL));
    network.setDown(true);
    try {
      Parallel.each(
          clients,
          client -> {
            String lock = lockOf(client, "deaf");
            assertThat(rival.breakLock("team's/" + lock)).isTrue();
            rivalWorks(lock);
            client.run("sql BEGIN");
            assertThat(client.ask("fence " + lock))
                .matches("error \\S*Lost.*the database has token.*");
            // The refused holder does not keep the row from the next one.
            database.execute(
                "SELECT token FROM leasehold_fence WHERE name = 'team''s/"
                    + lock
                    + "' FOR UPDATE NOWAIT");
            client.run("sql ROLLBACK");
            assertNoIdleTimeout(client);
          });
    } finally {
      network.setDown(false);
    }
  }

  @Test
  void aHolderThatIsPausedInATransactionBlocksItsSuccessorOnlyForATtl() {
    Parallel.each(
        clients,
        client -> {
          String lock = lockOf(client, "paused");
          client.hold("lock", lock, Duration.ofSeconds(4));
          client.run("sql BEGIN", "fence " + lock);
          client.signal("STOP");
          rivalWorks(lock);
          assertThat(client.thawAndAsk("sql COMMIT")).startsWith("error");
        });
  }

  @Test
  void theTableOfRelease04StillFences() throws Exception {
    String file = "0.4.0-fence-" + (kind == Kind.POSTGRESQL ? "postgresql" : "mariadb") + ".sql";
    database.execute("ALTER TABLE leasehold_fence RENAME TO current_fence");
    try {
      for (String statement : Files.readAllLines(Distribution.RELEASED_DATA.resolve(file))) {
        database.execute(statement);
      }
      for (Adapter client : clients) {
        client.hold("lock", "released", TTL);
        client.run("sql BEGIN", "fence released", "sql COMMIT", "release released");
        client.hold("lock", "released-ahead", TTL);
        client.run("sql BEGIN");
        String refusal = client.ask("fence released-ahead");
        client.run("sql ROLLBACK", "release released-ahead");
        assertThat(refusal).startsWith("error").contains("9000000");
      }
      assertThat(
              database.execute("SELECT uses FROM leasehold_fence WHERE name = 'team''s/released'"))
          .isEqualTo(Integer.toString(5 + clients.size()));
    } finally {
      database.execute("DROP TABLE IF EXISTS leasehold_fence");
      database.execute("ALTER TABLE current_fence RENAME TO leasehold_fence");
    }
  }

  @Test
  void mistakesAreNamed() {
    Parallel.each(
        clients,
        client -> {
          String lock = lockOf(client, "mistake");
          for (String mode : List.of("read", "permit")) {
            client.hold(mode, lock + mode, TTL);
            assertThat(client.ask("fence " + lock + mode)).contains("needs an exclusive lock");
          }
          client.hold("lock", lock + "x".repeat(1024), TTL);
          assertThat(client.ask("fence " + lock + "x".repeat(1024))).contains("1024 bytes");
          client.hold("lock", lock, TTL);
          assertThat(client.ask("fence " + lock)).contains("auto-commit");

          for (String name : List.of(lock, lock.toUpperCase(Locale.ROOT), lock + " ")) {
            database.execute(
                "INSERT INTO leasehold_fence VALUES ('team''s/" + name + "', 9007199254740993, 1)");
          }
          client.run("sql BEGIN");
          String refusal = client.ask("fence " + lock);
          assertThat(refusal).contains("Refused", "9007199254740993", "set up anew");
          client.run(
              "sql ROLLBACK",
              "sql " + refusal.substring(refusal.indexOf("DELETE")),
              "sql BEGIN",
              "fence " + lock,
              "sql COMMIT");
        });
  }

  private static String insert(String name) {
    return "sql INSERT INTO work VALUES ('" + name + "')";
  }

  private static String rowsOf(String name) throws Exception {
    return database.execute("SELECT count(*) FROM work WHERE name = '" + name + "'");
  }

  @Test
  void aTransactionCommitsOnlyIfItsWorkReturns() {
    Parallel.each(
        clients,
        client -> {
          String lock = lockOf(client, "commit");
          long token = client.hold("lock", lock, TTL);
          client.run("begin " + lock, insert(lock));
          assertThat(rowsOf(lock)).isEqualTo("0");
          client.run("end " + lock + " success");
          assertNoIdleTimeout(client);
          assertThat(
                  database.execute(
                      "SELECT token FROM leasehold_fence WHERE name = 'team''s/" + lock + "'"))
              .isEqualTo(Long.toString(token));

          client.run("begin " + lock, insert(lock));
          assertThat(client.ask("end " + lock + " failure")).startsWith("error");
          assertNoIdleTimeout(client);
          assertThat(rowsOf(lock)).isEqualTo("1");
        });
  }

  @Test
  void aTransactionSurvivesAHandOverButNotALoss() {
    Parallel.each(
        clients,
        client -> {
          String lock = lockOf(client, "veto");
          client.hold("lock", lock, TTL);
          client.run("begin " + lock, insert(lock));
          var unused = rival.handOver("team's/" + lock).reason("deploy").request();
          client.await("asked " + lock, "deploy.*");
          client.run("end " + lock + " success", "begin " + lock, insert(lock));
          assertThat(rival.breakLock("team's/" + lock)).isTrue();
          client.await("state " + lock, "lost.*");
          assertThat(client.ask("end " + lock + " success")).matches("error \\S*Lost.*");
          assertThat(client.ask("begin " + lock)).matches("error \\S*Lost.*");
          assertNoIdleTimeout(client);
          assertThat(rowsOf(lock)).isEqualTo("1");
        });
  }

  @Test
  void aTransactionRefusesAnEnclosingOneAndACommitInside() {
    Parallel.each(
        clients,
        client -> {
          String lock = lockOf(client, "nested");
          client.hold("lock", lock, TTL);
          client.run("sql BEGIN", insert(lock));
          assertThat(client.ask("begin " + lock)).startsWith("error").contains("transaction");
          assertThat(rowsOf(lock)).isEqualTo("0");
          client.run("sql COMMIT");
          assertThat(rowsOf(lock)).isEqualTo("1");

          for (String ending : List.of("sql COMMIT", "sql ROLLBACK")) {
            client.run("begin " + lock, ending);
            assertThat(client.ask("end " + lock + " success"))
                .startsWith("error")
                .contains("commit");
            assertNoIdleTimeout(client);
          }
        });
  }

  /**
   * Follows the manual's recipe, for a job that loses its lock between its commit and its record.
   */
  @Test
  void aTransactionWithAUniqueRowRunsExactlyOnce() throws Exception {
    List<String> manual =
        Files.readAllLines(Distribution.ROOT.resolve("docs/reference/fence-and-runs.md"));
    List<String> recipe =
        manual.stream().filter(line -> line.matches("(CREATE|INSERT) .*job_run.*")).toList();
    database.execute(recipe.get(0));
    String claim = recipe.get(kind == Kind.POSTGRESQL ? 1 : 2);
    String job = kind + "-payout";
    AtomicInteger attempts = new AtomicInteger();
    try (HikariDataSource pool = Databases.pool(database.url())) {
      HeldTask<Exception> payOut =
          hold -> {
            hold.transaction(
                pool,
                connection -> {
                  try (PreparedStatement statement = connection.prepareStatement(claim)) {
                    statement.setString(1, job);
                    statement.setString(2, hold.runName().orElseThrow());
                    if (statement.executeUpdate() == 1) {
                      SqlServer.execute(connection, "INSERT INTO work VALUES ('" + job + "')");
                    }
                  }
                });
            if (attempts.incrementAndGet() == 1) {
              assertThat(rival.breakLock(job)).isTrue();
            }
          };
      assertThatThrownBy(() -> rival.withLock(job, hold -> hold.once("monday", payOut)))
          .isInstanceOf(LeaseLostException.class);
      for (String run : List.of("monday", "monday", "tuesday")) {
        rival.withLock(job, hold -> hold.once(run, payOut));
      }
    }
    assertThat(attempts).as("Monday's duplicate is recorded as a success").hasValue(3);
    assertThat(rowsOf(job)).isEqualTo("2");
  }

  @Test
  @Tag("long")
  void aBlockedSuccessorPrintsAQueryThatFindsTheBlocker(@TempDir Path logs) throws Exception {
    Map<String, String> variables =
        Map.of("JAVA_TOOL_OPTIONS", "-Dslf4j.provider=" + WarningsOnStandardError.class.getName());
    Duration ttl = Duration.ofSeconds(3);
    for (Adapter.Language language : Adapter.Language.own()) {
      Path log = logs.resolve(language.name());
      var logging = new Adapter.Language(language.name(), language.command() + " 2>'" + log + "'");
      try (Adapter client = new Adapter(logging, "blocked", cluster.endpoints(), variables);
          Connection blocker = database.connect()) {
        String lock = lockOf(client, "");
        client.run("connect " + database.url());
        client.hold("lock", lock, ttl);
        client.run("begin " + lock, "end " + lock + " success");
        blocker.setAutoCommit(false);
        SqlServer.execute(
            blocker, "UPDATE leasehold_fence SET uses = 0 WHERE name = '" + lock + "'");

        long begun = System.nanoTime();
        FutureTask<String> waiting = new FutureTask<>(() -> client.ask("begin " + lock));
        new Thread(waiting).start();
        Conditions.await(
            "a warning of " + client,
            Adapter.SOON,
            () -> Files.readString(log).matches("(?s).*SELECT.*\\n"));
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
            .isGreaterThan(ttl.multipliedBy(2).minusMillis(100));
        String warning = Files.readString(log);
        String query =
            warning.substring(warning.indexOf("SELECT")).lines().findFirst().orElseThrow();
        String ownId =
            kind == Kind.POSTGRESQL ? "SELECT pg_backend_pid()" : "SELECT CONNECTION_ID()";
        String foundId = kind == Kind.POSTGRESQL ? "SELECT pid FROM (" + query + ") found" : query;
        assertThat(database.execute(foundId))
            .as(warning)
            .isEqualTo(SqlServer.execute(blocker, ownId));

        blocker.rollback();
        assertThat(waiting.get()).isEqualTo("ok");
        client.run("end " + lock + " success");
        assertThat(Files.readString(log)).containsOnlyOnce(query);
      }
    }
  }

  @Test
  @Tag("long")
  void pythonAndNodePassTheTestsOfTheirLibraries() {
    Parallel.each(LibrarySuite.all(), suite -> suite.run(cluster, database));
  }

  @Test
  @Tag("long")
  void pythonPassesThemWithSqlAlchemy2() {
    LibrarySuite.withSqlAlchemy2().run(cluster, database);
  }

  @Nested
  final class InJava extends JavaTransactionCases {
    InJava() {
      super(rival, database, kind);
    }
  }
}
