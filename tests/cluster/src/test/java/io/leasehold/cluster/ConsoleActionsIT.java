package io.leasehold.cluster;

import static io.leasehold.cluster.ConsoleClient.ANSWER_SECONDS_MAX;
import static io.leasehold.cluster.ConsoleIT.HOSTILE;
import static io.leasehold.cluster.ConsoleUsers.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v3lockpb.LockResponse;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console's actions on a lock in a real browser, using only the keyboard. */
@Timeout(240)
@Tag("tools")
final class ConsoleActionsIT {
  @TempDir Path home;

  private static void assertHeld(Future<LockResponse> lock) throws Exception {
    assertThat(lock.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS).getKey().isEmpty()).isFalse();
  }

  @Test
  void aStuckLockIsFoundAskedForAndReleased() throws Exception {
    Path audit = home.resolve("audit.log");
    try (Browser browser = Browser.start(home.resolve("browser"));
        LoopbackCluster cluster =
            LoopbackCluster.start(
                home.resolve("cluster"), "384m", 1, "--audit-log", audit.toString())) {
      MemberProcess member = cluster.member(0);
      ConsoleUsers.enable(member);
      ConsoleClient client = ConsoleUsers.service(member.channel());
      assertHeld(client.named("web-3").lock("jobs/nightly"));
      assertHeld(client.named("web-2").lock("jobs/other"));
      Future<LockResponse> next = client.named("web-1").lock("jobs/nightly");

      ConsoleUsers.logIn(browser, member, ADMIN);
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
      browser.awaitText("#result", "web-3 cannot be told");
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
}
