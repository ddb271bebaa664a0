package io.leasehold.conformance;

import static io.leasehold.conformance.Adapter.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.cli.it.Operator;
import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.it.Candidate;
import io.leasehold.conformance.Adapter.Language;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.Etcdctl;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.sockets.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests all clients against the same rules, each with a client of another language as its rival.
 */
@Timeout(600)
@Tag("tools")
class ConformanceIT {
  private static final Duration TTL = Duration.ofSeconds(5);

  /** For locks that must outlast an election on a busy machine. */
  private static final Duration SAFE_TTL = Duration.ofSeconds(9);

  /** Holds a client that is tested through its network, and a rival that is never cut off. */
  private record Pair(Language language, Adapter client, Network network, Adapter rival) {
    static Pair start(Language language, Language other) {
      Network network = route.network();
      return new Pair(
          language,
          new Adapter(language, "client", network.endpoints(), Map.of()),
          network,
          new Adapter(other, "rival", route.endpoints(), Map.of()));
    }

    /** Has the client hold a new lock, and the rival wait for it. Returns the name. */
    String queueUp(String purpose, Duration ttl) {
      String lock = this + "-" + purpose;
      long unused = client.hold("lock", lock, ttl);
      rival.acquire("lock", lock, SAFE_TTL);
      awaitQueue(lock, client, rival);
      return lock;
    }

    void close() throws IOException {
      client.close();
      rival.close();
      network.close();
    }

    @Override
    public String toString() {
      return language.name();
    }
  }

  @TempDir static Path home;
  private static LoopbackCluster cluster;
  @AutoClose private static Route route;
  private static LeaseClient observer;
  private static List<Pair> pairs;

  @BeforeAll
  static void start(TestInfo suite) throws IOException {
    cluster = LoopbackCluster.start(home.resolve("cluster"));
    observer = LeaseClient.connect(cluster.endpoints());
    pairs = List.of();
    route = new Route(suite, cluster, home);
    List<Language> all = Language.all();
    pairs =
        IntStream.range(0, all.size())
            .mapToObj(i -> Pair.start(all.get(i), all.get((i + 1) % all.size())))
            .toList();
    Parallel.each(pairs, pair -> pair.client.await("holder none", ""));
    Parallel.each(pairs, pair -> pair.rival.await("holder none", ""));
  }

  @AfterAll
  static void stop() {
    Parallel.each(pairs, Pair::close);
    observer.close();
    cluster.close();
  }

  /** Waits until each client has a key in the queue, or fails with the clients' states. */
  private static void awaitQueue(String lock, Adapter... clients) {
    try {
      awaitKeys(lock, clients.length);
    } catch (HarnessException e) {
      List<String> states = Stream.of(clients).map(it -> it + ": " + it.state(lock)).toList();
      throw new AssertionError(e.getMessage() + "; " + states, e);
    }
  }

  private static void awaitKeys(String lock, int count) {
    awaitKeys(observer, lock, count);
  }

  static void awaitKeys(LeaseClient reader, String lock, int count) {
    Read all = Read.of(KeyRange.prefix(Bytes.of(lock + "/")));
    Conditions.await(
        count + " keys of " + lock, SOON, () -> reader.keys().read(all).count() == count);
  }

  @Nested
  final class Keys extends KeyScenarios {
    Keys() {
      super(
          observer,
          route.endpoints(),
          pairs.stream().map(Pair::client).toList(),
          pairs.stream().map(Pair::rival).toList());
    }
  }

  @Test
  void aTakenLockIsRefusedOrAwaitedAndNamesItsHolder() {
    Parallel.each(
        pairs,
        pair -> {
          String lock = pair + "-größe";
          long nested = pair.rival.hold("lock", lock + "/nested", SAFE_TTL);
          long first = pair.rival.hold("lock", lock, SAFE_TTL);
          assertThat(first).isGreaterThan(nested);
          assertThat(pair.client.ask("holder " + lock)).isEqualTo(pair.rival.name + " " + first);
          pair.rival.run("release " + lock + "/nested");
          for (int wait : List.of(0, 1)) {
            pair.client.run("acquire lock " + lock + " 60 " + wait);
            pair.client.await("state " + lock, "not_acquired");
            awaitKeys(lock, 1);
          }
          pair.client.acquire("lock", lock, Duration.ofMinutes(5));
          pair.rival.run("release " + lock);
          assertThat(pair.client.awaitHeld(lock)).isGreaterThan(first);

          assertThat(observer.breakLock(lock)).isTrue();
          pair.client.await("state " + lock, "lost .* signalled");
          pair.client.run("release " + lock);
        });
  }

  @Test
  void theWorkOfLeadersNeverOverlapsAndGoesOnAfterEachFault() {
    Parallel.each(pairs, ConformanceIT::leadThroughFaults);
  }

  private static void leadThroughFaults(Pair pair) throws IOException {
    String name = pair + "-lead";
    LeaderLog log = new LeaderLog(home.resolve(name));
    String lead = "lead %s %d %s".formatted(name, TTL.toSeconds(), log.file);
    pair.client.run(lead);
    log.awaitWorkOf(pair.client);
    pair.rival.await("leader " + name, pair.client.name);
    pair.rival.run(lead);
    Runnable handOver = () -> assertThat(observer.handOver(name).request().isTold()).isTrue();
    List<Runnable> faults =
        List.of(
            handOver,
            () -> pair.client.run("end-work " + name + " return"),
            () -> pair.client.run("end-work " + name + " throw"),
            () -> pair.network.setDown(true));
    for (Runnable fault : faults) {
      awaitKeys(name, 2);
      try {
        fault.run();
        log.awaitWorkOf(pair.rival);
      } finally {
        pair.network.setDown(false);
      }
      // The rival waits for its work when it leaves, and the client must have campaigned again.
      awaitKeys(name, 2);
      pair.rival.run("unlead " + name);
      log.awaitWorkOf(pair.client);
      pair.rival.run(lead);
    }
    pair.rival.run("unlead " + name);
    assertThat(observer.breakLock(name)).isTrue();
    log.awaitWorkOf(pair.client);
    pair.client.run("unlead " + name);
    log.assertNoOverlap();
    awaitKeys(name, 0);
  }

  @Test
  void onlyTheHolderPutsALastingKey() {
    Parallel.each(
        pairs,
        pair -> {
          String lock = pair + "-put";
          String put = "put " + lock + " " + lock;
          pair.client.hold("lock", lock, SAFE_TTL);
          assertThat(pair.client.ask("get " + lock + ".last")).isEmpty();
          assertThat(pair.client.ask(put + "/last 1"))
              .startsWith("error")
              .contains(lock + ".data/last");
          pair.client.run(put + ".last Februar", put + ".last März");
          assertThat(observer.breakLock(lock)).isTrue();
          assertThat(pair.client.ask(put + ".last April")).matches("error.*(LockLost|LeaseLost).*");
          pair.client.run("release " + lock);
          assertThat(pair.rival.ask("get " + lock + ".last")).isEqualTo("März");
        });
  }

  @Test
  void theRecommendedKeyUnderANestedLockDoesNotBlockItsParent() {
    Parallel.each(
        pairs,
        pair -> {
          String parent = pair + "-jobs";
          String lock = parent + "/nightly";
          pair.client.hold("lock", lock, SAFE_TTL);
          String refusal = pair.client.ask("put %1$s %1$s/last 1".formatted(lock));
          String recommended = refusal.substring(refusal.lastIndexOf(' ') + 1);
          pair.client.run("put %s %s 1".formatted(lock, recommended), "release " + lock);
          pair.rival.hold("lock", parent, SAFE_TTL);
          pair.rival.run("release " + parent);
        });
  }

  @Test
  void readersShareAndWritersAndPermitsQueue() {
    Parallel.each(
        pairs,
        pair -> {
          for (String[] modes : new String[][] {{"read", "write"}, {"permit", "permit"}}) {
            String lock = pair + "-" + modes[0];
            try (Adapter third = new Adapter(pair.language, "third", route.endpoints(), Map.of())) {
              // A new JVM loads classes for seconds, which must not count against the TTL.
              third.await("holder none", "");
              long unused = pair.client.hold(modes[0], lock, SAFE_TTL);
              long last = pair.rival.hold(modes[0], lock, SAFE_TTL);
              third.acquire(modes[1], lock, SAFE_TTL);
              awaitQueue(lock, pair.client, pair.rival, third);
              assertThat(third.state(lock)).isEqualTo("waiting");
              pair.client.run("release " + lock);
              pair.rival.run("release " + lock);
              assertThat(third.awaitHeld(lock)).isGreaterThan(last);
              third.run("release " + lock);
              awaitKeys(lock, 0);
            }
          }
        });
  }

  @Test
  void aCutOffHolderStopsBeforeItsSuccessorStarts() {
    Parallel.each(pairs, ConformanceIT::cutOff);
  }

  @Test
  @Tag("long")
  void aCutOffHolderStopsInTwentyOfTwentyRuns() {
    IntStream.range(0, 20).forEach(run -> Parallel.each(pairs, ConformanceIT::cutOff));
  }

  private static void cutOff(Pair pair) throws IOException {
    String lock = pair.queueUp("cut-" + System.nanoTime(), TTL);
    long token = pair.client.awaitHeld(lock);
    long earliestEndNanos = pair.network.cutAfterNextRequest() + TTL.toNanos();
    try {
      Conditions.await(
          "the successor starts",
          SOON,
          () -> {
            boolean hasSuccessor = pair.rival.state(lock).startsWith("alive");
            if (hasSuccessor || System.nanoTime() - earliestEndNanos >= 0) {
              assertThat(pair.client.state(lock))
                  .as("a TTL after its last renewal")
                  .startsWith("lost");
            }
            return hasSuccessor;
          });
      assertThat(pair.rival.awaitHeld(lock)).isGreaterThan(token);
      pair.client.await("state " + lock, "lost .* signalled");
    } finally {
      pair.network.heal();
    }
    pair.client.run("release " + lock);
    assertThat(pair.rival.state(lock)).startsWith("alive");
    pair.rival.run("release " + lock);
  }

  @Test
  void aClientThatCountsFromTheAnswerFails() throws IOException {
    assumeTrue(Language.hasPython(), "Python 3.10 is not installed");
    Path copy = Files.createDirectory(home.resolve("clients"));
    HostPrograms.run("cp", "-r", Adapter.CLIENTS.resolve("python").toString(), copy.toString());
    Path file = copy.resolve("python/leasehold/_leases.py");
    Files.writeString(file, Files.readString(file).replace(".renewed(sent,", ".renewed(clock(),"));
    Pair pair = Pair.start(Language.python(copy), Language.python(Adapter.CLIENTS));
    try {
      // On a busy machine, the late answer may come after the client's timeout.
      assertThat(
              IntStream.range(0, 5)
                  .mapToObj(run -> catchThrowable(() -> cutOff(pair)))
                  .filter(e -> e != null)
                  .findFirst())
          .hasValueSatisfying(
              e -> assertThat(e).hasMessageContaining("a TTL after its last renewal"));
    } finally {
      pair.close();
    }
  }

  @Test
  void aFrozenHolderKnowsItsLossAtOnceAndItsInstanceReturns() {
    Parallel.each(
        pairs,
        pair -> {
          String instance = pair.client.name + " at " + pair.client.name;
          pair.client.run("register " + pair + " 3");
          pair.rival.await("instances " + pair, instance);
          String lock = pair.queueUp("frozen", Duration.ofSeconds(3));
          pair.client.signal("STOP");
          long unused = pair.rival.awaitHeld(lock);
          pair.rival.await("instances " + pair, "");
          assertThat(pair.client.thawAndAsk("state " + lock)).startsWith("lost");
          pair.client.await("state " + lock, "lost .* signalled");
          pair.client.run("release " + lock);
          pair.rival.run("release " + lock);
          pair.rival.await("instances " + pair, instance);
        });
  }

  @SuppressWarnings("try") // closing kills the process
  @Test
  void aKilledLeaderBehindALoadBalancerIsSucceeded() {
    Parallel.each(
        pairs,
        pair -> {
          String election = pair + "-election";
          try (Network balancer = new Network(List.of(cluster.members()));
              Adapter killed =
                  new Adapter(pair.language, "killed", balancer.endpoints(), Map.of())) {
            // A new JVM loads classes for seconds, which must not count against the short TTL.
            long unused = killed.hold("campaign", pair + "-warm-up", SAFE_TTL);
            long first = killed.hold("campaign", election, Duration.ofSeconds(3));
            pair.client.await("leader " + election, killed.name);
            pair.rival.acquire("campaign", election, SAFE_TTL);
            killed.close();
            assertThat(pair.rival.awaitHeld(election)).isGreaterThan(first);
          }
          pair.client.await("leader " + election, pair.rival.name);
          pair.rival.run("release " + election);
          pair.client.await("leader " + election, "");
        });
  }

  @Test
  void aHolderIsAskedAndAWaiterStepsBackToALargerToken() {
    Parallel.each(
        pairs,
        pair -> {
          String lock = pair + "-asked";
          long first = pair.rival.hold("lock", lock, SAFE_TTL);
          pair.client.acquire("lock", lock, SAFE_TTL);
          awaitKeys(lock, 2);
          long second;
          try (Candidate chosen = new Candidate(observer, lock, "chosen", SAFE_TTL)) {
            awaitKeys(lock, 3);
            assertThat(pair.rival.ask("asked " + lock)).isEmpty();
            assertThat(pair.client.ask("ask " + lock + " 0 chosen")).isEqualTo("told");
            pair.rival.await("asked " + lock, pair.client.name + " 0");
            assertThat(pair.rival.state(lock)).isEqualTo("alive " + first);
            pair.rival.run("release " + lock);
            second = chosen.nextTerm(SOON).orElseThrow().fencingToken();
            assertThat(pair.client.state(lock)).isEqualTo("waiting");
          }
          assertThat(pair.client.awaitHeld(lock))
              .isGreaterThan(second)
              .isEqualTo(observer.holder(lock).orElseThrow().fencingToken());
          assertThat(pair.client.ask("asked " + lock)).isEmpty();
          pair.client.run("release " + lock);
        });
  }

  @Test
  void aHolderThatIgnoresADeadlineStopsBeforeItsSuccessorStarts() {
    Parallel.each(
        pairs,
        pair -> {
          long bystander = pair.client.hold("lock", pair + "-bystander", SAFE_TTL);
          String lock = pair.queueUp("overdue", TTL);
          assertThat(pair.rival.ask("ask " + lock + " 1")).isEqualTo("told");
          pair.client.await("asked " + lock, pair.rival.name + " 1");
          Conditions.await(
              "the successor starts", SOON, () -> pair.rival.state(lock).startsWith("alive"));
          assertThat(pair.client.state(lock)).startsWith("lost");
          assertThat(pair.client.awaitHeld(pair + "-bystander")).isEqualTo(bystander);
          pair.client.run("release " + pair + "-bystander");
          pair.client.run("release " + lock);
          pair.rival.run("release " + lock);
        });
  }

  @Test
  void aLeaderStopsForACandidateOfHigherPriority() {
    Parallel.each(
        pairs,
        pair -> {
          String election = pair + "-priority";
          long first = pair.rival.hold("campaign", election, Duration.ofMinutes(5));
          pair.client.run("acquire campaign " + election + " 300 3600 5");
          pair.rival.await("state " + election, ".* signalled");
          pair.rival.run("release " + election);
          assertThat(pair.client.awaitHeld(election)).isGreaterThan(first);
          pair.client.run("release " + election);
        });
  }

  @Test
  void locksOutlastAKilledLeader() {
    MemberProcess leader = cluster.leader();
    try {
      keepAndHandOver("leader", leader::kill);
    } finally {
      cluster.startAgain(leader);
    }
  }

  @Test
  void locksOutlastAMemberThatHangs() {
    if (!route.isDirect()) {
      cluster.members().forEach(member -> keepWhileHanging("hung-" + member.name(), () -> member));
      return;
    }
    List<Pair> untested = new ArrayList<>(pairs);
    while (!untested.isEmpty()) {
      keepWhileHanging(
          "hung-" + untested.size(),
          () -> {
            HostPort asked = untested.get(0).network.lastAsked();
            untested.removeIf(pair -> asked.equals(pair.network.lastAsked()));
            return cluster.members().stream()
                .filter(it -> it.machine().client().equals(asked))
                .findAny()
                .orElseThrow();
          });
    }
  }

  private static void keepWhileHanging(String purpose, Supplier<MemberProcess> member) {
    List<MemberProcess> frozen = new ArrayList<>();
    try {
      keepAndHandOver(
          purpose,
          () -> {
            frozen.add(member.get());
            frozen.forEach(MemberProcess::freeze);
          });
    } finally {
      frozen.forEach(MemberProcess::thaw);
      cluster.awaitReady();
    }
  }

  /** Checks that each client keeps one lock through a fault, and gets another that it waits for. */
  private static void keepAndHandOver(String purpose, Runnable fault) {
    Parallel.each(
        pairs,
        pair -> {
          String awaited = pair.queueUp(purpose, SAFE_TTL) + "-awaited";
          long unused = pair.rival.hold("lock", awaited, SAFE_TTL);
          pair.client.acquire("lock", awaited, SAFE_TTL);
          awaitKeys(awaited, 2);
        });
    fault.run();
    long endNanos = System.nanoTime() + SAFE_TTL.toNanos();
    Parallel.each(
        pairs,
        pair -> {
          String kept = pair + "-" + purpose;
          pair.rival.run("release " + kept + "-awaited");
          long unused = pair.client.awaitHeld(kept + "-awaited");
          pair.client.run("release " + kept + "-awaited");
          Conditions.letPass(Duration.ofNanos(endNanos - System.nanoTime()));
          long token = pair.client.awaitHeld(kept);
          assertThat(pair.rival.state(kept)).isEqualTo("waiting");
          pair.client.run("release " + kept);
          assertThat(pair.rival.awaitHeld(kept)).isGreaterThan(token);
          pair.rival.run("release " + kept);
        });
  }

  @Test
  void allClientsAndEtcdctlOrLeasectlTakeTurnsWithGrowingTokens() {
    Etcdctl.assumeInstalled();
    List<Adapter> clients = pairs.stream().map(Pair::client).toList();
    long lastToken = 0;
    for (int round = 0; round < 5; round++) {
      try (ChildProcess etcdctl =
          round % 2 == 0
              ? Etcdctl.start(route.endpoints(), "lock", "shared")
              : ChildProcess.start(
                  Map.of("LEASECTL_ENDPOINTS", route.endpoints()),
                  List.of(CommandConformanceIT.LEASECTL, "lock", "shared"))) {
        List<Adapter> waiting = new ArrayList<>(clients);
        waiting.forEach(client -> client.acquire("lock", "shared", SAFE_TTL));
        for (int keys = clients.size() + 1; keys > 0; keys--) {
          awaitKeys("shared", keys);
          Map<Adapter, String> held =
              Conditions.awaitValue(
                  "a holder",
                  SOON,
                  () -> {
                    Map<Adapter, String> states =
                        waiting.stream()
                            .collect(Collectors.toMap(it -> it, it -> it.state("shared")));
                    states.values().removeIf("waiting"::equals);
                    boolean isOfEtcdctl = etcdctl.isRunning() && !etcdctl.output().isEmpty();
                    assertThat(states.size() + (isOfEtcdctl ? 1 : 0)).as("holders").isLessThan(2);
                    return isOfEtcdctl || !states.isEmpty() ? states : null;
                  });
          long token = observer.holder("shared").orElseThrow().fencingToken();
          assertThat(token).isGreaterThan(lastToken);
          lastToken = token;
          if (held.isEmpty()) {
            etcdctl.signal("TERM");
            int unused = etcdctl.awaitExit();
          }
          held.forEach(
              (client, state) -> {
                assertThat(state).isEqualTo("alive " + token);
                client.run("release shared");
                waiting.remove(client);
              });
        }
      }
    }
  }

  @Test
  void aRunIsRecordedOnlyIfItSucceedsUndisturbedAndIsThenSkipped() {
    Parallel.each(
        pairs,
        pair -> {
          String lock = pair + "-once";
          for (String end : List.of("failure", "hand-over", "loss", "success")) {
            pair.client.hold("lock", lock, SAFE_TTL);
            assertThat(pair.client.ask("once " + lock + " März")).isEqualTo("working");
            if (end.equals("hand-over")) {
              assertThat(pair.rival.ask("ask " + lock + " 0")).isEqualTo("told");
              pair.client.await("asked " + lock, ".+");
            } else if (end.equals("loss")) {
              assertThat(observer.breakLock(lock)).isTrue();
            }
            assertThat(
                    pair.client.ask(
                        "finish " + lock + (end.equals("failure") ? " failure" : " success")))
                .startsWith(end.equals("success") ? "recorded" : "error");
            pair.client.run("release " + lock);
          }
          pair.rival.hold("lock", lock, SAFE_TTL);
          assertThat(pair.rival.ask("once " + lock + " März"))
              .startsWith("skipped " + pair.client.name);

          Bytes key = Bytes.of(lock + ".once/runs");
          observer.keys().put(key, Bytes.of("old\t2026-01-01T00:00:00Z\tanother\n".repeat(64)));
          assertThat(pair.rival.ask("once " + lock + " new")).isEqualTo("working");
          assertThat(pair.rival.ask("finish " + lock + " success")).isEqualTo("recorded");
          assertThat(observer.keys().get(key).orElseThrow().value().text())
              .startsWith("new\t")
              .hasLineCount(64);
          observer.keys().put(key, Bytes.of("a value of another program"));
          assertThat(pair.rival.ask("once " + lock + " later")).contains("no list of runs");
          pair.rival.run("release " + lock);

          for (String command : List.of("period minute", "period hour", "period day")) {
            String before = pair.rival.ask(command);
            assertThat(pair.client.ask(command))
                .matches("[-0-9T:Z]+")
                .isIn(before, pair.rival.ask(command));
          }
        });
  }

  @Test
  void aRunIsStillSkippedAfterMoreRunsThanTheListKeeps() {
    Parallel.each(
        pairs,
        pair -> {
          String lock = pair + "-billing";
          observer
              .keys()
              .put(lock + ".once/runs", "customer-0\t2026-01-01T00:00:00Z\ta client of 0.6");
          pair.client.hold("lock", lock, SAFE_TTL);
          for (int customer = 1; customer < 70; customer++) {
            assertThat(pair.client.ask("once " + lock + " customer-" + customer))
                .isEqualTo("working");
            assertThat(pair.client.ask("finish " + lock + " success")).isEqualTo("recorded");
          }
          pair.client.run("release " + lock);
          pair.rival.hold("lock", lock, SAFE_TTL);
          for (int customer = 0; customer < 70; customer++) {
            assertThat(pair.rival.ask("once " + lock + " customer-" + customer))
                .startsWith("skipped");
          }
          pair.rival.run("release " + lock);
        });
  }

  /** The file is what {@code leasectl lock --once} of that release has stored. */
  @Test
  void runsThatRelease04HasRecordedAreSkippedAndKept() throws IOException {
    String released = Files.readString(Distribution.RELEASED_DATA.resolve("0.4.0-runs.txt"));
    Parallel.each(
        pairs,
        pair -> {
          String lock = pair + "-released";
          Bytes key = Bytes.of(lock + ".once/runs");
          observer.keys().put(key, Bytes.of(released));
          pair.client.hold("lock", lock, SAFE_TTL);
          for (String run : List.of("März", "2026-12-31")) {
            assertThat(pair.client.ask("once " + lock + " " + run))
                .startsWith("skipped process 11");
          }
          assertThat(pair.client.ask("once " + lock + " April")).isEqualTo("working");
          assertThat(pair.client.ask("finish " + lock + " success")).isEqualTo("recorded");
          assertThat(observer.keys().get(key).orElseThrow().value().text()).endsWith(released);
          pair.client.run("release " + lock);
        });
  }

  @Test
  void endpointsAreReadAsATemplateWritesThem() {
    String list = "[\"" + cluster.endpoints().replaceFirst(",", "\";\r\n ") + ", ]\n";
    assertThat(Operator.output(list, "endpoint", "status")).hasLineCount(3);
    Parallel.each(
        pairs,
        pair -> {
          try (Adapter client = new Adapter(pair.language, "listed", list, Map.of())) {
            client.await("holder none", "");
          }
        });
  }
}
