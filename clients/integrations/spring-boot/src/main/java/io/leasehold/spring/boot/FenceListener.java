package io.leasehold.spring.boot;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.apache.commons.logging.LogFactory;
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

/** Applies a thread's {@link FenceScope} to each transaction of one manager. Any thread. */
record FenceListener(AbstractPlatformTransactionManager manager, AtomicBoolean hasWarned)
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
        .noneMatch(FenceListener.class::isInstance)) {
      // Other threads may be iterating over the present list.
      List<TransactionExecutionListener> listeners =
          new CopyOnWriteArrayList<>(manager.getTransactionExecutionListeners());
      listeners.add(new FenceListener(manager, new AtomicBoolean()));
      manager.setTransactionExecutionListeners(listeners);
    }
    return manager;
  }

  @Override
  public void beforeBegin(TransactionExecution status) {
    FenceScope scope = FenceScope.current();
    if (scope == null || !status.isNewTransaction() || scope.fencesOf(manager).isEmpty()) {
      return;
    } else if (scope.locksFenceRows()) {
      throw new IllegalStateException(
          "a new transaction (REQUIRES_NEW) within a fenced one would wait for its fence;"
              + " with two databases, set the transactionManager of @Locked");
    } else if (status.isReadOnly() && !scope.isCommittedIn(manager)) {
      // It cannot write the fence, so an empty transaction does that before it reads.
      commitFence(manager);
    }
    if (!OrmSession.of(manager).equals(OrmSession.NONE) && !hasWarned.getAndSet(true)) {
      LogFactory.getLog(Locked.class)
          .warn(
              "a fenced transaction uses a session that was opened before it, so values from before the lock may be stale;"
                  + " set spring.jpa.open-in-view=false, and load the data within the fenced transaction");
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
    FenceScope scope = FenceScope.current();
    if (scope == null || failure != null || !execution.isNewTransaction()) {
      return;
    }
    DefaultTransactionStatus status = (DefaultTransactionStatus) execution;
    OpenTransaction transaction = new OpenTransaction(manager, status, scope.fencesOf(manager));
    scope.add(transaction);
    try {
      transaction.raise(!scope.isCommittedIn(manager));
    } catch (RuntimeException | Error e) {
      rollBack(status, e);
      throw e;
    }
  }

  /** Runs after the application's synchronizations, which may still write. */
  @Override
  public void beforeCommit(TransactionExecution status) {
    try {
      RunningJob.requireNoInterrupt();
      ifTracked(status, (scope, transaction) -> transaction.requireCommittable());
      // The flush may have taken long.
      RunningJob.requireNoInterrupt();
    } catch (RuntimeException e) {
      // The manager now rolls back, without that callback.
      beforeRollback(status);
      throw e;
    }
    ifTracked(
        status,
        (scope, transaction) -> {
          if (transaction.canWrite() && !status.getTransactionName().equals(FENCE_ONLY)) {
            scope.report(TransactionOutcomes::commitBegins);
          }
        });
  }

  @Override
  public void afterCommit(TransactionExecution status, @Nullable Throwable failure) {
    RollbackShield.end();
    ifTracked(status, FenceScope::remove);
  }

  @Override
  public void beforeRollback(TransactionExecution status) {
    if (FenceScope.current() != null || RunningJob.isOnThisThread()) {
      RollbackShield.begin();
    }
    ifTracked(status, (scope, transaction) -> transaction.beforeEnd());
  }

  @Override
  public void afterRollback(TransactionExecution status, @Nullable Throwable failure) {
    RollbackShield.end();
    ifTracked(
        status,
        (scope, transaction) -> {
          scope.remove(transaction);
          scope.report(TransactionOutcomes::rolledBack);
        });
  }

  private static void ifTracked(
      TransactionExecution status, BiConsumer<FenceScope, OpenTransaction> action) {
    FenceScope scope = FenceScope.current();
    if (scope != null) {
      scope.find(status).ifPresent(transaction -> action.accept(scope, transaction));
    }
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
