package io.leasehold.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.Bytes;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseState;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.Session;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a secured cluster with mutual TLS, users and permissions. */
@Timeout(120)
@Tag("cluster")
final class UsersTest {
  @RegisterExtension
  static final LeaseholdCluster cluster =
      LeaseholdCluster.of(3)
          .withTls()
          .withUser("billing", "secret", "billing/")
          .withUser("ops", "other secret", "");

  /** Returns a client whose certificate names one user, for a login as another. */
  private static LeaseClient.Builder client(String certificateOf) {
    Path files = cluster.clientFiles(certificateOf);
    return LeaseClient.builder(cluster.connectString())
        .requestTimeout(Duration.ofSeconds(10))
        .tls(files.resolve("ca.pem"), files.resolve("client.pem"), files.resolve("client.key"));
  }

  @Test
  void aUserIsKnownByPasswordAndByCertificate() {
    try (LeaseClient byCertificate = client("billing").build();
        LeaseClient byPassword = client("nobody").user("billing", "secret").build()) {
      for (LeaseClient client : new LeaseClient[] {byCertificate, byPassword}) {
        client.keys().put(Bytes.of("billing/next"), Bytes.of("17"));
        assertThatThrownBy(() -> client.keys().put(Bytes.of("other"), Bytes.of("17")))
            .isInstanceOf(LeaseholdException.class)
            .hasMessageContaining("permission denied");
      }
    }
  }

  @Test
  void clientWithoutAUserIsRejected() {
    try (LeaseClient client = client("nobody").build()) {
      assertThatThrownBy(() -> client.leases().grant(Duration.ofSeconds(5)))
          .isInstanceOf(LeaseholdException.class);
    }
  }

  /** Testkit operations need no permissions, and a session survives a leader change. */
  @Test
  void killAndExpireWorkWithAuthEnabled() {
    try (LeaseClient client = client("ops").build();
        Session session = client.openSession(Duration.ofSeconds(10))) {
      long lease = session.leaseId();
      cluster.kill(cluster.leader());
      assertThat(client.leases().list()).contains(lease);
      assertThat(session.state()).isNotEqualTo(LeaseState.LOST);
      cluster.expire(lease);
      assertThat(client.leases().list()).doesNotContain(lease);
    }
  }
}
