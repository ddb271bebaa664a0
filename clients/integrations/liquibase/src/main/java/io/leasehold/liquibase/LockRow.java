package io.leasehold.liquibase;

import java.util.function.Supplier;
import liquibase.database.Database;
import liquibase.database.ObjectQuotingStrategy;
import liquibase.sql.Sql;
import liquibase.sqlgenerator.SqlGeneratorFactory;
import liquibase.statement.DatabaseFunction;
import liquibase.statement.core.UpdateStatement;

/** Writes statements that change the row of Liquibase's lock table. Stateless. */
final class LockRow {
  private static final String LOCKED = "LOCKED";
  private static final String LOCKED_BY = "LOCKEDBY";
  private static final String GRANTED = "LOCKGRANTED";

  private LockRow() {}

  /** Locks the row if it is free, and records the holder. */
  static Sql[] lock(Database database, String lockedBy) {
    return inLegacyQuotes(
        database,
        () ->
            update(database)
                .addNewColumnValue(LOCKED, true)
                .addNewColumnValue(
                    GRANTED, new DatabaseFunction(database.getCurrentDateTimeFunction()))
                .addNewColumnValue(LOCKED_BY, lockedBy)
                .setWhereClause(where(database, LOCKED))
                .addWhereParameter(false));
  }

  /** Unlocks the row if the given holder has locked it. */
  static Sql[] unlock(Database database, String lockedBy) {
    return inLegacyQuotes(
        database,
        () ->
            update(database)
                .addNewColumnValue(LOCKED, false)
                .addNewColumnValue(GRANTED, null)
                .addNewColumnValue(LOCKED_BY, null)
                .setWhereClause(where(database, LOCKED_BY))
                .addWhereParameter(lockedBy));
  }

  private static UpdateStatement update(Database database) {
    return new UpdateStatement(
        database.getLiquibaseCatalogName(),
        database.getLiquibaseSchemaName(),
        database.getDatabaseChangeLogLockTableName());
  }

  private static String where(Database database, String column) {
    return column(database, "ID") + " = 1 AND " + column(database, column) + " = ?";
  }

  private static String column(Database database, String name) {
    return database.escapeColumnName(
        database.getLiquibaseCatalogName(),
        database.getLiquibaseSchemaName(),
        database.getDatabaseChangeLogLockTableName(),
        name);
  }

  /** Builds a statement with the quoting that Liquibase uses for its own tables. */
  private static Sql[] inLegacyQuotes(Database database, Supplier<UpdateStatement> statement) {
    ObjectQuotingStrategy strategy = database.getObjectQuotingStrategy();
    database.setObjectQuotingStrategy(ObjectQuotingStrategy.LEGACY);
    try {
      return SqlGeneratorFactory.getInstance().generateSql(statement.get(), database);
    } finally {
      database.setObjectQuotingStrategy(strategy);
    }
  }
}
