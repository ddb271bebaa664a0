package io.leasehold.spring.boot;

import io.leasehold.client.LeaseClient;
import io.leasehold.liquibase.ApplicationClients;
import io.leasehold.shedlock.LeaseLockProvider;
import io.leasehold.spring.integration.LeaseLockRegistry;
import liquibase.integration.spring.SpringLiquibase;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

/** Provides the client to each framework whose Leasehold integration is on the class path. */
@AutoConfiguration(after = LeaseholdAutoConfiguration.class)
@ConditionalOnBean(LeaseClient.class)
public final class LeaseholdFrameworksAutoConfiguration {
  /** Has ShedLock lock through the client. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({LockProvider.class, LeaseLockProvider.class})
  static class ShedLock {
    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    LeaseLockProvider leaseLockProvider(LeaseClient client) {
      return new LeaseLockProvider(client);
    }
  }

  /** Has Spring Integration lock through the client. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({LockRegistry.class, LeaseLockRegistry.class})
  static class SpringIntegration {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    LeaseLockRegistry leaseLockRegistry(LeaseClient client) {
      return new LeaseLockRegistry(client);
    }
  }

  /** Has Liquibase lock through the client. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({SpringLiquibase.class, ApplicationClients.class})
  static class Liquibase {
    @Bean
    static LiquibaseClientPostProcessor liquibaseClientPostProcessor(
        ObjectProvider<LeaseClient> client) {
      return new LiquibaseClientPostProcessor(client);
    }
  }
}
