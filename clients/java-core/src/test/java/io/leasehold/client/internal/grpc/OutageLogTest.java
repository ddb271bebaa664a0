package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.Bytes;
import io.leasehold.client.LeaderElection;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.RecordedLogs;
import io.leasehold.client.RefusedException;
import io.leasehold.client.UnavailableException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.event.Level;

/** Tests what the client logs when the cluster does not respond. */
@Timeout(60)
final class OutageLogTest {
  @Test
  void anOutageIsLoggedWhenItBeginsAndWhenItIsOver() throws Exception {
    try (FakeMember member = new FakeMember();
        LeaseClient client =
            LeaseClient.builder(member.endpoint()).requestTimeout(Duration.ofSeconds(1)).build()) {
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> client.keys().get(Bytes.of("k")))
            .isInstanceOf(UnavailableException.class);
      }
      assertThat(RecordedLogs.lines(Level.WARN, member.endpoint())).hasSize(1);
      member.start(false);
      // It knows no such call, and says so.
      assertThatThrownBy(() -> client.keys().get(Bytes.of("k")))
          .isInstanceOf(RefusedException.class);
      assertThat(RecordedLogs.lines(Level.INFO, member.endpoint())).hasSize(1);
    }
  }

  @Test
  void aCandidateLogsAnUnreachableAddress() throws Exception {
    try (FakeMember member = new FakeMember();
        LeaseClient client =
            LeaseClient.builder(member.endpoint()).requestTimeout(Duration.ofSeconds(1)).build();
        LeaderElection election = client.campaign("e", "me", Duration.ofSeconds(5), event -> {})) {
      while (RecordedLogs.lines(Level.WARN, member.endpoint()).isEmpty()) {
        assertThat(election.awaitLeadership(Duration.ofMillis(50))).isFalse();
      }
    }
  }
}
