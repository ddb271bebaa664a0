package io.leasehold.conformance.shop;

import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import io.leasehold.spring.boot.LeaseClientCustomizer;
import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.Locked;
import io.leasehold.spring.boot.LockedAutoConfiguration;
import java.io.IOException;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/**
 * Runs the shop on Spring Boot. It names its auto-configurations, since the class path of the tests
 * would also start Hibernate.
 */
@Configuration(proxyBeanMethods = false)
@EnableScheduling
@ImportAutoConfiguration({
  DataSourceTransactionManagerAutoConfiguration.class,
  TransactionAutoConfiguration.class,
  TaskSchedulingAutoConfiguration.class,
  LeaseholdAutoConfiguration.class,
  LockedAutoConfiguration.class
})
public class SpringShop {
  public static void main(String[] args) throws IOException {
    SpringApplication.run(
        SpringShop.class,
        "--leasehold.endpoints=${LEASE_CLIENT_ENDPOINTS}",
        "--leasehold.name=${LEASE_CLIENT_NAME}",
        "--leasehold.namespace=${LEASE_CLIENT_NAMESPACE}",
        "--leasehold.locks.ttl=" + Orders.TTL,
        "--spring.main.banner-mode=off",
        "--spring.main.keep-alive=true",
        "--spring.threads.virtual.enabled=true",
        "--spring.task.scheduling.shutdown.await-termination=true",
        "--spring.task.scheduling.shutdown.await-termination-period=7s");
    Steps.note("ready");
  }

  /** The member's own address would bypass an outage. */
  @Bean
  LeaseClientCustomizer onlyTheEndpoints() {
    return builder -> builder.discoverMembers(false);
  }

  @Bean
  DataSource database() {
    return JavaShop.pool();
  }

  @Bean
  Leadership leadership(LeaseClient client, DataSource database) {
    return new Orders(client, database).lead();
  }

  @Bean
  Wages wages(LeaseLocks locks, DataSource database) {
    return new Wages(locks, new JdbcTemplate(database));
  }

  /** Pays the wages of each second. */
  public static class Wages {
    private final LeaseLocks locks;
    private final JdbcTemplate jdbc;

    Wages(LeaseLocks locks, JdbcTemplate jdbc) {
      this.locks = locks;
      this.jdbc = jdbc;
    }

    @Scheduled(cron = "* * * * * *")
    @Locked(value = "payout", once = true, fenced = true, job = "wages", maxIdle = "10s")
    @Transactional
    public void payOut() throws IOException {
      String run = locks.runName("payout");
      if (jdbc.update(JavaShop.CLAIM, run) == 1) {
        jdbc.update(JavaShop.PAY, run);
      }
      Steps.finishPayout(locks.hold("payout"));
    }
  }
}
