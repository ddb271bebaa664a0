package io.leasehold.liquibase;

import java.util.Optional;
import liquibase.database.Database;
import liquibase.exception.ValidationErrors;
import liquibase.sql.Sql;
import liquibase.sqlgenerator.SqlGeneratorChain;
import liquibase.sqlgenerator.core.AbstractSqlGenerator;
import liquibase.statement.core.UnlockDatabaseChangeLogStatement;

/**
 * Generates the SQL that releases Liquibase's changelog lock only if LOCKEDBY holds the current
 * {@link RowMark}, so another holder's lock is never released. Without a mark, behaves as Liquibase
 * does.
 */
public final class MarkedUnlockGenerator
    extends AbstractSqlGenerator<UnlockDatabaseChangeLogStatement> {
  @Override
  public int getPriority() {
    return MarkedLockGenerator.PRIORITY;
  }

  @Override
  public ValidationErrors validate(
      UnlockDatabaseChangeLogStatement statement,
      Database database,
      SqlGeneratorChain<UnlockDatabaseChangeLogStatement> chain) {
    return chain.validate(statement, database);
  }

  @Override
  public Sql[] generateSql(
      UnlockDatabaseChangeLogStatement statement,
      Database database,
      SqlGeneratorChain<UnlockDatabaseChangeLogStatement> chain) {
    Optional<String> mark = RowMark.current();
    return mark.isPresent()
        ? LockRow.unlock(database, mark.get())
        : chain.generateSql(statement, database);
  }
}
