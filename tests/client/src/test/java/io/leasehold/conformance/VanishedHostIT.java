package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.SqlServer;
import io.leasehold.harness.SqlServer.Kind;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Drops all packets of a holder during a COPY, in a network namespace that contains the whole test.
 */
@Tag("long")
@Timeout(180)
final class VanishedHostIT {
  private static final Duration TTL = Duration.ofSeconds(5);

  @Test
  void keepalivesFreeTheFenceOfAHolderThatVanishesDuringACopy(@TempDir Path home) {
    assumeTrue(
        Files.exists(Path.of("/usr/lib/postgresql"))
            && HostPrograms.works(
                "unshare", "--net", "sh", "-c", "ip link set lo up && nft list ruleset"),
        "needs PostgreSQL, ip, nft, and the right to create a network namespace");
    System.out.println(
        HostPrograms.run(
            "unshare",
            "--net",
            "sh",
            "-c",
            "ip link set lo up && exec \"$@\"",
            "sh",
            System.getProperty("java.home") + "/bin/java",
            "-cp",
            System.getProperty("java.class.path"),
            VanishedHostIT.class.getName(),
            home.toString()));
  }

  /** Runs inside the namespace. */
  public static void main(String[] arguments) throws Exception {
    assertThat(NetworkInterface.networkInterfaces().map(NetworkInterface::getName))
        .containsExactly("lo");
    HostPrograms.run(
        "nft", "add table ip test; add chain ip test lost { type filter hook input priority 0; }");
    try (SqlServer database = SqlServer.start(Kind.POSTGRESQL);
        LoopbackCluster cluster = LoopbackCluster.start(Path.of(arguments[0]), "256m", 1);
        LeaseClient client = LeaseClient.connect(cluster.endpoints())) {
      database.execute("CREATE TABLE copied (id int)");
      DataSource source = new DriverManagerDataSource("jdbc:" + database.url());
      Future<?> control = succeedVanishedHolder(client, source, false);
      Future<?> successor = succeedVanishedHolder(client, source, true);
      long begun = System.nanoTime();
      successor.get(3 * TTL.toSeconds(), TimeUnit.SECONDS);
      System.out.println(
          "the successor committed after " + Duration.ofNanos(System.nanoTime() - begun));
      assertThatThrownBy(() -> control.get(TTL.toSeconds(), TimeUnit.SECONDS))
          .isInstanceOf(TimeoutException.class);
      assertThat(database.execute("SELECT count(*) FROM copied")).isEqualTo("0");
    }
  }

  /** Lets a holder vanish, and returns its successor's transaction. */
  private static Future<?> succeedVanishedHolder(
      LeaseClient client, DataSource source, boolean hasKeepalives) throws Exception {
    String lock = "keepalives-" + hasKeepalives;
    Hold hold = client.tryHold(lock, Adapter.SOON, TTL).orElseThrow();
    CompletableFuture<String> port = new CompletableFuture<>();
    Future<?> unused =
        inBackground(
            () ->
                hold.callInTransaction(
                    source,
                    connection -> {
                      if (!hasKeepalives) {
                        SqlServer.execute(connection, "SET LOCAL tcp_keepalives_idle = 0");
                      }
                      String ownPort = SqlServer.execute(connection, "SELECT inet_client_port()");
                      CopyIn copy =
                          connection
                              .unwrap(PGConnection.class)
                              .getCopyAPI()
                              .copyIn("COPY copied FROM STDIN");
                      copy.writeToCopy(new byte[] {'1', '\n'}, 0, 2);
                      copy.flushCopy();
                      port.complete(ownPort);
                      return new CompletableFuture<Void>().get();
                    }));
    for (String direction : List.of("sport", "dport")) {
      HostPrograms.run(
          "nft",
          "add rule ip test lost tcp "
              + direction
              + " "
              + port.get(Adapter.SOON.toSeconds(), TimeUnit.SECONDS)
              + " drop");
    }
    assertThat(client.breakLock(lock)).isTrue();
    return inBackground(
        () ->
            client.callWithLock(lock, next -> next.callInTransaction(source, connection -> true)));
  }

  private static Future<?> inBackground(Callable<?> work) {
    FutureTask<?> task = new FutureTask<>(work);
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
    return task;
  }
}
