package io.leasehold.spring.boot;

import io.leasehold.client.HeldWork;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Connects {@link Locked} methods to the application's transaction managers. Any thread. */
final class TransactionFences implements Fencing, BeanPostProcessor, PriorityOrdered {
  private final BeanFactory beans;
  private final List<AbstractPlatformTransactionManager> managers = new CopyOnWriteArrayList<>();
  private final TransactionAttributeSource annotations =
      new AnnotationTransactionAttributeSource(false);

  TransactionFences(BeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof AbstractPlatformTransactionManager manager) {
      managers.add(FenceListener.attach(manager));
    }
    return bean;
  }

  @Override
  public void requireNoTransaction() {
    FenceScope.requireNoTransaction();
  }

  @Override
  public <T> HeldWork<T> around(
      HeldWork<T> work, LockedMethod method, TransactionOutcomes outcomes) {
    String manager = method.transactionManager();
    Duration maxIdle = method.maxIdle().orElse(null);
    AbstractPlatformTransactionManager chosen =
        manager.isBlank()
            ? null
            : FenceListener.attach(
                BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                    beans, PlatformTransactionManager.class, manager));
    return hold -> {
      FenceScope scope = FenceScope.enter(new FenceRequest(hold, chosen, maxIdle), outcomes);
      try {
        if (annotations.getTransactionAttribute(method.reflected(), null) == null) {
          fenceOpenSession(scope, chosen == null ? managers : List.of(chosen));
        }
        return work.run(hold);
      } finally {
        scope.leave();
      }
    };
  }

  /**
   * With open-in-view, a method can read and change entities before its first transaction, so the
   * fence must come first.
   */
  private static void fenceOpenSession(
      FenceScope scope, List<AbstractPlatformTransactionManager> candidates) {
    // Of several databases, one that the method never uses may lack the fence's table.
    if (candidates.size() != 1
        || scope.locksFenceRows()
        || TransactionSynchronizationManager.isActualTransactionActive()) {
      return;
    }
    AbstractPlatformTransactionManager manager = candidates.get(0);
    if (!scope.isCommittedIn(manager) && !OrmSession.of(manager).equals(OrmSession.NONE)) {
      FenceListener.commitFence(manager);
    }
  }
}
