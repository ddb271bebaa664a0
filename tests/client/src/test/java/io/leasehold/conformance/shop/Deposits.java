package io.leasehold.conformance.shop;

import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.Locked;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.io.IOException;
import java.util.Map;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Adds to a balance as a Spring service with Boot's defaults does: with open-in-view, and without a
 * fence.
 */
public class Deposits {
  private static final long PAUSE_MILLIS = 200;

  private final LeaseLocks locks;
  private final EntityManager entities;

  /** Maps an account without a version, so that only the lock protects its balance. */
  @Entity(name = "account")
  static class Account {
    @Id int id;
    int balance;
  }

  Deposits(LeaseLocks locks, EntityManagerFactory factory) {
    this.locks = locks;
    this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
  }

  /** Returns normally even if it is interrupted, so the starter alone must prevent the commit. */
  @Locked("account-#{#id}")
  @Transactional
  public void deposit(int id) throws IOException {
    entities.find(Account.class, id).balance++;
    try {
      Steps.step("deposit", Map.of("account", locks.hold("account-" + id)));
    } catch (InterruptedException e) {
      System.out.println("the deposit goes on after " + e);
    }
    entities.createNativeQuery("INSERT INTO receipt DEFAULT VALUES").executeUpdate();
  }

  /** Serves requests one after the other. Each looks at the account before it takes the lock. */
  static void serve(Deposits proxy, EntityManagerFactory factory) {
    while (factory.isOpen()) {
      try (EntityManager view = factory.createEntityManager()) {
        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
        Thread.sleep(PAUSE_MILLIS);
        proxy.deposit(view.find(Account.class, 1).id);
        Steps.note("finished deposit");
      } catch (IOException | InterruptedException | RuntimeException e) {
        System.out.println("the deposit has failed: " + e);
      } finally {
        TransactionSynchronizationManager.unbindResourceIfPossible(factory);
      }
    }
  }
}
