package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.RefusedException;
import io.leasehold.client.TransactionAdapter;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.SqlServer;
import io.leasehold.harness.SqlServer.Kind;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the rules of fenced transactions that {@link FenceConformanceIT} need not repeat on each
 * database.
 */
@Timeout(180)
@Tag("tools")
final class TransactionConformanceIT {
  /** Leaves 4 seconds between the risk and the loss, in which a client must reconnect. */
  private static final Duration TTL = Duration.ofSeconds(12);

  @AutoClose private static LoopbackCluster cluster;
  @AutoClose private static SqlServer database;
  @AutoClose private static LeaseClient ordinary;

  @BeforeAll
  static void start(@TempDir Path home) throws Exception {
    database = SqlServer.start(Kind.POSTGRESQL);
    database.execute("CREATE TABLE payment (job text, amount int)");
    cluster = LoopbackCluster.start(home, "256m", 1);
    ordinary = LeaseClient.connect(cluster.endpoints());
  }

  /** Lists when the cluster is silent. */
  enum Outage {
    IN_A_TRANSACTION,
    IN_A_TRANSACTION_OF_A_RUN,
    BEFORE_THE_TRANSACTION_OF_A_RUN
  }

  @Test
  void aJobWhoseLockWasAtRiskPaysOnlyOnce() {
    Parallel.each(
        Adapter.Language.own(), language -> payThrough(Outage.IN_A_TRANSACTION_OF_A_RUN, language));
  }

  @ParameterizedTest
  @EnumSource(names = {"IN_A_TRANSACTION", "BEFORE_THE_TRANSACTION_OF_A_RUN"})
  @Tag("long")
  void aRiskLastsForItsTransactionAndForItsRun(Outage outage) {
    Parallel.each(Adapter.Language.own(), language -> payThrough(outage, language));
  }

  private static void payThrough(Outage outage, Adapter.Language language) throws SQLException {
    try (Network network = new Network(List.of(cluster.members()));
        Adapter client = new Adapter(language, outage.name(), network.endpoints(), Map.of())) {
      String job = client.name;
      String pay = "sql INSERT INTO payment VALUES ('" + job + "', 100)";
      String commit = "end " + job + " success";
      boolean isRun = outage != Outage.IN_A_TRANSACTION;
      boolean isOpen = outage != Outage.BEFORE_THE_TRANSACTION_OF_A_RUN;
      client.run("connect " + database.url());
      client.hold("lock", job, TTL);
      if (isRun) {
        assertThat(client.ask("once " + job + " monday")).isEqualTo("working");
      }
      if (isOpen) {
        client.run("begin " + job, pay);
      }
      riskAndRecover(client, network, job);
      assertThat(client.ask(isOpen ? commit : "begin " + job)).matches("error \\S*Lost.*");
      if (isRun) {
        assertThat(client.ask("begin " + job)).matches("error \\S*Lost.*");
        assertThat(client.ask("finish " + job + " success")).startsWith("error");
      }

      client.run("release " + job);
      client.hold("lock", job, TTL);
      assertThat(client.ask("once " + job + " monday")).isEqualTo("working");
      client.run("begin " + job, pay, commit);
      assertThat(client.ask("finish " + job + " success")).isEqualTo("recorded");
      assertThat(database.execute("SELECT sum(amount) FROM payment WHERE job = '" + job + "'"))
          .isEqualTo("100");
    }
  }

  private static void riskAndRecover(Adapter client, Network network, String lock) {
    network.setDown(true);
    client.await("state " + lock, "at_risk.*");
    network.setDown(false);
    // Keeps the database from ending the transaction as idle.
    assertThat(client.ask("sql SELECT 1")).isEqualTo("1");
    // A run hides the recovery. It shows in that the lock outlives its former deadline.
    Conditions.letPass(TTL.dividedBy(3).plusMillis(500));
    assertThat(client.state(lock)).doesNotStartWith("lost");
  }

  @Test
  void anAdapterThatJoinsATransactionIsRefused() {
    Jdbi jdbi = Jdbi.create("jdbc:" + database.url());
    jdbi.useTransaction(
        outer -> {
          outer.execute("INSERT INTO payment VALUES ('outer', 1)");
          assertThatThrownBy(
                  () ->
                      ordinary.withLock(
                          "joined", hold -> hold.transaction(Databases.adapter(jdbi), inner -> {})))
              .hasMessageContaining("within a transaction");
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"h2:mem:", "h2:mem:;MODE=PostgreSQL", "h2:mem:;MODE=MySQL", "sqlite::memory:"})
  void aDatabaseForTestsNeedsTheSettingAndStillChecksTheHold(String url) throws Exception {
    String insert = "INSERT INTO payment VALUES (100)";
    try (HikariDataSource pool = Databases.pool(url);
        LeaseClient allowed = allowingUnfenced();
        Hold hold = allowed.tryHold(url, Adapter.SOON, TTL).orElseThrow()) {
      Databases.execute(pool, "CREATE TABLE payment (amount int)");
      TransactionAdapter<Handle> adapter = Databases.adapter(Jdbi.create(pool));
      ordinary.withLock(
          "strict",
          strict -> {
            assertThatThrownBy(() -> strict.transaction(pool, connection -> {}))
                .hasMessageContaining("allowUnfencedDatabases");
            assertThatThrownBy(() -> strict.transaction(adapter, handle -> {}))
                .hasMessageContaining("allowUnfencedDatabases");
          });
      hold.transaction(pool, connection -> SqlServer.execute(connection, insert));
      hold.transaction(adapter, handle -> handle.execute(insert));
      assertThatThrownBy(
              () ->
                  hold.transaction(
                      pool,
                      connection -> {
                        SqlServer.execute(connection, insert);
                        assertThat(hold.release()).isTrue();
                      }))
          .isInstanceOf(LeaseLostException.class);
      assertThat(Databases.execute(pool, "SELECT sum(amount) FROM payment")).isEqualTo("200");
    }
  }

  @Test
  void theSettingForTestsLeavesARealDatabaseFenced() throws SQLException {
    database.execute("INSERT INTO leasehold_fence VALUES ('ahead', 9000000, 1)");
    try (HikariDataSource pool = Databases.pool(database.url());
        LeaseClient allowed = allowingUnfenced()) {
      assertThatThrownBy(
              () -> allowed.withLock("ahead", hold -> hold.transaction(pool, connection -> {})))
          .isInstanceOf(RefusedException.class);
    }
  }

  /** The long tests repeat this on each database. */
  @Test
  void pythonAndNodePassTheTestsOfTheirLibraries() {
    Parallel.each(LibrarySuite.quick(), suite -> suite.run(cluster, database));
  }

  private static LeaseClient allowingUnfenced() {
    return LeaseClient.builder()
        .endpoints(List.of(cluster.endpoints()))
        .allowUnfencedDatabases(true)
        .build();
  }
}
