package io.leasehold.cluster;

import static io.leasehold.cluster.ExampleRunner.SOON;
import static io.leasehold.cluster.LockQueues.awaitKeys;
import static io.leasehold.cluster.LockQueues.leasesByAge;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.client.LeaseClient;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Go guide's program, and the faults of etcd's own recipes that the manual describes. */
@Tag("long")
@Timeout(180)
final class GoRecipeIT {
  private static final Path GOPATH = Path.of("/usr/share/gocode");
  private static final Path ETCD = GOPATH.resolve("src/go.etcd.io/etcd");
  private static final String LOCK = "scheduler";
  private static final String QUEUE = LOCK + "/";

  @TempDir static Path home;
  @AutoClose private static LoopbackCluster cluster;
  private static Path guideProgram;
  private static Path etcdRecipes;

  @AutoClose private final MemberLink link = new MemberLink(cluster.leader());

  @AutoClose
  private final LeaseClient client =
      LeaseClient.fromEnvironment(Map.of("LEASE_CLIENT_ENDPOINTS", cluster.endpoints())).build();

  private final List<ChildProcess> started = new ArrayList<>();

  @BeforeAll
  static void buildAndStartCluster() throws IOException {
    assumeTrue(
        HostPrograms.works("go", "version") && Files.isDirectory(ETCD),
        "needs golang-go and golang-etcd-server-dev");
    guideProgram = lintAndBuild(Guides.EXAMPLES.resolve("go"));
    etcdRecipes = lintAndBuild(Distribution.ROOT.resolve("tests/cluster/src/test/resources"));
    cluster = LoopbackCluster.start(home.resolve("cluster"), "256m", 1);
  }

  private static Path lintAndBuild(Path sources) throws IOException {
    assertThat(HostPrograms.run("gofmt", "-d", sources.toString())).isEmpty();
    // Debian 12 has version 3.4 of the client, which has another import path.
    String installed = Files.exists(ETCD.resolve("client/v3")) ? "etcd/client/v3" : "etcd/clientv3";
    Path copy = Files.createTempDirectory(home, "go");
    for (Path file : Guides.files(sources, ".go")) {
      String source = Files.readString(file).replace("etcd/client/v3", installed);
      Files.writeString(copy.resolve(file.getFileName()), source);
    }
    var variables = Map.of("GO111MODULE", "off", "GOPATH", GOPATH.toString(), "CGO_ENABLED", "0");
    HostPrograms.run(copy, variables, List.of("go", "vet"));
    HostPrograms.run(copy, variables, List.of("go", "build", "-o", "program"));
    return copy.resolve("program");
  }

  @AfterEach
  void freeTheLock() {
    started.forEach(ChildProcess::kill);
    for (String key : client.keys().getPrefix(QUEUE).keySet()) {
      client.keys().delete(key);
    }
  }

  @Test
  void theProgramStopsBeforeItsJavaSuccessorStartsWhenItsLinkGoesSilent() throws Exception {
    ChildProcess holder = start(guideProgram);
    holder.awaitOutput("working with");
    link.answerDelay = Duration.ofSeconds(2);
    // With one line a second, the work outlasts its first TTL.
    assertThat(holder.awaitLines(11)).allMatch(line -> line.startsWith("working with"));

    assertThat(silenceAndTakeOver(holder)).contains("stopped working");

    holder.awaitOutput("lost the lock");
    link.answerDelay = Duration.ZERO;
    link.state = MemberLink.State.HEALTHY;
    awaitWorkAfterALoss(holder);
  }

  @Test
  void etcdsMutexStillWorksWhenItsJavaSuccessorStarts() throws Exception {
    // The expiry margin covers a delay of up to 2 seconds.
    link.answerDelay = Duration.ofMillis(3500);
    ChildProcess holder = start(etcdRecipes, "mutex");
    holder.awaitOutput("working with");

    assertThat(silenceAndTakeOver(holder)).doesNotContain("stopped working");

    holder.awaitOutput("stopped working");
  }

  /** Returns what the former holder has printed when its successor starts. */
  private List<String> silenceAndTakeOver(ChildProcess holder) throws InterruptedException {
    link.state = MemberLink.State.SILENT;
    return client.callWithLock(LOCK, hold -> holder.lines());
  }

  @Test
  void theProgramStopsWhenItsKeyIsDeletedAndReleasesAtShutdown() {
    ChildProcess holder = start(guideProgram);
    holder.awaitOutput("working with");
    assertThat(holder.lines())
        .startsWith("working with token " + client.holder(LOCK).orElseThrow().fencingToken());

    client.keys().delete(QUEUE + Long.toHexString(leasesByAge(client, QUEUE).get(0)));
    awaitWorkAfterALoss(holder);

    holder.signal("TERM");
    assertThat(holder.awaitExit(SOON)).isZero();
    assertThat(client.holder(LOCK)).isEmpty();
  }

  @Test
  void theProgramWaitsForAJavaHolderAlsoAfterItsOwnLeaseHasEnded() throws Exception {
    ChildProcess successor =
        client.callWithLock(
            LOCK,
            hold -> {
              ChildProcess waiter = start(guideProgram);
              revokeTheWaiter();
              awaitKeys(client, QUEUE, 2);
              assertThat(waiter.output()).contains("lost the lock").doesNotContain("working");
              return waiter;
            });
    successor.awaitOutput("working with");
  }

  @Test
  void etcdsCampaignElectsACandidateWhoseLeaseHasEndedAndTheNextOneToo() throws Exception {
    List<ChildProcess> candidates =
        client.callWithLock(
            LOCK,
            hold -> {
              ChildProcess expired = start(etcdRecipes, "campaign");
              revokeTheWaiter();
              ChildProcess next = start(etcdRecipes, "campaign");
              awaitKeys(client, QUEUE, 2);
              return List.of(expired, next);
            });
    candidates.forEach(candidate -> candidate.awaitOutput("working with"));
  }

  private void revokeTheWaiter() {
    awaitKeys(client, QUEUE, 2);
    client.leases().revoke(leasesByAge(client, QUEUE).get(1));
  }

  private static void awaitWorkAfterALoss(ChildProcess program) {
    String order = "(?s).*stopped working.*lost the lock.*working with.*";
    Conditions.await("work after a loss", SOON, () -> program.output().matches(order));
  }

  private ChildProcess start(Path program, String... arguments) {
    ChildProcess process =
        ChildProcess.start(
            Map.of("LEASEHOLD_ENDPOINTS", link.endpoint()), List.of(program.toString()), arguments);
    started.add(process);
    return process;
  }
}
