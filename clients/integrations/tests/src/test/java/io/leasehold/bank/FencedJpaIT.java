package io.leasehold.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.leasehold.spring.boot.Locked;
import jakarta.persistence.EntityManagerFactory;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.hibernate.Hibernate;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/**
 * Tests fenced methods with Spring Data JPA, Hibernate and open-in-view, in Spring Boot's default
 * settings.
 */
@Timeout(120)
@Tag("tools")
final class FencedJpaIT extends BankCases {
  private final Bank bank = context.getBean(Bank.class);

  /** Runs what it is given. */
  @AutoConfigurationPackage
  public static class Bank {
    @Locked(value = "accounts", fenced = true)
    @Transactional
    public void inTransaction(Runnable work) {
      work.run();
    }

    @Locked(value = "accounts", fenced = true)
    public void fenced(Runnable work) {
      work.run();
    }

    @Scheduled(cron = "0 0 0 29 2 *", zone = "UTC")
    @Locked(value = "payout", fenced = true, once = true)
    @Transactional
    public void once(Runnable work) {
      work.run();
    }
  }

  @BeforeAll
  static void start() throws Exception {
    startWith(Bank.class);
  }

  @Test
  void concurrentDepositsAllCountAfterTheControllerHasLookedUpTheAccount() throws Exception {
    Runnable controller =
        () -> {
          assertThat(accounts.findById(1L)).isPresent();
          bank.inTransaction(() -> account().deposit(1));
        };
    // More requests than the pool's 10 connections, which open-in-view keeps while they wait.
    ExecutorService requests = Executors.newFixedThreadPool(16);
    try {
      for (Future<?> response :
          requests.invokeAll(
              Collections.nCopies(100, Executors.callable(() -> inRequest(controller))))) {
        response.get();
      }
    } finally {
      requests.shutdownNow();
    }
    assertThat(balance()).isEqualTo(100);
  }

  @Test
  void aJobThatIgnoresASilentClusterPaysOnce() {
    AtomicInteger attempts = new AtomicInteger();
    Runnable payout =
        () -> {
          account().deposit(100);
          if (attempts.incrementAndGet() == 1) {
            cluster.pause(cluster.member(1));
            while (!Thread.interrupted()) {
              LockSupport.park();
            }
            CompletableFuture.runAsync(() -> cluster.resume(cluster.member(1))).join();
          }
        };
    Throwable failure = catchThrowable(() -> bank.once(payout));
    bank.once(payout);
    assertThat(balance()).isEqualTo(100);
    assertThat(failure).as("the first instance has retried").isNull();
    assertThat(attempts).hasValue(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void proxiesCollectionsAndVersionsAreRefreshedAndStayManaged(boolean loadsChildFirst) {
    database.execute(
        "INSERT INTO card (id, version, spent, account_id) VALUES (1, 0, 0, 1), (2, 0, 0, 1)");
    inRequest(
        () -> {
          Account proxy = accounts.getReferenceById(1L);
          if (loadsChildFirst) {
            assertThat(entities.find(Card.class, 2L)).isNotNull();
          }
          assertThat(proxy.cards()).hasSize(2);
          assertThat(proxy.tags()).isEmpty();
          Card card = entities.find(Card.class, 1L);
          assertThat(accounts.count()).as("a transaction resets the lock modes").isOne();
          database.execute(
              """
          UPDATE account SET balance = 10;
          UPDATE card SET spent = 10, version = 1;
          DELETE FROM card WHERE id = 2;
          INSERT INTO card (id, version, spent, account_id) VALUES (3, 0, 0, 1);
          INSERT INTO account_tags (account_id, tags) VALUES (1, 'gold')
          """);
          bank.inTransaction(
              () -> {
                assertThat(account()).isSameAs(proxy).isSameAs(card.account);
                assertThat(proxy.cards())
                    .extracting(each -> each.id)
                    .containsExactlyInAnyOrder(1L, 3L);
                assertThat(proxy.tags()).containsExactly("gold");
                assertThat(entities.find(Card.class, 2L)).isNull();
                proxy.deposit(1);
                proxy.tags().add("new");
                card.spent++;
              });
        });
    assertThat(balance()).isEqualTo(11);
    assertThat(database.queryForList("SELECT spent FROM card ORDER BY id", Integer.class))
        .containsExactly(11, 0);
    assertThat(database.queryForList("SELECT tags FROM account_tags", String.class))
        .containsExactlyInAnyOrder("gold", "new");
  }

  @Test
  void aDeletedAccountIsGoneWhileItsMovedCardStaysManaged() {
    database.execute(
        "INSERT INTO card (id, version, spent, account_id) VALUES (1, 0, 0, 1), (2, 0, 0, 1)");
    inRequest(
        () -> {
          assertThat(accounts.getReferenceById(1L).cards()).hasSize(2);
          Card card = entities.find(Card.class, 1L);
          database.execute(
              """
          INSERT INTO account (id, balance) VALUES (2, 0);
          UPDATE card SET account_id = 2;
          DELETE FROM card WHERE id = 2;
          DELETE FROM account WHERE id = 1
          """);
          bank.inTransaction(
              () -> {
                assertThat(accounts.findById(1L)).isEmpty();
                card.spent++;
              });
        });
    assertThat(database.queryForList("SELECT spent FROM card", Integer.class)).containsExactly(1);
  }

  @Test
  void changesFromBeforeTheFenceAreRefused() {
    List<Runnable> changes =
        List.of(() -> account().deposit(5), () -> account().tags().add("gold"));
    for (Runnable change : changes) {
      inRequest(
          () -> {
            change.run();
            assertThatThrownBy(() -> bank.inTransaction(() -> account().deposit(1)))
                .hasMessageContaining("changed before the lock");
          });
    }
    assertThat(balance()).isZero();
  }

  @Test
  void aChangeBetweenTwoTransactionsOfOneMethodIsSaved() {
    inRequest(
        () -> {
          assertThat(account().balance()).isZero();
          database.execute("UPDATE account SET balance = 10");
          bank.fenced(
              () -> {
                Account account = account();
                account.deposit(1);
                accounts.save(account);
              });
        });
    assertThat(balance()).isEqualTo(11);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMethodMayChangeAnEntityBeforeItsFirstTransaction(boolean isCached) {
    inRequest(
        () -> {
          if (isCached) {
            assertThat(account().balance()).isZero();
          }
          database.execute("UPDATE account SET balance = 10");
          bank.fenced(
              () -> {
                Account account = accounts.findFirstByOrderById();
                account.deposit(1);
                accounts.save(account);
              });
        });
    assertThat(balance()).isEqualTo(11);
  }

  @Test
  void aConvertedAttributeWithoutEqualsIsRefusedOnlyIfItHasChanged() {
    database.execute("INSERT INTO customer (id, notes) VALUES (1, 'old')");
    inRequest(
        () -> {
          Customer customer = entities.find(Customer.class, 1L);
          database.execute("UPDATE customer SET notes = 'new'");
          bank.inTransaction(() -> customer.notes.append(" fenced"));
          customer.notes.append(" unfenced");
          assertThatThrownBy(() -> bank.inTransaction(() -> {}))
              .hasMessageContaining("changed before the lock");
        });
    assertThat(database.queryForObject("SELECT notes FROM customer", String.class))
        .isEqualTo("new fenced");
  }

  @Test
  void aLoopOverCachedAccountsNeedsFewStatements() {
    database.execute("INSERT INTO account (id, balance) SELECT generate_series(2, 100), 0");
    inRequest(
        () -> {
          List<Account> all = accounts.findAll();
          database.execute("UPDATE account SET balance = 10");
          statistics().clear();
          all.forEach(account -> bank.inTransaction(() -> account.deposit(1)));
        });
    assertThat(statistics().getPrepareStatementCount()).isEqualTo(300);
    assertThat(database.queryForList("SELECT balance FROM account", Integer.class))
        .containsOnly(11);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void aLazyCollectionFromBeforeTheCallIsStored(int balance) {
    inRequest(
        () -> {
          Set<String> tags = account().tags();
          Set<Card> cards = account().cards();
          database.update("UPDATE account SET balance = ?", balance);
          database.execute("INSERT INTO account_tags (account_id, tags) VALUES (1, 'gold')");
          bank.inTransaction(
              () -> {
                tags.add("new");
                cards.add(newCard());
              });
        });
    assertThat(storedTags()).containsExactlyInAnyOrder("gold", "new");
    assertThat(database.queryForList("SELECT id FROM card")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChangeToAReplacedCollectionFailsItsCommit(boolean isLater) {
    inRequest(
        () -> {
          Set<String> tags = account().tags();
          assertThat(tags).isEmpty();
          Runnable change =
              () -> {
                account().deposit(1);
                tags.add("new");
              };
          Consumer<Runnable> transaction = isLater ? this::inPlainTransaction : bank::inTransaction;
          if (isLater) {
            bank.inTransaction(() -> {});
          }
          assertThatThrownBy(() -> transaction.accept(change))
              .hasMessageContaining("Account.tags cannot be stored");
          bank.inTransaction(() -> account().tags().add("again"));
        });
    assertThat(balance()).isZero();
    assertThat(storedTags()).containsExactly("again");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplacedInverseCollectionAcceptsOnlyAChildThatIsSaved(boolean isSaved) {
    inRequest(
        () -> {
          Set<Card> cards = account().cards();
          assertThat(cards).isEmpty();
          Throwable failure =
              catchThrowable(
                  () ->
                      bank.inTransaction(
                          () -> cards.add(isSaved ? entities.merge(newCard()) : newCard())));
          assertThat(failure == null).as("%s", failure).isEqualTo(isSaved);
        });
    assertThat(database.queryForList("SELECT id FROM card")).hasSize(isSaved ? 1 : 0);
  }

  @Test
  void aLazyCollectionForgetsItsSizeAndItsOwnersQuery() {
    database.execute(
        "INSERT INTO account (id, balance) VALUES (2, 0); INSERT INTO account_owners (account_id, owners) VALUES (1, 'a')");
    inRequest(
        () -> {
          assertThat(
                  entities
                      .createQuery("FROM Account a WHERE a.tags IS EMPTY", Account.class)
                      .getResultList())
              .hasSize(2);
          assertThat(Hibernate.size(account().tags())).isZero();
          database.execute("INSERT INTO account_tags (account_id, tags) VALUES (1, 'gold')");
          bank.inTransaction(
              () -> {
                assertThat(account().tags().size()).isOne();
                assertThat(account().owners).containsExactly("a");
              });
        });
  }

  @Test
  void aReplacedCollectionMayBeReorderedIfItsOrderIsNotStored() {
    database.execute("INSERT INTO account_owners (account_id, owners) VALUES (1, 'a'), (1, 'b')");
    inRequest(
        () -> {
          List<String> owners = account().owners;
          assertThat(owners).hasSize(2);
          bank.inTransaction(
              () -> {
                Collections.reverse(owners);
                account().deposit(1);
              });
        });
    assertThat(balance()).isOne();
  }

  @Test
  void aDepositToADeletedAccountIsRefused() {
    inRequest(
        () -> {
          Account account = account();
          database.execute("DELETE FROM account");
          assertThatThrownBy(() -> bank.inTransaction(() -> account.deposit(1)))
              .hasMessageContaining("row was deleted");
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cash = cash",
        "cash = 2",
        "closed = 1",
        "logo = 'b'",
        "city = 'b'",
        "landlord_id = NULL"
      })
  void anyChangedColumnRefreshesAnEntityAndReplacesItsEmbeddable(String change) {
    database.execute(
        "INSERT INTO branch (region, number, cash, closed, logo, city, landlord_id) VALUES ('a', 1, 1, 0, 'a', 'a', 1)");
    inRequest(
        () -> {
          Branch.Address address = entities.find(Branch.class, new Branch.Code("a", 1)).address;
          database.execute("UPDATE branch SET " + change);
          Runnable move = () -> bank.inTransaction(() -> address.city = "moved");
          if (change.equals("cash = cash")) {
            move.run();
            assertThat(database.queryForObject("SELECT city FROM branch", String.class))
                .isEqualTo("moved");
          } else {
            assertThatThrownBy(move::run).hasMessageContaining("Branch.address cannot be stored");
          }
        });
  }

  @Test
  void aMutableAttributeOfAnUnchangedEntityIsStored() {
    database.execute("INSERT INTO customer (id, notes) VALUES (1, 'old')");
    inRequest(
        () -> {
          StringBuilder notes = entities.find(Customer.class, 1L).notes;
          bank.inTransaction(() -> notes.append(" fenced"));
        });
    assertThat(database.queryForObject("SELECT notes FROM customer", String.class))
        .isEqualTo("old fenced");
  }

  @Test
  void anEntityWithoutATableIsLeftAlone() {
    database.execute("DROP TABLE total");
    inRequest(
        () -> {
          Object total =
              entities
                  .createNativeQuery("SELECT 1 AS id, 5 AS amount", Total.class)
                  .getSingleResult();
          bank.inTransaction(() -> account().deposit(1));
          assertThat(entities.contains(total)).isTrue();
        });
    assertThat(balance()).isOne();
  }

  private static Statistics statistics() {
    return context.getBean(EntityManagerFactory.class).unwrap(SessionFactory.class).getStatistics();
  }

  private List<String> storedTags() {
    return database.queryForList("SELECT tags FROM account_tags", String.class);
  }

  private Card newCard() {
    Card card = new Card();
    card.id = 7;
    card.account = account();
    return card;
  }
}
