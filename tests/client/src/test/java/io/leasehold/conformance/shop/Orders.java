package io.leasehold.conformance.shop;

import io.leasehold.client.Hold;
import io.leasehold.client.LeadOptions;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LockOptions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;

/** Ships orders while this instance leads, each under a lock. Only an interrupt stops the loop. */
final class Orders {
  static final Duration TTL = Duration.ofSeconds(3);
  static final LockOptions LOCK = LockOptions.defaults().ttl(TTL);

  private final LeaseClient client;
  private final DataSource database;

  Orders(LeaseClient client, DataSource database) {
    this.client = client;
    this.database = database;
  }

  Leadership lead() {
    LeadOptions options = LeadOptions.defaults().ttl(TTL).shutdownWait(Duration.ofSeconds(2));
    return client.lead("leader", options, this::shipAll);
  }

  private void shipAll(Hold leader) throws Exception {
    for (int number = 0; ; number++) {
      Steps.step("choice", Map.of("leader", leader));
      String name = "order-" + number % 3;
      try {
        client.withLock(
            name,
            LOCK,
            order -> {
              order.transaction(database, Orders::ship);
              Steps.finishOrder(Map.of("leader", leader, name, order));
            });
      } catch (LeaseLostException e) {
        System.out.println("skipped " + name + ": " + e);
      }
      Thread.sleep(200);
    }
  }

  private static void ship(Connection tx) throws SQLException {
    try (Statement statement = tx.createStatement()) {
      statement.executeUpdate("INSERT INTO shipment DEFAULT VALUES");
    }
  }
}
