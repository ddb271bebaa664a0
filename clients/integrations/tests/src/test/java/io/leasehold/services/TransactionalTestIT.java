package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.LeaseClient;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.Locked;
import io.leasehold.spring.boot.LockedAutoConfiguration;
import io.leasehold.testkit.LeaseholdCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests locks within the transaction that Spring wraps around an application's test. */
@SpringBootTest(
    classes = TransactionalTestIT.Shop.class,
    webEnvironment = SpringBootTest.WebEnvironment.NONE)
@Transactional
@DirtiesContext
@Timeout(120)
@Tag("tools")
final class TransactionalTestIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  @Autowired private Orders orders;
  @Autowired private LeaseClient client;
  @Autowired private JdbcTransactionManager manager;

  @Configuration(proxyBeanMethods = false)
  @EnableTransactionManagement
  @ImportAutoConfiguration({LeaseholdAutoConfiguration.class, LockedAutoConfiguration.class})
  @Import(Orders.class)
  static class Shop {
    @Bean
    JdbcTransactionManager manager() {
      return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    }
  }

  /** Returns whether its methods run in a transaction. */
  static class Orders {
    @Locked("orders")
    @Transactional
    public boolean ship() {
      return TransactionSynchronizationManager.isActualTransactionActive();
    }

    @Locked(value = "orders", fenced = true)
    @Transactional
    public boolean shipFenced() {
      return ship();
    }
  }

  @DynamicPropertySource
  static void properties(DynamicPropertyRegistry registry) {
    registry.add("leasehold.endpoints", cluster::connectString);
  }

  @Test
  void theTestsTransactionDoesNotCount() throws Exception {
    assertThat(orders.ship()).isTrue();
    assertThat(orders.shipFenced()).isTrue();
    client.withLock("job", hold -> assertThat(hold.once("today", same -> {})).isEmpty());
  }

  @Test
  void aNewTransactionOfTheApplicationCounts() {
    TransactionTemplate own = new TransactionTemplate(manager);
    own.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
    assertThatThrownBy(() -> own.execute(status -> orders.ship()))
        .hasMessageContaining("inside a transaction");
  }
}
