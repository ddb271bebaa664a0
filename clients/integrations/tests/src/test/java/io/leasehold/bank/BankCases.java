package io.leasehold.bank;

import io.leasehold.harness.SqlServer;
import io.leasehold.testkit.LeaseholdCluster;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.ServletWebRequest;

/**
 * Runs a bank with Spring Data JPA, Hibernate and open-in-view, in Spring Boot's default settings.
 */
abstract class BankCases {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  /** Their packages differ between the versions of Spring Boot. */
  private static final String CONFIGURATIONS =
      ".*\\.(Ssl|Leasehold|Locked|DataSource|JdbcTemplate|HibernateJpa|(Data)?JpaRepositories|Transaction)AutoConfiguration";

  static AnnotationConfigApplicationContext context;
  static @Nullable SqlServer server;

  final Accounts accounts = context.getBean(Accounts.class);
  final JdbcTemplate database = context.getBean(JdbcTemplate.class);
  final EntityManager entities = context.getBean(EntityManager.class);

  static void startWith(Class<?> bean) throws Exception {
    context = new AnnotationConfigApplicationContext();
    server = null;
    server = SqlServer.start(SqlServer.Kind.POSTGRESQL);
    TestPropertyValues.of(
            "leasehold.endpoints=" + cluster.connectString(),
            "spring.datasource.url=jdbc:" + server.url(),
            "spring.jpa.hibernate.ddl-auto=update",
            "spring.jpa.properties.hibernate.generate_statistics=true",
            "spring.jpa.properties.hibernate.session.events.log=false")
        .applyTo(context);
    Class<?>[] configurations =
        ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
            .filter(name -> name.matches(CONFIGURATIONS))
            .map(name -> ClassUtils.resolveClassName(name, null))
            .toArray(Class<?>[]::new);
    context.register(bean);
    context.register(Configurations.getClasses(AutoConfigurations.of(configurations)));
    context.refresh();
  }

  @AfterAll
  static void stop() {
    context.close();
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void openAccount() {
    database.execute(
        "TRUNCATE account, customer CASCADE; INSERT INTO account (id, balance) VALUES (1, 0)");
  }

  void inPlainTransaction(Runnable work) {
    context.getBean(TransactionTemplate.class).executeWithoutResult(status -> work.run());
  }

  Account account() {
    return accounts.findById(1L).orElseThrow();
  }

  @Nullable Integer balance() {
    return database.queryForObject("SELECT balance FROM account", Integer.class);
  }

  /** Runs a controller within the interceptor that Spring Boot adds to Spring MVC. */
  static void inRequest(Runnable controller) {
    OpenEntityManagerInViewInterceptor view = new OpenEntityManagerInViewInterceptor();
    view.setEntityManagerFactory(context.getBean(EntityManagerFactory.class));
    ServletWebRequest request = new ServletWebRequest(new MockHttpServletRequest());
    view.preHandle(request);
    try {
      controller.run();
    } finally {
      view.afterCompletion(request, null);
    }
  }
}
