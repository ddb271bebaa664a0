package io.leasehold.client.internal.sql;

import java.lang.reflect.Method;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a fenced transaction on a thread that is already in a transaction. The inner one would
 * commit on its own, or wait for the outer one's fence.
 */
public final class EnclosingTransactions {
  private static final ThreadLocal<Boolean> IS_OPEN = ThreadLocal.withInitial(() -> false);

  /** Null if the application does not use Spring's transactions. */
  private static final @Nullable Method IS_OPEN_IN_SPRING = findSpring();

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

  /** Runs a transaction as the only one of this thread. */
  public static <R> R runAlone(Callable<R> transaction) throws Exception {
    if (IS_OPEN.get()) {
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

  static IllegalStateException refusal(String evidence) {
    return new IllegalStateException(
        "a fenced transaction cannot begin within a transaction: " + evidence);
  }
}
