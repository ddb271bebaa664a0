package io.leasehold.spring.boot;

import io.leasehold.client.Hold;
import io.leasehold.spring.boot.internal.orm.OrmSession;
import io.leasehold.spring.boot.internal.orm.StaleSessions;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Gives one transaction fresh entities, and vetoes its commit if a lock under which it began was at
 * risk. It also raises and closes the transaction's fence, if there is one. The transaction's
 * thread.
 */
final class OpenTransaction implements TransactionSynchronization {
  private static final TransactionDefinition WITHOUT_TRANSACTION =
      new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);

  final AbstractPlatformTransactionManager manager;
  private final DefaultTransactionStatus status;
  private final List<Runnable> lockChecks = ThreadTransactions.beginChecks();
  private @Nullable TransactionFence fence;
  private OrmSession session = OrmSession.NONE;
  private boolean hasEnded;

  OpenTransaction(AbstractPlatformTransactionManager manager, DefaultTransactionStatus status) {
    this.manager = manager;
    this.status = status;
  }

  boolean has(TransactionExecution execution) {
    return status.equals(execution);
  }

  /** Returns whether Spring reports this as the thread's transaction; some managers never do. */
  boolean isSynchronized() {
    return status.isNewSynchronization();
  }

  /** Returns whether the commit or rollback is done, though its callbacks may still run. */
  boolean hasEnded() {
    return hasEnded;
  }

  boolean isCompleted() {
    return status.isCompleted();
  }

  boolean isUnderLock() {
    return !lockChecks.isEmpty();
  }

  boolean isFencedBy(List<Hold> holds) {
    return fence != null && fence.covers(holds);
  }

  boolean locksFenceRows() {
    return fence != null && fence.locksRows();
  }

  /** Without a fence, read-only may be a mere hint. */
  boolean canWrite() {
    return !status.isReadOnly() || fence == null;
  }

  /** Runs before the transaction's first statement. After an exception, the caller rolls back. */
  void begin(@Nullable TransactionFence ownFence) {
    fence = ownFence;
    if (isSynchronized()) {
      TransactionSynchronizationManager.registerSynchronization(this);
    }
    if (isUnderLock() || ownFence != null) {
      session = OrmSession.of(manager);
    }
    if (ownFence != null) {
      ownFence.raise(status);
    }
    StaleSessions.refresh(manager);
  }

  ThreadTransactions.Suspension suspendUntilClose() {
    TransactionStatus without = manager.getTransaction(WITHOUT_TRANSACTION);
    return () -> manager.commit(without);
  }

  /**
   * Vetoes the commit if a lock was at risk, or if the work has ended a fenced transaction itself.
   */
  void requireCommittable() {
    try {
      if (!status.isReadOnly() && !status.isRollbackOnly() && session.flushesAtCommit()) {
        // These writes may take long, so the check must follow them.
        status.flush();
      }
      if (fence != null) {
        fence.requireCommittable();
      }
      lockChecks.forEach(Runnable::run);
    } finally {
      beforeEnd();
    }
  }

  /** Restores the connection's settings if the commit or rollback will return it to its pool. */
  void beforeEnd() {
    if (fence != null && !session.keepsConnection()) {
      fence.close();
    }
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  /** Other callbacks may take locks and begin new transactions from here on. */
  @Override
  public void afterCommit() {
    if (fence != null) {
      fence.markCommitted();
    }
    afterCompletion(STATUS_COMMITTED);
  }

  @Override
  public void afterCompletion(int outcome) {
    hasEnded = true;
    if (fence != null) {
      fence.close();
    }
  }
}
