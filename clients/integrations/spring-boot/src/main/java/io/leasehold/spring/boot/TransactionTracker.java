package io.leasehold.spring.boot;

import io.leasehold.spring.boot.internal.orm.StaleSessions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Applies a thread's locks and fences to each transaction of one manager. Any thread. */
record TransactionTracker(AbstractPlatformTransactionManager manager)
    implements TransactionExecutionListener {
  /** Names the empty transaction that only raises the fence. */
  private static final String FENCE_ONLY = "leasehold.fence";

  /**
   * Adds a listener to a manager, unless it has one.
   *
   * @return the manager without its proxies
   */
  static synchronized AbstractPlatformTransactionManager attach(
      PlatformTransactionManager candidate) {
    if (AopProxyUtils.getSingletonTarget(candidate) instanceof PlatformTransactionManager target) {
      return attach(target);
    }
    if (!(candidate instanceof AbstractPlatformTransactionManager manager)
        || AopUtils.isAopProxy(candidate)) {
      throw new IllegalArgumentException(
          "the fence needs an AbstractPlatformTransactionManager, and no lazy proxy: " + candidate);
    }
    if (manager.getTransactionExecutionListeners().stream()
        .noneMatch(TransactionTracker.class::isInstance)) {
      // Other threads may be iterating over the present list.
      List<TransactionExecutionListener> listeners =
          new CopyOnWriteArrayList<>(manager.getTransactionExecutionListeners());
      listeners.add(new TransactionTracker(manager));
      manager.setTransactionExecutionListeners(listeners);
    }
    return manager;
  }

  @Override
  public void beforeBegin(TransactionExecution status) {
    if (!status.isNewTransaction()) {
      return;
    }
    if (SpringTransactions.HAS_JDBC) {
      FencedConnection.requireOtherDatabase(manager);
    }
    FenceScope scope = FenceScope.current();
    if (scope == null || scope.holdsOf(manager).isEmpty()) {
      return;
    } else if (scope.locksFenceRows()) {
      throw new IllegalStateException(
          "a new transaction (REQUIRES_NEW) within a fenced one would wait for its fence;"
              + " with two databases, set the transactionManager of @Locked");
    } else if (status.isReadOnly() && !scope.canReadIn(manager)) {
      // It cannot write the fence, so an empty transaction does that before it reads.
      commitFence(manager);
    } else if (!scope.isCommittedIn(manager)) {
      // A former holder can commit until the fence is raised.
      scope.holdsOf(manager).forEach(hold -> StaleSessions.mark(manager, hold));
    }
  }

  /** Raises this thread's fences in an empty transaction. */
  static void commitFence(AbstractPlatformTransactionManager manager) {
    TransactionTemplate empty = new TransactionTemplate(manager);
    empty.setName(FENCE_ONLY);
    empty.executeWithoutResult(unused -> {});
  }

  @Override
  public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
    if (failure != null || !execution.isNewTransaction()) {
      return;
    }
    DefaultTransactionStatus status = (DefaultTransactionStatus) execution;
    OpenTransaction transaction = new OpenTransaction(manager, status);
    ThreadTransactions.add(transaction);
    inFenceScope(scope -> scope.add(transaction));
    try {
      FenceScope scope = FenceScope.current();
      transaction.begin(scope == null ? null : scope.nextFence(manager));
    } catch (RuntimeException | Error e) {
      rollBack(status, e);
      throw e;
    }
  }

  /** Runs after the application's synchronizations, which may still write. */
  @Override
  public void beforeCommit(TransactionExecution status) {
    Optional<OpenTransaction> transaction = ThreadTransactions.find(status);
    try {
      RunningJob.requireNoInterrupt();
      transaction.ifPresent(OpenTransaction::requireCommittable);
      // The flush may have taken long.
      RunningJob.requireNoInterrupt();
    } catch (RuntimeException e) {
      // The manager now rolls back, without that callback.
      beforeRollback(status);
      throw e;
    }
    if (transaction.filter(OpenTransaction::canWrite).isPresent()
        && !status.getTransactionName().equals(FENCE_ONLY)) {
      inFenceScope(scope -> scope.report(TransactionOutcomes::commitBegins));
    }
  }

  @Override
  public void afterCommit(TransactionExecution status, @Nullable Throwable failure) {
    RollbackShield.end();
    ThreadTransactions.find(status).ifPresent(TransactionTracker::forget);
  }

  @Override
  public void beforeRollback(TransactionExecution status) {
    Optional<OpenTransaction> transaction = ThreadTransactions.find(status);
    if (transaction.filter(OpenTransaction::isUnderLock).isPresent()
        || FenceScope.current() != null
        || RunningJob.isOnThisThread()) {
      RollbackShield.begin();
    }
    transaction.ifPresent(OpenTransaction::beforeEnd);
  }

  @Override
  public void afterRollback(TransactionExecution status, @Nullable Throwable failure) {
    RollbackShield.end();
    ThreadTransactions.find(status)
        .ifPresent(
            transaction -> {
              forget(transaction);
              inFenceScope(scope -> scope.report(TransactionOutcomes::rolledBack));
            });
  }

  private static void forget(OpenTransaction transaction) {
    ThreadTransactions.remove(transaction);
    inFenceScope(scope -> scope.remove(transaction));
  }

  private static void inFenceScope(Consumer<FenceScope> action) {
    Optional.ofNullable(FenceScope.current()).ifPresent(action);
  }

  /**
   * After a listener's exception, the manager would leave the transaction open and bound to the
   * thread.
   */
  private void rollBack(DefaultTransactionStatus status, Throwable cause) {
    try {
      manager.rollback(status);
    } catch (RuntimeException e) {
      cause.addSuppressed(e);
    }
    // The rollback has resumed an outer scope without a transaction, and the manager will do so
    // again.
    if (TransactionSynchronizationManager.isSynchronizationActive()) {
      TransactionSynchronizationManager.getSynchronizations()
          .forEach(TransactionSynchronization::suspend);
      TransactionSynchronizationManager.clearSynchronization();
    }
  }
}
