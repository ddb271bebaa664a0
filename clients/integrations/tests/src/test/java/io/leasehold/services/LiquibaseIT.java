package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.client.LeaseClient;
import io.leasehold.liquibase.ApplicationClients;
import io.leasehold.liquibase.LeaseLockService;
import io.leasehold.testkit.LeaseholdCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import liquibase.Contexts;
import liquibase.Liquibase;
import liquibase.database.Database;
import liquibase.database.DatabaseFactory;
import liquibase.database.jvm.JdbcConnection;
import liquibase.exception.LockException;
import liquibase.lockservice.LockService;
import liquibase.lockservice.LockServiceFactory;
import liquibase.lockservice.StandardLockService;
import liquibase.resource.ClassLoaderResourceAccessor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests migrations of one database by services that use a lease, and by one that does not. */
@Timeout(120)
@Tag("tools")
final class LiquibaseIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  private static final AtomicInteger DATABASES = new AtomicInteger();

  private final String url =
      "jdbc:h2:mem:services" + DATABASES.incrementAndGet() + ";DB_CLOSE_DELAY=-1";

  private LeaseClient client;
  private ApplicationClients.Registration registration;

  @BeforeEach
  void startTheService() {
    client = connect();
    registration = ApplicationClients.register(client);
  }

  private static LeaseClient connect() {
    return LeaseClient.builder()
        .endpoints(cluster.endpoints())
        .requestTimeout(Duration.ofSeconds(2))
        .build();
  }

  @AfterEach
  void stopTheService() {
    registration.close();
    client.close();
  }

  private Connection open() throws SQLException {
    return DriverManager.getConnection(url, "sa", "");
  }

  private static Database database(Connection connection) throws Exception {
    return DatabaseFactory.getInstance()
        .findCorrectDatabaseImplementation(new JdbcConnection(connection));
  }

  private static LockService locksOf(Database database) {
    LockService locks = LockServiceFactory.getInstance().getLockService(database);
    assertThat(locks).isInstanceOf(LeaseLockService.class);
    locks.setChangeLogLockRecheckTime(1);
    return locks;
  }

  /** Returns Liquibase's own lock service, as a service without leases has it. */
  private static LockService standardLocksOf(Database database) {
    StandardLockService locks = new StandardLockService();
    locks.setDatabase(database);
    return locks;
  }

  private String lockedBy() throws SQLException {
    try (Connection connection = open();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT LOCKEDBY FROM DATABASECHANGELOGLOCK")) {
      assertThat(rows.next()).isTrue();
      return String.valueOf(rows.getString(1));
    }
  }

  /** Frees Liquibase's row, so that only the lock in the cluster keeps another migration out. */
  private void clearRow() throws SQLException {
    try (Connection connection = open();
        Statement statement = connection.createStatement()) {
      assertThat(statement.executeUpdate("UPDATE DATABASECHANGELOGLOCK SET LOCKED = FALSE"))
          .isOne();
    }
  }

  @Test
  void aMigrationRunsUnderALeaseAndReleasesTheLock() throws Exception {
    try (Connection connection = open();
        Liquibase liquibase =
            new Liquibase(
                "changelog.sql", new ClassLoaderResourceAccessor(), database(connection))) {
      liquibase.update(new Contexts());
      assertThat(lockedBy()).isEqualTo("null");
    }
    try (Connection connection = open();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT COUNT(*) FROM account")) {
      assertThat(rows.next()).isTrue();
    }
  }

  @Test
  void onlyOneMigrationHoldsTheLockAtATime() throws Exception {
    try (Connection one = open();
        Connection another = open()) {
      LockService locks = locksOf(database(one));
      LockService others = locksOf(database(another));
      assertThat(locks.acquireLock()).isTrue();
      assertThat(locks.acquireLock()).isTrue();
      assertThat(locks.hasChangeLogLock()).isTrue();
      assertThat(lockedBy()).contains("lease=", "session=");
      assertThat(others.acquireLock()).isFalse();
      assertThat(others.hasChangeLogLock()).isFalse();
      // What another holds is not released, though Liquibase asks for it more than once.
      others.releaseLock();
      assertThat(lockedBy()).contains("lease=");
      clearRow();
      assertThat(others.acquireLock()).isFalse();
      locks.releaseLock();
      locks.releaseLock();
      assertThat(others.acquireLock()).isTrue();
      others.releaseLock();
    }
  }

  @Test
  void waitingMigrationAcquiresTheLockAfterRelease() throws Exception {
    // Child threads inherit Liquibase's thread-local state, although it is not thread-safe.
    ExecutorService threads =
        Executors.newSingleThreadExecutor(task -> new Thread(null, task, "waiting", 0, false));
    try (Connection one = open();
        Connection another = open()) {
      LockService locks = locksOf(database(one));
      LockService others = locksOf(database(another));
      locks.waitForLock();
      clearRow();
      Future<?> waiting =
          threads.submit(
              () -> {
                others.waitForLock();
                return true;
              });
      await().pollDelay(Duration.ofMillis(300)).until(() -> !waiting.isDone());
      locks.releaseLock();
      assertThat(waiting.get(20, TimeUnit.SECONDS)).isEqualTo(true);
      others.releaseLock();
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void leaseLockAndStandardLockServiceExcludeEachOther() throws Exception {
    try (Connection one = open();
        Connection another = open()) {
      LockService locks = locksOf(database(one));
      LockService standard = standardLocksOf(database(another));
      assertThat(standard.acquireLock()).isTrue();
      assertThat(locks.acquireLock()).isFalse();
      locks.setChangeLogLockWaitTime(0);
      assertThatThrownBy(locks::waitForLock).isInstanceOf(LockException.class);
      standard.releaseLock();
      assertThat(locks.acquireLock()).isTrue();
      assertThat(standard.acquireLock()).isFalse();
      locks.releaseLock();
      assertThat(standard.acquireLock()).isTrue();
    }
  }

  @Test
  void lockOfADeadProcessIsReleasedWhenItsSessionHasEnded() throws Exception {
    Connection dead = open();
    assertThat(locksOf(database(dead)).acquireLock()).isTrue();
    String left = lockedBy();
    // The lease ends, as that of a process does that was killed.
    cluster.expire(Long.parseUnsignedLong(left.replaceAll(".*lease=([0-9a-f]+).*", "$1"), 16));
    try (Connection next = open()) {
      LockService locks = locksOf(database(next));
      await().atMost(Duration.ofSeconds(20)).until(dead::isClosed);
      assertThat(locks.acquireLock()).isTrue();
      assertThat(lockedBy()).contains("lease=").isNotEqualTo(left);
      locks.releaseLock();
    }
  }

  @Test
  @SuppressWarnings("try") // the session ends in the middle
  void lockRowIsNotFreedWhileItsDatabaseSessionLives() throws Exception {
    try (Connection living = open();
        Connection next = open()) {
      // As of a process that stands still, whose statements the database still executes.
      assertThat(standardLocksOf(database(living)).acquireLock()).isTrue();
      String session;
      try (Statement statement = living.createStatement()) {
        ResultSet rows =
            statement.executeQuery(
                "SELECT SESSION_ID || '-' || EXTRACT(EPOCH FROM SESSION_START) || '@'"
                    + " FROM INFORMATION_SCHEMA.SESSIONS WHERE SESSION_ID = SESSION_ID()");
        assertThat(rows.next()).isTrue();
        session = rows.getString(1);
      }
      mark("lease=1234 session=" + session);
      LockService locks = locksOf(database(next));
      assertThat(locks.acquireLock()).isFalse();
      living.close();
      assertThat(locks.acquireLock()).isTrue();
      locks.releaseLock();
    }
  }

  private void mark(String lockedBy) throws SQLException {
    try (Connection connection = open();
        Statement statement = connection.createStatement()) {
      assertThat(
              statement.executeUpdate(
                  "UPDATE DATABASECHANGELOGLOCK SET LOCKEDBY = '" + lockedBy + "'"))
          .isEqualTo(1);
    }
  }

  @Test
  void aMigrationStopsBeforeItsLeaseIsLost() throws Exception {
    Connection connection = open();
    LockService locks = locksOf(database(connection));
    assertThat(locks.acquireLock()).isTrue();
    cluster.members().forEach(cluster::pause);
    await().atMost(Duration.ofSeconds(40)).until(connection::isClosed);
    cluster.restore();
    assertThat(locks.hasChangeLogLock()).as("Liquibase releases it only then").isTrue();
    assertThatThrownBy(locks::releaseLock).isInstanceOf(LockException.class);
    try (Connection next = open()) {
      LockService others = locksOf(database(next));
      await().atMost(Duration.ofSeconds(20)).pollInSameThread().until(others::acquireLock);
      others.releaseLock();
    }
  }

  @Test
  void aLockThatIsReleasedByForceStopsItsHolder() throws Exception {
    Connection connection = open();
    assertThat(locksOf(database(connection)).acquireLock()).isTrue();
    try (Connection operator = open()) {
      LockService locks = locksOf(database(operator));
      locks.forceReleaseLock();
      await().atMost(Duration.ofSeconds(40)).until(connection::isClosed);
      assertThat(lockedBy()).isEqualTo("null");
      assertThat(locks.acquireLock()).isTrue();
      locks.releaseLock();
    }
  }

  @Test
  void nothingChangesWhereNoEndpointsAreSet() throws Exception {
    registration.close();
    try (Connection connection = open()) {
      LockService locks = LockServiceFactory.getInstance().getLockService(database(connection));
      assertThat(locks).isNotInstanceOf(LeaseLockService.class);
      assertThat(locks.acquireLock()).isTrue();
      assertThat(lockedBy()).doesNotContain("lease=");
      locks.releaseLock();
    }
  }
}
