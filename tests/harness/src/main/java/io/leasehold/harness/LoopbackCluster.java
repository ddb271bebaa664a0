package io.leasehold.harness;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseStatus;
import io.leasehold.harness.MemberProcess.StateAt;
import io.leasehold.sockets.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs a cluster of real members on free loopback ports, in a directory of its own. Closing it
 * kills what still runs. Test thread only.
 */
public final class LoopbackCluster extends Cluster<MemberProcess> {
  private static final String LOOPBACK = "127.0.0.1";

  private final Server server;

  private final Path home;
  private final String heap;
  private final List<String> flags;

  private LoopbackCluster(
      Server server,
      String host,
      Path home,
      String heap,
      int size,
      @Nullable SslContext tls,
      String... flags) {
    this.server = server;
    this.home = home;
    this.heap = heap;
    this.flags = List.of(flags);
    Machine.onFreePorts(host, size).forEach(machine -> addMember(machine, tls));
    nameInitialMembers("test-" + member(0).clientPort());
    startAndAwait(members());
  }

  private MemberProcess addMember(Machine machine, @Nullable SslContext tls) {
    MemberProcess member = new MemberProcess(server, machine, home);
    member.jvmOptions().add("-Xmx" + heap);
    include(member, tls, flags);
    return member;
  }

  /** Returns a new member without TLS, to be started once it has been added to the cluster. */
  public MemberProcess prepare(String name) {
    MemberProcess joiner =
        addMember(Machine.at(name, member(0).machine().client().host(), FreePorts.run(3)), null);
    joiner.set("--initial-cluster", list(members()));
    joiner.set("--initial-cluster-state", "existing");
    joiner.set("--initial-cluster-token", "unknown-to-joiners");

    return joiner;
  }

  /** Leaves a member out from now on, which the cluster has removed. It may still run. */
  public void forget(MemberProcess removed) {
    members().remove(removed);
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
    return new LoopbackCluster(server, LOOPBACK, home, heap, size, null, flags);
  }

  /** Starts three members on another address of this machine, an IPv6 address in brackets. */
  public static LoopbackCluster startAt(String host, Path home) {
    return new LoopbackCluster(Server.LEASEHOLD, host, home, "384m", 3, null);
  }

  /** Starts three members that speak TLS, as the flags say, and connects with the given one. */
  public static LoopbackCluster startSecured(Path home, SslContext tls, String... flags) {
    return startSecured(Server.LEASEHOLD, home, "384m", 3, tls, flags);
  }

  /** As {@link #start(Server, Path, String, int, String...)}, with members that speak TLS. */
  public static LoopbackCluster startSecured(
      Server server, Path home, String heap, int size, SslContext tls, String... flags) {
    return new LoopbackCluster(server, LOOPBACK, home, heap, size, tls, flags);
  }

  /** Returns a running member that does not lead. */
  public MemberProcess follower() {
    MemberProcess leader = leader();
    return running().stream().filter(member -> !member.equals(leader)).findFirst().orElseThrow();
  }

  /** Returns one member of each role, since the two roles serve requests in different ways. */
  public List<MemberProcess> leaderAndFollower() {
    return List.of(leader(), follower());
  }

  /** Kills all members, starts them again, and waits until they serve. */
  public void crashAndRestart() {
    members().forEach(MemberProcess::kill);
    members().forEach(MemberProcess::start);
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
}
