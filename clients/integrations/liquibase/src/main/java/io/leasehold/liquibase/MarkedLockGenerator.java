package io.leasehold.liquibase;

import java.util.Optional;
import liquibase.database.Database;
import liquibase.exception.ValidationErrors;
import liquibase.sql.Sql;
import liquibase.sqlgenerator.SqlGeneratorChain;
import liquibase.sqlgenerator.core.AbstractSqlGenerator;
import liquibase.statement.core.LockDatabaseChangeLogStatement;

/**
 * Generates the SQL that takes Liquibase's changelog lock and writes the current {@link RowMark},
 * if any, to its LOCKEDBY column.
 */
public final class MarkedLockGenerator
    extends AbstractSqlGenerator<LockDatabaseChangeLogStatement> {
  /** Takes precedence over the database-specific generators. */
  static final int PRIORITY = 100;

  @Override
  public int getPriority() {
    return PRIORITY;
  }

  @Override
  public ValidationErrors validate(
      LockDatabaseChangeLogStatement statement,
      Database database,
      SqlGeneratorChain<LockDatabaseChangeLogStatement> chain) {
    return chain.validate(statement, database);
  }

  @Override
  public Sql[] generateSql(
      LockDatabaseChangeLogStatement statement,
      Database database,
      SqlGeneratorChain<LockDatabaseChangeLogStatement> chain) {
    Optional<String> mark = RowMark.current();
    return mark.isPresent()
        ? LockRow.lock(database, mark.get())
        : chain.generateSql(statement, database);
  }
}
