package io.leasehold.spring.boot;

import io.leasehold.client.TransactionFramework.CommitCheck;
import io.leasehold.spring.boot.internal.orm.StaleSessions;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Tracks the transactions that a thread has open, and the locks under which it works. */
final class ThreadTransactions {
  /** The innermost first. */
  private static final ThreadLocal<Deque<OpenTransaction>> OPEN =
      ThreadLocal.withInitial(ArrayDeque::new);

  private static final ThreadLocal<Deque<CommitCheck>> LOCKS =
      ThreadLocal.withInitial(ArrayDeque::new);

  private static final String TEST_TRANSACTION =
      "org.springframework.test.context.transaction.TestTransaction";

  /** Null outside tests. */
  private static final @Nullable Method IS_IN_TEST =
      SpringTransactions.isPresent(TEST_TRANSACTION)
          ? ClassUtils.getMethod(
              ClassUtils.resolveClassName(
                  TEST_TRANSACTION, ThreadTransactions.class.getClassLoader()),
              "isActive")
          : null;

  /** Resumes a suspended transaction, if there is one, when it is closed. */
  @FunctionalInterface
  interface Suspension extends AutoCloseable {
    Suspension NONE = () -> {};

    @Override
    void close();
  }

  private ThreadTransactions() {}

  private static Deque<OpenTransaction> open() {
    Deque<OpenTransaction> open = OPEN.get();
    // After some failures, a manager calls no listener.
    open.removeIf(OpenTransaction::isCompleted);
    return open;
  }

  static void add(OpenTransaction transaction) {
    open().push(transaction);
  }

  static void remove(OpenTransaction transaction) {
    open().remove(transaction);
  }

  static Optional<OpenTransaction> find(TransactionExecution status) {
    return open().stream().filter(transaction -> transaction.has(status)).findFirst();
  }

  private static Optional<OpenTransaction> innermost() {
    return open().stream().filter(OpenTransaction::isSynchronized).findFirst();
  }

  /** Returns whether this thread is in a transaction of the application that has not ended. */
  static boolean isInTransaction() {
    return TransactionSynchronizationManager.isActualTransactionActive()
        && !hasEnded()
        && !isOnlyInTest();
  }

  static void lockAcquired(BooleanSupplier isHeld) {
    // A test's own transaction has unsaved entities as a rule, and no rival.
    if (!TransactionSynchronizationManager.isActualTransactionActive() || isInTransaction()) {
      StaleSessions.lockAcquired(isHeld);
    }
  }

  static boolean isWriting() {
    return isInTransaction() && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
  }

  /** Returns whether this thread runs the callbacks after a commit or rollback. */
  private static boolean hasEnded() {
    return innermost().filter(OpenTransaction::hasEnded).isPresent();
  }

  /** Returns whether the only transaction is the one that Spring wraps around a test. */
  private static boolean isOnlyInTest() {
    return IS_IN_TEST != null
        && open().size() <= 1
        && Boolean.TRUE.equals(ReflectionUtils.invokeMethod(IS_IN_TEST, null));
  }

  /** Suspends the innermost transaction, as the propagation NOT_SUPPORTED does. */
  static Suspension suspend() {
    return innermost().map(OpenTransaction::suspendUntilClose).orElse(Suspension.NONE);
  }

  /**
   * Suspends a transaction whose last callbacks are running. A transactional method would join it,
   * and its writes would be lost, or committed after the lock's release.
   */
  static Suspension suspendIfEnded() {
    return hasEnded() ? suspend() : Suspension.NONE;
  }

  @SuppressWarnings("try") // The suspension only has to end.
  static <T> T runUnderLock(CommitCheck check, Callable<T> work) throws Exception {
    Deque<CommitCheck> locks = LOCKS.get();
    locks.push(check);
    try (Suspension ended = suspendIfEnded()) {
      return work.call();
    } finally {
      locks.remove(check);
    }
  }

  static void addCheck(CommitCheck check) {
    Deque<CommitCheck> locks = LOCKS.get();
    // Checking two older locks for each new one keeps the list short, at a constant cost.
    for (int i = 0; i < 2 && !locks.isEmpty(); i++) {
      CommitCheck oldest = locks.removeLast();
      if (oldest.begin().isPresent()) {
        locks.push(oldest);
      }
    }
    locks.push(check);
  }

  /**
   * Returns the checks for a transaction that begins now, one for each lock that this thread is
   * under.
   */
  static List<Runnable> beginChecks() {
    List<Runnable> checks = new ArrayList<>();
    LOCKS.get().removeIf(lock -> lock.begin().map(checks::add).isEmpty());
    return checks;
  }

  /** Returns the manager of the innermost transaction. */
  static Optional<AbstractPlatformTransactionManager> manager() {
    return innermost().map(transaction -> transaction.manager);
  }
}
