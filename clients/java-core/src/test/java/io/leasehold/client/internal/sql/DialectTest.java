package io.leasehold.client.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which servers the fence accepts. */
final class DialectTest {
  private record Server(String product) implements SqlSession {
    @Override
    public String execute(String sql) {
      return "";
    }

    @Override
    public void requireTransaction(Dialect dialect) {}

    @Override
    public void discard() {}
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MySQL 8.0.36-0ubuntu0.22.04.1",
        "MySQL 9.1.0",
        "MySQL 26.7.0",
        "MySQL 5.5.5-10.11.6-MariaDB"
      })
  void acceptsMySql8AndMariaDb(String product) throws SQLException {
    assertThat(Dialect.of(new Server(product), false)).isInstanceOf(MySqlDialect.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MySQL 5.7.44",
        "MySQL 8.0.11-TiDB-v8.5.0",
        "MySQL 8.0.30-Vitess",
        "MySQL 8.0.25-OceanBase-v4.3",
        "CockroachDB CCL v24.1"
      })
  void refusesServersThatLockDifferently(String product) {
    assertThatThrownBy(() -> Dialect.of(new Server(product), true)).hasMessageContaining(product);
  }
}
