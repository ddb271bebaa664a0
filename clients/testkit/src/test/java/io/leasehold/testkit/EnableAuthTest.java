package io.leasehold.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseState;
import io.leasehold.client.Session;
import io.leasehold.client.WatchEvent;
import io.leasehold.client.Watcher;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests clients that are in use while their cluster enables auth. */
@Timeout(60)
@Tag("cluster")
final class EnableAuthTest {
  /** A client asks once a minute by itself whether it has to log in. */
  private static final long SECONDS_MAX = 10;

  @RegisterExtension final LeaseholdCluster cluster = LeaseholdCluster.of(3);

  private final HttpClient http = HttpClient.newHttpClient();

  private void change(String path, String json) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + cluster.endpoints().get(0) + "/v3" + path))
            .POST(BodyPublishers.ofString(json))
            .build();
    HttpResponse<String> answer = http.send(request, BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
  }

  private LeaseClient client() {
    return LeaseClient.builder(cluster.connectString()).user("root", "secret").build();
  }

  private static void assertChange(BlockingQueue<WatchEvent> events) throws InterruptedException {
    assertThat(events.poll(SECONDS_MAX, TimeUnit.SECONDS)).isInstanceOf(WatchEvent.Changed.class);
  }

  @Test
  void sessionsAndWatchesSurviveEnablingAuth() throws Exception {
    BlockingQueue<WatchEvent> early = new LinkedBlockingQueue<>();
    BlockingQueue<WatchEvent> late = new LinkedBlockingQueue<>();
    KeyRange key = KeyRange.of(Bytes.of("k"));
    try (LeaseClient client = client();
        Session session = client.openSession(Duration.ofSeconds(10));
        LeaseClient another = client()) {
      long lease = session.leaseId();
      Watcher unusedEarly = client.watches().watch(key, 0, early::add);
      change("/auth/user/add", "{\"name\": \"root\", \"password\": \"secret\"}");
      change("/auth/user/grant", "{\"user\": \"root\", \"role\": \"root\"}");
      change("/auth/enable", "{}");

      Watcher unusedLate = client.watches().watch(key, 0, late::add);
      assertThat(another.keys().put(Bytes.of("k"), Bytes.of("v"))).isPositive();
      assertChange(late);
      assertChange(early);
      assertThat(client.leases().list()).contains(lease);
      assertThat(session.leaseId()).isEqualTo(lease);
      assertThat(session.state()).isEqualTo(LeaseState.ALIVE);
    }
  }
}
