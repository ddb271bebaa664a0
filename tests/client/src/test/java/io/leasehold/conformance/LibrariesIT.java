package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.conformance.JavaLibrary.Account;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.SqlServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the cases of tests/library-cases.tsv with each Java library. {@link LibrarySuite} runs those
 * of Python and Node.
 */
@Timeout(120)
@Tag("long")
final class LibrariesIT {
  private static final Duration SHORT_IDLE = Duration.ofSeconds(1);
  private static final String IN_TRANSACTION =
      " FROM pg_stat_activity WHERE state = 'idle in transaction'";

  @AutoClose private static LoopbackCluster cluster;
  @AutoClose private static SqlServer database;
  @AutoClose private static LeaseClient client;

  @AutoClose private final HikariDataSource pool = Databases.pool(database.url());
  private JavaLibrary.Transactions transactions;

  @BeforeAll
  static void start(@TempDir Path home) throws Exception {
    database = SqlServer.start(SqlServer.Kind.POSTGRESQL);
    database.execute("CREATE TABLE account AS SELECT 1 AS id, 0 AS balance");
    cluster = LoopbackCluster.start(home, "256m", 1);
    client = LeaseClient.connect(cluster.endpoints());
  }

  static Stream<Arguments> cases() throws IOException {
    return Files.readAllLines(Distribution.ROOT.resolve("tests/library-cases.tsv")).stream()
        .filter(line -> !line.startsWith("#"))
        .flatMap(
            line ->
                Stream.of(JavaLibrary.values())
                    .map(library -> Arguments.of(line.split("\t", -1)[0], library)));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void eachWriteIsStoredOrRefused(String name, JavaLibrary library) throws Exception {
    database.execute("UPDATE account SET balance = 0");
    pool.setMaximumPoolSize(4);
    transactions = library.on(pool);
    switch (name) {
      case "concurrent_deposits" -> Parallel.each(Collections.nCopies(100, 1), this::deposit);
      case "paused_holder" -> pausedHolder();
      case "slow_work" -> failBetweenWrites(SHORT_IDLE, "SELECT count(*)");
      case "lost_connection" ->
          failBetweenWrites(Adapter.SOON, "SELECT count(pg_terminate_backend(pid))");
      case "late_branch" -> lateBranch();
      case "loaded_before" -> loadedBefore();
      default -> throw new AssertionError("no test for the case " + name);
    }
    assertThat(database.execute("SELECT balance FROM account")).isEqualTo("100");
  }

  private void fenced(Duration maxIdle, ThrowingConsumer<Account> work) throws Exception {
    client.withLock("account", hold -> transactions.run(hold, maxIdle, work));
  }

  private void deposit(int amount) throws Exception {
    fenced(Adapter.SOON, account -> account.write().run(account.read().call() + amount));
  }

  /** A plain hold is not interrupted, so the work goes on as after a pause. */
  private void pausedHolder() throws Exception {
    try (Hold hold = client.tryHold("account", Adapter.SOON, Adapter.SOON).orElseThrow()) {
      assertThatThrownBy(
              () ->
                  transactions.run(
                      hold,
                      SHORT_IDLE,
                      account -> {
                        int balance = account.read().call();
                        client.breakLock("account");
                        FutureTask<?> successor =
                            new FutureTask<>(
                                () -> {
                                  deposit(100);
                                  return true;
                                });
                        new Thread(successor).start();
                        successor.get();
                        account.write().run(balance + 1);
                      }))
          .isInstanceOf(Exception.class);
      assertThat(hold.release()).isFalse();
    }
  }

  /** Repeats a query of the open transactions until the work's connection has ended. */
  private void failBetweenWrites(Duration maxIdle, String count) throws Exception {
    assertThatThrownBy(
            () ->
                fenced(
                    maxIdle,
                    account -> {
                      account.write().run(1);
                      await().until(() -> database.execute(count + IN_TRANSACTION).equals("0"));
                      account.write().run(2);
                    }))
        .hasStackTraceContaining("SQLException");
    deposit(100);
  }

  private void lateBranch() throws Exception {
    AtomicReference<Account> branch = new AtomicReference<>();
    assertThatThrownBy(
            () ->
                fenced(
                    Adapter.SOON,
                    account -> {
                      branch.set(account);
                      throw new IllegalStateException("another branch");
                    }))
        .hasMessage("another branch");
    deposit(100);
    assertThatThrownBy(() -> branch.get().write().run(1)).isInstanceOf(Exception.class);
  }

  private void loadedBefore() throws Exception {
    fenced(Adapter.SOON, account -> assertThat(account.read().call()).isZero());
    database.execute("UPDATE account SET balance = 99");
    deposit(1);
  }
}
