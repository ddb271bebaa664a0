package io.leasehold.client.internal;

import io.leasehold.client.TransactionFramework;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether a thread is in a transaction, of the client or of a {@link TransactionFramework},
 * and refuses the calls that would be wrong there.
 */
public final class EnclosingTransactions {
  private static final ThreadLocal<@Nullable Boolean> IS_OPEN = new ThreadLocal<>();

  private static final TransactionFramework FRAMEWORK =
      ServiceLoader.load(TransactionFramework.class, TransactionFramework.class.getClassLoader())
          .findFirst()
          .orElseGet(NoFramework::new);

  /** Null without Spring's transactions, which an application may use without the starter. */
  private static final @Nullable Method IS_OPEN_IN_SPRING = findSpring();

  private static final class NoFramework implements TransactionFramework {
    @Override
    public boolean isWriting() {
      return false;
    }

    @Override
    public void lockAcquired(BooleanSupplier isHeld) {}

    @Override
    public void addCheck(CommitCheck check) {}

    @Override
    public <T> T runUnderLock(CommitCheck check, Callable<T> work) throws Exception {
      return work.call();
    }

    @Override
    public <T> T runOnConnection(DataSource source, Connection connection, Callable<T> work)
        throws Exception {
      return work.call();
    }
  }

  private EnclosingTransactions() {}

  private static @Nullable Method findSpring() {
    try {
      return Class.forName(
              "org.springframework.transaction.support.TransactionSynchronizationManager")
          .getMethod("isActualTransactionActive");
    } catch (ReflectiveOperationException | LinkageError e) {
      return null;
    }
  }

  public static TransactionFramework framework() {
    return FRAMEWORK;
  }

  private static boolean isWriting() {
    return IS_OPEN.get() != null || FRAMEWORK.isWriting();
  }

  /** Refuses a new lock in a transaction, even one that would be kept until after the commit. */
  public static void requireNoneForLock(Object lock) {
    if (isWriting()) {
      throw new IllegalStateException(
          "lock "
              + lock
              + " cannot be taken inside a transaction, which reads before the lock and commits"
              + " after its release. Take the lock first, and begin the transaction under it."
              + " Name several locks in one call, since nested calls can deadlock. If"
              + " the lock guards something other than the database, set guardsDatabase to false");
    }
  }

  /** Refuses a run in a transaction. */
  public static void requireNoneForRun(String run) {
    if (isWriting()) {
      throw new IllegalStateException(
          "run "
              + run
              + " cannot begin inside a transaction: it would be recorded before the commit, and"
              + " even after a rollback. Begin the transaction inside the job");
    }
  }

  /**
   * Runs a fenced transaction as the only one of this thread. An inner one would commit on its own,
   * or wait for the outer one's fence.
   */
  public static <R> R runAlone(Callable<R> transaction) throws Exception {
    if (IS_OPEN.get() != null) {
      throw refusal("this thread is in the work of another fenced transaction");
    }
    if (IS_OPEN_IN_SPRING != null && Boolean.TRUE.equals(IS_OPEN_IN_SPRING.invoke(null))) {
      throw refusal(
          "Spring has begun one on this thread. Begin that transaction with FencedTransactions instead");
    }
    IS_OPEN.set(true);
    try {
      return transaction.call();
    } finally {
      IS_OPEN.remove();
    }
  }

  /** Returns what a fenced transaction throws within another transaction. */
  public static IllegalStateException refusal(String evidence) {
    return new IllegalStateException(
        "a fenced transaction cannot begin within a transaction: " + evidence);
  }
}
