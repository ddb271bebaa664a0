package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LossReason;
import io.leasehold.spring.boot.FencedTransactions;
import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.Locked;
import io.leasehold.spring.boot.LockedAutoConfiguration;
import io.leasehold.testkit.LeaseholdCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests when a lost lock vetoes a commit, and when a {@code once} method is then retried. */
@Timeout(120)
@Tag("tools")
final class VetoIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  private final EmbeddedDatabase source =
      new EmbeddedDatabaseBuilder()
          .setType(EmbeddedDatabaseType.H2)
          .generateUniqueName(true)
          .build();
  private final JdbcTemplate database = new JdbcTemplate(source);
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private final List<String> attempts = new ArrayList<>();
  private Runnable duringCommit = () -> {};
  private final JdbcTransactionManager manager =
      new JdbcTransactionManager(source) {
        @Override
        protected void doCommit(DefaultTransactionStatus status) {
          super.doCommit(status);
          duringCommit.run();
        }
      };

  /** Fires each second, so that a retry falls into a later period. */
  public static class Payout {
    @Scheduled(cron = "* * * * * *")
    @Locked(value = "pay", fenced = true, once = true, job = "wages", maxWait = "0s")
    public void run(Runnable work) {
      work.run();
    }
  }

  @BeforeEach
  void start() {
    database.execute("CREATE TABLE payment (amount INT)");
    TestPropertyValues.of(
            "leasehold.endpoints=" + cluster.connectString(),
            "leasehold.allow-unfenced-databases=true")
        .applyTo(context);
    context.registerBean(JdbcTransactionManager.class, () -> manager);
    context.register(Payout.class, LeaseholdAutoConfiguration.class, LockedAutoConfiguration.class);
    context.refresh();
    client().keys().delete(KeyRange.of(Bytes.of("pay.once/runs")));
  }

  @AfterEach
  void stop() {
    boolean unused = Thread.interrupted();
    context.close();
    source.shutdown();
  }

  @Test
  void aVetoedRunIsRetriedUnderItsNameDespiteEarlierReads() {
    TransactionTemplate readOnly = new TransactionTemplate(manager);
    readOnly.setReadOnly(true);
    runJob(
        () -> {
          readOnly.executeWithoutResult(status -> {});
          payAnd(this::loseLock);
        });
    assertPaid(1, 2);
    assertThat(attempts.get(1)).isEqualTo(attempts.get(0)).endsWith("Z wages");
    assertThat(client().keys().get(Bytes.of("pay.once/runs")).orElseThrow().value().text())
        .startsWith(attempts.get(0));
  }

  @Test
  void aRunThatTheInterruptEndsIsRetried() {
    runJob(
        () ->
            payAnd(
                () -> {
                  loseLock();
                  Thread.currentThread().interrupt();
                  throw new IllegalStateException("interrupted");
                }));
    assertPaid(1, 2);
  }

  @Test
  void aRunIsNotRetriedAfterOneOfItsTransactionsHasCommitted() {
    assertLost(
        () -> {
          payAnd(() -> {});
          payAnd(this::loseLock);
        });
    assertPaid(1, 1);
  }

  @Test
  void aRunIsNotRetriedAfterACommitWithAnUnknownOutcome() {
    duringCommit =
        () -> {
          loseLock();
          throw new TransactionSystemException("the response was lost");
        };
    assertLost(() -> payAnd(() -> {}));
    assertPaid(1, 1);
  }

  @Test
  void aRunThatHasFinishedWithoutATransactionIsNotRetried() {
    assertLost(
        () -> {
          pay();
          loseLock();
        });
    assertPaid(1, 1);
  }

  @Test
  void aRunIsNotRetriedWhileTheApplicationStops() {
    context.publishEvent(new ContextClosedEvent(context));
    assertLost(() -> payAnd(this::loseLock));
    assertPaid(0, 1);
  }

  @Test
  void theLossOfAnotherLockIsNoVeto() {
    assertLost(
        () ->
            payAnd(
                () -> {
                  throw new LeaseLostException("another lock", LossReason.EXPIRED);
                }));
    assertPaid(0, 1);
  }

  @Test
  void anIgnoredHandOverVetoesNothing() {
    runJob(
        () ->
            payAnd(
                () -> {
                  assertThat(client().handOver("pay").request().isTold()).isTrue();
                  assertThat(locks().hold("pay").confirmHeld()).isTrue();
                }));
    assertPaid(1, 1);
  }

  @Test
  void aHandOverThatKeepsARunFromItsRecordVetoesTheCommit() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    runJob(
        () ->
            payAnd(
                () -> {
                  if (isFirst.getAndSet(false)) {
                    assertThat(client().handOver("pay").request().isTold()).isTrue();
                    locks().hold("pay").handOverRequested().join();
                  }
                }));
    assertPaid(1, 2);
  }

  @Test
  void aLossInTheLastCallbackVetoesATransactionWithoutTheAnnotation() {
    FencedTransactions transactions = new FencedTransactions(new JdbcTransactionManager(source));
    TransactionSynchronization callback =
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean isReadOnly) {
            loseLock();
          }
        };
    assertThatThrownBy(
            () ->
                locks()
                    .run(
                        "pay",
                        hold -> {
                          transactions.run(hold, status -> pay());
                          transactions.run(
                              hold,
                              status -> {
                                pay();
                                TransactionSynchronizationManager.registerSynchronization(callback);
                              });
                          return true;
                        }))
        .isInstanceOf(LeaseLostException.class);
    assertPaid(1, 0);
  }

  /** Runs the job, whose later attempts simply pay. */
  private void runJob(Runnable firstAttempt) {
    context
        .getBean(Payout.class)
        .run(
            () -> {
              attempts.add(locks().runName("pay"));
              if (attempts.size() == 1) {
                firstAttempt.run();
              } else {
                payAnd(() -> {});
              }
            });
  }

  private void assertLost(Runnable firstAttempt) {
    assertThatThrownBy(() -> runJob(firstAttempt)).isInstanceOf(LeaseLostException.class);
  }

  private void assertPaid(int payments, int attemptCount) {
    assertThat(database.queryForList("SELECT * FROM payment")).hasSize(payments);
    assertThat(attempts).hasSize(attemptCount);
  }

  private void pay() {
    database.update("INSERT INTO payment VALUES (100)");
  }

  private void payAnd(Runnable rest) {
    new TransactionTemplate(manager)
        .executeWithoutResult(
            status -> {
              pay();
              rest.run();
            });
  }

  /** Deletes the lock's key, and swallows the interrupt. */
  private void loseLock() {
    KeyRange key = KeyRange.of(locks().hold("pay").key());
    CompletableFuture.runAsync(() -> client().keys().delete(key)).join();
    while (!Thread.interrupted()) {
      LockSupport.park();
    }
  }

  private LeaseClient client() {
    return context.getBean(LeaseClient.class);
  }

  private LeaseLocks locks() {
    return context.getBean(LeaseLocks.class);
  }
}
