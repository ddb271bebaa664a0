package io.leasehold.conformance;

import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.client.TransactionAdapter;
import io.leasehold.harness.SqlServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import javax.sql.DataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.result.ResultProducers;

/** Opens databases as Java applications do: through a pool, or through a library. */
final class Databases {
  private Databases() {}

  /** Returns a pool of one connection, so that each use sees what the former one left behind. */
  static HikariDataSource pool(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:" + url);
    pool.setMaximumPoolSize(1);
    return pool;
  }

  static String execute(DataSource source, String sql) throws SQLException {
    try (Connection connection = source.getConnection()) {
      return SqlServer.execute(connection, sql);
    }
  }

  static TransactionAdapter<Handle> adapter(Jdbi jdbi) {
    return TransactionAdapter.of(work -> jdbi.useTransaction(work::accept), Databases::rows);
  }

  static List<List<String>> rows(Handle handle, String sql) {
    return handle
        .configure(ResultProducers.class, it -> it.allowNoResults(true))
        .createQuery(sql)
        .mapTo(String.class)
        .map(Collections::singletonList)
        .list();
  }
}
