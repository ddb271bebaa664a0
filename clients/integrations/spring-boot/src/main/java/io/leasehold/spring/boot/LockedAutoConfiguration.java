package io.leasehold.spring.boot;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * Registers the support for {@link Locked} and {@link Partitioned} methods unconditionally, so that
 * they fail rather than go unnoticed when no cluster is configured.
 */
@AutoConfiguration
public final class LockedAutoConfiguration {
  @Bean
  static LockedPostProcessor lockedPostProcessor(ConfigurableListableBeanFactory beans) {
    return new LockedPostProcessor(beans);
  }

  @Bean
  static SchedulerInterrupts leaseholdSchedulerInterrupts() {
    return new SchedulerInterrupts();
  }

  @Bean
  static PartitionedMethods partitionedMethods(ConfigurableListableBeanFactory beans) {
    return new PartitionedMethods(beans);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.transaction.TransactionExecution")
  static final class Transactions {
    private Transactions() {}

    @Bean
    static ManagedTransactions leaseholdManagedTransactions(ConfigurableListableBeanFactory beans) {
      return new ManagedTransactions(beans);
    }

    @Bean
    static TransactionalInterrupts leaseholdTransactionalInterrupts() {
      return new TransactionalInterrupts();
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnClass(name = "org.springframework.jdbc.datasource.JdbcTransactionObjectSupport")
    static FencedTransactions leaseholdFencedTransactions(
        ObjectProvider<PlatformTransactionManager> manager) {
      return FencedTransactions.lazy(manager::getObject);
    }
  }
}
