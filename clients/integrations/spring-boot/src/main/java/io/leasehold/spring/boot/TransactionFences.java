package io.leasehold.spring.boot;

import io.leasehold.client.HeldWork;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;

/** Connects {@link Locked} methods to the application's transaction managers. Any thread. */
final class TransactionFences implements Fencing, BeanPostProcessor, PriorityOrdered {
  private final BeanFactory beans;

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
      var unused = FenceListener.attach(manager);
    }
    return bean;
  }

  @Override
  public void requireNoTransaction() {
    FenceScope.requireNoTransaction();
  }

  @Override
  public <T> HeldWork<T> around(
      HeldWork<T> work, String manager, @Nullable Duration maxIdle, TransactionOutcomes outcomes) {
    AbstractPlatformTransactionManager chosen =
        manager.isBlank()
            ? null
            : FenceListener.attach(
                BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                    beans, PlatformTransactionManager.class, manager));
    return hold -> {
      FenceScope scope = FenceScope.enter(new FenceRequest(hold, chosen, maxIdle), outcomes);
      try {
        return work.run(hold);
      } finally {
        scope.leave();
      }
    };
  }
}
