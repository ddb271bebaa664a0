package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.client.Hold;
import io.leasehold.client.HoldsTask;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.RefusedException;
import io.leasehold.client.TransactionAdapter;
import io.leasehold.client.TransactionTask;
import io.leasehold.harness.SqlServer;
import io.leasehold.harness.SqlServer.Kind;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Tests Java's fenced transactions with a pool and with Jdbi, on the servers of {@link
 * FenceConformanceIT}.
 */
abstract class JavaTransactionCases {
  private static final AtomicInteger TESTS = new AtomicInteger();

  private final String name = "java-" + TESTS.incrementAndGet();
  private final String insert = "INSERT INTO work VALUES ('" + name + "')";
  private final LeaseClient client;
  private final SqlServer database;
  private final Kind kind;
  private final Jdbi jdbi;
  @AutoClose private final HikariDataSource pool;
  @AutoClose private Hold hold;

  JavaTransactionCases(LeaseClient client, SqlServer database, Kind kind) {
    this.client = client;
    this.database = database;
    this.kind = kind;
    pool = Databases.pool(database.url());
    jdbi = Jdbi.create(pool);
  }

  @BeforeEach
  void lock() throws InterruptedException {
    hold = client.tryHold(name, Adapter.SOON, Duration.ofMinutes(1)).orElseThrow();
  }

  private void write(Connection connection) throws SQLException {
    SqlServer.execute(connection, insert);
  }

  private void assertCommitted(int rows) throws SQLException {
    assertThat(database.execute("SELECT count(*) FROM work WHERE name = '" + name + "'"))
        .isEqualTo(Integer.toString(rows));
  }

  /** Runs work through the data source, or through the adapter of two functions. */
  private void transaction(boolean isAdapted, TransactionTask<Connection, Exception> work)
      throws Exception {
    if (isAdapted) {
      hold.transaction(Databases.adapter(jdbi), handle -> work.run(handle.getConnection()));
    } else {
      hold.transaction(pool, work);
    }
  }

  private String idleSetting() {
    return switch (kind) {
      case POSTGRESQL -> "idle_in_transaction_session_timeout";
      case MARIADB -> "idle_write_transaction_timeout";
      case MYSQL -> "wait_timeout";
    };
  }

  /** Returns a query for the session's ID and for all that the fence sets. */
  private String settings() {
    return kind == Kind.POSTGRESQL
        ? "SELECT pg_backend_pid() || ' ' || string_agg(setting, ' ' ORDER BY name) FROM pg_settings WHERE name ~ '^(tcp|idle)_'"
        : "SELECT CONCAT_WS(' ', CONNECTION_ID(), @@" + idleSetting() + ", @leasehold_idle)";
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void thePooledConnectionKeepsItsOwnSettingsAfterEachOutcome(boolean isAdapted) throws Exception {
    Databases.execute(pool, "SET " + idleSetting() + " = 77777");
    String before = Databases.execute(pool, settings());
    transaction(
        isAdapted,
        connection -> {
          assertThat(SqlServer.execute(connection, settings())).isNotEqualTo(before);
          write(connection);
        });
    assertThat(Databases.execute(pool, settings())).isEqualTo(before);

    IOException failure = new IOException();
    assertThatThrownBy(
            () ->
                transaction(
                    isAdapted,
                    connection -> {
                      write(connection);
                      throw failure;
                    }))
        .isSameAs(failure);
    assertThat(Databases.execute(pool, settings())).isEqualTo(before);

    database.execute("UPDATE leasehold_fence SET token = token + 1 WHERE name = '" + name + "'");
    assertThatThrownBy(() -> transaction(isAdapted, this::write))
        .isInstanceOf(RefusedException.class);
    assertThat(Databases.execute(pool, settings())).isEqualTo(before);
    assertCommitted(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-a", "-b"})
  void aTransactionUnderSeveralLocksNeedsEachFenceAndEachLock(String suffix) throws Exception {
    String before = Databases.execute(pool, settings());
    String lock = name + suffix;
    String raise = "UPDATE leasehold_fence SET token = token + %d WHERE name = '" + lock + "'";
    HoldsTask<SQLException> work =
        holds -> {
          holds.transaction(pool, this::write);
          database.execute(raise.formatted(1));
          assertThatThrownBy(() -> holds.transaction(pool, this::write))
              .isInstanceOf(RefusedException.class)
              .hasMessageContaining(lock);
          database.execute(raise.formatted(-1));
          holds.transaction(
              pool,
              connection -> {
                write(connection);
                holds.get(lock).close();
              });
        };
    assertThatThrownBy(() -> client.withLocks(List.of(name + "-b", name + "-a"), work))
        .isInstanceOf(LeaseLostException.class);
    assertCommitted(1);
    assertThat(Databases.execute(pool, settings())).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void serializableTransactionsFollowEachOtherBesideAnOpenOne(boolean isAdapted) throws Exception {
    try (Connection own = database.connect();
        Connection neighbour = database.connect()) {
      for (Connection connection : List.of(own, neighbour)) {
        connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        connection.setAutoCommit(false);
      }
      // PostgreSQL keeps the predicate locks of later transactions until this one has ended.
      SqlServer.execute(neighbour, "SELECT 1");
      DataSource source = new SingleConnectionDataSource(own, true);
      TransactionAdapter<Connection> adapter =
          TransactionAdapter.of(
              work -> {
                work.accept(own);
                own.commit();
              },
              (tx, sql) ->
                  List.of(List.of(SqlServer.execute(tx, sql))).stream()
                      .filter(row -> !row.get(0).equals("ok"))
                      .toList());
      for (int i = 0; i < 3; i++) {
        hold.transaction(
            isAdapted ? adapter : TransactionAdapter.of(source),
            tx -> {
              SqlServer.execute(tx, "SELECT count(*) FROM work");
              write(tx);
            });
      }
    }
    assertCommitted(3);
  }

  @Test
  void theWorkMayCloseItsConnectionAndUseSavepoints() throws SQLException {
    String before = Databases.execute(pool, settings());
    hold.transaction(
        pool,
        connection -> {
          try (connection) {
            write(connection);
            Savepoint savepoint = connection.setSavepoint();
            write(connection);
            connection.rollback(savepoint);
          }
        });
    assertCommitted(1);
    assertThat(Databases.execute(pool, settings())).isEqualTo(before);
  }

  @Test
  void theWorksConnectionAndStatementsEndWithItEvenWithoutAPool() throws SQLException {
    try (Connection shared = database.connect()) {
      DataSource source = new SingleConnectionDataSource(shared, true);
      Connection late = hold.callInTransaction(source, connection -> connection);
      var prepared =
          hold.callInTransaction(source, connection -> connection.prepareStatement(insert));

      assertThatThrownBy(() -> write(late)).hasMessageContaining("transaction has ended");
      assertThatThrownBy(prepared::execute).isInstanceOf(SQLException.class);
    }
    assertCommitted(0);
  }

  @Test
  void theIdleTimeCanBeChosen() throws SQLException {
    var patient = TransactionAdapter.of(pool).withMaxIdle(Duration.ofSeconds(100_001));
    String inside =
        hold.callInTransaction(patient, connection -> SqlServer.execute(connection, settings()));
    assertThat(inside).contains(" 100001");
    if (kind == Kind.POSTGRESQL) {
      assertThat(inside).as("the keepalives and their timeout").endsWith(" 32767 10000 100001000");
    }
  }

  @Test
  void theWorkCannotEndTheTransactionEvenIfItCatchesTheRefusal() throws SQLException {
    List<TransactionTask<Connection, SQLException>> endings =
        List.of(
            Connection::commit, Connection::rollback, connection -> connection.setAutoCommit(true));
    for (var ending : endings) {
      assertThatThrownBy(
              () ->
                  hold.transaction(
                      pool,
                      connection -> {
                        write(connection);
                        assertThatThrownBy(() -> ending.run(connection))
                            .isInstanceOf(IllegalStateException.class);
                      }))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("inside the work");
    }
    assertCommitted(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesAfterAStatementThatEndsTheTransactionAreRolledBack(boolean isAdapted)
      throws SQLException {
    for (String ending : List.of("COMMIT", "ROLLBACK")) {
      assertThatThrownBy(
              () ->
                  transaction(
                      isAdapted,
                      connection -> {
                        SqlServer.execute(connection, ending);
                        write(connection);
                      }))
          .hasMessageContaining("ended inside the work");
    }
    assertCommitted(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCaughtErrorThatAbortsTheTransactionIsReported(boolean isAdapted) throws SQLException {
    assertThatThrownBy(
            () ->
                transaction(
                    isAdapted,
                    connection -> {
                      write(connection);
                      if (kind == Kind.POSTGRESQL) {
                        assertThatThrownBy(() -> SqlServer.execute(connection, "SELECT 1 / 0"))
                            .isInstanceOf(SQLException.class);
                      } else {
                        loseADeadlock(connection);
                        write(connection);
                      }
                    }))
        .hasMessageContaining("ended inside the work");
    assertCommitted(0);
  }

  /** InnoDB rolls back the transaction that has written less. */
  private void loseADeadlock(Connection victim) throws Exception {
    try (Connection winner = database.connect()) {
      winner.setAutoCommit(false);
      SqlServer.execute(winner, "INSERT INTO work VALUES ('')" + ", ('')".repeat(100));
      SqlServer.execute(winner, "INSERT INTO leasehold_fence VALUES ('deadlock', 0, 0)");
      String lockRow = "UPDATE leasehold_fence SET uses = 0 WHERE name = ";
      var waiting = new FutureTask<>(() -> SqlServer.execute(winner, lockRow + "'" + name + "'"));
      new Thread(waiting).start();
      assertThatThrownBy(() -> SqlServer.execute(victim, lockRow + "'deadlock'"))
          .hasMessageContaining("Deadlock");
      waiting.get();
      winner.rollback();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostLockRollsBack(boolean isAdapted) throws SQLException {
    assertThatThrownBy(
            () ->
                transaction(
                    isAdapted,
                    connection -> {
                      write(connection);
                      assertThat(client.breakLock(name)).isTrue();
                      hold.lost().get();
                    }))
        .isInstanceOf(LeaseLostException.class);
    assertCommitted(0);
    assertThat(hold.release()).isFalse();
  }

  @Test
  void anEnclosingTransactionIsRefusedAndLeftIntact() throws SQLException {
    hold.transaction(
        pool,
        connection -> {
          write(connection);
          assertEnclosed(pool);
        });
    new TransactionTemplate(new DataSourceTransactionManager(pool))
        .executeWithoutResult(status -> assertEnclosed(pool));
    try (Connection connection = database.connect()) {
      DataSource joining = new SingleConnectionDataSource(connection, true);
      connection.setAutoCommit(false);
      SqlServer.execute(connection, "SELECT count(*) FROM work");
      assertEnclosed(joining);
      write(connection);
      assertEnclosed(joining);
      assertCommitted(1);
      connection.commit();
    }
    assertCommitted(2);
  }

  private void assertEnclosed(DataSource source) {
    assertThatThrownBy(() -> hold.transaction(source, this::write))
        .hasMessageContaining("within a transaction");
  }

  @Test
  void anAdapterWithoutATransactionIsRefused() throws SQLException {
    TransactionAdapter<Handle> autoCommit =
        TransactionAdapter.of(work -> jdbi.useHandle(work::accept), Databases::rows);
    assertThatThrownBy(() -> hold.transaction(autoCommit, handle -> handle.execute(insert)))
        .hasMessageContaining("auto-commit");
    TransactionAdapter<Handle> idle = TransactionAdapter.of(work -> {}, Databases::rows);
    assertThatThrownBy(() -> hold.transaction(idle, handle -> handle.execute(insert)))
        .hasMessageContaining("before the work");
    assertCommitted(0);
  }

  @Test
  void aPoolWithoutAutoCommitIsNoEnclosingTransaction() throws SQLException {
    pool.setAutoCommit(false);
    pool.setConnectionInitSql("SELECT 1");
    hold.transaction(pool, this::write);
    hold.transaction(pool, this::write);
    assertCommitted(2);
  }

  @Test
  void aConnectionThatCannotBeCleanedUpLeavesThePool() throws SQLException {
    String before = Databases.execute(pool, settings());
    DataSource source = failing(method -> method.equals("rollback"));
    assertThatThrownBy(
            () ->
                hold.transaction(
                    source,
                    connection -> {
                      write(connection);
                      throw new IOException();
                    }))
        .isInstanceOf(IOException.class);
    assertCommitted(0);
    String second = Databases.execute(pool, settings());
    assertNewSession(before, second);

    if (kind != Kind.POSTGRESQL) {
      AtomicBoolean followsCommit = new AtomicBoolean();
      hold.transaction(
          failing(method -> followsCommit.getAndSet(method.equals("commit"))), this::write);
      assertCommitted(1);
      assertNewSession(second, Databases.execute(pool, settings()));
    }
  }

  private static void assertNewSession(String before, String after) {
    assertThat(after).isNotEqualTo(before).endsWith(before.substring(before.indexOf(' ')));
  }

  /** Returns the pool, with connections whose methods fail by their name. */
  private DataSource failing(Predicate<String> fails) {
    return new DelegatingDataSource(pool) {
      @Override
      public Connection getConnection() throws SQLException {
        ProxyFactory proxy = new ProxyFactory(super.getConnection());
        MethodBeforeAdvice fault =
            (method, arguments, target) -> {
              if (fails.test(method.getName())) {
                throw new SQLException("injected into " + method.getName());
              }
            };
        proxy.addAdvice(fault);
        return (Connection) proxy.getProxy();
      }
    };
  }
}
