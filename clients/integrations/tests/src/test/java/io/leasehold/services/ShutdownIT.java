package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.client.LeaseClient;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.Locked;
import io.leasehold.spring.boot.LockedAutoConfiguration;
import io.leasehold.testkit.LeaseholdCluster;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * Tests that a job which meets the application's shutdown is committed and recorded, or neither.
 */
@Timeout(120)
@Tag("tools")
final class ShutdownIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  @AutoClose("shutdown")
  private final EmbeddedDatabase source =
      new EmbeddedDatabaseBuilder()
          .setType(EmbeddedDatabaseType.H2)
          .generateUniqueName(true)
          .build();

  private final JdbcTemplate database = new JdbcTemplate(source);
  private final CompletableFuture<Thread> paid = new CompletableFuture<>();
  private final CountDownLatch mayEnd = new CountDownLatch(1);

  /** Lists how a job ends. */
  enum End {
    FINISHES,
    THROWS,
    KEEPS_FLAG,
    SWALLOWS_AFTER_TIMEOUT
  }

  /** Has jobs with a transaction of their own, and a job that calls a transactional method. */
  @EnableTransactionManagement(proxyTargetClass = true)
  public static class Payout {
    @Scheduled(cron = "0 0 0 29 2 *")
    @Locked(value = "pay", once = true, fenced = true)
    @Transactional
    public void fenced(Callable<?> work) throws Exception {
      work.call();
    }

    @Scheduled(cron = "0 0 0 29 2 *")
    @Locked(value = "pay", once = true)
    public void delegating(Ledger ledger, Callable<?> work) throws Exception {
      ledger.book(work);
    }
  }

  /** Knows nothing of locks. */
  public static class Ledger {
    @Transactional
    public void book(Callable<?> work) throws Exception {
      work.call();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "FINISHES,true",
    "THROWS,true",
    "KEEPS_FLAG,true",
    "SWALLOWS_AFTER_TIMEOUT,true",
    "FINISHES,false",
    "THROWS,false",
    "KEEPS_FLAG,false"
  })
  void commitAndRecordAgree(End end, boolean isFenced) {
    database.execute("CREATE TABLE payment (amount INT)");
    // Spring Boot uses this scheduler for virtual threads.
    SimpleAsyncTaskScheduler scheduler =
        new SimpleAsyncTaskScheduler() {
          @Override
          public void close() {
            Thread job = paid.join();
            if (end == End.FINISHES) {
              mayEnd.countDown();
            } else if (end != End.SWALLOWS_AFTER_TIMEOUT) {
              job.interrupt();
            }
            super.close();
            await().until(() -> !job.isAlive());
          }
        };
    scheduler.setTaskTerminationTimeout(end == End.SWALLOWS_AFTER_TIMEOUT ? 100 : 60_000);
    String prefix = end + "-" + isFenced + "-";
    new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(LeaseholdAutoConfiguration.class, LockedAutoConfiguration.class))
        .withPropertyValues(
            "leasehold.endpoints=" + cluster.connectString(),
            "leasehold.locks.prefix=" + prefix,
            "leasehold.allow-unfenced-databases=true")
        .withBean(SimpleAsyncTaskScheduler.class, () -> scheduler)
        .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source))
        .withBean(Payout.class)
        .withBean(Ledger.class)
        .run(
            context -> {
              var unused =
                  scheduler.submit(
                      () -> {
                        Payout payout = context.getBean(Payout.class);
                        if (isFenced) {
                          payout.fenced(() -> pay(end));
                        } else {
                          payout.delegating(context.getBean(Ledger.class), () -> pay(end));
                        }
                        return true;
                      });
              paid.get();
            });

    int runs = end == End.FINISHES ? 1 : 0;
    assertThat(database.queryForList("SELECT * FROM payment")).hasSize(runs);
    try (LeaseClient client = LeaseClient.connect(cluster.connectString())) {
      assertThat(client.keys().get(prefix + "pay.once/runs").orElseThrow().lines()).hasSize(runs);
    }
  }

  private boolean pay(End end) throws InterruptedException {
    database.update("INSERT INTO payment VALUES (100)");
    paid.complete(Thread.currentThread());
    try {
      mayEnd.await();
    } catch (InterruptedException e) {
      if (end == End.THROWS) {
        throw e;
      } else if (end == End.KEEPS_FLAG) {
        Thread.currentThread().interrupt();
      }
    }
    return true;
  }
}
