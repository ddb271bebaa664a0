package io.leasehold.deploy;

import static io.leasehold.deploy.ComposeCheckout.documented;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests backup, recovery and restore on the compose cluster with mutual TLS and users. */
@Tag("containers")
@Timeout(900)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SecuredComposeIT {
  private static final String ADDRESS = "127.0.0.80";
  private static final String DOWN = "docker compose --profile tls down -t 1";

  @TempDir static Path directory;
  private static ComposeCheckout checkout;

  @BeforeAll
  static void start() throws IOException {
    checkout = ComposeCheckout.create(directory, ADDRESS);
    checkout.run("docker compose up -d --no-build secured");
  }

  @AfterAll
  static void stop() {
    if (checkout != null) {
      checkout.run(DOWN + " -v");
    }
  }

  private static String leasectl(String words) {
    return checkout
        .run(
            "docker compose --progress quiet run --rm --no-deps -T secured --command-timeout 60s "
                + words
                + " </dev/null")
        .strip();
  }

  private static long token() {
    return Long.parseLong(leasectl("lock l -- printenv LEASE_LOCK_TOKEN"));
  }

  @Test
  @Order(1)
  void aHealthyClusterIsBackedUpButNotRecovered() {
    leasectl("put k saved");
    assertThat(checkout.run("! " + documented("backup backups"))).contains("put --secured before");
    assertThat(checkout.run(documented("--secured backup"))).contains("Saved ");
    assertThat(checkout.run("! " + documented("--secured recover")))
        .containsAnyOf("needs no recovery", "no recovery is needed");
  }

  @Test
  @Order(2)
  void aSurvivorRecoversWithTheFlagThatItAdvises() {
    long before = token();
    leasectl("put k survived");
    assertThat(leasectl("--endpoints https://s1:2379 get k")).contains("survived");
    // The port of a frozen member accepts connections, but does not answer.
    checkout.run("docker compose pause s2; docker compose kill s3");
    checkout.run("docker compose run --rm --no-deps -T --entrypoint rm s3 -r member </dev/null");

    String recover = documented("--secured recover");
    assertThat(checkout.run("! " + recover)).contains("add --lost s2");
    assertThat(checkout.run(recover + " --lost s2 --lock-delay 0s"))
        .containsPattern("will continue at about \\d+(,\\d{3}){4}\\.");
    checkout.run("docker compose stop s1");
    assertThat(leasectl("get k --print-value-only")).isEqualTo("survived");
    assertThat(token()).isGreaterThan(before);
  }

  @Test
  @Order(3)
  void theOlderBackupIsRestoredAfterAllVolumesAreLost() {
    long before = token();
    checkout.run(DOWN + " -v");

    assertThat(checkout.run(documented("--secured restore") + " --lock-delay 0s"))
        .containsOnlyOnce("will continue at about");
    assertThat(leasectl("auth status")).contains("Status: true");
    checkout.run(DOWN + "; docker compose up -d --no-build secured");
    assertThat(leasectl("get k --print-value-only")).isEqualTo("saved");
    assertThat(token()).isGreaterThan(before);
    assertThat(checkout.run("docker compose config n1")).contains("CLUSTER_TOKEN: compose");
  }
}
