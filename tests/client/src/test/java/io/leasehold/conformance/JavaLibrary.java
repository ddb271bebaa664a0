package io.leasehold.conformance;

import io.leasehold.client.Hold;
import io.leasehold.client.TransactionAdapter;
import io.leasehold.client.TransactionTask;
import io.leasehold.harness.SqlServer;
import io.leasehold.spring.boot.FencedTransactions;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowingConsumer;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jooq.DSLContext;
import org.jooq.impl.DSL;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

/** Lists the Java database libraries, each in a form that the manual names. */
enum JavaLibrary {
  JDBC,
  JOOQ,
  JDBI,
  JDBI_ADAPTER,
  SPRING_JDBC,
  SPRING_JPA;

  private static final String READ = "SELECT balance FROM account";
  private static final String WRITE = "UPDATE account SET balance = ";

  /** Reads and writes the only account, through the library's object for one transaction. */
  record Account(Callable<Integer> read, TransactionTask<Integer, Exception> write) {}

  /** Runs fenced transactions. */
  interface Transactions {
    void run(Hold hold, Duration maxIdle, ThrowingConsumer<Account> work) throws Exception;
  }

  Transactions on(DataSource pool) {
    return switch (this) {
      case JDBC -> onOwnConnection(pool, JavaLibrary::jdbc);
      case JOOQ -> onOwnConnection(pool, tx -> jooq(DSL.using(tx)));
      case JDBI -> onOwnConnection(pool, tx -> jdbi(Jdbi.open(tx)));
      case JDBI_ADAPTER ->
          (hold, maxIdle, work) ->
              hold.transaction(
                  Databases.adapter(Jdbi.create(pool)).withMaxIdle(maxIdle),
                  handle -> work.accept(jdbi(handle)));
      case SPRING_JDBC ->
          inSpring(
              new FencedTransactions(new DataSourceTransactionManager(pool)),
              () -> jdbc(DataSourceUtils.getConnection(pool)));
      case SPRING_JPA -> jpa(JpaAccounts.factory(pool));
    };
  }

  private static Transactions onOwnConnection(
      DataSource pool, Function<Connection, Account> library) {
    return (hold, maxIdle, work) ->
        hold.transaction(
            TransactionAdapter.of(pool).withMaxIdle(maxIdle), tx -> work.accept(library.apply(tx)));
  }

  private static Transactions inSpring(FencedTransactions transactions, Supplier<Account> library) {
    return (hold, maxIdle, work) ->
        transactions.withMaxIdle(maxIdle).run(hold, status -> work.accept(library.get()));
  }

  private static Account jdbc(Connection tx) {
    return new Account(
        () -> Integer.parseInt(SqlServer.execute(tx, READ)),
        balance -> SqlServer.execute(tx, WRITE + balance));
  }

  private static Account jooq(DSLContext tx) {
    return new Account(
        () -> tx.fetchSingle(READ).get(0, Integer.class),
        balance -> tx.update(DSL.table("account")).set(DSL.field("balance"), balance).execute());
  }

  private static Account jdbi(Handle tx) {
    return new Account(
        () -> tx.createQuery(READ).mapTo(Integer.class).one(),
        balance -> tx.execute(WRITE + balance));
  }

  private static Transactions jpa(EntityManagerFactory factory) {
    EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    Account account =
        new Account(
            () -> entities.find(JpaAccounts.Account.class, 1).balance,
            balance -> {
              entities.find(JpaAccounts.Account.class, 1).balance = balance;
              entities.flush();
            });
    return inSpring(new FencedTransactions(new JpaTransactionManager(factory)), () -> account);
  }
}
