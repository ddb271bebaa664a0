package io.leasehold.spring.boot;

import java.io.Serial;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.core.Ordered;

/**
 * Applies a {@link LockedInterceptor} to beans with {@link Locked} methods: outside their
 * transactions, and inside their asynchronous execution.
 */
final class LockedPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor {
  @Serial private static final long serialVersionUID = 1;

  /**
   * After the transaction proxies, and before the Async post-processor, which wraps existing
   * advice.
   */
  private static final int ORDER = Ordered.LOWEST_PRECEDENCE - 1;

  LockedPostProcessor(LockedInterceptor interceptor) {
    setBeforeExistingAdvisors(true);
    setProxyTargetClass(true);
    setOrder(ORDER);
    this.advisor =
        new DefaultPointcutAdvisor(
            new AnnotationMatchingPointcut(null, Locked.class, true), interceptor);
  }
}
