package io.leasehold.checkout;

import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import io.leasehold.spring.boot.FencedTransactions;
import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.Locked;
import org.springframework.context.annotation.Bean;
import org.springframework.data.repository.CrudRepository;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** Compiles the shorter snippets of the guide to Spring Boot against the API. They do not run. */
abstract class Snippets {
  LeaseLocks locks;
  FencedTransactions transactions;
  JdbcTemplate jdbc;
  CrudRepository<Account, Long> accounts;

  interface Account {
    void add(int amount);
  }

  interface Invoices {
    void write(long id);
  }

  interface Outbox {
    void sendNextBatch();
  }

  abstract void payWages();

  void writeInvoice(Invoices invoices, long id) throws InterruptedException {
    locks.withLock(
        "order-" + id, hold -> invoices.write(id)); // invoices.write may be @Transactional
  }

  @Locked(
      value = {"account-#{#from}", "account-#{#to}"},
      fenced = true)
  @Transactional
  public void transfer(long from, long to, int amount) {
    accounts.findById(from).orElseThrow().add(-amount);
    accounts.findById(to).orElseThrow().add(amount);
  }

  void deposit(long id, int amount) throws InterruptedException {
    locks.withLock(
        "account-" + id,
        hold -> transactions.run(hold, status -> accounts.findById(id).orElseThrow().add(amount)));
  }

  @Scheduled(cron = "0 0 3 * * *")
  @Locked(value = "payout", once = true, fenced = true, job = "wages")
  @Transactional
  public void payOut() {
    String claim = "INSERT INTO job_run (job, run) VALUES ('wages', ?) ON CONFLICT DO NOTHING";
    if (jdbc.update(claim, locks.runName("payout")) == 1) {
      payWages();
    }
  }

  @Bean
  Leadership outboxSender(LeaseClient client, FencedTransactions transactions, Outbox outbox) {
    return client.lead(
        "outbox",
        hold -> {
          while (true) {
            transactions.run(hold, status -> outbox.sendNextBatch());
            Thread.sleep(1000); // An interrupt ends the loop.
          }
        });
  }
}
