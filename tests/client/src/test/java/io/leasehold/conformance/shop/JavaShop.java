package io.leasehold.conformance.shop;

import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.client.Hold;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.RunSchedule;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.ZoneOffset;
import javax.sql.DataSource;

/** Runs the shop in plain Java: a leader, and a payout in each second on a thread of its own. */
public final class JavaShop {
  static final String CLAIM = "INSERT INTO job_run VALUES ('wages', ?) ON CONFLICT DO NOTHING";
  static final String PAY = "INSERT INTO payment VALUES (?)";
  private static final long GRACE_MILLIS = 6000;

  private final DataSource database = pool();
  // The member's own address would bypass an outage.
  private final LeaseClient client = LeaseClient.fromEnvironment().discoverMembers(false).build();
  private final Leadership leadership = new Orders(client, database).lead();
  private final Thread scheduler = new Thread(this::schedule);
  private volatile boolean isStopping;

  public static void main(String[] args) throws IOException {
    JavaShop shop = new JavaShop();
    Runtime.getRuntime().addShutdownHook(new Thread(shop::stop));
    shop.scheduler.start();
    Steps.note("ready");
  }

  static HikariDataSource pool() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:" + System.getenv("DATABASE_URL"));
    pool.setMaximumPoolSize(2);
    return pool;
  }

  private void schedule() {
    while (!isStopping) {
      try {
        Thread.sleep(1000 - System.currentTimeMillis() % 1000);
        String run = RunSchedule.every("1s").zone(ZoneOffset.UTC).runName();
        client.withLock("payout", Orders.LOCK, hold -> hold.once(run, this::payOut));
      } catch (Exception e) {
        System.out.println("the payout has failed: " + e);
      }
    }
  }

  private void payOut(Hold hold) throws SQLException, IOException {
    String run = hold.runName().orElseThrow();
    hold.transaction(
        database,
        tx -> {
          if (update(tx, CLAIM, run) == 1) {
            update(tx, PAY, run);
          }
        });
    Steps.finishPayout(hold);
  }

  private static int update(Connection tx, String sql, String run) throws SQLException {
    try (PreparedStatement statement = tx.prepareStatement(sql)) {
      statement.setString(1, run);
      return statement.executeUpdate();
    }
  }

  private void stop() {
    isStopping = true;
    leadership.close();
    client.close();
    try {
      scheduler.join(GRACE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
