package io.leasehold.conformance;

import io.leasehold.client.SqlFence;
import io.leasehold.harness.SqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Answers the commands of {@link JavaAdapter} that use a database. */
final class JavaSqlAdapter {
  private final JavaAdapter locks;
  private Connection database;
  private SqlFence fence;

  JavaSqlAdapter(JavaAdapter locks) {
    this.locks = locks;
  }

  String answer(String[] words) throws Exception {
    String name = words[1];
    switch (words[0]) {
      case "connect" -> {
        if (database != null) {
          database.close();
        }
        database = DriverManager.getConnection("jdbc:" + name);
      }
      case "sql" -> {
        return sql(String.join(" ", List.of(words).subList(1, words.length)));
      }
      case "fence" -> fence = SqlFence.raise(locks.hold(name), database);
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
    return "ok";
  }

  private String sql(String statement) throws SQLException {
    switch (statement) {
      case "BEGIN" -> {}
      case "COMMIT" -> database.commit();
      case "ROLLBACK" -> database.rollback();
      default -> {
        return SqlServer.execute(database, statement);
      }
    }
    Optional.ofNullable(fence).ifPresent(SqlFence::close);
    database.setAutoCommit(!statement.equals("BEGIN"));
    return "ok";
  }
}
