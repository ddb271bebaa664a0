package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.SqlFence;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.SqlServer;
import io.leasehold.harness.SqlServer.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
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
    database.close();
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
}
