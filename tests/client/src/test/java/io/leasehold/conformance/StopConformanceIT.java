package io.leasehold.conformance;

import static io.leasehold.conformance.Adapter.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.LeaseClient;
import io.leasehold.conformance.ScriptHost.Api;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.SqlServer;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that all clients stop guarded work by the same rules. The work is a script, whose steps
 * docs/reference/lock-protocol.md lists.
 */
@Timeout(240)
@Tag("tools")
final class StopConformanceIT {
  private static final Duration SHORT_TTL = Duration.ofSeconds(4);

  /** Outlasts each test, so a lock that becomes free was released and has not expired. */
  private static final Duration LONG_TTL = Duration.ofMinutes(5);

  private static final List<Api> ALL = List.of(Api.values());
  private static final Map<Api, ScriptHost> hosts = new EnumMap<>(Api.class);

  @TempDir static Path home;
  @AutoClose private static LoopbackCluster cluster;
  @AutoClose private static LeaseClient rival;
  @AutoClose private static SqlServer database;

  /** Lists the events that stop the leader of "job", with a pattern of the reason for each. */
  enum Stop {
    HAND_OVER("hand(ed)? over"),
    CLOSED_LEADERSHIP("leadership.* closed"),
    CLOSED_CLIENT("(?i)closed"),
    LOSS("lost|deleted|gone"),
    OUTAGE("at risk|lost");

    private final String reason;

    Stop(String reason) {
      this.reason = reason;
    }

    Duration ttl() {
      return this == OUTAGE ? SHORT_TTL : LONG_TTL;
    }

    void hit(Script script) {
      // The successor keeps the script from running again in another term.
      script.queueSuccessor("job");
      switch (this) {
        case HAND_OVER -> script.handOver("job");
        case CLOSED_LEADERSHIP -> script.start("close-leadership");
        case CLOSED_CLIENT -> script.start("close-client");
        case LOSS -> script.breakLock("job");
        case OUTAGE -> script.network.setDown(true);
      }
    }
  }

  @BeforeAll
  static void start() throws Exception {
    // Skips the class if a client's packages are missing.
    var unused = Adapter.Language.scripted();
    database = SqlServer.start(SqlServer.Kind.POSTGRESQL);
    cluster = LoopbackCluster.start(home.resolve("cluster"), "256m", 1);
    rival = LeaseClient.connect(cluster.endpoints());
    ALL.forEach(api -> hosts.put(api, ScriptHost.start(api, cluster)));
  }

  @AfterAll
  static void stop() {
    hosts.values().forEach(ScriptHost::close);
  }

  private static void each(List<Api> apis, Duration ttl, ThrowingConsumer<Script> scenario) {
    Parallel.each(
        apis,
        api -> {
          try (Script script = new Script(hosts.get(api), rival, home, ttl)) {
            run(script, scenario);
          }
        });
  }

  private static void eachInNewProcess(
      List<Api> apis, Duration ttl, ThrowingConsumer<Script> scenario) {
    Parallel.each(
        apis,
        api -> {
          try (ScriptHost host = ScriptHost.start(api, cluster)) {
            run(new Script(host, rival, home, ttl), scenario);
          }
        });
  }

  private static void run(Script script, ThrowingConsumer<Script> scenario) throws Throwable {
    try {
      scenario.accept(script);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(e.getMessage() + "\nafter " + script.events(), e);
    }
  }

  /** Checks the outcome of the step {@code once=run} under "job", its record, and its warning. */
  private static void assertRecorded(Script script, boolean isExpected) {
    assertThat(script.outcomeOf("once=run")).startsWith(isExpected ? "returned" : "failed");
    assertThat(script.hasRecordedRun("job")).as("recorded").isEqualTo(isExpected);
    if (!isExpected) {
      script.awaitWarning("is not recorded");
    }
  }

  /** Closes the leadership during a step {@code busy}, and waits until the stop is delivered. */
  private static void stopBusyLeader(Script script) {
    script.await("busy begins");
    if (script.api.interrupts()) {
      script.start("close-leadership");
      script.await("interrupted");
    } else {
      script.start("close-leadership=0");
      assertThat(script.outcomeOf("close-leadership=0")).isEqualTo("returned");
    }
  }

  @Nested
  final class OneMechanismDeliversEveryStop {
    @ParameterizedTest
    @EnumSource
    void theWorkGetsTheReasonAndIsNoLongerTheLeader(Stop stop) {
      each(
          ALL,
          stop.ttl(),
          script -> {
            script.start("lead=job { catch-all { sleep } catch-loss { require } busy }");
            script.await("sleep begins");
            assertThat(script.isLeader()).isTrue();
            stop.hit(script);
            assertThat(script.outcomeOf("require"))
                .startsWith("failed")
                .containsPattern(stop.reason);
            script.await("busy begins");
            assertThat(script.isLeader()).as("is the leader").isFalse();
          });
    }
  }

  @Nested
  final class AStopReachesEverythingInsideTheWork {
    @ParameterizedTest
    @EnumSource(names = {"HAND_OVER", "LOSS", "OUTAGE"})
    void aDeposedLeaderStopsAlthoughItSkipsALostOrder(Stop stop) {
      each(
          ALL,
          stop.ttl(),
          script -> {
            script.start("lead=job { catch-loss { lock=order { sleep=inner } } sleep }");
            script.await("sleep=inner begins");
            stop.hit(script);
            assertThat(script.outcomeOf("term")).startsWith("failed");
            script.awaitKeys("order", 0);
          });
    }

    @Test
    void leavingALostOrderDoesNotClearTheLeadersStop() {
      each(
          ALL,
          LONG_TTL,
          script -> {
            script.start("lead=job { catch-loss { lock=order { busy } } sleep }");
            script.await("busy begins");
            script.breakLock("order");
            if (script.api.interrupts()) {
              script.await("interrupted");
            }
            Stop.LOSS.hit(script);
            Conditions.await("the loss", SOON, () -> !script.isLeader());
            script.resume("busy");
            assertThat(script.outcomeOf("term")).startsWith("failed");
          });
    }

    @Test
    void aStopThatInnerWorkSwallowsIsDeliveredAgain() {
      each(
          ALL,
          LONG_TTL,
          script -> {
            script.start(
                "lead=job { catch-loss { lock=order { catch-all { sleep=inner } } } sleep }");
            script.await("sleep=inner begins");
            Stop.HAND_OVER.hit(script);
            assertThat(script.outcomeOf("term")).startsWith("failed");
            script.awaitKeys("order", 0);
          });
    }

    @Test
    void anInnerStopNeverStopsOuterWork() {
      each(
          ALL,
          LONG_TTL,
          script -> {
            // With busy, the inner lock's interrupt is still set when its work ends.
            String step = script.api.interrupts() ? "busy" : "sleep=inner";
            script.resume("sleep");
            script.start(
                "lead=job { once=run { catch-loss { lock=order { %s } } sleep require } sleep=on }"
                    .formatted(step));
            script.await(step + " begins");
            script.breakLock("order");
            script.await("interrupted|sleep=inner failed.*");
            script.resume("busy");
            assertThat(script.outcomeOf("lock=order")).contains("Lost");
            assertRecorded(script, true);
            assertThat(script.isLeader()).isTrue();
          });
    }

    @Test
    void anOutsideInterruptIsKept() {
      each(
          List.of(Api.JAVA),
          LONG_TTL,
          script -> {
            script.resume("sleep");
            script.start("catch-loss { lock=job { interrupt busy } } sleep");
            script.await("busy begins");
            script.start("close-client");
            script.await("close-client returned");
            script.resume("busy");
            assertThat(script.outcomeOf("sleep")).contains("InterruptedException");
            script.awaitKeys("job", 0);
          });
    }

    @ParameterizedTest
    @ValueSource(strings = {"lead", "lock"})
    void itEndsAWaitForATakenLock(String guard) {
      each(
          ALL,
          LONG_TTL,
          script -> {
            script.start("lock=order { busy }");
            script.await("busy begins");
            script.start(guard + "=job { lock=order }");
            script.awaitKeys("order", 2);
            Stop.LOSS.hit(script);
            assertThat(script.outcomeOf("lock=order")).startsWith("failed");
            script.awaitKeys("order", 1);
          });
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock=order", "view=other"})
    void itEndsAWaitThatBeganDuringAnOutage(String wait) {
      each(
          ALL,
          LONG_TTL,
          script -> {
            beginDuringOutage(script, wait);
            script.start("close-leadership");
            assertThat(script.outcomeOf(wait)).containsPattern("Lost|Interrupted|Cancelled");
          });
    }

    @Test
    void itEndsAWaitForTheNextValueOfAView() {
      each(
          ALL,
          LONG_TTL,
          script -> {
            script.start("lead=job { view=other }");
            script.await("view empty");
            script.network.setDown(true);
            script.start("close-leadership");
            script.await("term (returned|failed).*");
          });
    }

    @Test
    void aLeaderThatWaitsForALockDuringAnOutageExitsOnSigterm() {
      eachInNewProcess(
          ALL,
          LONG_TTL,
          script -> {
            script.process.run("script hook");
            beginDuringOutage(script, "lock=order");
            script.process.signal("TERM");
            script.process.awaitExit(SOON);
            assertThat(script.outcomeOf("term")).startsWith("failed");
          });
    }

    private void beginDuringOutage(Script script, String step) {
      script.start("lead=job { busy " + step + " }");
      script.await("busy begins");
      script.network.setDown(true);
      script.resume("busy");
      script.await(step + " begins");
    }

    @Test
    void itDoesNotEndARecordThatHasBegun() {
      each(
          ALL,
          LONG_TTL,
          script -> {
            String key = script.fullName("job.once/runs");
            String keyInJson = Base64.getEncoder().encodeToString(key.getBytes(UTF_8));
            script.start("lead=job { once=run { busy } }");
            script.await("busy begins");
            int sent = script.network.requests().length();
            script.network.delayAnswers(Duration.ofMillis(500));
            script.resume("busy");
            Conditions.await(
                "a request for the record",
                SOON,
                () ->
                    script
                            .network
                            .requests()
                            .indexOf(script.api == Api.JAVA ? key : keyInJson, sent)
                        >= 0);
            script.start("close-leadership");
            script.awaitKeys("job", 0);
            assertThat(script.hasRecordedRun("job")).as("recorded").isTrue();
          });
    }
  }

  @Nested
  final class CommitAndRecordMakeTheSameTest {
    private void startRun(Script script, String work) {
      int port = URI.create(database.url()).getPort();
      // The run returns even without a commit, so that the record must make its own test.
      script.start(
          "lead=job { once=run { catch-all { transaction=%d { %s } } } }".formatted(port, work));
    }

    private void assertCommittedAndRecorded(Script script, boolean isExpected) throws SQLException {
      assertRecorded(script, isExpected);
      // A commit leaves the fence's row, and a transaction that is still open blocks this insert.
      String name = script.fullName("job");
      database.execute(
          "SET lock_timeout = '10s'; INSERT INTO leasehold_fence VALUES ('%s', 0, 0) ON CONFLICT DO NOTHING"
              .formatted(name));
      assertThat(database.execute("SELECT uses FROM leasehold_fence WHERE name = '" + name + "'"))
          .as("commits")
          .isEqualTo(isExpected ? "1" : "0");
    }

    @Test
    void aRunThatChecksOnlyBeforeTheStopCountsUnlessItIsInterrupted() {
      each(
          ALL,
          LONG_TTL,
          script -> {
            startRun(script, "require busy");
            stopBusyLeader(script);
            script.resume("busy");
            assertCommittedAndRecorded(script, !script.api.interrupts());
          });
    }

    @ParameterizedTest
    @ValueSource(strings = {"require", "sleep", "is-leader", "lock=order { sleep }", "view=other"})
    void aRunToWhichACallHasReportedTheStopDoesNotCount(String call) {
      // In Java and asyncio, the interrupt has decided before the call.
      each(
          List.of(Api.PYTHON, Api.NODE),
          LONG_TTL,
          script -> {
            startRun(script, "busy catch-all { " + call + " }");
            stopBusyLeader(script);
            script.resume("busy");
            assertCommittedAndRecorded(script, false);
          });
    }

    @ParameterizedTest
    @EnumSource(names = "OUTAGE", mode = EnumSource.Mode.EXCLUDE)
    void aRunThatReturnsEarlyDoesNotCountAndLogsWhy(Stop stop) {
      each(
          ALL,
          LONG_TTL,
          script -> {
            startRun(script, "catch-all { sleep }");
            script.await("sleep begins");
            stop.hit(script);
            assertCommittedAndRecorded(script, false);
            assertThat(script.awaitWarning("is not recorded")).containsPattern(stop.reason);
          });
    }

    @Test
    void workThatReturnsAfterAPassingRiskFailsAndSoDoesItsRequire() {
      Duration ttl = Duration.ofSeconds(15);
      each(
          ALL,
          ttl,
          script -> {
            script.start("lock=job { catch-all { sleep } busy catch-all { require } }");
            script.await("sleep begins");
            long lease = rival.holder(script.fullName("job")).orElseThrow().leaseId();
            script.network.setDown(true);
            assertThat(script.outcomeOf("sleep")).startsWith("failed");
            script.network.setDown(false);
            Conditions.await(
                "a renewal",
                SOON,
                () ->
                    rival
                            .leases()
                            .timeToLive(lease, false)
                            .orElseThrow()
                            .left()
                            .compareTo(ttl.dividedBy(2))
                        > 0);
            script.resume("busy");
            assertThat(script.outcomeOf("require")).startsWith("failed");
            assertThat(script.outcomeOf("lock=job")).startsWith("failed");
          });
    }

    @Test
    void aRunThatWasAtRiskIsNotRecordedAlthoughItNeverChecks() {
      each(
          ALL,
          SHORT_TTL,
          script -> {
            script.start("lead=job { once=run { busy } }");
            script.await("busy begins");
            Stop.OUTAGE.hit(script);
            Conditions.await("the risk", SOON, () -> !script.isLeader());
            script.network.setDown(false);
            script.resume("busy");
            assertRecorded(script, false);
          });
    }

    @Test
    void aRunThatNeverChecksIsRecordedAfterSigtermUnlessItIsInterrupted() {
      eachInNewProcess(
          ALL,
          LONG_TTL,
          script -> {
            script.process.run("script hook");
            // The witness shows that the client is closing, without a call on the job's hold.
            script.start("lead=witness { sleep } lead=job { once=run { busy } }");
            script.await("sleep begins");
            script.await("busy begins");
            script.queueSuccessor("job");
            script.process.signal("TERM");
            script.await(script.api.interrupts() ? "interrupted" : "sleep failed.*");
            script.resume("busy");
            script.process.awaitExit(SOON);
            assertRecorded(script, !script.api.interrupts());
            script.awaitSuccessorAfter("busy returned");
          });
    }
  }

  @Nested
  final class TheLockOutlastsTheWork {
    @ParameterizedTest
    @ValueSource(strings = {"lead", "lock"})
    void aClosedClientRenewsThroughAStepThatIsLongerThanTheTtl(String guard) {
      each(
          ALL,
          SHORT_TTL,
          script -> {
            script.start(guard + "=job { once=run { busy } }");
            script.await("busy begins");
            Stop.CLOSED_CLIENT.hit(script);
            Conditions.letPass(SHORT_TTL.plusSeconds(3));
            script.resume("busy");
            script.awaitSuccessorAfter("busy returned");
            assertRecorded(script, !script.api.interrupts());
          });
    }

    @Test
    void closeReturnsDuringTheWorkAndTheLockIsReleasedAfterIt() {
      each(
          ALL,
          LONG_TTL,
          script -> {
            closeDuringWork(script);
            script.resume("busy");
            script.awaitSuccessorAfter("busy returned");
          });
    }

    @Test
    void theRenewalsKeepNoProcessAlive() {
      eachInNewProcess(
          ALL,
          SHORT_TTL,
          script -> {
            closeDuringWork(script);
            script.process.run("script return");
            script.process.awaitExit(SOON);
          });
    }

    @Test
    @Tag("long")
    void theRenewalsEndAfterAMinute() {
      each(
          ALL,
          SHORT_TTL.multipliedBy(2),
          script -> {
            long begunNanos = System.nanoTime();
            closeDuringWork(script);
            Conditions.await(
                "the successor",
                SOON.plusMinutes(1),
                () -> script.events().contains("successor begins"));
            assertThat(Duration.ofNanos(System.nanoTime() - begunNanos))
                .isGreaterThan(Duration.ofMinutes(1));
            script.resume("busy");
            assertRecorded(script, false);
          });
    }

    private void closeDuringWork(Script script) {
      script.start("lock=job { once=run { busy } }");
      script.await("busy begins");
      Stop.CLOSED_CLIENT.hit(script);
      script.await("close-client returned");
    }
  }

  @Nested
  final class AProcessCanAlwaysExit {
    @Test
    void closingALeadershipWaitsForItsWork() {
      each(
          ALL,
          LONG_TTL,
          script -> {
            if (script.api == Api.JAVA) {
              // This limit must not apply, since the JVM is not shutting down.
              script.process.run("script hook 1");
            }
            script.start("lead=job { catch-all { sleep } busy }");
            script.await("sleep begins");
            Stop.CLOSED_LEADERSHIP.hit(script);
            script.await("busy begins");
            Conditions.letPass(Duration.ofSeconds(2));
            script.resume("busy");
            script.await("close-leadership returned");
            assertThat(script.events())
                .containsSubsequence("term returned", "close-leadership returned");
            script.awaitSuccessorAfter("term returned");
          });
    }

    @ParameterizedTest
    @ValueSource(strings = {"close-leadership=1", "close-client=1"})
    void aCloseThatTimesOutResignsOnlyAfterTheWork(String close) {
      each(
          List.of(Api.PYTHON, Api.ASYNCIO, Api.NODE),
          LONG_TTL,
          script -> {
            script.start("lead=job { busy }");
            script.await("busy begins");
            script.queueSuccessor("job");
            long begunNanos = System.nanoTime();
            script.start(close);
            assertThat(script.outcomeOf(close)).isEqualTo("returned");
            assertThat(Duration.ofNanos(System.nanoTime() - begunNanos))
                .isGreaterThan(Duration.ofMillis(900));
            script.awaitKeys("job", 2);
            script.resume("busy");
            script.awaitSuccessorAfter("term returned");
          });
    }

    @Test
    void anExitFromWithinTheWorkEndsTheProcessWithoutResigning() {
      eachInNewProcess(
          ALL,
          LONG_TTL,
          script -> {
            script.process.run("script hook 1");
            script.start("lead=job { exit }");
            script.await("exit begins");
            assertThat(script.process.awaitExit(SOON)).isZero();
            assertThat(script.isTaken("job")).as("is left to expire").isTrue();
          });
    }

    @Test
    @Tag("long")
    void theJvmWaitsForThirtySecondsOrTheTtlAndIsThenSucceeded() {
      Parallel.each(
          List.of(10, 40),
          ttl ->
              eachInNewProcess(
                  List.of(Api.JAVA),
                  Duration.ofSeconds(ttl),
                  script -> {
                    Duration limit = Duration.ofSeconds(Math.max(30, ttl));
                    script.process.run("script hook");
                    script.start("lead=job { busy exit }");
                    script.await("busy begins");
                    script.queueSuccessor("job");
                    long begunNanos = System.nanoTime();
                    script.resume("busy");
                    script.process.awaitExit(limit.plus(SOON));
                    assertThat(Duration.ofNanos(System.nanoTime() - begunNanos))
                        .isGreaterThan(limit);
                    assertThat(script.events()).doesNotContain("successor begins");
                    Conditions.await(
                        "the successor",
                        SOON.plusSeconds(ttl),
                        () -> script.events().contains("successor begins"));
                  }));
    }
  }

  @Nested
  final class EachTermStartsFresh {
    @Test
    void theStopOfOneTermDoesNotReachTheNext() {
      each(
          ALL,
          LONG_TTL,
          script -> {
            script.resume("sleep");
            script.start("lead=job { once=run { sleep require busy } sleep=on }");
            script.await("busy begins");
            script.breakLock("job");
            Conditions.await("the loss", SOON, () -> !script.isLeader());
            script.resume("busy");
            script.await("once=run returned");
            assertThat(script.events("term begins")).hasSize(2);
            assertThat(script.isLeader()).isTrue();
          });
    }

    @Test
    void blockingPythonGivesEachTermANewThreadAndACopyOfTheCallersContext() {
      each(
          List.of(Api.PYTHON),
          LONG_TTL,
          script -> {
            script.start("mark lead=job { mark sleep }");
            script.await("sleep begins");
            script.breakLock("job");
            script.await(2, "sleep begins");
            assertThat(script.events("marks: .*"))
                .containsExactly(
                    "marks: thread 1, context 1",
                    "marks: thread 1, context 2",
                    "marks: thread 1, context 2");
          });
    }

    @ParameterizedTest
    @ValueSource(strings = {"close-leadership", "close-client"})
    void theWorkItselfCanClose(String close) {
      each(
          ALL,
          LONG_TTL,
          script -> {
            script.start("lead=job { sleep catch-all { " + close + " } busy }");
            script.await("sleep begins");
            script.queueSuccessor("job");
            script.resume("sleep");
            assertThat(script.outcomeOf(close)).isEqualTo("returned");
            assertThat(script.isLeader()).as("is the leader").isFalse();
            script.resume("busy");
            script.awaitSuccessorAfter("term returned");
          });
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lock=job { lock=job }",
        "lead=job { lock=job }",
        "lead=other { lock=job { lock=order { lock=job } } }"
      })
  void anUnlimitedWaitForOnesOwnLockFailsOrWarns(String steps) {
    each(
        ALL,
        LONG_TTL,
        script -> {
          script.start(steps);
          String report =
              script.api == Api.NODE ? script.awaitWarning("itself") : script.outcomeOf("lock=job");
          assertThat(report).contains("job", "itself");
        });
  }

  @Test
  void aNestedReadLockFailsOnlyIfItWouldWaitForAWriter() {
    each(
        ALL,
        LONG_TTL,
        script -> {
          script.start("read=data { read=data sleep read=data }");
          script.await("sleep begins");
          assertThat(script.outcomeOf("read=data")).isEqualTo("returned");
          script.queueWriter("data");
          script.resume("sleep");
          assertThat(script.await("read=data failed.*")).contains("data", "itself");
          script.await("successor begins");
        });
  }
}
