package io.leasehold.harness;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseStatus;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.harness.MemberProcess.StateAt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs a cluster of real members on free loopback ports, in a directory of its own. Closing it
 * kills what still runs. Test thread only.
 */
public final class LoopbackCluster implements AutoCloseable {
  /** A starting member that has more entries left to apply may refuse calls. */
  private static final long REPLAY_ENTRIES_MAX = 1000;

  private static final Duration READY_MAX = Duration.ofSeconds(60);
  private static final int PORTS_PER_MEMBER = 3;
  private static final String LOOPBACK = "127.0.0.1";

  /** Modified while it is being iterated. */
  private final List<MemberProcess> members = new CopyOnWriteArrayList<>();

  private final Server server;
  private final String scheme;
  private final String host;
  private final Path home;
  private final String heap;
  private final List<String> flags;
  private final String token;

  private LoopbackCluster(
      Server server,
      String scheme,
      String host,
      Path home,
      String heap,
      int size,
      List<String> flags) {
    this.server = server;
    this.scheme = scheme;
    this.host = host;
    this.home = home;
    this.heap = heap;
    this.flags = flags;
    int firstPort = FreePorts.run(size * PORTS_PER_MEMBER);
    this.token = "test-" + firstPort;
    List<String> peers = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      peers.add("n" + (i + 1) + "=" + peerUrl(firstPort + i * PORTS_PER_MEMBER));
    }
    for (int i = 0; i < size; i++) {
      members.add(member("n" + (i + 1), firstPort + i * PORTS_PER_MEMBER, peers));
    }
  }

  private String peerUrl(int clientPort) {
    return scheme + host + ":" + (clientPort + 1);
  }

  private MemberProcess member(String name, int port, List<String> peers) {
    List<String> arguments = new ArrayList<>(flags);
    arguments.addAll(List.of("--listen-client-urls", scheme + host + ":" + port));
    arguments.addAll(List.of("--advertise-client-urls", scheme + host + ":" + port));
    arguments.addAll(List.of("--listen-peer-urls", peerUrl(port)));
    arguments.addAll(List.of("--initial-advertise-peer-urls", peerUrl(port)));
    arguments.addAll(List.of("--listen-metrics-urls", "http://" + host + ":" + (port + 2)));
    arguments.addAll(List.of("--initial-cluster", String.join(",", peers)));
    arguments.addAll(List.of("--initial-cluster-token", token));
    return new MemberProcess(server, name, host, port, home, heap, arguments);
  }

  /** Returns a new member without TLS, to be started once it has been added to the cluster. */
  public MemberProcess prepare(String name) {
    int port = FreePorts.run(PORTS_PER_MEMBER);
    List<String> peers = new ArrayList<>();
    members.forEach(
        member -> peers.add(member.name() + "=" + member.setting("--initial-advertise-peer-urls")));
    peers.add(name + "=" + peerUrl(port));
    MemberProcess joiner = member(name, port, peers);
    joiner.add("--initial-cluster-state", "existing");
    joiner.set("--initial-cluster-token", "unknown-to-joiners");
    members.add(joiner);
    return joiner;
  }

  /** Leaves a member out from now on, which the cluster has removed. It may still run. */
  public void forget(MemberProcess removed) {
    boolean unused = members.remove(removed);
  }

  /**
   * Starts a stopped member, and waits until it has caught up with the state that the others had at
   * its start.
   */
  public void startAgain(MemberProcess member) {
    long applied = leader(member).status().getRaftAppliedIndex();
    member.start();
    awaitReady();
    Conditions.await(
        member.name() + " has caught up",
        READY_MAX,
        () -> member.status().getRaftAppliedIndex() >= applied);
  }

  /** Starts three members with further server flags and waits until they serve. */
  public static LoopbackCluster start(Path home, String... flags) {
    return start(Server.LEASEHOLD, home, flags);
  }

  /** Starts three members of a server in a directory, which need not exist, as above. */
  public static LoopbackCluster start(Server server, Path home, String... flags) {
    return start(server, home, "384m", 3, flags);
  }

  public static LoopbackCluster start(Path home, String heap, int size, String... flags) {
    return start(Server.LEASEHOLD, home, heap, size, flags);
  }

  public static LoopbackCluster start(
      Server server, Path home, String heap, int size, String... flags) {
    return start(
        new LoopbackCluster(server, "http://", LOOPBACK, home, heap, size, List.of(flags)), home);
  }

  /** Starts three members on another address of this machine, an IPv6 address in brackets. */
  public static LoopbackCluster startAt(String host, Path home) {
    return start(
        new LoopbackCluster(Server.LEASEHOLD, "http://", host, home, "384m", 3, List.of()), home);
  }

  /** Starts three members that speak TLS, as the flags say, and connects with the given one. */
  public static LoopbackCluster startSecured(Path home, SslContext tls, String... flags) {
    return startSecured(Server.LEASEHOLD, home, "384m", 3, tls, flags);
  }

  /** As {@link #start(Server, Path, String, int, String...)}, with members that speak TLS. */
  public static LoopbackCluster startSecured(
      Server server, Path home, String heap, int size, SslContext tls, String... flags) {
    LoopbackCluster cluster =
        new LoopbackCluster(server, "https://", LOOPBACK, home, heap, size, List.of(flags));
    cluster.members.forEach(member -> member.speakTls(tls));
    return start(cluster, home);
  }

  private static LoopbackCluster start(LoopbackCluster cluster, Path home) {
    try {
      Files.createDirectories(home);
      cluster.members.forEach(MemberProcess::start);
      cluster.awaitReady();
      cluster.assertAllRun();
      return cluster;
    } catch (IOException | RuntimeException | Error e) {
      String logs = cluster.lastLines();
      cluster.close();
      throw new AssertionError("the cluster did not start\n" + logs, e);
    }
  }

  public List<MemberProcess> members() {
    return members;
  }

  public MemberProcess member(int index) {
    return members.get(index);
  }

  public List<MemberProcess> running() {
    return members.stream().filter(MemberProcess::isRunning).toList();
  }

  public String endpoints() {
    return members.stream().map(MemberProcess::endpoint).collect(Collectors.joining(","));
  }

  /** Waits until all running members follow one leader, and none still replays a long log. */
  public void awaitReady() {
    try {
      Conditions.await("all running members follow one leader", READY_MAX, this::isReady);
    } catch (HarnessException e) {
      throw new AssertionError(e.getMessage() + "\n" + lastLines(), e);
    }
  }

  private boolean isReady() {
    List<StatusResponse> all =
        members.stream().filter(MemberProcess::isRunning).map(MemberProcess::status).toList();
    Set<Long> leaders = all.stream().map(StatusResponse::getLeader).collect(Collectors.toSet());
    LongSummaryStatistics applied =
        all.stream().mapToLong(StatusResponse::getRaftAppliedIndex).summaryStatistics();
    return leaders.size() == 1
        && !leaders.contains(0L)
        && applied.getMax() - applied.getMin() < REPLAY_ENTRIES_MAX;
  }

  /** Checks that query only running members would miss a member that exited unexpectedly. */
  public void assertAllRun() {
    for (MemberProcess member : members) {
      if (!member.isRunning()) {
        throw new AssertionError(member.name() + " has ended\n" + member.lastLines());
      }
    }
  }

  /**
   * Waits for a member outside {@code notAsked} to report that it is the leader, and returns it.
   */
  public MemberProcess leader(MemberProcess... notAsked) {
    return Conditions.awaitValue("a leader", READY_MAX, () -> leaderNow(List.of(notAsked)));
  }

  private @Nullable MemberProcess leaderNow(List<MemberProcess> notAsked) {
    for (MemberProcess member : members) {
      if (member.isRunning() && !notAsked.contains(member)) {
        StatusResponse status = member.status();
        if (status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId()) {
          return member;
        }
      }
    }
    return null;
  }

  /** Returns a running member that does not lead. */
  public MemberProcess follower() {
    MemberProcess leader = leader();
    return running().stream().filter(member -> member != leader).findFirst().orElseThrow();
  }

  /** Returns one member of each role, since the two roles serve requests in different ways. */
  public List<MemberProcess> leaderAndFollower() {
    return List.of(leader(), follower());
  }

  public List<MemberProcess> othersThan(MemberProcess member) {
    return members.stream().filter(other -> other != member).toList();
  }

  /** Kills all members, starts them again, and waits until they serve. */
  public void crashAndRestart() {
    members.forEach(MemberProcess::kill);
    members.forEach(MemberProcess::start);
    awaitReady();
  }

  /** Waits until all members hold the same state at the same index, and returns it. */
  public StateAt awaitEqualStates(Duration max) {
    return Conditions.awaitValue(
        "equal states on all running members",
        max,
        () -> {
          Set<StateAt> states = new HashSet<>();
          for (MemberProcess member : running()) {
            StateAt state = member.stateHash();
            if (state == null) {
              return null;
            }
            states.add(state);
          }
          return states.size() == 1 ? states.iterator().next() : null;
        });
  }

  public static long grant(MemberProcess member, long ttlSeconds) {
    return member.grant(0, ttlSeconds).getID();
  }

  public static long remainingSeconds(MemberProcess member, long leaseId) {
    return member.timeToLive(leaseId, false).getTTL();
  }

  public static Set<Long> leaseIds(MemberProcess member) {
    return member
        .leases()
        .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList()
        .stream()
        .map(LeaseStatus::getID)
        .collect(Collectors.toSet());
  }

  public String lastLines() {
    return members.stream().map(MemberProcess::lastLines).collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    members.forEach(MemberProcess::close);
  }
}
