package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.harness.SqlServer;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.Locked;
import io.leasehold.spring.boot.LockedAutoConfiguration;
import io.leasehold.testkit.LeaseholdCluster;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Tests fenced methods whose read-only transactions go to a replica, which the test updates by
 * hand.
 */
@Timeout(120)
@Tag("tools")
final class ReplicaIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  /** A reader that waits has looked at the replica a few times by then. */
  private static final int LAG_STATEMENTS = 6;

  private JdbcTemplate primary;
  private JdbcTemplate replica;
  private boolean isReplicating = true;

  /** Runs what it is given. */
  public static class Work {
    @Locked(value = "books", fenced = true)
    public void fenced(Runnable work) {
      work.run();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"POSTGRESQL", "MARIADB"})
  void aReadWaitsForTheHoldersOwnCommitsOrNamesTheReplica(SqlServer.Kind kind) throws Exception {
    try (SqlServer first = SqlServer.start(kind);
        SqlServer second = SqlServer.start(kind)) {
      primary = bank(first);
      replica = bank(second);
      LazyConnectionDataSourceProxy router =
          new LazyConnectionDataSourceProxy(primary.getDataSource());
      router.setReadOnlyDataSource(lagging(second));
      JdbcTransactionManager manager = new JdbcTransactionManager(router);
      JdbcTemplate database = new JdbcTemplate(router);
      TransactionTemplate readOnly = new TransactionTemplate(manager);
      readOnly.setReadOnly(true);
      Runnable deposit =
          () -> {
            Integer read = readOnly.execute(status -> balance(database));
            new TransactionTemplate(manager)
                .executeWithoutResult(
                    status -> database.update("UPDATE account SET balance = ? + 1", read));
          };
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  LeaseholdAutoConfiguration.class, LockedAutoConfiguration.class))
          .withPropertyValues(
              "leasehold.endpoints=" + cluster.connectString(), "leasehold.locks.ttl=4s")
          .withBean(JdbcTransactionManager.class, () -> manager)
          .withBean(Work.class)
          .run(
              context -> {
                Work work = context.getBean(Work.class);
                work.fenced(deposit);
                work.fenced(() -> Collections.nCopies(2, deposit).forEach(Runnable::run));
                assertThat(balance(primary)).isEqualTo(3);

                isReplicating = false;
                assertThatThrownBy(() -> work.fenced(deposit))
                    .hasMessageMatching(
                        ".*the replica .*:%d has not received .*"
                            .formatted(URI.create(second.url()).getPort()));
                assertThat(balance(primary)).isEqualTo(3);
              });
    }
  }

  private static JdbcTemplate bank(SqlServer server) {
    JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource("jdbc:" + server.url()));
    database.execute("CREATE TABLE account (balance int)");
    database.execute("INSERT INTO account VALUES (0)");
    return database;
  }

  private static Integer balance(JdbcTemplate database) {
    return database.queryForObject("SELECT balance FROM account", Integer.class);
  }

  private DataSource lagging(SqlServer server) {
    return new DriverManagerDataSource() {
      @Override
      public Connection getConnection() throws SQLException {
        Connection real = server.connect();
        AtomicInteger statements = new AtomicInteger();
        return (Connection)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("createStatement")
                      && statements.incrementAndGet() == LAG_STATEMENTS
                      && isReplicating) {
                    replicate();
                  }
                  return method.invoke(real, arguments);
                });
      }
    };
  }

  private void replicate() {
    replica.update("UPDATE account SET balance = ?", balance(primary));
    replica.update("DELETE FROM leasehold_fence");
    for (Map<String, Object> row :
        primary.queryForList("SELECT name, token, uses FROM leasehold_fence")) {
      replica.update("INSERT INTO leasehold_fence VALUES (?, ?, ?)", row.values().toArray());
    }
  }
}
