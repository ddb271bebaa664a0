package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.command.CreateContainerResponse;
import com.github.dockerjava.api.model.HostConfig;
import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.harness.BulkGrants;
import io.leasehold.harness.Compose;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.RenewalLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the Compose cluster under container faults. Leases are renewed from the host, unless a test
 * says otherwise.
 */
@Tag("containers")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ContainersIT {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final int LEASES = 300;

  /** Long enough for another leader, and shorter than any TTL. */
  private static final Duration FAULT = Duration.ofSeconds(8);

  /** The promise is 300 ms; a machine that is shared with the test is allowed three times that. */
  private static final long TRANSFER_MILLIS_MAX = 900;

  private ComposeCluster cluster;

  @BeforeAll
  void start(@TempDir Path home) {
    cluster = new ComposeCluster(home);
  }

  @AfterAll
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @BeforeEach
  void awaitReady() {
    cluster.awaitReady();
  }

  @Test
  void theConsoleOpensThroughAPublishedPort() {
    String page = "http://" + cluster.leader().endpoint() + "/ui/";
    assertThat(HostPrograms.run("curl", "-fsS", page)).contains("<title>");
  }

  @Test
  void killedLeadersContainerEndsNoRenewedLeaseAndNoneEarly() {
    try (RenewalLoad load = load()) {
      MemberProcess killed = cluster.leader();
      long grantedNanos = System.nanoTime();
      long idle = cluster.othersThan(killed).get(0).grant(0, TTL.toSeconds()).getID();
      long grantAnsweredNanos = System.nanoTime();
      killed.kill();
      awaitAnswers(load, 5L * LEASES);

      MemberProcess other = cluster.othersThan(killed).get(0);
      Conditions.await(
          "the lease that nobody renews ends",
          TTL.multipliedBy(3),
          () -> LoopbackCluster.remainingSeconds(other, idle) == -1);
      double lived = (System.nanoTime() - grantedNanos) / 1e9;
      killed.start();
      cluster.awaitReady();
      awaitAnswers(load, 3L * LEASES);

      System.out.printf(
          "Leader's container killed under %d leases of %d s: longest pause in acknowledged"
              + " renewals %d ms, leases ended: %d; one that was not renewed lived %.1f s%n",
          LEASES, TTL.toSeconds(), load.longestPauseMillis(), load.ended().size(), lived);
      assertThat(load.ended()).isEmpty();
      // Its TTL restarts under the next leader, as it was too young for a checkpoint.
      assertThat(lived)
          .isGreaterThanOrEqualTo(TTL.toSeconds() - (grantAnsweredNanos - grantedNanos) / 1e9);
    }
  }

  @Test
  void pausedLeadersContainerEndsNoLeaseRenewedThroughTheOthers() {
    MemberProcess paused = cluster.leader();
    try (RenewalLoad load = load(cluster.othersThan(paused))) {
      paused.freeze();
      Conditions.letPass(FAULT);
      paused.thaw();
      // Long enough for a deposed leader that goes on by its old deadlines to do harm.
      Conditions.letPass(TTL.plusSeconds(2));
      cluster.awaitReady();
      awaitAnswers(load, LEASES);

      System.out.printf(
          "Leader's container paused for 8 s: longest pause in acknowledged renewals %d ms, leases"
              + " ended: %d%n",
          load.longestPauseMillis(), load.ended().size());
      assertThat(load.ended()).isEmpty();
    }
  }

  @Test
  void leaderWithoutNetworkEndsNoLeaseRenewedThroughTheOthersAndComesBack() {
    MemberProcess cut = cluster.leader();
    try (RenewalLoad load = load(cluster.othersThan(cut))) {
      cluster.compose.detach(cut.name());
      Conditions.letPass(FAULT);
      awaitAnswers(load, LEASES);
      cluster.compose.attach(cut.name());
      long startNanos = System.nanoTime();
      cluster.awaitReady();
      double rejoinSeconds = (System.nanoTime() - startNanos) / 1e9;
      Conditions.letPass(TTL);
      awaitAnswers(load, LEASES);

      System.out.printf(
          "Leader's container without its network for 8 s: longest pause in acknowledged renewals"
              + " %d ms, leases ended: %d, back after %.1f s%n",
          load.longestPauseMillis(), load.ended().size(), rejoinSeconds);
      assertThat(load.ended()).isEmpty();
    }
  }

  @Test
  void leaderThatIsStoppedHandsItsLeadershipOver() {
    try (RenewalLoad load = load()) {
      MemberProcess stopped = cluster.leader();
      load.resetFigures();
      int exitCode = stopped.stop();
      long pauseMillis = load.longestPauseMillis();
      awaitAnswers(load, LEASES);
      pauseMillis = Math.max(pauseMillis, load.longestPauseMillis());

      stopped.start();
      cluster.awaitReady();

      System.out.printf(
          "Leader's container stopped under %d leases: longest pause in acknowledged renewals"
              + " %d ms, leases ended: %d%n",
          LEASES, pauseMillis, load.ended().size());
      assertThat(exitCode).isZero();
      assertThat(load.ended()).isEmpty();
      assertThat(pauseMillis).isLessThan(TRANSFER_MILLIS_MAX);
    }
  }

  @Test
  void memberThatLostItsVolumeIsReplacedWithoutLosingLeases() {
    try (RenewalLoad load = load()) {
      MemberProcess lost = cluster.leader();
      removeWithVolume(lost);
      awaitAnswers(load, LEASES);
      replace(lost);
      awaitAnswers(load, LEASES);

      System.out.printf(
          "Leader's volume removed: longest pause in acknowledged renewals %d ms, leases ended:"
              + " %d%n",
          load.longestPauseMillis(), load.ended().size());
      assertThat(load.ended()).isEmpty();
    }
  }

  @Test
  void containerThatComesBackWithAnotherAddressRejoins() {
    MemberProcess moved = cluster.othersThan(cluster.leader()).get(0);
    List<String> squatters = new ArrayList<>();
    try (RenewalLoad load = load(cluster.othersThan(moved))) {
      String before = address(moved);
      moved.stop();
      cluster.compose.remove(moved.name());
      // The engine would reuse the free address, so another container takes it first.
      CreateContainerResponse squatter =
          Compose.docker()
              .createContainerCmd(Compose.IMAGE)
              .withEntrypoint("sleep", "600")
              .withHostConfig(HostConfig.newHostConfig().withNetworkMode(cluster.compose.network()))
              .exec();
      squatters.add(squatter.getId());
      Compose.docker().startContainerCmd(squatter.getId()).exec();

      moved.start();
      long startNanos = System.nanoTime();
      cluster.awaitReady();
      long appliedByLeader = cluster.leader().status().getRaftAppliedIndex();
      Conditions.await(
          "the member that moved catches up",
          Duration.ofSeconds(60),
          () -> moved.status().getRaftAppliedIndex() >= appliedByLeader);
      double rejoinSeconds = (System.nanoTime() - startNanos) / 1e9;

      System.out.printf(
          "Container moved from %s to %s: caught up after %.1f s, leases ended: %d%n",
          before, address(moved), rejoinSeconds, load.ended().size());
      assertThat(address(moved)).isNotEqualTo(before);
      assertThat(load.ended()).isEmpty();
    } finally {
      squatters.forEach(id -> Compose.docker().removeContainerCmd(id).withForce(true).exec());
    }
  }

  private String address(MemberProcess member) {
    return cluster
        .compose
        .inspect(member.name())
        .getNetworkSettings()
        .getNetworks()
        .get(cluster.compose.network())
        .getIpAddress();
  }

  private static List<KeyValue> clientsKeys(MemberProcess member) {
    return member
        .keys()
        .range(
            RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("container/"))
                .setRangeEnd(ByteString.copyFromUtf8("container0"))
                .build())
        .getKvsList();
  }

  private void removeWithVolume(MemberProcess lost) {
    lost.kill();
    lost.wipe();
  }

  /** Brings a member back that has nothing left, by the recipe of the operations guide. */
  private void replace(MemberProcess lost) {
    lost.start("--replace-member=true");
    cluster.awaitReady();
    // Without the flag from now on.
    lost.stop();
    lost.start();
    cluster.awaitReady();
  }

  /**
   * The clients are leasectl's, which notice themselves when a lease is lost: the command under the
   * lock is ended, and the elected one says that its session expired.
   */
  @Test
  void clientsInAContainerKeepTheirLeasesThroughKillPauseCutAndLossOfLeaders() {
    String script =
        """
        leasectl elect container/leader candidate --ttl 15 &
        leasectl lock container/job --ttl 15 -- sh -c 'echo holds the lock; exec sleep 600' &
        wait -n
        echo a client ended
        """;
    try (ClientContainer clients = new ClientContainer(cluster, script)) {
      List<String> expected = List.of("candidate", "holds the lock");
      Conditions.until(
          Duration.ofSeconds(60),
          () -> !clients.isRunning() || clients.printed().containsAll(expected));
      List<String> printed = clients.printed();
      assertThat(printed).containsAll(expected);
      List<KeyValue> held = clientsKeys(cluster.leader());
      assertThat(held).hasSize(2).allMatch(key -> key.getLease() != 0);

      Map<String, Consumer<MemberProcess>> faults = new LinkedHashMap<>();
      faults.put("killed", this::killAndStart);
      faults.put("paused", this::pauseForAWhile);
      faults.put("cut off", this::cutOffForAWhile);
      faults.put("without its volume", this::loseVolumeAndReplace);
      faults.forEach(
          (name, fault) -> {
            fault.accept(cluster.leader());
            cluster.awaitReady();
            // A client that lost its lease would have noticed by now.
            Conditions.letPass(TTL);
            MemberProcess leader = cluster.leader();
            assertThat(clientsKeys(leader)).as("leader %s", name).isEqualTo(held);
            assertThat(held)
                .as("leader %s", name)
                .allMatch(key -> LoopbackCluster.remainingSeconds(leader, key.getLease()) > 0);
            assertThat(clients.printed()).as("leader %s", name).isEqualTo(printed);
            assertThat(clients.isRunning()).as("leader %s", name).isTrue();
          });
      System.out.printf(
          "Clients in a container held a lock and an office while leaders were %s%n",
          String.join(", ", faults.keySet()));
    }
  }

  private void killAndStart(MemberProcess leader) {
    leader.kill();
    Conditions.letPass(FAULT);
    leader.start();
  }

  private void pauseForAWhile(MemberProcess leader) {
    leader.freeze();
    Conditions.letPass(FAULT);
    leader.thaw();
  }

  private void cutOffForAWhile(MemberProcess leader) {
    cluster.compose.detach(leader.name());
    Conditions.letPass(FAULT);
    cluster.compose.attach(leader.name());
  }

  private void loseVolumeAndReplace(MemberProcess leader) {
    removeWithVolume(leader);
    Conditions.letPass(FAULT);
    replace(leader);
  }

  @Test
  void leasectlInAMembersContainerNeedsNoFlagsAndPrintsOnlyItsResult() {
    for (MemberProcess member : cluster.members()) {
      String printed = cluster.compose.execute(member.name(), "leasectl lease grant 10");
      assertThat(printed.lines())
          .singleElement()
          .asString()
          .matches("lease [0-9a-f]+ granted with TTL\\(10s\\)");
    }
  }

  /** What it takes is printed only: it says more about the machine's other load than about us. */
  @Test
  void startedContainerGrantsLeases() {
    List<String> seconds = new ArrayList<>();
    for (MemberProcess started : cluster.members()) {
      started.stop();
      long startNanos = System.nanoTime();
      started.start();
      Conditions.await(
          "the first grant",
          Duration.ofSeconds(60),
          () ->
              started.status().getLeader() != 0 && started.grant(0, TTL.toSeconds()).getID() != 0);
      seconds.add(String.format("%.1f s", (System.nanoTime() - startNanos) / 1e9));
      cluster.awaitReady();
    }
    System.out.printf(
        "From docker start to the first lease granted by that member: %s%n",
        String.join(", ", seconds));
    assertThat(seconds).hasSameSizeAs(cluster.members());
  }

  private RenewalLoad load() {
    return load(cluster.members());
  }

  /** Returns a load of leases that are all being renewed already. */
  private static RenewalLoad load(List<MemberProcess> through) {
    RenewalLoad load = new RenewalLoad(through, TTL, INTERVAL);
    List<Long> leases = BulkGrants.many(through, LEASES, TTL.toSeconds(), 32, load::add);
    assertThat(leases).hasSize(LEASES);
    awaitAnswers(load, 2L * LEASES);
    load.resetFigures();
    return load;
  }

  private static void awaitAnswers(RenewalLoad load, long more) {
    long target = load.answers() + more;
    Conditions.await(
        more + " more renewals, or an end",
        Duration.ofSeconds(90),
        () -> load.answers() >= target || !load.ended().isEmpty());
    assertThat(load.ended()).isEmpty();
  }
}
