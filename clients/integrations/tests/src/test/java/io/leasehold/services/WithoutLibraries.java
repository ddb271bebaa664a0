package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.LeaseLostException;
import io.leasehold.spring.boot.FencedTransactions;
import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.Locked;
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
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/** Runs the starter in a class loader that lacks some of its optional libraries. */
public final class WithoutLibraries {
  private WithoutLibraries() {}

  /**
   * A filtering child loader would not do, since the starter's own classes would still find them.
   */
  static void run(String missing, String check, String endpoints) throws Exception {
    List<URL> jars = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      File jar = new File(entry);
      if (!jar.getName().matches(".*(" + missing + ").*")) {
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
          .loadClass(WithoutLibraries.class.getName() + "$" + check)
          .getMethod("check", String.class)
          .invoke(null, endpoints);
    } finally {
      Thread.currentThread().setContextClassLoader(own);
    }
  }

  private static ApplicationContextRunner application(String endpoints) {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(LeaseholdAutoConfiguration.class, LockedAutoConfiguration.class))
        .withPropertyValues(
            "leasehold.endpoints=" + endpoints, "leasehold.allow-unfenced-databases=true");
  }

  /** Runs a fenced transaction. */
  public static final class Fence {
    private Fence() {}

    public static void check(String endpoints) {
      assertThat(ClassUtils.isPresent("jakarta.persistence.Entity", null)).isFalse();
      JdbcDataSource source = new JdbcDataSource();
      source.setURL("jdbc:h2:mem:");
      application(endpoints)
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

  /** Loses a lock in a transaction of a manager that has no database. */
  public static final class Veto extends AbstractPlatformTransactionManager {
    private static final long serialVersionUID = 1;

    private String outcome = "";

    public static void check(String endpoints) {
      assertThat(ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", null))
          .isFalse();
      Veto manager = new Veto();
      application(endpoints)
          .withBean(Veto.class, () -> manager)
          .run(
              context ->
                  assertThatThrownBy(
                          () ->
                              context
                                  .getBean(LeaseLocks.class)
                                  .withLock(
                                      "plain",
                                      hold ->
                                          new TransactionTemplate(manager)
                                              .executeWithoutResult(status -> hold.close())))
                      .isInstanceOf(LeaseLostException.class));
      assertThat(manager.outcome).isEqualTo("rolled back");
    }

    @Override
    protected Object doGetTransaction() {
      return this;
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
      outcome = "committed";
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {
      outcome = "rolled back";
    }
  }

  /** Calls a locked method. */
  public static class Method {
    @Locked("plain-#{#id}")
    public long token(int id, LeaseLocks locks) {
      return locks.fencingToken("plain-" + id);
    }

    public static void check(String endpoints) {
      assertThat(ClassUtils.isPresent("org.springframework.transaction.TransactionStatus", null))
          .isFalse();
      application(endpoints)
          .withBean(Method.class)
          .run(
              context ->
                  assertThat(
                          context.getBean(Method.class).token(1, context.getBean(LeaseLocks.class)))
                      .isPositive());
    }
  }
}
