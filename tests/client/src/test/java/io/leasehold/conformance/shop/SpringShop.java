package io.leasehold.conformance.shop;

import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import io.leasehold.spring.boot.LeaseClientCustomizer;
import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.Locked;
import io.leasehold.spring.boot.LockedAutoConfiguration;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/**
 * Runs the shop on Spring Boot. It names its auto-configurations, since the class path of the tests
 * has more than a service would.
 */
@Configuration(proxyBeanMethods = false)
@EnableScheduling
@ImportAutoConfiguration({
  TransactionAutoConfiguration.class,
  TaskSchedulingAutoConfiguration.class,
  LeaseholdAutoConfiguration.class,
  LockedAutoConfiguration.class
})
public class SpringShop {
  public static void main(String[] args) throws IOException {
    var context =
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
    Deposits deposits = context.getBean(Deposits.class);
    EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
    new Thread(() -> Deposits.serve(deposits, factory)).start();
    Steps.note("ready");
  }

  /** The member's own address would bypass an outage. */
  @Bean
  LeaseClientCustomizer onlyTheEndpoints() {
    return builder -> builder.discoverMembers(false);
  }

  @Bean
  DataSource database() {
    HikariDataSource pool = JavaShop.pool();
    // A request with open-in-view keeps a connection of its own.
    pool.setMaximumPoolSize(pool.getMaximumPoolSize() + 1);
    return pool;
  }

  @Bean
  LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource database) {
    var factory = new LocalContainerEntityManagerFactoryBean();
    factory.setDataSource(database);
    factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    factory.setManagedTypes(PersistenceManagedTypes.of(Deposits.Account.class.getName()));
    return factory;
  }

  @Bean
  JpaTransactionManager transactionManager(EntityManagerFactory factory) {
    return new JpaTransactionManager(factory);
  }

  @Bean
  Deposits deposits(LeaseLocks locks, EntityManagerFactory factory) {
    return new Deposits(locks, factory);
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
