package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.client.Bytes;
import io.leasehold.client.LeaseClient;
import io.leasehold.harness.SqlServer;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.Locked;
import io.leasehold.spring.boot.LockedAutoConfiguration;
import io.leasehold.testkit.LeaseholdCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the attributes {@code fenced} and {@code once} of {@link Locked}. */
@Timeout(120)
@Tag("tools")
final class ProtectedWorkIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  private final ApplicationContextRunner empty =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  SslAutoConfiguration.class,
                  LeaseholdAutoConfiguration.class,
                  LockedAutoConfiguration.class))
          .withPropertyValues("leasehold.endpoints=" + cluster.connectString());
  private final ApplicationContextRunner application = empty.withBean(Work.class);

  /** Runs what it is given. */
  public static class Work {
    @Locked(value = "books", fenced = true)
    public void fenced(Runnable work) {
      work.run();
    }

    @Scheduled(cron = "0 0 0 29 2 *", zone = "UTC")
    @Locked(value = "leap", once = true)
    public void once(Runnable work) {
      work.run();
    }

    @Scheduled(cron = "0 0 0 29 2 *", zone = "UTC")
    @Locked(value = "leap", once = true)
    public void another(Runnable work) {
      work.run();
    }

    @Locked(value = "books", fenced = true)
    @Transactional
    public void transactional(Runnable work) {
      work.run();
    }
  }

  @EnableTransactionManagement(proxyTargetClass = true)
  static class Transactions {}

  /** Returns normally after an interrupt, or once its scheduler waits for it. */
  @EnableScheduling
  public static class Job {
    static final Semaphore STARTS = new Semaphore(0);
    static final Semaphore ENDS = new Semaphore(0);

    @Scheduled(cron = "* * * * * *")
    @Locked(value = "${job}", once = true)
    public void run() {
      STARTS.release();
      ENDS.acquireUninterruptibly();
      boolean unused = Thread.interrupted();
    }
  }

  /** Fires at other times on each instance. */
  public static class Drifting {
    @Scheduled(fixedRate = 1000)
    @Locked(value = "drifting", once = true)
    public void run() {}
  }

  @Test
  void aSecondInstanceSkipsTheRunAndOtherSchedulesAreRefused() {
    AtomicInteger runs = new AtomicInteger();
    application.run(context -> context.getBean(Work.class).once(runs::incrementAndGet));
    application.run(context -> context.getBean(Work.class).once(runs::incrementAndGet));
    assertThat(runs).hasValue(1);
    application.run(context -> context.getBean(Work.class).another(runs::incrementAndGet));
    assertThat(runs).as("another job under the same lock").hasValue(2);
    application
        .withBean(Drifting.class)
        .run(
            context -> assertThat(context).getFailure().hasStackTraceContaining("@Scheduled(cron"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRunThatEndsDuringTheShutdownIsRecordedUnlessItWasInterrupted(boolean drains) {
    ThreadPoolTaskScheduler scheduler =
        new ThreadPoolTaskScheduler() {
          @Override
          public void shutdown() {
            super.shutdown();
            Job.ENDS.release();
            await().until(getScheduledExecutor()::isTerminated);
          }
        };
    scheduler.setAcceptTasksAfterContextClose(true);
    scheduler.setWaitForTasksToCompleteOnShutdown(drains);
    empty
        .withPropertyValues("job=drains-" + drains)
        .withBean(ThreadPoolTaskScheduler.class, () -> scheduler)
        .withBean(Job.class)
        .run(context -> Job.STARTS.acquire());
    try (LeaseClient client = LeaseClient.connect(cluster.connectString())) {
      String record =
          client
              .keys()
              .get(Bytes.of("drains-" + drains + ".once/runs"))
              .orElseThrow()
              .value()
              .text();
      assertThat(record.contains("Z Job.run\t")).as(record).isEqualTo(drains);
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachTransactionIsFencedAndAFailedFenceLeavesNothingBehind(SqlServer.Kind kind)
      throws Exception {
    try (SqlServer server = SqlServer.start(kind);
        HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl("jdbc:" + server.url());
      JdbcTemplate database = new JdbcTemplate(pool);
      JdbcTransactionManager manager = new JdbcTransactionManager(pool);
      BiFunction<String, Runnable, Runnable> in =
          (propagation, work) -> {
            TransactionTemplate template = new TransactionTemplate(manager);
            template.setReadOnly(propagation.equals("read-only"));
            template.setPropagationBehaviorName(
                "PROPAGATION_" + (template.isReadOnly() ? "REQUIRED" : propagation));
            return () -> template.executeWithoutResult(status -> work.run());
          };
      List<Integer> uses = new ArrayList<>();
      Runnable read =
          () ->
              uses.addAll(database.queryForList("SELECT uses FROM leasehold_fence", Integer.class));
      application
          .withBean(JdbcTransactionManager.class, () -> manager)
          .withBean(Transactions.class)
          .run(
              context -> {
                Work work = context.getBean(Work.class);
                work.fenced(in.apply("read-only", read));
                work.fenced(in.apply("REQUIRED", in.apply("NESTED", in.apply("REQUIRED", read))));
                in.apply("REQUIRED", read).run();
                work.transactional(read);
                assertThatThrownBy(
                        () ->
                            work.fenced(
                                in.apply(
                                    "read-only",
                                    () -> database.update("DELETE FROM leasehold_fence"))))
                    .rootCause()
                    .message()
                    .matches("(?is).*read.only transaction.*");
                work.fenced(in.apply("read-only", () -> {}));
                assertThatThrownBy(in.apply("REQUIRED", () -> work.fenced(read))::run)
                    .hasMessageContaining("within a transaction");
                assertThatThrownBy(
                        () -> work.fenced(in.apply("REQUIRED", in.apply("REQUIRES_NEW", read))))
                    .hasMessageContaining("REQUIRES_NEW");

                database.update("UPDATE leasehold_fence SET token = token + 1000000");
                Runnable plain = in.apply("REQUIRED", read);
                Runnable afterARead =
                    in.apply(
                        "SUPPORTS",
                        () -> {
                          database.execute("SELECT 1");
                          plain.run();
                        });
                for (Runnable refused : List.of(plain, afterARead, in.apply("read-only", read))) {
                  assertThatThrownBy(() -> work.fenced(refused))
                      .hasMessageContaining("set up anew");
                }
              });
      assertThat(uses).containsExactly(1, 2, 2, 3);
      assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
      assertThat(TransactionSynchronizationManager.isSynchronizationActive()).isFalse();
      assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
      if (kind == SqlServer.Kind.MARIADB) {
        assertThat(
                database.queryForObject("SELECT @@idle_write_transaction_timeout", Integer.class))
            .isZero();
      }
    }
  }
}
