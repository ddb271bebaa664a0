package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.cli.it.Tool;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Session;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Server;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that {@code leasectl why} and the console report what happened to real processes that held
 * locks.
 */
@Timeout(240)
@Tag("tools")
final class WhyIT {
  private static final Duration SOON = Duration.ofSeconds(40);
  private static final String TTL_SECONDS = "3";

  /**
   * What became of a holder.
   *
   * @param connection what the members say of its connection
   */
  private record Cause(String words, String connection) {}

  /** By the names of the locks. */
  private static final Map<String, Cause> CAUSES =
      Map.of(
          "killed", new Cause("its process probably exited", "CLOSED"),
          "frozen", new Cause("the process was probably frozen", "SILENT"),
          "cut-off", new Cause("its host was probably down or unreachable", "UNREACHABLE"));

  @TempDir Path home;
  @AutoClose private LoopbackCluster cluster;

  @BeforeEach
  void start() {
    cluster = LoopbackCluster.start(Server.LEASEHOLD, home.resolve("cluster"));
  }

  private static ChildProcess holder(String lock, String endpoints) {
    ChildProcess holder = Contender.start(endpoints, lock, TTL_SECONDS, "once");
    holder.awaitOutput("begins ");
    return holder;
  }

  private String why(String lock) {
    Tool.Result result = Tool.LEASECTL.run(cluster.endpoints(), "", List.of("why", lock));
    assertThat(result.code()).as("%s", result).isZero();
    return result.out();
  }

  /** Returns what the console's page about a lock gets from a member. */
  private static String console(MemberProcess member, String lock) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + member.endpoint() + "/leasehold/v1/why"))
            .header("Content-Type", "application/json")
            .timeout(SOON)
            .POST(HttpRequest.BodyPublishers.ofString("{\"subject\":\"" + lock + "\"}"))
            .build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  /** Members learn a holder's connection from its renewals, not from its grant. */
  private void awaitFirstRenewals() {
    CAUSES.keySet().forEach(lock -> awaitExplanation(lock, ", and last renewed its lease at"));
  }

  private void awaitCauses() {
    CAUSES.forEach((lock, cause) -> awaitExplanation(lock, cause.words()));
  }

  private void awaitExplanation(String lock, String words) {
    eventually(() -> assertThat(why(lock)).contains(words));
  }

  /** Retries an assertion: an answer leaves out members that take more than a second. */
  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .dontCatchUncaughtExceptions()
        .ignoreExceptions()
        .pollInSameThread()
        .atMost(SOON)
        .untilAsserted(assertion);
  }

  /** Kills the leader, waits for the next one, and starts the killed member again. */
  private void changeLeader() {
    MemberProcess leader = cluster.leader();
    leader.kill();
    assertThat(cluster.leader().name()).isNotEqualTo(leader.name());
    leader.start();
    cluster.awaitReady();
  }

  @Test
  @SuppressWarnings("try") // one of the holders ends before the others
  void theCauseOfEachLossIsNamedThroughTwoLeaderChanges() throws Exception {
    assumeTrue(OS.LINUX.isCurrentOs(), "only Linux can cut a connection for this test");
    try (LeaseClient client = LeaseClient.builder(cluster.endpoints()).name("heir-of-all").build();
        Session heir = client.openSession(Duration.ofSeconds(20));
        NetworkLink link = new NetworkLink(cluster.leader().clientPort());
        ChildProcess cutOff = holder("cut-off", link.endpoint());
        ChildProcess frozen = holder("frozen", cluster.endpoints());
        ChildProcess killed = holder("killed", cluster.endpoints())) {
      assertThat(why("killed")).contains("has held it since");
      awaitFirstRenewals();
      link.cut();
      frozen.signal("STOP");
      killed.close();
      for (String lock : CAUSES.keySet()) {
        assertThat(heir.lock(lock).tryLock(SOON)).isTrue();
      }
      awaitCauses();
      // The members exchange their findings within this time.
      Conditions.letPass(Duration.ofSeconds(3));

      changeLeader();
      changeLeader();
      awaitCauses();
      for (Map.Entry<String, Cause> expected : CAUSES.entrySet()) {
        assertThat(why(expected.getKey())).contains("heir-of-all");
        for (MemberProcess member : cluster.members()) {
          eventually(
              () ->
                  assertThat(console(member, expected.getKey()))
                      .contains(expected.getValue().words())
                      .containsPattern(
                          "\"connection\":\\s*\"" + expected.getValue().connection() + "\""));
        }
      }
      assertThat(cutOff.lines()).anyMatch(line -> line.startsWith("lost"));
    }
  }
}
