package io.leasehold.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.leasehold.client.DistributedLock;
import io.leasehold.client.HeldWork;
import io.leasehold.client.Hold;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LockOptions;
import io.leasehold.client.Session;
import io.leasehold.shedlock.LeaseLockProvider;
import io.leasehold.spring.boot.FencedTransactions;
import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.Locked;
import io.leasehold.spring.integration.LeaseLockRegistry;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the transactions around and under locks without {@code fenced}. */
@Timeout(120)
@Tag("tools")
final class LockedTransactionsIT extends BankCases {
  private static final String REFUSAL = "inside a transaction";

  private final Bank bank = context.getBean(Bank.class);
  private final LeaseLocks locks = context.getBean(LeaseLocks.class);
  private final LeaseClient client = context.getBean(LeaseClient.class);
  private final DataSource source = context.getBean(DataSource.class);

  /** Runs what it is given. */
  @AutoConfigurationPackage
  public static class Bank {
    @Locked("accounts")
    @Transactional
    public void inTransaction(Runnable work) {
      work.run();
    }

    @Locked("accounts")
    public void locked(Runnable work) {
      work.run();
    }

    @Locked("accounts")
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void inNewTransaction(Runnable work) {
      work.run();
    }

    @Locked("accounts")
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    void depositInNewTransaction(Account account) {
      account.deposit(1);
    }

    @Locked(value = "accounts", fenced = true)
    @Transactional
    public void fenced(Runnable work) {
      work.run();
    }

    @Locked(value = "mail", guardsDatabase = false)
    public void mail(Runnable work) {
      work.run();
    }

    @Locked(
        value = {"to", "from"},
        fenced = true)
    @Transactional
    public void transfer(Runnable work) {
      work.run();
    }
  }

  @BeforeAll
  static void start() throws Exception {
    startWith(Bank.class);
  }

  private void deposit() {
    account().deposit(1);
  }

  /** Runs work under the lock "accounts", in one of the ways that an application has. */
  private void underLock(String way, Runnable work) {
    try (Session session = client.openSession(Duration.ofSeconds(10))) {
      HeldWork<Boolean> held =
          hold -> {
            work.run();
            return true;
          };
      switch (way) {
        case "annotation" -> bank.locked(work);
        case "LeaseLocks" -> locks.run("accounts", held);
        case "withLock" -> client.withLock("accounts", hold -> work.run());
        case "withLocks" -> client.withLocks(List.of("other", "accounts"), holds -> work.run());
        case "session" -> session.lock("accounts").runWhileHeld(held);
        case "lock" -> {
          DistributedLock lock = session.lock("accounts");
          lock.lock();
          try {
            work.run();
          } finally {
            lock.unlock();
          }
        }
        case "writer" -> {
          try (Hold hold = session.readWriteLock("accounts").write()) {
            hold.runWhileHeld(held);
          }
        }
        default -> {
          try (Hold hold =
              client
                  .tryHold("accounts", Duration.ofSeconds(30), Duration.ofSeconds(10))
                  .orElseThrow()) {
            hold.runWhileHeld(held);
          }
        }
      }
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  static List<String> ways() {
    return List.of(
        "annotation",
        "LeaseLocks",
        "withLock",
        "withLocks",
        "session",
        "lock",
        "writer",
        "tryHold");
  }

  private static void execute(Executable work) {
    assertDoesNotThrow(work);
  }

  @ParameterizedTest
  @MethodSource("ways")
  void aNewLockInsideAWritingTransactionIsRefused(String way) {
    assertThatThrownBy(() -> inPlainTransaction(() -> underLock(way, this::deposit)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll(REFUSAL, "guardsDatabase");
    assertThat(balance()).isZero();
    assertThat(client.holder("accounts")).isEmpty();
  }

  @Test
  void anAsynchronousLockInsideAWritingTransactionIsRefused() {
    inPlainTransaction(
        () ->
            assertThatThrownBy(
                    () -> client.withLockAsync("accounts", CompletableFuture::completedFuture))
                .hasMessageContaining(REFUSAL));
  }

  @Test
  void aMethodThatWritesIsRefusedEvenInsideAReadOnlyTransaction() {
    TransactionTemplate readOnly =
        new TransactionTemplate(context.getBean(JpaTransactionManager.class));
    readOnly.setReadOnly(true);
    assertThatThrownBy(
            () -> readOnly.executeWithoutResult(status -> bank.inTransaction(this::deposit)))
        .hasMessageContaining(REFUSAL);
  }

  @Test
  void aRunInsideATransactionIsRefusedAndCanStillBeDone() throws Exception {
    client.withLock(
        "wages",
        hold -> {
          inPlainTransaction(
              () ->
                  assertThatThrownBy(() -> hold.once("may", same -> deposit()))
                      .hasMessageContaining(REFUSAL));
          assertThat(hold.once("may", same -> inPlainTransaction(this::deposit))).isEmpty();
        });
    assertThat(balance()).isOne();
  }

  @Test
  void reentryPermitsLeadersAndReadOnlyTransactionsAreAllowed() {
    bank.inTransaction(() -> bank.inTransaction(this::deposit));
    TransactionTemplate readOnly =
        new TransactionTemplate(context.getBean(JpaTransactionManager.class));
    readOnly.setReadOnly(true);
    readOnly.executeWithoutResult(
        status -> bank.locked(() -> assertThat(account().balance()).isOne()));
    CompletableFuture<Long> led = new CompletableFuture<>();
    inPlainTransaction(
        () ->
            execute(
                () -> {
                  try (Session session = client.openSession(Duration.ofSeconds(10));
                      Hold permit = session.semaphore("tellers", 2).acquire();
                      Leadership leadership =
                          client.lead("director", hold -> led.complete(hold.requireHeld()))) {
                    assertThat(permit.isHeld()).isTrue();
                    assertThat(led.get()).as("%s", leadership).isPositive();
                  }
                }));
  }

  @Test
  void aLockThatGuardsSomethingElseIsAllowedAndLeavesEntitiesAlone() {
    LockOptions elsewhere = LockOptions.defaults().guardsDatabase(false);
    inPlainTransaction(
        () -> {
          deposit();
          bank.mail(this::deposit);
          execute(() -> locks.withLock("file", elsewhere, hold -> deposit()));
          execute(
              () ->
                  client.withLock(
                      "file", elsewhere, hold -> hold.once("upload", same -> deposit())));
        });
    assertThat(balance()).isEqualTo(4);
  }

  @Test
  void theProvidersOfOtherFrameworksKeepTheirContracts() {
    try (LeaseLockRegistry registry = new LeaseLockRegistry(client)) {
      LockConfiguration job =
          new LockConfiguration(Instant.now(), "job", Duration.ofMinutes(1), Duration.ZERO);
      inPlainTransaction(
          () -> {
            execute(() -> registry.executeLocked("group", this::deposit));
            new LeaseLockProvider(client).lock(job).orElseThrow().unlock();
          });
    }
    assertThat(balance()).isOne();
  }

  @Test
  void aMethodWithANewTransactionMayBeCalledInsideAnother() {
    inPlainTransaction(
        () -> {
          bank.inNewTransaction(this::deposit);
          assertThat(balance()).as("committed under the lock").isOne();
          assertThatThrownBy(() -> bank.depositInNewTransaction(account()))
              .hasMessageContaining(REFUSAL);
        });
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aCallbackAfterTheCommitCommitsUnderItsLock(boolean isFenced, boolean isAfterCompletion) {
    Runnable call =
        isFenced ? () -> bank.fenced(this::deposit) : () -> bank.inTransaction(this::deposit);
    TransactionSynchronization callback =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            if (!isAfterCompletion) {
              call.run();
            }
          }

          @Override
          public void afterCompletion(int status) {
            if (isAfterCompletion) {
              call.run();
            }
          }
        };
    inRequest(
        () ->
            inPlainTransaction(
                () -> {
                  deposit();
                  TransactionSynchronizationManager.registerSynchronization(callback);
                }));
    assertThat(balance()).isEqualTo(2);
    assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("ways")
  void aTransactionUnderALockGetsFreshEntities(String way) {
    inRequest(
        () -> {
          assertThat(account().balance()).isZero();
          database.execute("UPDATE account SET balance = 10");
          underLock(way, () -> inPlainTransaction(this::deposit));
        });
    assertThat(balance()).isEqualTo(11);
  }

  @Test
  void workMayChangeAnEntityOutsideItsTransactions() {
    inRequest(
        () -> {
          assertThat(account().balance()).isZero();
          database.execute("UPDATE account SET balance = 10");
          bank.locked(
              () -> {
                Account account = accounts.findFirstByOrderById();
                account.deposit(1);
                bank.locked(() -> accounts.save(account));
              });
        });
    assertThat(balance()).isEqualTo(11);
  }

  @Test
  void aChangeFromBeforeTheLockIsRefusedOnlyByATransactionUnderIt() {
    inRequest(
        () -> {
          deposit();
          bank.locked(() -> {});
          inPlainTransaction(() -> {});
          deposit();
          assertThatThrownBy(() -> bank.inTransaction(this::deposit))
              .hasMessageContaining("changed before the lock");
        });
    assertThat(balance()).isOne();
  }

  @Test
  void aSessionOfAnotherProviderFromBeforeTheLockIsRefused() {
    EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
    try (EntityManager real = factory.createEntityManager()) {
      Object foreign =
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {EntityManager.class},
              (proxy, method, arguments) ->
                  method.getName().equals("getDelegate") ? proxy : method.invoke(real, arguments));
      TransactionSynchronizationManager.bindResource(
          factory, new EntityManagerHolder((EntityManager) foreign));
      assertThatThrownBy(() -> bank.inTransaction(this::deposit))
          .hasMessageContaining("spring.jpa.open-in-view=false");
    } finally {
      TransactionSynchronizationManager.unbindResource(factory);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"annotation", "LeaseLocks", "withLock", "withLocks", "session", "tryHold"})
  void aFormerHolderDoesNotCommitOverItsSuccessor(String way) {
    Runnable overtaken =
        () -> {
          deposit();
          CompletableFuture.runAsync(
                  () -> {
                    assertThat(client.breakLock("accounts")).isTrue();
                    database.execute("UPDATE account SET balance = balance + 10");
                  })
              .join();
          while (!Thread.interrupted()) {
            LockSupport.park();
          }
        };
    assertThatThrownBy(() -> underLock(way, () -> inPlainTransaction(overtaken)))
        .isInstanceOf(LeaseLostException.class);
    assertThat(balance()).isEqualTo(10);
  }

  private Hold take() throws InterruptedException {
    return client.tryHold("accounts", Duration.ofSeconds(30), Duration.ofSeconds(10)).orElseThrow();
  }

  private void depositAnd(Runnable rest) {
    inPlainTransaction(
        () -> {
          deposit();
          rest.run();
        });
  }

  @Test
  void aLockWithoutGuardedWorkVetoesTheCommitAfterItsLossOrRelease() throws Exception {
    Hold broken = take();
    Runnable loss =
        () -> {
          client.breakLock("accounts");
          broken.lost().join();
        };
    assertThatThrownBy(() -> depositAnd(loss)).isInstanceOf(LeaseLostException.class);
    Hold closedEarly = take();
    assertThatThrownBy(() -> depositAnd(closedEarly::release))
        .isInstanceOf(LeaseLostException.class)
        .hasMessageContaining("released before the commit");
    try (Session session = client.openSession(Duration.ofSeconds(10))) {
      DistributedLock lock = session.lock("accounts");
      assertThat(lock.tryLock(Duration.ofSeconds(30))).isTrue();
      client.breakLock("accounts");
      await().pollInSameThread().until(() -> !lock.isHeld());
      assertThatThrownBy(() -> inPlainTransaction(this::deposit))
          .isInstanceOf(LeaseLostException.class);
      lock.release();
    }
    inPlainTransaction(this::deposit);
    assertThat(balance()).isOne();
  }

  @Test
  void aHoldThatEndsElsewhereVetoesNoTransactionOfTheThreadThatTookIt() throws Exception {
    Hold passedOn = take();
    depositAnd(() -> CompletableFuture.runAsync(passedOn::release).join());
    Hold abandoned = take();
    depositAnd(() -> abandoned.atMost(Duration.ofMillis(1)).lost().join());
    assertThat(balance()).isEqualTo(2);
  }

  @Test
  void workThatHasReleasedItsLockCommitsWithoutIt() {
    bank.locked(
        () -> {
          locks.hold("accounts").close();
          inPlainTransaction(this::deposit);
        });
    assertThat(balance()).isOne();
  }

  @Test
  void aRepositoryInsideHoldTransactionIsRefused() {
    assertThatThrownBy(
            () ->
                client.withLocks(
                    List.of("from", "to"),
                    holds ->
                        holds.transaction(
                            source,
                            tx -> {
                              accounts.deleteById(1L);
                              throw new IOException("the credit has failed");
                            })))
        .hasMessageContaining("Use FencedTransactions");
    assertThat(balance()).isZero();
  }

  @Test
  void aTemplateInsideHoldTransactionJoinsItAndALockIsRefused() throws Exception {
    String debit = "UPDATE account SET balance = balance - 1";
    client.withLock(
        "accounts",
        hold -> {
          assertThatThrownBy(
                  () ->
                      hold.transaction(
                          source,
                          tx -> {
                            database.update(debit);
                            client.withLock("other", other -> {});
                          }))
              .hasMessageContaining(REFUSAL);
          assertThat(balance()).isZero();
          hold.transaction(source, tx -> database.update(debit));
        });
    assertThat(balance()).isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"from", "to"})
  void aTransactionUnderSeveralLocksNeedsEachFence(String lock) throws Exception {
    FencedTransactions transactions = context.getBean(FencedTransactions.class);
    Executable transfer =
        () ->
            locks.withLocks(
                List.of("from", "to"), holds -> transactions.run(holds, status -> deposit()));
    bank.transfer(() -> execute(transfer));
    execute(transfer);
    database.update(
        "UPDATE leasehold_fence SET token = token + 1000000 WHERE name = '" + lock + "'");
    assertThatThrownBy(() -> bank.transfer(this::deposit)).hasMessageContaining("for lock " + lock);
    assertThatThrownBy(transfer::execute).hasMessageContaining("for lock " + lock);
    database.update("DELETE FROM leasehold_fence");
    assertThat(balance()).isEqualTo(2);
  }
}
