package io.leasehold.conformance;

import static io.leasehold.conformance.Adapter.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation;
import io.leasehold.client.Txn;
import io.leasehold.conformance.Adapter.Language;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.LoopbackCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures all clients against the table of timings in docs/reference/lock-protocol.md. */
@Timeout(300)
@Tag("tools")
final class TimingsConformanceIT {
  /** The TTL of the table's examples. */
  private static final Duration TTL = Duration.ofSeconds(12);

  /** Too long for a renewal to reveal a silent member during a test. */
  private static final Duration LONG_TTL = Duration.ofMinutes(10);

  /**
   * Covers a new connection and a busy machine. A quarter of the TTL would not pass for a ninth.
   */
  private static final double LATE_SECONDS = 1.5;

  /** The start of an interval may be observed late too. */
  private static final double EARLY_SECONDS = 0.8;

  private static final int VIEW_KEYS = 2000;

  @TempDir static Path home;
  private static LoopbackCluster cluster;
  private static LeaseClient observer;

  @BeforeAll
  static void start() {
    cluster = LoopbackCluster.start(home);
    observer = LeaseClient.connect(cluster.endpoints());
  }

  @AfterAll
  static void stop() {
    observer.close();
    cluster.close();
  }

  private interface Scenario {
    void run(Adapter client, Tap tap) throws Exception;
  }

  private static void forEachClient(Scenario scenario) {
    Parallel.each(
        Language.all(),
        language -> {
          try (Tap tap = new Tap(cluster.members());
              Adapter client = new Adapter(language, "client", tap.endpoints(), Map.of())) {
            client.await("holder none", "");
            scenario.run(client, tap);
          }
        });
  }

  /**
   * Compares an interval with the seconds, or the range of seconds, in the last column of a row.
   */
  private static void assertTiming(String timing, long nanos) throws IOException {
    String page = Files.readString(Distribution.ROOT.resolve("docs/reference/lock-protocol.md"));
    Matcher row =
        Pattern.compile("\\| " + timing + " \\|.*\\| (?:([\\d.]+) to )?([\\d.]+) s \\|")
            .matcher(page);
    assertThat(row.find()).as("the table has the row %s", timing).isTrue();
    double most = Double.parseDouble(row.group(2));
    double least = row.group(1) == null ? most : Double.parseDouble(row.group(1));
    System.out.println(timing + ": " + Duration.ofNanos(nanos));
    assertThat(nanos / 1e9).as(timing).isBetween(least - EARLY_SECONDS, most + LATE_SECONDS);
  }

  @Test
  void aHolderRenewsAsksAnotherMemberAndGivesUpOnTime() {
    forEachClient(
        (client, tap) -> {
          String lock = client + "-renewed";
          client.hold("lock", lock, TTL);
          tap.passOneRenewal(observer.holder(lock).orElseThrow().leaseId());
          Tap.Renewal answered = tap.nextRenewal();
          Tap.Renewal hanging = tap.nextRenewal();
          Tap.Renewal elsewhere = tap.nextRenewal();
          assertTiming("next renewal", hanging.nanos() - answered.nanos());
          assertTiming("slow renewal", elsewhere.nanos() - hanging.nanos());
          assertThat(elsewhere.member()).isNotEqualTo(hanging.member());

          client.await("state " + lock, "at_risk .* signalled");
          assertTiming("at risk", System.nanoTime() - answered.nanos());
          client.await("state " + lock, "lost .*");
          assertTiming("lost", System.nanoTime() - answered.nanos());
        });
  }

  @Test
  void aWaiterLeavesASilentStreamOnTime() {
    forEachClient(
        (client, tap) -> {
          String lock = client + "-awaited";
          Hold rival = observer.tryHold(lock, SOON, LONG_TTL).orElseThrow();
          client.acquire("lock", lock, LONG_TTL);
          ConformanceIT.awaitKeys(observer, lock, 2);
          // The answer for the waiter comes before that for a later lock.
          client.hold("lock", lock + "-later", LONG_TTL);
          long begun = System.nanoTime();
          tap.hang();
          rival.close();
          client.awaitHeld(lock);
          assertTiming("silent lock stream", System.nanoTime() - begun);
        });
  }

  @Test
  void anIdleViewMovesFewBytesAndLeavesASilentMemberOnTime() {
    IntStream.range(0, VIEW_KEYS / 100)
        .forEach(
            batch ->
                observer
                    .keys()
                    .commit(
                        Txn.when()
                            .then(
                                IntStream.range(0, 100)
                                    .mapToObj(i -> instance(batch + "-" + i))
                                    .toArray(Operation[]::new))));
    // 200 kB in 30 seconds.
    Duration idle = Duration.ofSeconds(12);
    long bytesMax = 80_000;
    forEachClient(
        (client, tap) -> {
          Conditions.await(
              "the view is loaded",
              SOON,
              () -> client.ask("instances idle").split(",", -1).length >= VIEW_KEYS);
          long before = tap.bytesMoved();
          Conditions.letPass(idle);
          assertThat(tap.bytesMoved() - before).isLessThan(bytesMax);

          long begun = System.nanoTime();
          tap.hang();
          observer.keys().commit(Txn.when().then(instance(client.name)));
          Conditions.await(
              "the view has the change",
              SOON,
              () -> client.ask("instances idle").contains(client.name));
          assertTiming("silent watch", System.nanoTime() - begun);
        });
  }

  private static Operation instance(String id) {
    return new Operation.Put(Bytes.of("services/idle/" + id), Bytes.of("192.0.2.1:8080"), 0);
  }

  @Test
  void aShortWaitAllowsASlowFirstAnswer() {
    Parallel.each(
        Language.all(),
        language -> {
          try (Network network = Network.to(List.of(cluster.leader().machine().client()));
              Adapter client = new Adapter(language, "first", network.endpoints(), Map.of())) {
            client.await("holder none", "");
            network.delayAnswers(Duration.ofMillis(1500));
            client.run("acquire lock " + client + " 60 0.01");
            assertThat(client.await("state " + client, "(?!waiting).*")).startsWith("alive");
          }
        });
  }
}
