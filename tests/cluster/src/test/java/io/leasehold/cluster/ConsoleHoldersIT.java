package io.leasehold.cluster;

import static io.leasehold.cluster.Keys.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.harness.Conditions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests in a real browser that the console finds holders and waiters, and describes them truly. */
@Timeout(240)
@Tag("tools")
final class ConsoleHoldersIT {
  @TempDir static Path home;
  @AutoClose private static Browser browser;
  @AutoClose private static ClockShiftedMember member;
  private static ConsoleClient client;

  @BeforeAll
  static void start() throws Exception {
    browser = Browser.start(home.resolve("browser"));
    member = new ClockShiftedMember(home.resolve("member"));
    client = new ConsoleClient(member.process().channel());
  }

  @BeforeEach
  void resetBrowser() {
    browser.reset();
  }

  @AfterEach
  void noScriptHasFailed() {
    assertThat(browser.errors()).isEmpty();
  }

  private static void open(String fragment) {
    browser.open("http://" + member.process().endpoint() + "/ui/" + fragment);
  }

  /** Returns a request of a process that waits without limit, with a new lease. */
  private static AcquireRequest.Builder request(
      String process, String name, AcquireRequest.Mode mode) {
    return AcquireRequest.newBuilder()
        .setName(bytes(name))
        .setMode(mode)
        .setLease(client.named(process).grant())
        .setWaitMillis(-1);
  }

  private static LockStatus acquire(AcquireRequest.Builder request) {
    return client.call(LocksGrpc.getAcquireMethod(), request.build());
  }

  private static Future<LockStatus> acquireLater(AcquireRequest.Builder request) {
    return LocksGrpc.newFutureStub(client.channel()).acquire(request.build());
  }

  private static void release(LockStatus held) {
    client.delete(held.getKey().toStringUtf8());
  }

  @Test
  void theHistoryDoesNotCountWaitingAsHolding() throws Exception {
    LockStatus reader = acquire(request("web-1", "catalog", AcquireRequest.Mode.READ));
    Future<LockStatus> writer =
        acquireLater(request("web-2", "catalog", AcquireRequest.Mode.WRITE));
    open("#/name/catalog");
    browser.awaitText(".queue", "web-2");
    member.advance(Duration.ofMinutes(10));
    release(reader);
    release(writer.get(ConsoleClient.ANSWER_SECONDS_MAX, TimeUnit.SECONDS));
    browser.awaitText(".timeline", "web-2 held it");
    assertThat(browser.text(".timeline"))
        .containsPattern("web-1 held it for 1\\d min")
        .doesNotContainPattern("web-2 held it for \\d+ min");

    LockStatus holder = acquire(request("web-3", "pool", AcquireRequest.Mode.PERMIT).setPermits(1));
    LockStatus gaveUp =
        acquire(
            request("web-4", "pool", AcquireRequest.Mode.PERMIT).setPermits(1).setWaitMillis(200));
    assertThat(gaveUp.getState()).isEqualTo(LockStatus.State.NOT_ACQUIRED);
    release(holder);
    browser.go("#/name/pool");
    browser.awaitText(".timeline", "web-3 held it");
    assertThat(browser.text(".timeline")).doesNotContain("web-4 held it");
  }

  @Test
  void aLongWaitIsReportedBehindManyLongerQueues() throws Exception {
    List<Long> leases = List.of(client.named("web-1").grant(), client.grant(), client.grant());
    client.enqueue("stuck", leases.get(0));
    client.enqueue("stuck", leases.get(1));
    member.advance(Duration.ofMinutes(6));
    for (int i = 0; i < 55; i++) {
      for (long lease : leases) {
        client.enqueue("busy-" + i, lease);
      }
    }
    open("");
    browser.awaitText(".verdict", "stuck is held by web-1, and 1 client has been waiting for");
    browser.awaitText(".holds", "2 waiting");
    assertThat(browser.text(".holds")).doesNotContain("stuck");
    assertThat(browser.text(".verdict")).doesNotContain("busy-");
    leases.forEach(member.process()::revoke);
  }

  /** A member reads all locks for a request unless it may use the count that it shares. */
  @Test
  void theFirstPageUsesTheSharedCountAndSaysHowOldItIs() {
    long lease = client.grant();
    for (int batch = 0; batch < 40; batch++) {
      TxnRequest.Builder locks = TxnRequest.newBuilder();
      for (int i = 0; i < 125; i++) {
        String key = "many-" + batch + "-" + i + "/" + Long.toHexString(lease);
        locks.addSuccessBuilder().getRequestPutBuilder().setKey(bytes(key)).setLease(lease);
      }
      client.call(KVGrpc.getTxnMethod(), locks.build());
    }
    try {
      open("#/events");
      browser.awaitText("#health", "leads");
      browser.evaluate(
          """
          const send = fetch;
          window.sent = [];
          window.fetch = (path, options) => {
            sent.push({ path, ...JSON.parse(options.body) });
            return send(path, options);
          };
          """);
      browser.go("#/locks");
      browser.awaitText(".holds", "many-");
      assertThat(browser.evaluate("sent.filter(it => /holds|partitions/.test(it.path))"))
          .isNotEmpty()
          .allMatch(request -> request.has("with_totals") || request.has("from_count"));
      HoldsRequest count = HoldsRequest.newBuilder().setWithTotals(true).setLimit(1).build();
      Conditions.await(
          "the page shows the age of a count that the member made for another client",
          Duration.ofSeconds(ConsoleClient.ANSWER_SECONDS_MAX),
          () -> {
            client.call(InsightGrpc.getHoldsMethod(), count);
            return browser.text(".verdict").contains("were counted");
          });
    } finally {
      member.process().revoke(lease);
    }
  }

  @Test
  void aSearchFindsFreeLocksAndLeases() {
    long lease = client.named("web-5").grant();
    client.delete(client.enqueue("invoices", lease));
    open("#/locks?search=invoices");
    browser.awaitText(".holds", "free since");
    browser.click(".holds a");
    browser.awaitText(".timeline", "web-5");

    client.enqueue("payroll", lease);
    browser.go("#/locks?search=" + Long.toHexString(lease));
    browser.awaitText(".holds", "payroll");
    browser.click(".holds a");
    browser.awaitText(".who", "web-5");
  }

  @Test
  void everyInstanceOfAServiceCanBeFoundAndListed() {
    long lease = client.grant();
    for (int i = 100; i <= 200; i++) {
      client.put("shop/pod-" + i, "10.0.0." + i + ":8080", lease);
    }
    open("#/locks?search=pod-200");
    browser.awaitText(".holds", "10.0.0.200:8080");
    browser.go("#/locks?search=10.0.0.199");
    browser.awaitText(".holds", "shop/pod-199");
    browser.click(".holds a");
    browser.awaitText("tbody tr", "pod-199");

    browser.go("#/name/shop");
    browser.awaitText(".pages", "1 to 100 of 101");
    browser.click(".pages a");
    browser.awaitText("tbody tr", "pod-200");
  }

  @Test
  void aHolderWhoseConnectionIsNotVisibleIsNotGreen() throws Exception {
    long lease = client.grant();
    client.enqueue("python", lease);
    // The Python and Node clients renew like this.
    HttpRequest renewal =
        HttpRequest.newBuilder(
                URI.create("http://" + member.process().endpoint() + "/v3/lease/keepalive"))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString("{\"ID\":\"" + lease + "\"}"))
            .build();
    assertThat(
            HttpClient.newHttpClient().send(renewal, HttpResponse.BodyHandlers.ofString()).body())
        .contains("TTL");
    open("#/name/python");
    browser.awaitText(".state:not(.good)", "cannot see its connection");
  }

  @Test
  void aMissedHandOverDeadlineIsNamed() {
    try (var stream = GrpcStream.locks(member.process())) {
      holdBeyondDeadline(stream, "lingering", client.grant());
      // On a busy machine, the short lease may expire before the request arrives.
      Conditions.await(
          "a holder with a short lease is asked to hand over",
          Duration.ofMinutes(1),
          () -> holdBeyondDeadline(stream, "ignored", client.grant(4)));
      open("#/name/lingering");
      browser.awaitText(".state.late", "missed the deadline of a hand-over");
      browser.go("#/name/ignored");
      browser.awaitText(".timeline", "lease expired; it missed the deadline of a hand-over");
      browser.go("#/events");
      browser.awaitText(".events", "expired, because it missed the deadline");
    }
  }

  /** Acquires a lock, and asks for it with a deadline. Returns whether the holder was told. */
  private static boolean holdBeyondDeadline(
      GrpcStream<LockRequests, LockResponses> stream, String name, long lease) {
    AcquireRequest.Builder acquire =
        AcquireRequest.newBuilder().setName(bytes(name)).setLease(lease).setAttempt(1);
    stream.send(
        LockRequests.newBuilder()
            .addRequests(LockRequest.newBuilder().setId(lease).setAcquire(acquire))
            .build());
    while (stream.next().getResponsesList().stream().noneMatch(answer -> answer.getId() == lease)) {
      // The stream also reports what happens to the other lock.
    }
    return client
        .call(
            LocksGrpc.getHandOverMethod(),
            HandOverRequest.newBuilder().setName(bytes(name)).setWithinMillis(1).build())
        .getIsTold();
  }

  @Test
  void oneQueueShowsAllKindsAndNamesAKeyInDoubt() {
    acquire(request("web-1", "mixed", AcquireRequest.Mode.READ));
    client.named("web-2").enqueue("mixed");
    var unused = acquireLater(request("web-3", "mixed", AcquireRequest.Mode.WRITE));
    client.put("mixed/status", "running", client.grant());
    open("#/name/mixed");
    browser.awaitText(".holder", "reader");
    browser.awaitText(".queue li:nth-child(1)", "web-2");
    browser.awaitText(".queue li:nth-child(2)", "writer");
    browser.click(".instances a");
    browser.awaitText("tbody tr", "running");

    // An application's key is no rival, but etcd's recipe waits for it.
    long lease = client.grant();
    client.put("workers/7", "", lease);
    client.enqueue("workers");
    browser.go("#/name/workers");
    browser.awaitText("main .warning", "waits for the key workers/7");
    // Once it is rewritten, it looks like a lock's key that has moved to another lease.
    client.put("workers/7", "", lease);
    browser.awaitText(".holder", "key workers/7 in doubt");
  }
}
