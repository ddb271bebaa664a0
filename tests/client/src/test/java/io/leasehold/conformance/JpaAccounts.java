package io.leasehold.conformance;

import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.client.Hold;
import io.leasehold.harness.SqlServer;
import io.leasehold.spring.boot.FencedTransactions;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Reads and writes the bank's balances as Hibernate entities, in Spring's fenced transactions. As
 * with open-in-view, the accounts are cached before the lock is taken.
 */
final class JpaAccounts {
  private static final Pattern READ =
      Pattern.compile("SELECT balance FROM account WHERE id = (\\d+)");
  private static final Pattern WRITE =
      Pattern.compile("UPDATE account SET balance = (\\S+) \\+ (\\S+), .* id = (\\d+) .*");

  private final EntityManagerFactory factory;
  private final FencedTransactions transactions;
  private EntityManager view;

  /** Maps a row of the bank, without a version that would detect a lost update by itself. */
  @Entity(name = "account")
  static class Account {
    @Id int id;
    int balance;
  }

  JpaAccounts(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMaximumPoolSize(2);
    factory = factory(pool);
    transactions = new FencedTransactions(new JpaTransactionManager(factory));
    openView();
  }

  static EntityManagerFactory factory(DataSource pool) {
    var bean = new LocalContainerEntityManagerFactoryBean();
    bean.setDataSource(pool);
    bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    bean.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
    bean.afterPropertiesSet();
    return bean.getObject();
  }

  private void openView() {
    view = factory.createEntityManager();
    view.createQuery("FROM account", Account.class).getResultList();
  }

  void transaction(Hold hold, Consumer<OpenTransaction.Commands> work) {
    TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
    try {
      transactions.run(hold, status -> work.accept(this::answer));
    } finally {
      TransactionSynchronizationManager.unbindResource(factory);
      EntityManagerFactoryUtils.closeEntityManager(view);
      openView();
    }
  }

  /**
   * Translates the statements of {@link BankIT} on accounts. Hibernate writes them at the commit.
   */
  private String answer(String sql) {
    Matcher read = READ.matcher(sql);
    if (read.matches()) {
      return Integer.toString(account(read.group(1)).balance);
    }
    Matcher write = WRITE.matcher(sql);
    if (write.matches()) {
      account(write.group(3)).balance =
          Integer.parseInt(write.group(1)) + Integer.parseInt(write.group(2));
      return "1";
    }
    if (!sql.startsWith("INSERT INTO booking")) {
      throw new IllegalArgumentException("not a statement of the bank: " + sql);
    }
    return view.unwrap(Session.class)
        .doReturningWork(connection -> SqlServer.execute(connection, sql));
  }

  private Account account(String id) {
    return view.find(Account.class, Integer.parseInt(id));
  }
}
