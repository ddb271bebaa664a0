package io.leasehold.spring.boot;

import java.io.Serializable;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Lets a {@link RunningJob} see the exceptions of transactional methods before their transactions
 * end.
 */
final class TransactionalInterrupts implements BeanPostProcessor {
  /** Serializable, as the proxies of session-scoped beans must be. */
  private static final MethodInterceptor OBSERVER =
      (MethodInterceptor & Serializable) RunningJob::observe;

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof Advised proxy && !proxy.isFrozen()) {
      for (Advisor advisor : proxy.getAdvisors()) {
        if (advisor instanceof PointcutAdvisor transactional
            && advisor.getAdvice() instanceof TransactionInterceptor) {
          proxy.addAdvisor(
              proxy.indexOf(advisor) + 1,
              new DefaultPointcutAdvisor(transactional.getPointcut(), OBSERVER));
        }
      }
    }
    return bean;
  }
}
