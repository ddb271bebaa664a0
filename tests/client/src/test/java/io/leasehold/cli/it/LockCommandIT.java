package io.leasehold.cli.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.client.DistributedSemaphore;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.Session;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import io.leasehold.harness.Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code leasectl lock} and {@code elect} as separate processes. */
@Tag("tools")
final class LockCommandIT extends WithLeasectl {
  /** Appends the time to a file in a loop, and ignores TERM. */
  private static final String IGNORES_TERM =
      "trap '' TERM; while :; do date +%s%3N >>FILE; sleep 0.05; done";

  private static final String TTL = "4";

  private Path marks;

  @BeforeEach
  void createMarks() throws IOException {
    marks = Files.createTempFile(home, "marks", "");
  }

  private ChildProcess runIgnoringTerm(String lock) {
    ChildProcess program =
        run(
            "lock",
            lock,
            "--ttl",
            TTL,
            "--",
            "sh",
            "-c",
            IGNORES_TERM.replace("FILE", marks.toString()));
    Conditions.await("the command runs", SOON, () -> Files.size(marks) > 0);
    return program;
  }

  private long lastMarkMillis() {
    try {
      List<String> lines = Files.readAllLines(marks);
      return Long.parseLong(lines.get(lines.size() - 1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private KeyEntry holder(String lock) {
    return entries(lock + "/").get(0);
  }

  @Test
  void commandGetsLockVariablesAndItsExitCodeIsReturned() {
    ChildProcess program =
        run(
            "lock",
            "env",
            "--ttl",
            "10",
            "--",
            "sh",
            "-c",
            "env | grep -E '^(ETCD|LEASE)_LOCK'; exit 7");
    assertThat(program.awaitExit(SOON)).isEqualTo(7);
    String output = program.output();
    assertThat(output)
        .contains(
            "LEASE_LOCK_NAME=env\n",
            "LEASE_LOCK_TTL=10\n",
            "LEASE_LOCK_KEY=env/",
            "ETCD_LOCK_KEY=env/")
        .containsPattern("LEASE_LOCK_TOKEN=\\d+\\n")
        .containsPattern("LEASE_LOCK_DEADLINE=\\d{13}\\n");
    assertThat(entries("env/")).isEmpty();
    assertThat(run("lock", "env", "--", "nosuchprogram").awaitExit(SOON)).isEqualTo(127);
    assertThat(run("lock", "env", "--", "sh", "-c", "kill -9 $$").awaitExit(SOON)).isEqualTo(137);
  }

  @Test
  void lockUsesTheServiceAndSendsNoTransaction() throws IOException {
    assumeTrue(server == Server.LEASEHOLD, "etcd has only the recipe");
    List<String> before = transactionCounts();
    assertThat(run("lock", "direct", "--", "true").awaitExit(SOON)).isZero();
    assertThat(transactionCounts()).isEqualTo(before);
  }

  private static List<String> transactionCounts() throws IOException {
    List<String> counts = new ArrayList<>();
    for (MemberProcess member : cluster.members()) {
      MetricsPage.text(member)
          .lines()
          .filter(line -> line.contains("\"Txn\""))
          .forEach(counts::add);
    }
    return counts;
  }

  @Test
  void commandDoesNotRunIfWaitingForTheLockTimesOut() {
    try (Session session = client.openSession(Duration.ofSeconds(10))) {
      assertThat(session.lock("busy").tryLock()).isTrue();
      for (String wait : List.of("0", "1s")) {
        ChildProcess program = run("lock", "busy", "--wait", wait, "--", "echo", "ran");
        assertThat(program.awaitExit(SOON)).isEqualTo(124);
        assertThat(program.output())
            .isEqualTo("Error: could not acquire lock busy within " + wait + "\n");
      }
      ChildProcess patient = run("lock", "busy", "--", "echo", "ran");
      awaitQueue("busy/", 2);
      session.lock("busy").unlock();
      assertThat(patient.awaitExit(SOON)).isZero();
      assertThat(patient.output()).isEqualTo("ran\n");
    }
  }

  @Test
  void signalsAreForwardedAndTheLockIsReleased() {
    ChildProcess program =
        run(
            "lock",
            "signal",
            "--ttl",
            "10",
            "--",
            "sh",
            "-c",
            "trap 'echo heard; exit 3' INT; trap 'echo wrong' TERM; echo runs; while :; do sleep 0.1; done");
    program.awaitOutput("runs");
    program.signal("INT");
    assertThat(program.awaitExit(SOON)).isEqualTo(3);
    assertThat(program.output()).isEqualTo("runs\nheard\n");
    assertThat(entries("signal/")).isEmpty();
  }

  @Test
  void commandDoesNotOutliveTheLockIfTheHolderIsPausedPastTheTtl() throws Exception {
    ChildProcess program = runIgnoringTerm("stopped");
    try (Session next = client.openSession(Duration.ofSeconds(10))) {
      program.signal("STOP");
      assertThat(next.lock("stopped").tryLock(SOON)).isTrue();
      long takenMillis = System.currentTimeMillis();
      Conditions.letPass(Duration.ofMillis(500));
      assertThat(lastMarkMillis()).isLessThan(takenMillis);
      program.signal("CONT");
      assertThat(program.awaitExit(SOON)).isEqualTo(125);
      assertThat(program.output())
          .isEqualTo(
              "Error: lock stopped was lost or was about to expire, so the command was terminated\n");
      assertThat(lastMarkMillis()).isLessThan(takenMillis);
      assertThat(next.lock("stopped").isHeld()).isTrue();
    }
  }

  @Test
  void brieflyPausedHolderContinues() {
    ChildProcess program = runIgnoringTerm("blinked");
    KeyEntry before = holder("blinked");
    program.signal("STOP");
    Conditions.letPass(Duration.ofMillis(800));
    program.signal("CONT");
    Conditions.letPass(Duration.ofSeconds(5));
    assertThat(program.isRunning()).isTrue();
    assertThat(holder("blinked")).isEqualTo(before);
    long nowMillis = System.currentTimeMillis();
    Conditions.await("the command still works", SOON, () -> lastMarkMillis() > nowMillis);
  }

  @Test
  void killedHolderLeavesNoCommandRunning() throws Exception {
    ChildProcess program = runIgnoringTerm("killed");
    try (Session next = client.openSession(Duration.ofSeconds(10))) {
      program.signal("KILL");
      assertThat(next.lock("killed").tryLock(SOON)).isTrue();
      long takenMillis = System.currentTimeMillis();
      Conditions.letPass(Duration.ofMillis(500));
      assertThat(lastMarkMillis()).isLessThan(takenMillis);
    }
  }

  @Test
  void revokingTheLeaseStopsTheCommandAtOnce() {
    ChildProcess program = runIgnoringTerm("revoked");
    client.leases().revoke(holder("revoked").leaseId());
    assertThat(program.awaitExit(Duration.ofSeconds(4))).isEqualTo(125);
  }

  @Test
  void aClusterThatCannotBeReachedEndsTheCommandInTime() {
    ChildProcess program = runIgnoringTerm("unreached");
    cluster.members().forEach(MemberProcess::freeze);
    long frozenMillis = System.currentTimeMillis();
    try {
      Conditions.await(
          "the command has ended",
          SOON,
          () -> System.currentTimeMillis() - lastMarkMillis() > 1000);
      assertThat(lastMarkMillis() - frozenMillis).isLessThan(Long.parseLong(TTL) * 1000);
    } finally {
      cluster.members().forEach(MemberProcess::thaw);
      cluster.awaitReady();
    }
    assertThat(program.awaitExit(SOON)).isEqualTo(125);
  }

  @Test
  void withoutACommandTheLockIsHeldUntilAnInterrupt() {
    ChildProcess program = run("lock", "bare");
    program.awaitOutput("bare/");
    assertThat(program.output()).isEqualTo(holder("bare").key().text() + "\n\n");
    program.signal("INT");
    assertThat(program.awaitExit(SOON)).isZero();
    assertThat(entries("bare/")).isEmpty();
  }

  @Test
  void candidatesLeadInTurnAndListenersAreNotified() {
    ChildProcess listener = run("elect", "-l", "race");
    ChildProcess first = run("elect", "race", "one");
    first.awaitOutput("one");
    ChildProcess second = run("elect", "race", "two");
    awaitQueue("race/", 2);
    // A whole command takes longer than a wrongly elected candidate would need to print.
    assertThat(run("get", "race").awaitExit(SOON)).isZero();
    assertThat(second.output()).isEmpty();
    first.signal("INT");
    assertThat(first.awaitExit(SOON)).isZero();
    second.awaitOutput("two");
    listener.awaitOutput("two");
    assertThat(listener.output()).isEqualTo(first.output() + second.output());
    client.leases().revoke(holder("race").leaseId());
    assertThat(second.awaitExit(SOON)).isEqualTo(125);
  }

  @Test
  void aHandOverEndsTheCommandAndPassesOverAWaiter() {
    if (server != Server.LEASEHOLD) {
      ChildProcess refused = run("hand-over", "asked");
      assertThat(refused.awaitExit(SOON)).isEqualTo(1);
      assertThat(refused.output()).contains("the server is etcd");
      return;
    }
    String script = "trap 'exit 7' TERM; echo ready; while :; do sleep 0.05; done";
    ChildProcess holder = run("lock", "asked", "--", "sh", "-c", script);
    holder.awaitOutput("ready");
    ChildProcess passed = run("elect", "asked", "first");
    awaitQueue("asked/", 2);
    ChildProcess chosen = run("elect", "asked", "second", "--priority", "0");
    awaitQueue("asked/", 3);
    ChildProcess request = run("hand-over", "asked", "--to", "second", "--reason", "deploy");
    assertThat(request.awaitExit(SOON)).isZero();
    assertThat(request.output()).contains("1 waiter stepped back").doesNotContain("Warning");
    assertThat(holder.awaitExit(SOON)).isEqualTo(7);
    assertThat(holder.output()).contains("asked to hand over asked (deploy); sending TERM");

    chosen.awaitOutput("second");
    assertThat(client.handOver("asked").request().isTold()).isTrue();
    passed.awaitOutput("first");
    awaitQueue("asked/", 2);
    assertThat(client.handOver("asked").request().isTold()).isTrue();
    assertThat(passed.awaitExit(SOON)).isEqualTo(125);
    Conditions.await(
        "a second term", SOON, () -> chosen.output().matches("(?s).*second.*again.*second.*"));
  }

  @Test
  void asTheFirstProcessOfAContainerItReapsOrphans() {
    assumeTrue(HostPrograms.works("unshare", "-Urpf", "--mount-proc", "true"), "needs namespaces");
    String script =
        "orphan=$(sleep 0.2 & echo $!); while [ -e /proc/$orphan ]; do sleep 0.1; done; exit 7";
    ChildProcess program =
        LeasectlProcess.startUnder(
            List.of("unshare", "-Urpf", "--mount-proc", "--kill-child"),
            Map.of("LEASECTL_ENDPOINTS", cluster.endpoints()),
            Operator.patient("lock", "first", "--", "sh", "-c", script));
    started.add(program);
    assertThat(program.awaitExit(SOON)).as(program::output).isEqualTo(7);
  }

  @Test
  void permitsAreSharedWithTheLibrary() throws InterruptedException {
    try (Session session = client.openSession(Duration.ofSeconds(30))) {
      DistributedSemaphore semaphore = session.semaphore("pool", 2);
      Hold first = semaphore.acquire();
      ChildProcess second = run("lock", "pool", "--permits=2");
      second.awaitOutput("pool/");
      assertThat(semaphore.tryAcquire(Duration.ZERO)).isEmpty();
      ChildProcess refused = run("lock", "pool", "--permits=2", "--wait=0", "--", "true");
      assertThat(refused.awaitExit(SOON)).isEqualTo(124);
      assertThat(refused.output()).contains("could not acquire a permit of pool");

      ChildProcess third = run("lock", "pool", "--permits=2", "--", "sh", "-c", "exit 7");
      awaitQueue("pool/", 3);
      first.close();
      assertThat(third.awaitExit(SOON)).isEqualTo(7);
      second.signal("TERM");
      assertThat(second.awaitExit(SOON)).isZero();
      assertThat(entries("pool/")).isEmpty();
    }
  }

  @Test
  void aCommandWithAPermitStopsAfterALossOrAHandOver() {
    String[] words = {
      "lock", "slots", "--permits=2", "--", "sh", "-c", "echo runs; exec sleep 600"
    };
    ChildProcess lost = run(words);
    lost.awaitOutput("runs");
    assertThat(run("del", "--prefix", "slots/").awaitExit(SOON)).isZero();
    assertThat(lost.awaitExit(SOON)).isEqualTo(125);

    assumeTrue(server == Server.LEASEHOLD, "etcd has no hand-over");
    ChildProcess asked = run(words);
    asked.awaitOutput("runs");
    assertThat(run("hand-over", "slots").awaitExit(SOON)).isZero();
    assertThat(asked.awaitExit(SOON)).isEqualTo(143);
  }
}
