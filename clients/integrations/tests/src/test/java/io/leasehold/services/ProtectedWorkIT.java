package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.harness.SqlServer;
import io.leasehold.spring.boot.FencedTransactions;
import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.Locked;
import io.leasehold.spring.boot.LockedAutoConfiguration;
import io.leasehold.testkit.LeaseholdCluster;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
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

    @Locked(value = "books", fenced = true, maxIdle = "${idle:77s}", transactionManager = "books")
    public void onlyBooks(Runnable work) {
      work.run();
    }

    @Locked(value = "other", fenced = true)
    public void underAnotherLock(Runnable work) {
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

  /** Would run on each instance, and does not say whether it should. */
  public static class PlainCron {
    @Scheduled(cron = "0 0 0 29 2 *")
    @Locked("plain")
    public void run() {}
  }

  /** Runs on each instance on purpose. */
  public static class Repeated {
    @Scheduled(cron = "0 0 0 29 2 *")
    @Locked(value = "repeated", everyInstance = true)
    public void run() {}

    @Scheduled(cron = "${no.cron:-}")
    @Locked("disabled")
    public void disabled() {}
  }

  /** Inherits jobs, and names one of them. */
  public static class Heir extends Work {
    @Override
    @Scheduled(cron = "0 0 0 29 2 *", zone = "UTC")
    @Locked(value = "leap", once = true, job = "${job}")
    public void another(Runnable work) {
      super.another(work);
    }
  }

  /** Sets an attribute that would have no effect. */
  public static class Unfenced {
    @Locked(value = "idle", maxIdle = "1m")
    public void run() {}
  }

  /** Sets two waits. */
  public static class Undecided {
    @Locked(value = "waits", maxWait = "1m", atMost = "2m")
    public void run() {}
  }

  @Test
  void contradictoryAttributesAreRefusedAtTheStart() {
    Map.of(
            Unfenced.class,
            "fenced = true for maxIdle",
            Undecided.class,
            "either maxWait or atMost",
            Work.class,
            "maxIdle above 0")
        .forEach(
            (bean, message) ->
                empty
                    .withBean(bean)
                    .withPropertyValues("idle=0s")
                    .run(
                        context ->
                            assertThat(context).getFailure().hasStackTraceContaining(message)));
  }

  @Test
  void anInheritedJobIsRefusedAndANamedOneKeepsItsRuns() {
    AtomicInteger runs = new AtomicInteger();
    ApplicationContextRunner prefixed = empty.withPropertyValues("leasehold.locks.prefix=heirs-");
    ApplicationContextRunner heir = prefixed.withBean("heir", Heir.class);
    heir.withBean("work", Work.class)
        .withPropertyValues("job=own")
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasStackTraceContaining("heir.once and work.once are both the job Work.once"));
    prefixed
        .withBean(Work.class)
        .run(context -> context.getBean(Work.class).another(runs::incrementAndGet));
    heir.withPropertyValues("job=own")
        .run(context -> context.getBean(Heir.class).another(runs::incrementAndGet));
    assertThat(runs).hasValue(2);
    heir.withPropertyValues("job=Work.another")
        .run(context -> context.getBean(Heir.class).another(runs::incrementAndGet));
    assertThat(runs).as("a moved method under its former name").hasValue(2);
  }

  @Test
  void fencingNeedsNoJpa() throws Exception {
    WithoutLibraries.run(
        "hibernate|jpa|persistence|spring-orm|spring-data", "Fence", cluster.connectString());
  }

  @Test
  void lockingNeedsNeitherJdbcNorTransactions() throws Exception {
    WithoutLibraries.run("spring-(orm|jdbc)", "Veto", cluster.connectString());
    WithoutLibraries.run("spring-(orm|jdbc|tx)|react|rxjava", "Method", cluster.connectString());
  }

  @Test
  void aCronJobSaysWhetherEachInstanceRunsIt() {
    application
        .withBean(PlainCron.class)
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining("once = true"));
    application.withBean(Repeated.class).run(context -> assertThat(context).hasNotFailed());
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
  @EnumSource(names = {"POSTGRESQL", "MARIADB"})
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
          .withBean("books", JdbcTransactionManager.class, () -> manager)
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

                assertReentry(context, pool);
                assertIdleTimes(context, kind, pool);
                assertOnlyTheChosenManagerIsFenced(context);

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

  private static void assertReentry(ApplicationContext context, HikariDataSource pool) {
    Work work = context.getBean(Work.class);
    FencedTransactions transactions = context.getBean(FencedTransactions.class);
    work.transactional(
        () ->
            work.transactional(
                () -> {
                  Hold hold = context.getBean(LeaseLocks.class).hold("books");
                  transactions.run(hold, status -> assertThat(status.isNewTransaction()).isFalse());
                  assertThatThrownBy(() -> work.underAnotherLock(() -> {}))
                      .hasMessageContaining("within a transaction");
                  assertThatThrownBy(() -> hold.transaction(pool, connection -> {}))
                      .hasMessageContaining("FencedTransactions");
                }));
    assertThatThrownBy(() -> work.transactional(() -> new JdbcTemplate(pool).execute("COMMIT")))
        .hasMessageContaining("inside the work");
  }

  private static void assertIdleTimes(
      ApplicationContext context, SqlServer.Kind kind, HikariDataSource pool) throws Exception {
    String query =
        kind == SqlServer.Kind.MARIADB
            ? "SELECT @@idle_write_transaction_timeout"
            : "SELECT setting::int / 1000 FROM pg_settings WHERE name = 'idle_in_transaction_session_timeout'";
    List<Integer> seconds = new ArrayList<>();
    Runnable read = () -> seconds.addAll(new JdbcTemplate(pool).queryForList(query, Integer.class));
    Work work = context.getBean(Work.class);
    work.transactional(read);
    work.onlyBooks(() -> work.transactional(read));

    LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
    jpa.setDataSource(pool);
    jpa.setManagedTypes(PersistenceManagedTypes.of());
    jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    // The commit itself then returns the connection to the pool.
    jpa.getJpaPropertyMap()
        .put(
            "hibernate.connection.handling_mode",
            "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION");
    jpa.afterPropertiesSet();
    try (EntityManagerFactory factory = Objects.requireNonNull(jpa.getObject())) {
      FencedTransactions patient =
          new FencedTransactions(new JpaTransactionManager(factory))
              .withMaxIdle(Duration.ofSeconds(88));
      context
          .getBean(LeaseClient.class)
          .withLock("books", hold -> patient.run(hold, status -> read.run()));
    }
    read.run();
    assertThat(seconds).containsExactly(10, 77, 88, 0);
  }

  private static void assertOnlyTheChosenManagerIsFenced(ApplicationContext context) {
    JdbcTransactionManager manager =
        new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    context.getAutowireCapableBeanFactory().initializeBean(manager, "audit");
    TransactionTemplate audit = new TransactionTemplate(manager);
    Work work = context.getBean(Work.class);
    TransactionTemplate books =
        new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
    work.onlyBooks(
        () ->
            books.executeWithoutResult(
                outer ->
                    audit.executeWithoutResult(
                        inner ->
                            assertThatThrownBy(() -> work.fenced(() -> {}))
                                .hasMessageContaining("within a transaction"))));
    assertThatThrownBy(() -> work.fenced(() -> audit.executeWithoutResult(status -> {})))
        .hasMessageContaining("allow-unfenced-databases");
  }
}
