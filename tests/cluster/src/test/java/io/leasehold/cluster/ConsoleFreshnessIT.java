package io.leasehold.cluster;

import static io.leasehold.cluster.ConsoleUsers.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests in a real browser that a page shows what is true now, or says how old it is, while holders
 * and members fail and the leader changes.
 */
@Timeout(240)
@Tag("tools")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleFreshnessIT {
  @TempDir static Path home;
  @AutoClose private static Browser browser;
  @AutoClose private static LoopbackCluster cluster;

  /** Serves the console, and does not lead when a test begins. */
  private MemberProcess serving;

  private ConsoleClient client;

  @BeforeAll
  static void start() throws Exception {
    browser = Browser.start(home.resolve("browser"));
    cluster = LoopbackCluster.start(home.resolve("cluster"));
  }

  @BeforeEach
  void openConsole() {
    cluster.members().forEach(MemberProcess::start);
    cluster.members().forEach(MemberProcess::thaw);
    cluster.awaitReady();
    serving = cluster.follower();
    client = new ConsoleClient(cluster.leader(serving).channel());
    browser.reset();
    browser.open("http://" + serving.endpoint() + "/ui/");
    browser.awaitText("#health", "3 of 3 members up");
  }

  @AfterEach
  void noScriptHasFailed() {
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void theDiagnosisIsDiscardedWhenTheQuorumReturns() {
    List<MemberProcess> others = cluster.othersThan(serving);
    others.forEach(MemberProcess::kill);
    browser.awaitText("#health", "No leader");
    browser.awaitText(".verdict", "no quorum");
    browser.click(".verdict a");
    browser.awaitText(".findings", "run leasectl recover");
    browser.awaitText(
        "#age", serving.name() + " cannot reach a leader, so this page may lack changes since");
    browser.await("window.outdated = document.querySelector('.findings')");

    others.forEach(MemberProcess::start);
    browser.awaitText("#health", "3 of 3 members up");
    browser.await("!window.outdated.isConnected");
    browser.await("document.querySelector('.examined') && !/no quorum/.test(main.innerText)");
    browser.awaitNoText("#age", "leader");
  }

  @Test
  void aSelectionSurvivesUpdatesAndDoesNotStopThem() {
    ConsoleClient labelled = client.with("leasehold-labels", "host=web-3,process=4711");
    long lease = labelled.grant();
    String key = labelled.enqueue("selected", lease);
    ManagedChannel connection =
        ManagedChannelBuilder.forTarget(serving.endpoint()).usePlaintext().build();
    try {
      new ConsoleClient(connection).renew(lease);
      browser.go("#/name/selected");
      browser.awaitText(".state", "It renewed its lease");
      browser.evaluate(
          "getSelection().selectAllChildren([...document.querySelectorAll('dd')].find(it => it.innerText === '4711'))");
    } finally {
      connection.shutdownNow();
    }

    client.named("web-4").enqueue("selected");
    browser.awaitText(".state.late", "its process may have exited");
    browser.awaitText(".queue", "web-4");
    assertThat(browser.evaluate("getSelection().toString()").asText()).isEqualTo("4711");
    client.delete(key);
    browser.awaitText(".who", "web-4");
  }

  @Test
  void aPageSaysHowOldItIsWhileItsMemberIsFrozenAndThenCatchesUp() {
    String key = client.named("web-1").enqueue("frozen");
    client.named("web-2").enqueue("frozen");
    browser.go("#/name/frozen");
    browser.awaitText(".who", "web-1");

    // The page measures how long its request takes, so one must be under way when the clocks jump.
    browser.evaluate(
        """
        const send = fetch;
        window.waiting = [];
        window.fetch = (path, options) => {
          waiting.push(path);
          return send(path, options).finally(() => waiting.splice(waiting.indexOf(path), 1));
        };
        """);
    serving.freeze();
    browser.await("waiting.includes('/leasehold/v1/why')");
    client.delete(key);
    browser.advanceClocks(Duration.ofSeconds(30));
    browser.await("/This page is from .*, ([3-9]|1\\d)\\d s ago/.test(age.innerText)");
    browser.awaitText(".stale .who", "web-1");
    browser.awaitText("#health", "No response");

    serving.thaw();
    browser.awaitText("body:not(.stale) .who", "web-2");
  }

  @Test
  void theEventsPageSaysWhenItIsPausedOrHasLostItsStream() {
    client.named("web-1").enqueue("before");
    browser.go("#/events");
    browser.awaitText(".events", "web-1 acquired before");

    browser.click(".tabs button");
    client.named("web-2").enqueue("meanwhile");
    browser.advanceClocks(Duration.ofMinutes(10));
    browser.await("/Paused. This page is from .*, 1\\d min ago/.test(document.body.innerText)");
    assertThat(browser.text(".tabs button")).isEqualTo("Resume");
    assertThat(browser.text(".events")).doesNotContain("meanwhile");
    browser.click(".tabs button");
    browser.awaitText("body:not(.stale) .events", "web-2 acquired meanwhile");

    serving.freeze();
    // A message that was already on its way may arrive after the first jump.
    Conditions.await(
        "the page says that it is old",
        Duration.ofSeconds(ConsoleClient.ANSWER_SECONDS_MAX),
        () -> {
          browser.advanceClocks(Duration.ofSeconds(10));
          return browser.text(".stale #age").contains("This page is from");
        });
    serving.thaw();
    // No event occurs: the stream alone proves that the page is current.
    browser.awaitNoText("#age", "This page is from");
  }

  /** Runs last, because it enables authentication. */
  @Test
  @Order(Integer.MAX_VALUE)
  void theLeadershipMovesThroughAFollower() {
    ConsoleUsers.enable(serving);
    ConsoleUsers.logIn(browser, serving, ADMIN);
    browser.awaitText("#health", "3 of 3 members up");
    browser.go("#/cluster");
    browser.click("[data-key='lead " + serving.name() + "']");
    browser.await("document.activeElement.id === 'typed'");
    browser.type(serving.name());
    browser.press(Browser.Key.ENTER);
    browser.awaitText("#health", serving.name() + " leads");
  }
}
