package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MoveLeaderRequest;
import io.leasehold.api.v1.ExamineRequest;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.backup.Restore;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Server;
import io.leasehold.raft.start.QuorumLossRecovery;
import io.leasehold.raft.time.SecureRandomSource;
import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests members that know each other by host names, while a name leads to the wrong process. */
@Timeout(300)
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
final class NeighboursIT {
  private static final Duration SOON = Duration.ofSeconds(40);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path home;

  private final int peerPort = FreePorts.run(1);
  private final List<MemberProcess> started = new ArrayList<>();

  @AfterEach
  void killAll() {
    started.forEach(MemberProcess::close);
  }

  @Test
  void membersThatSwapAddressesFindEachOtherOnceDnsFollows() throws IOException {
    List<MemberProcess> ours = found("ours", 10);
    ours.get(1).kill();
    ours.get(2).kill();
    startAt(ours.get(1), 13);
    startAt(ours.get(2), 12);
    awaitLog(ours.get(0), "this is member n3");
    awaitLog(ours.get(0), "this is member n2");

    resolve("ours", 11, 13, 12);

    assertServe(ours);
  }

  @Test
  void addedMemberOfAClusterWithTheSameIdStopsNobody() throws IOException {
    List<MemberProcess> ours = found("ours", 10);
    List<MemberProcess> theirs = found("theirs", 20);
    ours.remove(2).kill();
    resolve("theirs", 21, 22, 23, 13);
    ClusterGrpc.newBlockingStub(theirs.get(0).channel())
        .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(peerUrl(4)).build());
    MemberProcess added = member("theirs", 4);
    added.set("--initial-cluster-state", "existing");
    theirs.add(added);

    startAt(added, 13);

    assertNobodyStops(ours, theirs, "this is member n4");
  }

  @Test
  void namesakeInAClusterWithTheSameIdStopsNobody() throws IOException {
    List<MemberProcess> ours = found("ours", 10);
    List<MemberProcess> theirs = found("theirs", 20);
    ours.remove(2).kill();
    theirs.get(2).kill();
    resolve("theirs", 21, 22, 13);

    startAt(theirs.get(2), 13);

    assertNobodyStops(ours, theirs, "different incarnations");
  }

  @Test
  void namesakeInARecoveredClusterDoesNotStopAMemberWithoutItsMajority() throws Exception {
    List<MemberProcess> theirs = found("theirs", 20);
    theirs.forEach(MemberProcess::kill);
    try (QuorumLossRecovery survivor = QuorumLossRecovery.open(theirs.get(2).dataDirectory())) {
      assertThat(Restore.survivor(survivor, null, 0, new SecureRandomSource()).nextRevision())
          .isPositive();
    }
    List<MemberProcess> ours = found("ours", 10);
    ours.remove(2).kill();
    resolve("theirs", 21, 22, 13);
    startAt(theirs.get(2), 13);
    assertServe(theirs.subList(2, 3));

    ours.get(1).kill();
    awaitLog(ours.get(0), "another cluster answers at the address of member n3");
    ours.get(1).start();

    assertServe(ours);
  }

  @Test
  void replacementWaitsWhileItsPeersAnswerForDifferentIncarnations() throws IOException {
    List<MemberProcess> ours = found("ours", 10);
    found("theirs", 20);
    ours.get(2).kill();
    resolve("replacement", 21, 12, 13);
    MemberProcess replacement = member("replacement", 3);
    replacement.set("--replace-member", "true");
    startAt(replacement, 13);
    awaitLog(replacement, "answer for different incarnations");

    resolve("replacement", 11, 12, 13);

    assertServe(List.of(replacement));
  }

  @Test
  void lateMemberJoinsItsLeaderWhileAnotherNameLeadsIntoAClusterWithAnotherId() throws IOException {
    List<MemberProcess> ours = foundWithoutThirdMember("ours", 10, peerUrl(3));
    foundWithoutThirdMember("theirs", 20, peerUrl(4));
    long first = ours.get(0).status().getHeader().getMemberId();
    if (ours.get(0).status().getLeader() != first) {
      MaintenanceGrpc.newBlockingStub(ours.get(1).channel())
          .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(first).build());
    }
    resolve("late", 11, 22, 13);
    MemberProcess late = member("late", 3);

    startAt(late, 13);

    assertServe(List.of(late));
    assertThat(late.status().getHeader().getClusterId())
        .isEqualTo(ours.get(0).status().getHeader().getClusterId());
  }

  private static void assertNobodyStops(
      List<MemberProcess> ours, List<MemberProcess> theirs, String refusal) {
    assertServe(theirs);
    for (MemberProcess restarted : ours) {
      assertServe(ours);
      awaitLog(restarted, refusal);
      restarted.kill();
      restarted.start();
    }
    assertServe(ours);
    assertServe(theirs);
    assertThat(
            InsightGrpc.newBlockingStub(ours.get(0).channel())
                .examine(ExamineRequest.getDefaultInstance())
                .getFindingsList())
        .anyMatch(found -> found.getText().contains(refusal));
  }

  /** Starts three members at the addresses after {@code base}. All clusters have the same ID. */
  private List<MemberProcess> found(String cluster, int base) throws IOException {
    resolve(cluster, base + 1, base + 2, base + 3);
    List<MemberProcess> members = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      members.add(member(cluster, i));
      startAt(members.get(i - 1), base + i);
    }
    for (MemberProcess member : members) {
      Path mark = member.dataDirectory().resolve("started");
      Conditions.await(member.name() + " is registered", SOON, () -> Files.size(mark) > 0);
    }
    assertServe(members);
    return members;
  }

  /** Starts two of three members. The cluster's ID depends on the URL of the third. */
  private List<MemberProcess> foundWithoutThirdMember(String cluster, int base, String thirdUrl)
      throws IOException {
    resolve(cluster, base + 1, base + 2, base + 3, base + 4);
    String list = "n1=%s,n2=%s,n3=%s".formatted(peerUrl(1), peerUrl(2), thirdUrl);
    List<MemberProcess> members = List.of(member(cluster, 1), member(cluster, 2));
    for (int i = 0; i < members.size(); i++) {
      members.get(i).set("--initial-cluster", list);
      members.get(i).set("--bootstrap-with-majority", "true");
      startAt(members.get(i), base + i + 1);
    }
    assertServe(members);
    return members;
  }

  private MemberProcess member(String cluster, int number) {
    int port = FreePorts.run(1);
    String list =
        IntStream.rangeClosed(1, Math.max(3, number))
            .mapToObj(i -> "n" + i + "=" + peerUrl(i))
            .collect(Collectors.joining(","));
    List<String> flags =
        List.of(
            "--listen-client-urls=http://127.0.0.1:" + port,
            "--listen-metrics-urls=",
            "--initial-advertise-peer-urls=" + peerUrl(number),
            "--initial-cluster=" + list);
    MemberProcess member =
        new MemberProcess(
            Server.LEASEHOLD, Machine.at("n" + number, "127.0.0.1", port), home.resolve(cluster));
    member.add(flags);
    member.jvmOptions().add("-Djdk.net.hosts.file=" + home.resolve(cluster).resolve("hosts"));
    started.add(member);
    return member;
  }

  private String peerUrl(int number) {
    return "http://n" + number + ".test:" + peerPort;
  }

  private void startAt(MemberProcess member, int address) {
    member.set("--listen-peer-urls", "http://127.0.0." + address + ":" + peerPort);
    member.start();
  }

  /** Sets the addresses of n1, n2 and so on, as the members of one cluster resolve them. */
  private void resolve(String cluster, int... addresses) throws IOException {
    Files.write(
        Files.createDirectories(home.resolve(cluster)).resolve("hosts"),
        IntStream.range(0, addresses.length)
            .mapToObj(i -> "127.0.0." + addresses[i] + " n" + (i + 1) + ".test")
            .toList());
  }

  private static void awaitLog(MemberProcess member, String text) {
    Conditions.until(SOON, () -> !member.isRunning() || member.logText().contains(text));
    assertThat(member.logText()).contains(text);
  }

  private static void assertServe(List<MemberProcess> members) {
    for (MemberProcess member : members) {
      Conditions.await(
          member.name() + " takes a write",
          SOON,
          () ->
              !member.isRunning()
                  || (member.status().getLeader() != 0 && Keys.put(member, "key", "value") > 0));
      assertThat(member.isRunning()).as(member.lastLines()).isTrue();
    }
  }
}
