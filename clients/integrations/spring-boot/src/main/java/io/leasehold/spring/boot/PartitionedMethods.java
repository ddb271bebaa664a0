package io.leasehold.spring.boot;

import static java.util.Objects.requireNonNull;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.PartitionConsumer;
import io.leasehold.client.Partitions;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.MethodIntrospector.MetadataLookup;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Joins the partitions of all {@link Partitioned} methods once the application has started, and
 * leaves them before any bean is closed. Spring's lifecycle thread.
 */
final class PartitionedMethods implements SmartLifecycle {
  private final ConfigurableListableBeanFactory beans;
  private final List<Partitions> joined = new CopyOnWriteArrayList<>();

  PartitionedMethods(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public void start() {
    MetadataLookup<Partitioned> lookup =
        method -> AnnotatedElementUtils.findMergedAnnotation(method, Partitioned.class);
    for (String name : beans.getBeanNamesForType(Object.class, false, false)) {
      Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
      if (type != null && AnnotationUtils.isCandidateClass(type, Partitioned.class)) {
        MethodIntrospector.selectMethods(type, lookup)
            .forEach((method, how) -> joined.add(join(how, consumer(beans.getBean(name), method))));
      }
    }
  }

  private static PartitionConsumer consumer(Object bean, Method method) {
    if (method.getReturnType() != void.class
        || !List.of(method.getParameterTypes()).equals(List.of(int.class, Hold.class))) {
      throw new IllegalStateException(
          "@Partitioned needs a void method that takes (int partition, Hold hold): " + method);
    }
    Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    return (partition, hold) -> {
      try {
        invocable.invoke(bean, partition, hold);
      } catch (InvocationTargetException e) {
        ReflectionUtils.rethrowException(e.getTargetException());
      }
    };
  }

  private Partitions join(Partitioned how, PartitionConsumer consumer) {
    String name = resolve(how.value());
    LeaseClient client = beans.getBeanProvider(LeaseClient.class).getIfAvailable();
    if (client == null) {
      throw new IllegalStateException(
          "the partitions " + name + " cannot be joined: leasehold.endpoints is not set");
    }
    int count = Integer.parseInt(resolve(how.count()));
    Duration ttl = DurationStyle.detectAndParse(resolve(how.ttl()));
    Duration grace = DurationStyle.detectAndParse(resolve(how.grace()));
    String instance = resolve(how.instance());
    return instance.isEmpty()
        ? client.partitions(name, count, ttl, consumer)
        : client.partitions(name, count, ttl, instance, grace, consumer);
  }

  private String resolve(String text) {
    return requireNonNull(beans.resolveEmbeddedValue(text));
  }

  @Override
  public void stop() {
    joined.forEach(Partitions::close);
    joined.clear();
  }

  @Override
  public boolean isRunning() {
    return !joined.isEmpty();
  }
}
