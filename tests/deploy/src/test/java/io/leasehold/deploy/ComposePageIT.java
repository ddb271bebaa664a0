package io.leasehold.deploy;

import static io.leasehold.deploy.ComposeCheckout.documented;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/run/compose.md, in a checkout whose folder has an unusual name. */
@Tag("containers")
@Timeout(900)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ComposePageIT {
  /** Beside whatever else runs on this machine's loopback. */
  private static final String ADDRESS = "127.0.0.79";

  @TempDir static Path directory;
  private static ComposeCheckout checkout;

  @BeforeAll
  static void start() throws IOException {
    checkout = ComposeCheckout.create(directory, ADDRESS);
    run("docker compose up -d --no-build --wait");
  }

  @AfterAll
  static void stop() {
    if (checkout != null) {
      run("docker compose down -v -t 1");
    }
  }

  private static String run(String script) {
    return checkout.run(script);
  }

  private static String leasectl(String member, String words) {
    return run("docker compose exec -T " + member + " leasectl --command-timeout 60s " + words)
        .strip();
  }

  private static long token() {
    return Long.parseLong(leasectl("n2", "lock l -- printenv LEASE_LOCK_TOKEN"));
  }

  @Test
  @Order(1)
  void aServiceOfAnotherProjectTakesALock() {
    String example = "clients/examples/compose/compose.yaml";
    assertThat(SourceTree.text("docs/run/compose.md"))
        .contains(SourceTree.text(example).split("\n", 2)[1]);
    try {
      assertThat(run(documented("network"))).contains("This service holds the lock.");
    } finally {
      run("docker compose -f " + example + " down");
    }
  }

  @Test
  @Order(2)
  void mistakesLeaveTheClusterRunning() {
    assertThat(run("! deploy/leasehold-compose restore docker-compose.yml 2"))
        .contains("Nothing was changed");
    assertThat(run("! " + documented("recover")))
        .containsAnyOf("needs no recovery", "no recovery is needed");
    assertThat(leasectl("n1", "put k v")).isEqualTo("OK");
  }

  @Test
  @Order(3)
  void aBackupIsRestoredAndTheClusterStartsAgainLater() {
    leasectl("n1", "put k saved");
    run(documented("backup \"").replace("0 3 * * * cd /srv/leasehold && ", "").replace("\\%", "%"));
    run("docker compose stop n1");
    run(documented("backup backups"));
    assertThat(run("stat -c %a backups/*").lines()).containsExactly("600", "600");
    leasectl("n2", "put k later");
    long before = token();

    run(documented("restore") + " --lock-delay 0s");
    assertThat(run("docker compose stop; docker compose logs"))
        .doesNotContain(
            "no other member took over", "cannot transfer", "set --advertise-client-urls");
    run("docker compose down; docker compose up -d --no-build --wait");
    assertThat(leasectl("n1", "get k --print-value-only")).isEqualTo("saved");
    assertThat(token()).isGreaterThan(before);
    assertThat(run("docker compose port n1 2379")).startsWith(ADDRESS);
  }

  @Test
  @Order(4)
  void aSurvivorRecoversTheCluster() {
    long before = token();
    leasectl("n1", "put k survived");
    run("docker compose kill n2 n3");
    for (String lost : List.of("n2", "n3")) {
      run("docker compose run --rm -T --entrypoint rm " + lost + " -r member </dev/null");
    }
    run("docker compose start n2 n3");

    run(documented("recover") + " --lock-delay 0s");
    run("docker compose stop n1");
    assertThat(leasectl("n3", "get k --print-value-only")).isEqualTo("survived");
    assertThat(token()).isGreaterThan(before);
  }

  @Test
  @Order(5)
  void aMountOfAnotherUserNamesTheImagesUser() {
    assertThat(
            run("mkdir -m 755 mount; ! docker run --rm -v \"$PWD/mount:/data\" $LEASEHOLD_IMAGE"))
        .contains("UID 65532");
  }
}
