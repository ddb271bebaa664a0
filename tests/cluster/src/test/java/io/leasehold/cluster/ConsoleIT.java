package io.leasehold.cluster;

import static io.leasehold.cluster.Keys.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.leasehold.api.etcdserverpb.AuthEnableRequest;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthUserAddRequest;
import io.leasehold.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.leasehold.api.etcdserverpb.AuthenticateRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v3lockpb.LockGrpc;
import io.leasehold.api.v3lockpb.LockRequest;
import io.leasehold.api.v3lockpb.LockResponse;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the console in a real browser, using only the keyboard. Skipped if Chromium is not
 * installed.
 */
@Timeout(240)
@Tag("tools")
final class ConsoleIT {
  private static final long ANSWER_SECONDS_MAX = 30;
  private static final String ADMIN = "root";
  private static final String SERVICE = "orders";
  private static final String PASSWORD = "correct horse";
  private static final String HOSTILE = "<img src=x onerror=document.title='hurt'>";

  @TempDir Path home;

  /**
   * Adds two administrators, has rights checked from now on, and returns a token of the service.
   */
  private static String enableRights(MemberProcess member) {
    AuthGrpc.AuthBlockingStub users =
        AuthGrpc.newBlockingStub(member.channel())
            .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    for (String user : List.of(ADMIN, SERVICE)) {
      users.userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword(PASSWORD).build());
      users.userGrantRole(
          AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(ADMIN).build());
    }
    users.authEnable(AuthEnableRequest.getDefaultInstance());
    return users
        .authenticate(
            AuthenticateRequest.newBuilder().setName(SERVICE).setPassword(PASSWORD).build())
        .getToken();
  }

  /** Asks for a lock with a lease of its own, as a process of that name would. */
  private static Future<LockResponse> lock(
      MemberProcess member, String token, String process, String lock) {
    Metadata headers = new Metadata();
    headers.put(header("token"), token);
    headers.put(header("leasehold-name"), process);
    Channel channel =
        ClientInterceptors.intercept(
            member.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    long lease = grant(channel);
    return LockGrpc.newFutureStub(channel)
        .lock(LockRequest.newBuilder().setName(bytes(lock)).setLease(lease).build());
  }

  private static Metadata.Key<String> header(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private static void assertHeld(Future<LockResponse> lock) throws Exception {
    assertThat(lock.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS).getKey().isEmpty()).isFalse();
  }

  private static void logIn(Browser browser, MemberProcess member, String user) {
    browser.open("http://" + member.endpoint());
    browser.await("document.activeElement.id === 'name'");
    browser.type(user);
    browser.press(Browser.Key.TAB);
    browser.type(PASSWORD);
    browser.press(Browser.Key.ENTER);
  }

  @Test
  void aStuckLockIsFoundAskedForAndReleased() throws Exception {
    Path audit = home.resolve("audit.log");
    try (Browser browser = Browser.start(home.resolve("browser"));
        LoopbackCluster cluster =
            LoopbackCluster.start(
                home.resolve("cluster"), "384m", 1, "--audit-log", audit.toString())) {
      MemberProcess member = cluster.member(0);
      String token = enableRights(member);
      assertHeld(lock(member, token, "web-3", "jobs/nightly"));
      assertHeld(lock(member, token, "web-2", "jobs/other"));
      Future<LockResponse> next = lock(member, token, "web-1", "jobs/nightly");

      logIn(browser, member, ADMIN);
      browser.await("document.activeElement.id === 'search'");
      browser.awaitText(".holds li:nth-child(2)", "jobs/nightly lock");
      browser.awaitText(".holds li:nth-child(2)", "web-3");
      browser.type("NIGHT");
      browser.press(Browser.Key.ENTER);
      browser.awaitText(".who", "web-3");
      browser.awaitText(".queue", "web-1");

      browser.focus("[data-key='hand over']");
      browser.press(Browser.Key.ENTER);
      browser.await("document.activeElement.id === 'reason'");
      browser.type(HOSTILE);
      browser.focus("#within");
      browser.type("30");
      browser.awaitText("dialog .warning li", "jobs/nightly/");
      browser.focus("#typed");
      browser.type("jobs/nightly");
      browser.press(Browser.Key.ENTER);
      browser.awaitText("dialog .refusal", "cannot be given a deadline");
      browser.evaluate("document.getElementById('within').value = ''");
      browser.press(Browser.Key.ENTER);
      browser.awaitText("main [role=status]", "web-3 cannot be told");
      browser.awaitText(".request", "by " + ADMIN + ": " + HOSTILE);

      browser.focus("button.danger");
      browser.press(Browser.Key.ENTER);
      browser.await("document.activeElement.id === 'typed'");
      browser.type("jobs/other");
      browser.press(Browser.Key.ENTER);
      browser.awaitText("dialog", "Type jobs/nightly to confirm");
      assertThat(next.isDone()).isFalse();
      browser.evaluate("document.activeElement.select()");
      browser.type("jobs/nightly");
      browser.press(Browser.Key.ENTER);
      browser.awaitText(".who", "web-1");
      assertHeld(next);
      browser.awaitText(".timeline", "key deleted by " + ADMIN);
      Conditions.await(
          "the audit log names who did it",
          Duration.ofSeconds(ANSWER_SECONDS_MAX),
          () ->
              Files.readAllLines(audit).stream()
                  .anyMatch(
                      line ->
                          line.contains("\"user\":\"" + ADMIN + "\"")
                              && line.contains("\"request\":\"Txn\"")
                              && line.contains("jobs/nightly/")));
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void overviewPageReportsProblems() throws Exception {
    try (Browser browser = Browser.start(home.resolve("browser"));
        LoopbackCluster cluster = LoopbackCluster.start(home.resolve("cluster"), "384m", 1)) {
      MemberProcess member = cluster.member(0);
      long leaseId = grant(member.channel());
      long standby = grant(member.channel());
      put(member, "scheduler/" + Long.toHexString(leaseId), "first", leaseId);
      put(member, "scheduler/" + Long.toHexString(standby), "second", standby);
      put(member, "services/web/1", "10.0.0.7:8080", leaseId);
      ManagedChannel holder =
          ManagedChannelBuilder.forTarget(member.endpoint()).usePlaintext().build();
      try {
        ClientCalls.blockingUnaryCall(
            holder,
            LeaseGrpc.getLeaseKeepAliveMethod(),
            CallOptions.DEFAULT,
            LeaseKeepAliveRequest.newBuilder().setID(leaseId).build());
        browser.open("http://" + member.endpoint() + "/ui/");
        browser.awaitText(".holds", "1 on standby");
        browser.awaitText(".tiles", "1 candidate on standby");
        // The test machine's disk may be slow or nearly full.
        assertThat(browser.evaluate("document.querySelector('.verdict').innerText").asText())
            .doesNotContain("scheduler");
        assertThat(browser.evaluate("document.querySelectorAll('.holds .pill').length").asInt())
            .isZero();
      } finally {
        holder.shutdownNow();
      }

      browser.evaluate("location.hash = '#/name/scheduler'");
      browser.awaitText(".state.late", "its process may have exited");
      browser.evaluate("location.hash = '#/name/services/web'");
      browser.awaitText(".grid", "10.0.0.7:8080");
      browser.evaluate("location.hash = '#/leases'");
      browser.awaitText(".leases", "leads scheduler");
      browser.evaluate("location.hash = '#/locks'");
      browser.awaitText(".verdict", "has disconnected. It leads scheduler");

      put(
          member,
          "backup.once/runs",
          "tuesday\t2027-01-05T03:00:00Z\tweb-1\nmonday\t2027-01-04T03:00:00Z\t" + HOSTILE,
          0);
      browser.evaluate("location.hash = '#/locks?search=backup'");
      browser.awaitText(".holds", "last run tuesday");
      browser.evaluate("document.querySelector('.holds a').click()");
      browser.awaitText(".runs", HOSTILE);

      put(member, "orders/instances/a", "partitions=2", leaseId);
      put(member, "orders/instances/" + HOSTILE, "partitions=2", standby);
      put(member, "orders/partitions/0/" + Long.toHexString(standby), "", standby);
      browser.evaluate("location.hash = '#/locks?search=orders'");
      browser.awaitText(".holds", "2 partitions");
      browser.await(
          "!/orders.(instances|partitions)/.test(document.querySelector('.holds').innerText)");
      put(member, "kafka/instances/1", "partitions=0,1,2", leaseId);
      browser.evaluate("location.hash = '#/locks'");
      browser.awaitText(".holds", "kafka/instances");
      browser.evaluate("location.hash = '#/locks?search=orders&kind=LOCKS'");
      browser.await("document.querySelector('#kind').value === 'LOCKS'");
      browser.awaitText(".holds", "2 partitions");
      browser.evaluate("location.hash = '#/locks?search=orders/partitions/0'");
      browser.awaitText(".holds", "orders/partitions/0");
      browser.evaluate("location.hash = '#/partitions'");
      browser.awaitText(".grid", "1 unowned");
      browser.evaluate("document.querySelector('.grid a').click()");
      browser.awaitText("section .grid", "unowned\ta\t1\t1");
      browser.awaitText("h2 + .grid:not(section *)", HOSTILE);
      browser.await(
          "[...document.querySelectorAll('.owner')].map(it => it.style.getPropertyValue('--hue')).every(hue => hue >= 90 && hue <= 290)");
      browser.await(
          "document.querySelectorAll('.owners span').length === 2 && document.querySelector('.owners .owner').title.startsWith('0: <img')");

      member.ask(
          LocksGrpc.getHandOverMethod(),
          HandOverRequest.newBuilder().setName(bytes("orders/partitions/0")).build());
      browser.awaitText(".summary", "1 hand-over pending");

      put(member, "asked/" + Long.toHexString(standby), "", standby);
      member.ask(
          LocksGrpc.getHandOverMethod(),
          HandOverRequest.newBuilder().setName(bytes("asked")).build());
      browser.evaluate("location.hash = '#/locks?search=asked'");
      browser.awaitText(".holds", "hand-over pending");
      assertThat(browser.errors()).isEmpty();
    }
  }

  private static long grant(Channel channel) {
    return LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
        .getID();
  }

  private static void put(MemberProcess member, String key, String value, long leaseId) {
    KVGrpc.newBlockingStub(member.channel())
        .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
        .put(
            PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes(value))
                .setLease(leaseId)
                .build());
  }

  @Test
  void theLeadershipMovesThroughAFollower() throws Exception {
    try (Browser browser = Browser.start(home.resolve("browser"));
        LoopbackCluster cluster = LoopbackCluster.start(home.resolve("cluster"))) {
      MemberProcess leader = cluster.leader();
      MemberProcess follower = cluster.follower();
      assertThat(enableRights(leader)).isNotEmpty();
      logIn(browser, follower, ADMIN);
      browser.awaitText("#health", leader.name() + " leads, 3 of 3 members up");
      browser.evaluate("location.hash = '#/cluster'");
      String button = "[data-key='lead " + follower.name() + "']";
      browser.awaitText(button, "Make leader");
      browser.focus(button);
      browser.press(Browser.Key.ENTER);
      browser.await("document.activeElement.id === 'typed'");
      browser.type(follower.name());
      browser.press(Browser.Key.ENTER);
      browser.awaitText("#health", follower.name() + " leads");
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void hostileNamesAreTextAndWithoutUsersThePagesAreReadOnly() throws Exception {
    try (Browser browser = Browser.start(home.resolve("browser"));
        LoopbackCluster cluster = LoopbackCluster.start(home.resolve("cluster"), "384m", 1)) {
      MemberProcess member = cluster.member(0);
      // The last character would turn round what follows it.
      assertHeld(lock(member, "", HOSTILE, HOSTILE + "\u202e"));
      browser.imitatePhoneAtNight();
      browser.open("http://" + member.endpoint() + "/ui/");
      browser.awaitText(".holds", HOSTILE + "\\u{202e}");
      browser.awaitText("#user", "Read-only");
      for (String page : List.of("Leases", "Events", "Cluster", "Locks")) {
        browser.evaluate("location.hash = '#/" + page.toLowerCase(Locale.ROOT) + "'");
        browser.await(
            "document.title.startsWith('" + page + "') && document.querySelector('#main li')");
        assertThat(browser.evaluate("document.documentElement.scrollWidth").asInt())
            .as("width of %s", page)
            .isLessThanOrEqualTo(Browser.PHONE_WIDTH);
      }
      browser.focus(".holds a");
      browser.press(Browser.Key.ENTER);
      browser.awaitText(".who", HOSTILE);
      assertThat(browser.evaluate("document.title").asText()).startsWith(HOSTILE);
      assertThat(browser.evaluate("document.querySelectorAll('main img').length").asInt()).isZero();
      assertThat(browser.evaluate("document.querySelectorAll('main button').length").asInt())
          .isZero();
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void pagesAgreeWithDoctorAndWithEachOther() throws Exception {
    try (Browser browser = Browser.start(home.resolve("browser"));
        LoopbackCluster cluster =
            LoopbackCluster.start(
                home.resolve("cluster"), "384m", 1, "--election-timeout", "40000")) {
      MemberProcess member = cluster.member(0);
      Metadata headers = new Metadata();
      headers.put(header("leasehold-labels"), "host=web-3,process=4711");
      long leaseId =
          grant(
              ClientInterceptors.intercept(
                  member.channel(), MetadataUtils.newAttachHeadersInterceptor(headers)));
      // The client libraries propose this value by default.
      String process = "process 4711 on web-3";
      put(member, "scheduler/" + Long.toHexString(leaseId), process, leaseId);
      put(member, "services/web/1", "10.0.0.7:8080", leaseId);

      // Only an examination finds a TTL below three election timeouts.
      member.ask(
          LeaseGrpc.getLeaseGrantMethod(), LeaseGrantRequest.newBuilder().setTTL(119).build());
      browser.open("http://" + member.endpoint() + "/ui/");
      browser.awaitText(".holds", process);
      browser.awaitText(".verdict", "a TTL below");
      browser.evaluate("document.querySelector('.verdict a').click()");
      browser.awaitText(".findings", "Fix: use a TTL of");

      browser.evaluate("location.hash = '#/leases'");
      browser.awaitText(".leases", process);
      browser.evaluate("location.hash = '#/name/services/web'");
      browser.awaitText(".grid", process);

      browser.evaluate(
          "import('/ui/text.js').then(text => window.times = [500, 1500, 30000].map(text.duration))");
      browser.await("window.times?.join() === '500 ms,1.5 s,30 s'");

      member.ask(
          AuthGrpc.getUserAddMethod(),
          AuthUserAddRequest.newBuilder().setName("reader").setPassword(PASSWORD).build());
      assertThat(enableRights(member)).isNotEmpty();
      logIn(browser, member, "reader");
      browser.awaitText(".verdict", "doctor did not run: they need the role root");
      browser.await("!document.querySelector('.verdict.good')");
      assertThat(browser.errors()).isEmpty();
    }
  }
}
