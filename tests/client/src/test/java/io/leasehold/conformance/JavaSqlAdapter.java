package io.leasehold.conformance;

import io.leasehold.client.Hold;
import io.leasehold.client.SqlFence;
import io.leasehold.harness.SqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Answers the commands of {@link JavaAdapter} that use a database. */
final class JavaSqlAdapter {
  private final JavaAdapter locks;
  private Connection database;
  private SqlFence fence;
  private OpenTransaction transaction;

  /** Null unless this is the host that uses JPA. */
  private JpaAccounts jpa;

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
        if (jpa == null && System.getenv("ADAPTER_USES_JPA") != null) {
          jpa = new JpaAccounts("jdbc:" + name);
        }
      }
      case "sql" -> {
        String statement = String.join(" ", List.of(words).subList(1, words.length));
        return transaction == null ? sql(statement) : transaction.ask(statement);
      }
      case "begin" -> transaction = begin(locks.hold(name));
      case "end" -> {
        OpenTransaction ending = transaction;
        transaction = null;
        ending.end(words[2].equals("success"));
      }
      case "fence" -> fence = SqlFence.raise(locks.hold(name), database);
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
    return "ok";
  }

  private OpenTransaction begin(Hold hold) throws Exception {
    if (jpa != null) {
      return OpenTransaction.begin(work -> jpa.transaction(hold, work));
    }
    DataSource source = new SingleConnectionDataSource(database, true);
    return OpenTransaction.begin(
        work ->
            hold.transaction(
                source, connection -> work.accept(sql -> SqlServer.execute(connection, sql))));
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
