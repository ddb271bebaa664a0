package io.leasehold.examples;

import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.ds.PGSimpleDataSource;

/** Changes a balance in a transaction that a former holder cannot overlap or follow. */
public final class Deposit {
  public static void main(String[] args) throws Exception {
    PGSimpleDataSource database = new PGSimpleDataSource(); // Or any other DataSource.
    database.setUrl("jdbc:" + System.getenv("DATABASE_URL"));
    try (LeaseClient client = LeaseClient.fromEnvironment().build()) {
      client.withLock("accounts", hold -> hold.transaction(database, Deposit::deposit));
      System.out.println("committed");
    } catch (LeaseLostException e) {
      System.out.println("lost the lock");
    }
  }

  private static void deposit(Connection tx) throws SQLException, InterruptedException {
    try (Statement statement = tx.createStatement()) {
      statement.executeUpdate("UPDATE accounts SET balance = balance + 100 WHERE id = 1");
    }
    System.out.println("added 100");
    Thread.sleep(3000); // More reads and writes go here.
  }
}
