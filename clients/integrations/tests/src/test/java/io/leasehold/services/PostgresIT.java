package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.client.LeaseClient;
import io.leasehold.harness.SqlServer;
import io.leasehold.liquibase.ApplicationClients;
import io.leasehold.testkit.LeaseholdCluster;
import java.sql.Connection;
import java.time.Duration;
import liquibase.database.DatabaseFactory;
import liquibase.database.jvm.JdbcConnection;
import liquibase.lockservice.LockService;
import liquibase.lockservice.LockServiceFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests migrations on a local PostgreSQL, where a session outlives its aborted connection. */
@Timeout(120)
@Tag("tools")
final class PostgresIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  private static LockService locks(Connection connection) throws Exception {
    return LockServiceFactory.getInstance()
        .getLockService(
            DatabaseFactory.getInstance()
                .findCorrectDatabaseImplementation(new JdbcConnection(connection)));
  }

  @Test
  void aMigrationIsStoppedAndItsLockIsFreedWhenItsSessionHasEnded() throws Exception {
    try (SqlServer server = SqlServer.start(SqlServer.Kind.POSTGRESQL);
        LeaseClient client =
            LeaseClient.builder()
                .endpoints(cluster.endpoints())
                .requestTimeout(Duration.ofSeconds(2))
                .build();
        ApplicationClients.Registration registration = ApplicationClients.register(client)) {
      assertThat(registration).isNotNull();
      Connection connection = server.connect();
      assertThat(locks(connection).acquireLock()).isTrue();
      try (Connection next = server.connect()) {
        assertThat(locks(next).acquireLock()).isFalse();
        cluster.members().forEach(cluster::pause);
        await().atMost(Duration.ofSeconds(20)).until(connection::isClosed);
        cluster.restore();
        LockService locks = locks(next);
        await().atMost(Duration.ofSeconds(30)).pollInSameThread().until(locks::acquireLock);
        locks.releaseLock();
      }
    }
  }
}
