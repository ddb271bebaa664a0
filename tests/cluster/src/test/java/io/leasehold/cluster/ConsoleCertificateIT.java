package io.leasehold.cluster;

import static io.leasehold.cluster.Keys.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.authpb.Permission;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.leasehold.harness.FirstUsers;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.Server;
import io.leasehold.harness.TlsFixtures;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests in a real browser what a user with a client certificate is offered, and what Back does. */
@Timeout(240)
@Tag("tools")
final class ConsoleCertificateIT {
  private static final String USER = "oncall";

  @TempDir static Path home;
  @AutoClose private static Browser browser;
  @AutoClose private static LoopbackCluster cluster;
  private static ConsoleClient root;

  @BeforeAll
  static void start() throws Exception {
    TlsFixtures files = new TlsFixtures(home.resolve("tls"));
    BrowserCertificate.install(home.resolve("browser"), files, USER);
    browser = Browser.start(home.resolve("browser"));
    cluster =
        LoopbackCluster.startSecured(
            Server.LEASEHOLD,
            home.resolve("cluster"),
            "384m",
            1,
            files.clientOf(FirstUsers.ROOT),
            files.flags());
    root = new ConsoleClient(cluster.member(0).channel());
    FirstUsers.add(root.channel(), USER);
    // This replaces the permission to read and write all keys.
    permit(Permission.Type.READ, "\0", "\0");
    permit(Permission.Type.READWRITE, "own/", "own0");
  }

  private static void permit(Permission.Type type, String from, String to) {
    Permission.Builder permission =
        Permission.newBuilder().setPermType(type).setKey(bytes(from)).setRangeEnd(bytes(to));
    root.call(
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthRoleGrantPermissionRequest.newBuilder().setName(USER).setPerm(permission).build());
  }

  @BeforeEach
  void logIn() {
    browser.reset();
    browser.open("https://" + cluster.member(0).endpoint() + "/ui/");
    browser.awaitText("#user", USER);
  }

  @AfterEach
  void noScriptHasFailed() {
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void actionsAreOfferedOnlyWhereTheUserMayWrite() {
    root.named("web-1").enqueue("foreign");
    root.named("web-2").enqueue("own/report");

    browser.go("#/name/foreign");
    browser.awaitText(".who", "web-1");
    assertThat(browser.text("main")).doesNotContain("Release", "Hand over");

    browser.go("#/name/own%2Freport");
    browser.awaitText(".who", "web-2");
    assertThat(browser.text("main")).contains("Release", "Hand over");
    browser.click("button.danger");
    browser.await("document.activeElement.id === 'typed'");
    browser.type("own/report");
    browser.press(Browser.Key.ENTER);
    browser.awaitText("#result", "Released: web-2 no longer holds own/report");
    browser.awaitText(".timeline", "key deleted by " + USER);
  }

  @Test
  void theDiagnosisSaysWhyItsChecksDidNotRun() {
    browser.go("#/cluster");
    browser.awaitText("main", "did not run: they need the role root");
  }

  @Test
  void backCancelsADialog() {
    root.named("web-3").enqueue("own/kept");
    browser.go("#/name/own%2Fkept");
    browser.click("button.danger");
    browser.awaitText("dialog", "Release own/kept?");

    browser.back();
    browser.await("document.title.startsWith('Locks') && !document.querySelector('dialog')");
  }

  @Test
  void backReturnsToThePageOfAList() {
    long lease = root.grant();
    for (int i = 100; i <= 150; i++) {
      root.enqueue("paged-" + i, lease);
    }
    browser.go("#/locks?search=paged&order=BY_NAME");
    browser.awaitText(".pages", "Next page");
    browser.click(".pages > :last-child");
    browser.awaitText(".holds .name", "paged-150");
    browser.click(".holds a");
    browser.awaitText(".subject", "paged-150");

    browser.back();
    browser.awaitText(".holds .name", "paged-150");
  }
}
