package io.leasehold.spring.boot.internal.orm;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Finds out whether an entity has a table. The result class of a native query often has none. Any
 * thread.
 */
final class EntityTables {
  /** The SQL states of PostgreSQL, of MariaDB and MySQL, and of H2. */
  private static final Set<String> NO_SUCH_TABLE = Set.of("42P01", "42S02", "42S03", "42S04");

  /** A missing table is not remembered, since it may be created later. */
  private static final Set<EntityPersister> FOUND =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private EntityTables() {}

  static boolean exists(EventSource session, EntityPersister persister) {
    if (!FOUND.contains(persister)
        && session.doReturningWork(
            connection -> canRead(connection, persister.getMappedTableDetails().getTableName()))) {
      FOUND.add(persister);
    }
    return FOUND.contains(persister);
  }

  private static boolean canRead(Connection connection, String table) throws SQLException {
    // On PostgreSQL, the error would abort the whole transaction.
    boolean needsSavepoint =
        !connection.getAutoCommit() && connection.getMetaData().supportsSavepoints();
    Savepoint before = needsSavepoint ? connection.setSavepoint() : null;
    try (Statement statement = connection.createStatement()) {
      statement.execute("SELECT 1 FROM " + table + " probe WHERE 1 = 0");
      return true;
    } catch (SQLException e) {
      if (before != null) {
        connection.rollback(before);
      }
      // SQLite has no SQL states.
      return e.getSQLState() == null
          ? !String.valueOf(e.getMessage()).contains("no such table")
          : !NO_SUCH_TABLE.contains(e.getSQLState());
    }
  }
}
