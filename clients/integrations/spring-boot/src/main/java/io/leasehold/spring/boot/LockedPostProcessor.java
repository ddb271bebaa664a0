package io.leasehold.spring.boot;

import java.io.Serial;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.task.TaskExecutor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.util.ReflectionUtils;

/**
 * Applies a {@link LockedInterceptor} to beans with {@link Locked} methods: outside their
 * transactions, and inside their asynchronous execution.
 */
final class LockedPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
    implements ApplicationListener<ContextClosedEvent> {
  @Serial private static final long serialVersionUID = 1;

  /**
   * After the transaction proxies, and before the Async post-processor, which wraps existing
   * advice.
   */
  private static final int ORDER = Ordered.LOWEST_PRECEDENCE - 1;

  private final transient ConfigurableListableBeanFactory beans;
  private final transient Shutdown shutdown = new Shutdown();
  private final transient JobNames jobs = new JobNames();
  private final transient Map<Method, LockedMethod> methods = new ConcurrentHashMap<>();

  LockedPostProcessor(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
    LockedInterceptor interceptor =
        new LockedInterceptor(
            beans.getBeanProvider(LeaseLocks.class),
            beans.getBeanProvider(MethodTransactions.class),
            this::lockedMethod,
            shutdown);
    setBeforeExistingAdvisors(true);
    setProxyTargetClass(true);
    setOrder(ORDER);
    this.advisor =
        new DefaultPointcutAdvisor(
            new AnnotationMatchingPointcut(null, Locked.class, true), interceptor);
  }

  /** Keeps the locks open at shutdown until their users, and executors that drain, have ended. */
  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (bean instanceof ExecutorConfigurationSupport
        || bean instanceof TaskExecutor
        || bean instanceof TaskScheduler
        || isEligible(AopUtils.getTargetClass(bean))) {
      Class<?> type = AopUtils.getTargetClass(bean);
      Stream.of(
              ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS))
          .forEach(method -> check(beanName, type, method));
      for (String locks : beans.getBeanNamesForType(LeaseLocks.class, false, false)) {
        beans.registerDependentBean(locks, beanName);
      }
    }
    return super.postProcessAfterInitialization(bean, beanName);
  }

  /** Refuses a method that cannot be locked as its attributes say. */
  private void check(String beanName, Class<?> type, Method method) {
    if (AnnotatedElementUtils.hasAnnotation(method, Locked.class)) {
      LockedMethod locked = lockedMethod(method);
      locked.checkVisibleIn(type);
      if (locked.isOnce() && locked.schedule().isEnabled()) {
        jobs.add(locked.firstTemplate(), locked.job(), beanName, method);
      }
    }
  }

  private LockedMethod lockedMethod(Method method) {
    return methods.computeIfAbsent(method, unknown -> new LockedMethod(method, this::resolve));
  }

  private String resolve(String text) {
    return Objects.requireNonNull(beans.resolveEmbeddedValue(text));
  }

  /** The events of child contexts arrive here too. */
  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (event.getApplicationContext() instanceof ConfigurableApplicationContext context
        && context.getBeanFactory().equals(beans)) {
      shutdown.begin();
    }
  }
}
