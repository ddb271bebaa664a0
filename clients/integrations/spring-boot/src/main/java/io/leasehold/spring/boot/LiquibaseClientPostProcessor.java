package io.leasehold.spring.boot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.LeaseClient;
import io.leasehold.liquibase.ApplicationClients;
import liquibase.integration.spring.MultiTenantSpringLiquibase;
import liquibase.integration.spring.SpringLiquibase;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Registers the application's client with Liquibase before the first migration. */
final class LiquibaseClientPostProcessor implements BeanPostProcessor, DisposableBean {
  private final ObjectProvider<LeaseClient> client;

  @GuardedBy("this")
  private ApplicationClients.@Nullable Registration registration;

  LiquibaseClientPostProcessor(ObjectProvider<LeaseClient> client) {
    this.client = client;
  }

  @Override
  public synchronized Object postProcessBeforeInitialization(Object bean, String beanName) {
    boolean migrates =
        bean instanceof SpringLiquibase || bean instanceof MultiTenantSpringLiquibase;
    if (migrates && registration == null) {
      registration = ApplicationClients.register(client.getObject());
    }
    return bean;
  }

  @Override
  public synchronized void destroy() {
    if (registration != null) {
      registration.close();
    }
  }
}
