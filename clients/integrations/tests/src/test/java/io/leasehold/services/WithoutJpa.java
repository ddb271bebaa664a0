package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.spring.boot.FencedTransactions;
import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.LockedAutoConfiguration;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.h2.jdbcx.JdbcDataSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.util.ClassUtils;

/** Runs a fenced transaction in a class loader that lacks JPA and Hibernate. */
public final class WithoutJpa {
  private WithoutJpa() {}

  /**
   * A filtering child loader would not do, since the starter's own classes would still find them.
   */
  static void run(String endpoints) throws Exception {
    List<URL> jars = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      File jar = new File(entry);
      if (!jar.getName().matches(".*(hibernate|jpa|persistence|spring-orm|spring-data).*")) {
        jars.add(jar.toURI().toURL());
      }
    }
    ClassLoader own = Thread.currentThread().getContextClassLoader();
    // It stays open, since the client's threads load classes while they end.
    ClassLoader loader =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    Thread.currentThread().setContextClassLoader(loader);
    try {
      loader
          .loadClass(WithoutJpa.class.getName())
          .getMethod("check", String.class)
          .invoke(null, endpoints);
    } finally {
      Thread.currentThread().setContextClassLoader(own);
    }
  }

  public static void check(String endpoints) {
    assertThat(ClassUtils.isPresent("jakarta.persistence.Entity", null)).isFalse();
    JdbcDataSource source = new JdbcDataSource();
    source.setURL("jdbc:h2:mem:");
    new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(LeaseholdAutoConfiguration.class, LockedAutoConfiguration.class))
        .withPropertyValues(
            "leasehold.endpoints=" + endpoints, "leasehold.allow-unfenced-databases=true")
        .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source))
        .run(
            context -> {
              FencedTransactions transactions = context.getBean(FencedTransactions.class);
              boolean isNew =
                  context
                      .getBean(LeaseLocks.class)
                      .run(
                          "plain",
                          hold -> transactions.call(hold, status -> status.isNewTransaction()));
              assertThat(isNew).isTrue();
            });
  }
}
