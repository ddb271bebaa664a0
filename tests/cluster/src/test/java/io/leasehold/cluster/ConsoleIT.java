package io.leasehold.cluster;

import static io.leasehold.cluster.Keys.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the console's pages list, in a real browser. Skipped if Chromium is not installed. */
@Timeout(240)
@Tag("tools")
final class ConsoleIT {
  static final String HOSTILE = "<img src=x onerror=document.title='hurt'>";

  @TempDir static Path browserHome;
  @AutoClose private static Browser browser;

  @TempDir Path home;

  @BeforeAll
  static void startBrowser() throws Exception {
    browser = Browser.start(browserHome);
  }

  @BeforeEach
  void resetBrowser() {
    browser.reset();
  }

  @Test
  void overviewPageReportsProblems() throws Exception {
    try (LoopbackCluster cluster = LoopbackCluster.start(home.resolve("cluster"), "384m", 1)) {
      MemberProcess member = cluster.member(0);
      ConsoleClient client = new ConsoleClient(member.channel());
      long leaseId = client.grant();
      long standby = client.grant();
      client.put("scheduler/" + Long.toHexString(leaseId), "first", leaseId);
      client.put("scheduler/" + Long.toHexString(standby), "second", standby);
      client.put("services/web/1", "10.0.0.7:8080", leaseId);
      ManagedChannel holder =
          ManagedChannelBuilder.forTarget(member.endpoint()).usePlaintext().build();
      try {
        new ConsoleClient(holder).renew(leaseId);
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

      browser.go("#/name/scheduler");
      browser.awaitText(".state.late", "its process may have exited");
      browser.go("#/name/services/web");
      browser.awaitText(".grid", "10.0.0.7:8080");
      browser.go("#/leases");
      browser.awaitText(".leases", "leads scheduler");
      browser.go("#/locks");
      browser.awaitText(".verdict", "has disconnected. It leads scheduler");

      client.put(
          "backup.once/runs",
          "tuesday\t2027-01-05T03:00:00Z\tweb-1\nmonday\t2027-01-04T03:00:00Z\t" + HOSTILE,
          0);
      browser.go("#/locks?search=backup");
      browser.awaitText(".holds", "last run tuesday");
      browser.click(".holds a");
      browser.awaitText(".runs", HOSTILE);

      client.put("orders/instances/a", "partitions=2", leaseId);
      client.put("orders/instances/" + HOSTILE, "partitions=2", standby);
      client.put("orders/partitions/0/" + Long.toHexString(standby), "", standby);
      browser.go("#/locks?search=orders");
      browser.awaitText(".holds", "2 partitions");
      browser.await(
          "!/orders.(instances|partitions)/.test(document.querySelector('.holds').innerText)");
      client.put("kafka/instances/1", "partitions=0,1,2", leaseId);
      browser.go("#/locks");
      browser.awaitText(".holds", "kafka/instances");
      browser.go("#/locks?search=orders&kind=LOCKS");
      browser.await("document.querySelector('#kind').value === 'LOCKS'");
      browser.awaitText(".holds", "2 partitions");
      browser.go("#/locks?search=orders/partitions/0");
      browser.awaitText(".holds", "orders/partitions/0");
      browser.go("#/partitions");
      browser.awaitText(".grid", "1 unowned");
      browser.click(".grid a");
      browser.awaitText("section .grid", "unowned\ta\t1\t1");
      browser.awaitText("h2 + .grid:not(section *)", HOSTILE);
      browser.await(
          "[...document.querySelectorAll('.owner')].map(it => it.style.getPropertyValue('--hue')).every(hue => hue >= 90 && hue <= 290)");
      browser.await(
          "document.querySelectorAll('.owners span').length === 2 && document.querySelector('.owners .owner').title.startsWith('0: <img')");

      client.call(
          LocksGrpc.getHandOverMethod(),
          HandOverRequest.newBuilder().setName(bytes("orders/partitions/0")).build());
      browser.awaitText(".summary", "1 hand-over pending");

      client.put("asked/" + Long.toHexString(standby), "", standby);
      client.call(
          LocksGrpc.getHandOverMethod(),
          HandOverRequest.newBuilder().setName(bytes("asked")).build());
      browser.go("#/locks?search=asked");
      browser.awaitText(".holds", "hand-over pending");
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void hostileNamesAreTextAndWithoutUsersThePagesAreReadOnly() throws Exception {
    try (LoopbackCluster cluster = LoopbackCluster.start(home.resolve("cluster"), "384m", 1)) {
      MemberProcess member = cluster.member(0);
      ConsoleClient client = new ConsoleClient(member.channel());
      // The last character would turn round what follows it.
      client.named(HOSTILE).enqueue(HOSTILE + "\u202e");
      browser.imitatePhoneAtNight();
      browser.open("http://" + member.endpoint() + "/ui/");
      browser.awaitText(".holds", HOSTILE + "\\u{202e}");
      browser.awaitText("#user", "Read-only");
      for (String page : List.of("Leases", "Events", "Cluster", "Locks")) {
        browser.go("#/" + page.toLowerCase(Locale.ROOT));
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
    try (LoopbackCluster cluster =
        LoopbackCluster.start(home.resolve("cluster"), "384m", 1, "--election-timeout", "40000")) {
      MemberProcess member = cluster.member(0);
      ConsoleClient client = new ConsoleClient(member.channel());
      long leaseId = client.with("leasehold-labels", "host=web-3,process=4711").grant();
      // The client libraries propose this value by default.
      String process = "process 4711 on web-3";
      client.put("scheduler/" + Long.toHexString(leaseId), process, leaseId);
      client.put("services/web/1", "10.0.0.7:8080", leaseId);

      // Only an examination finds a TTL below three election timeouts.
      client.grant(119);
      browser.open("http://" + member.endpoint() + "/ui/");
      browser.awaitText(".holds", process);
      browser.awaitText(".verdict", "a TTL below");
      browser.click(".verdict a");
      browser.awaitText(".findings", "Fix: use a TTL of");

      browser.go("#/leases");
      browser.awaitText(".leases", process);
      browser.go("#/name/services/web");
      browser.awaitText(".grid", process);

      browser.evaluate(
          "import('/ui/text.js').then(text => window.times = [500, 1500, 30000].map(text.duration))");
      browser.await("window.times?.join() === '500 ms,1.5 s,30 s'");

      ConsoleUsers.add(client, "reader");
      ConsoleUsers.enable(member);
      ConsoleUsers.logIn(browser, member, "reader");
      browser.awaitText(".verdict", "doctor did not run: they need the role root");
      browser.await("!document.querySelector('.verdict.good')");
      assertThat(browser.errors()).isEmpty();
    }
  }
}
