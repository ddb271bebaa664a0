package io.leasehold.spring.boot;

import io.leasehold.client.TransactionFramework;
import io.leasehold.client.TransactionFramework.CommitCheck;
import java.sql.Connection;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.springframework.util.ClassUtils;

/**
 * Shows Spring's transactions to every client of this JVM. It keeps Spring's transaction classes
 * optional.
 */
final class SpringTransactions {
  private static final boolean HAS_TRANSACTIONS =
      isPresent("org.springframework.transaction.TransactionExecution");
  static final boolean HAS_JDBC = isPresent("org.springframework.jdbc.datasource.ConnectionHolder");

  private SpringTransactions() {}

  static boolean isPresent(String className) {
    return ClassUtils.isPresent(className, SpringTransactions.class.getClassLoader());
  }

  /** Is public only because {@link java.util.ServiceLoader} requires that. */
  public static final class Provider implements TransactionFramework {
    @Override
    public boolean isWriting() {
      return HAS_TRANSACTIONS && ThreadTransactions.isWriting();
    }

    @Override
    public void lockAcquired(BooleanSupplier isHeld) {
      if (HAS_TRANSACTIONS) {
        ThreadTransactions.lockAcquired(isHeld);
      }
    }

    @Override
    public void addCheck(CommitCheck check) {
      if (HAS_TRANSACTIONS) {
        ThreadTransactions.addCheck(check);
      }
    }

    @Override
    public <T> T runUnderLock(CommitCheck check, Callable<T> work) throws Exception {
      return HAS_TRANSACTIONS ? ThreadTransactions.runUnderLock(check, work) : work.call();
    }

    @Override
    public <T> T runOnConnection(DataSource source, Connection connection, Callable<T> work)
        throws Exception {
      return HAS_JDBC ? FencedConnection.run(source, connection, work) : work.call();
    }
  }
}
