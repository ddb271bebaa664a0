package io.leasehold.cluster;

import static io.leasehold.cluster.ExampleRunner.SOON;
import static io.leasehold.cluster.ExampleRunner.awaitLastLine;
import static io.leasehold.cluster.ExampleRunner.finish;
import static io.leasehold.cluster.LockQueues.awaitKeys;
import static io.leasehold.cluster.LockQueues.leasesByAge;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.leasehold.client.HeldLock;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Session;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs several copies of each recipe's program, and tests what its guide promises. */
@Tag("tools")
@Timeout(180)
final class RecipesIT {
  @TempDir static Path home;
  @AutoClose private static LoopbackCluster cluster;

  @BeforeAll
  static void startCluster() {
    assumeTrue(
        HostPrograms.works(ExampleRunner.PYTHON, "-c", "import fastapi, uvicorn"),
        "needs Python's fastapi and uvicorn");
    cluster = LoopbackCluster.start(home.resolve("cluster"), "256m", 1);
  }

  @Test
  void aThirdJobWaitsUntilOneOfTwoHasEnded() throws IOException {
    try (ExampleRunner example = example("limited_job.py")) {
      ChildProcess first = startHolder(example);
      ChildProcess second = startHolder(example);
      ChildProcess third = startWaiter(example);

      assertThat(resume(second)).isEqualTo(example.shown());
      third.awaitOutput("converting");
      example.client.leases().revoke(leasesByAge(example.client, "").get(0));
      assertThat(resume(first)).endsWith("lost the lock");
    }
  }

  @Test
  void readersShareTheLockAndAWriterHoldsItAlone() throws IOException {
    try (ExampleRunner example = example("price_list.py")) {
      ChildProcess first = startHolder(example, "read");
      ChildProcess second = startHolder(example, "read");
      ChildProcess writer = startWaiter(example, "write");
      ChildProcess lateReader = startWaiter(example, "read");

      first.endInput();
      second.endInput();
      writer.awaitOutput("starting to write");
      assertWaits(example, lateReader);
      try (Session session = example.client.openSession(SOON)) {
        assertThat(session.lock("prices").tryLock()).isFalse();
      }
      writer.endInput();
      assertThat(resume(lateReader)).isEqualTo(example.shown());
    }
  }

  @Test
  void workersHaveDifferentIdsAlsoAfterALoss() throws IOException {
    try (ExampleRunner example = example("worker_id.py")) {
      ChildProcess paused = startHolder(example);
      List<ChildProcess> racing = List.of(example.start(), example.start());
      assertThat(racing.stream().map(worker -> worker.awaitLines(1).get(0)))
          .containsExactlyInAnyOrder("working as 1", "working as 2");

      example.revoke("worker-id-0/");
      assertThat(example.start().awaitLines(1)).startsWith("working as 0");
      paused.endInput();
      assertThat(paused.awaitLines(3).subList(0, 3)).isEqualTo(example.shown());
    }
  }

  @Test
  void oneOfTwoServersRunsTheLoopAndBothStartDuringAnOutage() throws Exception {
    try (MemberLink link = new MemberLink(cluster.leader());
        ExampleRunner example = example("fastapi_leader.py")) {
      link.state = MemberLink.State.BROKEN;
      example.variables.put("LEASE_CLIENT_ENDPOINTS", link.endpoint());
      ExampleServer one = new ExampleServer(example);
      ExampleServer other = new ExampleServer(example);
      assertThat(isLeader(one)).isFalse();
      assertThat(isLeader(other)).isFalse();

      link.state = MemberLink.State.HEALTHY;
      awaitKeys(example.client, "reminders/", 2);
      Conditions.await("a leader", SOON, () -> isLeader(one) || isLeader(other));
      ExampleServer leader = isLeader(one) ? one : other;
      ExampleServer standby = isLeader(one) ? other : one;
      Conditions.await(
          "the loop's second round",
          SOON,
          () -> leader.process.output().matches("(?s).*sending reminders.*sending reminders.*"));
      assertThat(standby.process.output()).doesNotContain("sending");

      leader.process.signal("TERM");
      standby.process.awaitOutput("sending reminders");
      example.assertShown(leader.process);
      leader.process.awaitExit(SOON);
      assertThat(leader.process.output())
          .containsSubsequence("stopped sending", "shutdown complete");
    }
  }

  @Test
  void anyServerContinuesAnEditAndAStaleSaveIsRefused() throws Exception {
    try (MemberLink lossy = new MemberLink(cluster.leader());
        MemberLink link = new MemberLink(cluster.leader());
        ExampleRunner example = example("fastapi_documents.py");
        LeaseClient client =
            LeaseClient.fromEnvironment(Map.of("LEASE_CLIENT_ENDPOINTS", cluster.endpoints()))
                .build()) {
      // Each call takes effect through the first endpoint, and is repeated through the second.
      lossy.state = MemberLink.State.LOSES_ANSWERS;
      example.variables.put("LEASEHOLD_ENDPOINTS", lossy.endpoint() + "," + link.endpoint());
      example.variables.put("DATABASE_FILE", home.resolve("documents.db").toString());
      ExampleServer one = new ExampleServer(example);
      ExampleServer other = new ExampleServer(example);

      Editor ann = Editor.open(one, "Ann", "");
      assertThat(other.post("/documents/7/lock", "").statusCode()).isEqualTo(423);
      assertThat(ann.send(other, "renew")).isEqualTo(200);

      link.state = MemberLink.State.BROKEN;
      assertThat(ann.send(other, "renew")).isEqualTo(503);
      assertThat(ann.send(other, "save")).isEqualTo(200);
      link.state = MemberLink.State.HEALTHY;

      client.leases().revoke(leasesByAge(client, "document-7/").get(0));
      assertThat(ann.send(one, "renew")).isEqualTo(409);
      Editor bob = Editor.open(other, "Bob", "Ann");
      assertThat(ann.send(one, "save")).as("before Bob has saved").isEqualTo(409);
      assertThat(bob.send(one, "save")).isEqualTo(200);
      for (String action : List.of("save", "renew", "release")) {
        assertThat(ann.send(one, action)).as(action).isEqualTo(409);
      }

      assertThat(bob.send(one, "renew")).isEqualTo(200);
      assertThat(bob.send(one, "release")).isEqualTo(200);
      assertThat(Editor.open(other, "Cy", "Bob").token()).isGreaterThan(bob.token());
    }
  }

  @Test
  void aRepeatedPaymentGetsTheFirstAnswerFromAnyServer() throws Exception {
    try (ExampleRunner example = example("fastapi_payments.py")) {
      ExampleServer one = new ExampleServer(example);
      ExampleServer other = new ExampleServer(example);
      other.process.awaitOutput("Uvicorn running");
      FutureTask<HttpResponse<String>> first = new FutureTask<>(() -> pay(one, 7, 500));
      new Thread(first).start();
      one.process.awaitOutput("charging");

      HttpResponse<String> repeated = pay(other, 7, 500);
      assertThat(repeated.statusCode()).isEqualTo(200);
      assertThat(repeated.body()).isEqualTo(first.get().body());
      assertThat(pay(other, 7, 900).statusCode()).isEqualTo(422);
      example.assertShown(one.process);
      assertThat(other.process.output()).doesNotContain("charging");
      assertThat(example.leaseOf("answers/")).isNotZero();

      assertThat(pay(other, 8, 500).body()).isNotEqualTo(repeated.body());
      other.process.awaitOutput("charging 500");
    }
  }

  private static HttpResponse<String> pay(ExampleServer server, int customer, int cents)
      throws Exception {
    String path = "/customers/" + customer + "/payments?cents=" + cents;
    return server.post(path, "Idempotency-Key", "any text/../");
  }

  @Test
  void processesThatMissTheCacheTogetherComputeOnce() throws IOException {
    try (ExampleRunner example = example("cached_report.py")) {
      ChildProcess first = startHolder(example);
      List<ChildProcess> waiters = List.of(example.start(), example.start());
      awaitKeys(example.client, "compute-report/", 3);

      assertThat(resume(first)).isEqualTo(example.shown());
      waiters.forEach(waiter -> assertThat(finish(waiter)).containsExactly("42 orders"));
      assertThat(example.leaseOf("cache/")).isNotZero();
    }
  }

  @Test
  void aBarrierCountsARestartedWorkerOnceAndStaysOpen() throws IOException {
    try (ExampleRunner example = example("barrier.py")) {
      ChildProcess first = example.start("17", "a");
      ChildProcess killed = example.start("17", "b");
      awaitKeys(example.client, "barriers/17/", 2);
      killed.kill();
      long lease = example.leaseOf("barriers/17/b");
      ChildProcess restarted = example.start("17", "b");
      Conditions.await("a second arrival", SOON, () -> example.leaseOf("barriers/17/b") != lease);
      assertThat(first.output() + restarted.output()).doesNotContain("phase 2");

      // This worker looks again only after the other two have ended.
      first.pause(true);
      assertThat(finish(example.start("17", "c"))).isEqualTo(example.shown());
      assertThat(finish(restarted)).isEqualTo(example.shown());
      first.pause(false);
      assertThat(finish(first)).isEqualTo(example.shown());
    }
  }

  @Test
  void pythonWorkersShareTheQueuesAndTakeOverFromADeadOne() throws IOException {
    try (ExampleRunner example = example("queue_worker.py")) {
      ChildProcess first = example.start();
      first.awaitOutput("is assigned 8");
      example.variables.put("LEASE_CLIENT_NAME", "second");
      ChildProcess second = example.start();
      awaitLastLine(first, "is assigned 4 queues");
      Conditions.await("a share for the second", SOON, () -> queuesOfSecond(example).size() == 4);
      List<HeldLock> moved = queuesOfSecond(example);

      second.kill();
      // Its leases would expire within 10 seconds.
      example.client.leases().revoke(leasesByAge(example.client, "services/").get(1));
      moved.forEach(queue -> example.client.leases().revoke(queue.holders().get(0).leaseId()));
      String key = moved.get(0).name().replace("queue-", "offsets/");
      Optional<String> offset = example.client.keys().get(key);
      Conditions.await(
          "the queue is consumed again",
          SOON,
          () -> !example.client.keys().get(key).equals(offset));
      awaitLastLine(first, "is assigned 8 queues");
      example.assertShown(first);
    }
  }

  private static List<HeldLock> queuesOfSecond(ExampleRunner example) {
    return example.client.heldLocks("queue-").stream()
        .filter(queue -> queue.holders().get(0).name().equals("second"))
        .toList();
  }

  /** Acts as a browser that edits document 7, and saves its user's name as the text. */
  private record Editor(String name, long token) {
    static Editor open(ExampleServer server, String name, String expectedText) throws Exception {
      HttpResponse<String> response = server.post("/documents/7/lock", "");
      assertThat(response.statusCode()).as(server.process.output()).isEqualTo(200);
      JsonNode document = new ObjectMapper().readTree(response.body());
      assertThat(document.get("body").asText()).isEqualTo(expectedText);
      return new Editor(name, document.get("token").asLong());
    }

    int send(ExampleServer server, String action) throws Exception {
      String json = action.equals("save") ? "{\"body\": \"" + name + "\"}" : "";
      return server.post("/documents/7/" + action + "?token=" + token, json).statusCode();
    }
  }

  private static boolean isLeader(ExampleServer server) throws Exception {
    return new ObjectMapper().readTree(server.get("/status").body()).get("leader").asBoolean();
  }

  private static ExampleRunner example(String file) throws IOException {
    return new ExampleRunner(file, cluster.endpoints(), home);
  }

  /** Starts a copy that must get its lock, and pauses it in its work. */
  private static ChildProcess startHolder(ExampleRunner example, String... arguments) {
    ChildProcess holder = example.startPaused(arguments);
    holder.awaitLines(1);
    return holder;
  }

  /** Starts a copy that must wait for its lock, and that will pause in its work. */
  private static ChildProcess startWaiter(ExampleRunner example, String... arguments) {
    int keys = leasesByAge(example.client, "").size();
    ChildProcess waiter = example.startPaused(arguments);
    awaitKeys(example.client, "", keys + 1);
    assertWaits(example, waiter);
    return waiter;
  }

  /** Revokes the newest key's lease: only a waiter joins the queue again, a holder does not. */
  private static void assertWaits(ExampleRunner example, ChildProcess newest) {
    List<Long> leases = leasesByAge(example.client, "");
    example.client.leases().revoke(leases.get(leases.size() - 1));
    awaitKeys(example.client, "", leases.size());
    assertThat(newest.output()).isEmpty();
  }

  private static List<String> resume(ChildProcess paused) {
    paused.endInput();
    return finish(paused);
  }
}
