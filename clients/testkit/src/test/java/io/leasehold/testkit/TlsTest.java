package io.leasehold.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.Session;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests members that use TLS, and a client that connects with three PEM files. */
@Timeout(120)
@Tag("cluster")
final class TlsTest {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(3).withTls();

  private static LeaseClient.Builder client() {
    return LeaseClient.builder(cluster.connectString()).requestTimeout(Duration.ofSeconds(10));
  }

  @Test
  void aSessionOutlivesItsLeaderOverTls() {
    Path files = cluster.clientFiles("billing");
    try (LeaseClient client =
            client()
                .tls(
                    files.resolve("ca.pem"),
                    files.resolve("client.pem"),
                    files.resolve("client.key"))
                .build();
        Session session = client.openSession(Duration.ofSeconds(10))) {
      long lease = session.leaseId();
      cluster.kill(cluster.leader());
      assertThat(client.leases().list()).isNotEmpty();
      assertThat(session.leaseId()).isEqualTo(lease);
    }
  }

  @Test
  void clientWithoutACertificateIsRejected() {
    Path trustedCa = cluster.clientFiles("nobody").resolve("ca.pem");
    try (LeaseClient client =
        client().tls(trustedCa).requestTimeout(Duration.ofSeconds(1)).build()) {
      assertThatThrownBy(() -> client.leases().grant(Duration.ofSeconds(5)))
          .isInstanceOf(LeaseholdException.class);
    }
  }

  @Test
  void aClusterInPlainTextHasNoCertificates() {
    try (LeaseholdCluster plain = LeaseholdCluster.of(1).open()) {
      assertThatThrownBy(() -> plain.clientFiles("billing"))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("withTls()");
    }
  }
}
