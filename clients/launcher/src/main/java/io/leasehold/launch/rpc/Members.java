package io.leasehold.launch.rpc;

import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.cli.wire.FailoverClient;
import io.leasehold.cli.wire.WireSettings;
import io.leasehold.launch.ClusterApi;
import io.leasehold.launch.LaunchException;
import io.leasehold.launch.Processes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Holds connections to a cluster's members and queries their status. */
final class Members implements AutoCloseable {
  /** Allows for a few elections and a slow leader. */
  private static final long LEADER_SECONDS_MAX = 15;

  /** How long a member may take to open its port when too few others run to make it a voter. */
  private static final long ALONE_SECONDS_MAX = 20;

  private static final Duration CALL_MAX = Duration.ofSeconds(20);

  private final ClusterApi.Cluster cluster;
  private final FailoverClient connections;
  private final List<MemberClient> clients;

  Members(ClusterApi.Cluster cluster) {
    this.cluster = cluster;
    SSLContext tls = cluster.tls().map(LocalSecurity::clientTls).orElse(null);
    // Each call names its member, so the default endpoint is never used.
    WireSettings settings =
        new WireSettings(List.of("127.0.0.1:2379"), tls, CALL_MAX, CALL_MAX, null);
    connections = new FailoverClient(settings);
    clients =
        cluster.members().stream()
            .map(
                m -> new MemberClient(connections, m.name(), m.clientPort(), m.pid(), m.isFrozen()))
            .toList();
  }

  List<MemberClient> clients() {
    return clients;
  }

  MemberClient named(String name) {
    for (MemberClient client : clients) {
      if (client.name().equals(name)) {
        return client;
      }
    }
    throw new LaunchException("no member " + name);
  }

  /**
   * Requests all members' statuses concurrently, omitting those that do not respond. A member is
   * detected by its port: it may have started after its process was looked up.
   */
  Map<MemberClient, StatusResponse> statuses() {
    Map<MemberClient, CompletableFuture<Optional<StatusResponse>>> asked = new LinkedHashMap<>();
    for (MemberClient client : clients) {
      if (!client.isFrozen()) {
        asked.put(
            client,
            CompletableFuture.supplyAsync(client::status, task -> new Thread(task).start()));
      }
    }
    Map<MemberClient, StatusResponse> answers = new LinkedHashMap<>();
    asked.forEach(
        (client, answer) -> answer.join().ifPresent(status -> answers.put(client, status)));
    return answers;
  }

  /** Returns the member that reports itself as leader, or null if none does. */
  private static @Nullable MemberClient leader(Map<MemberClient, StatusResponse> answers) {
    MemberClient leader = null;
    long leaderTerm = -1;
    for (Map.Entry<MemberClient, StatusResponse> answer : answers.entrySet()) {
      StatusResponse status = answer.getValue();
      // A deposed leader may not know it yet: the highest term wins.
      if (isLeader(status) && status.getRaftTerm() > leaderTerm) {
        leader = answer.getKey();
        leaderTerm = status.getRaftTerm();
      }
    }
    return leader;
  }

  static boolean isLeader(StatusResponse status) {
    return status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId();
  }

  /**
   * Returns the member that leads. Waits for one: an election may be under way, and a busy leader
   * answers late.
   *
   * @throws LaunchException when none leads in time
   */
  MemberClient currentLeader() {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(LEADER_SECONDS_MAX);
    do {
      MemberClient leader = leader(statuses());
      if (leader != null) {
        return leader;
      }
      if (clients.stream().noneMatch(Members::canAnswer)) {
        throw new LaunchException("no member runs; see " + cluster.suggest().apply("status"));
      }
      Processes.pause();
    } while (System.nanoTime() - deadlineNanos < 0);
    throw new LaunchException(
        "no member leads, and none was elected within "
            + LEADER_SECONDS_MAX
            + " s; see "
            + cluster.suggest().apply("status"));
  }

  private static boolean canAnswer(MemberClient client) {
    return client.isRunning() && !client.isFrozen();
  }

  /**
   * Waits until every running member answers and follows one leader, and returns the leader.
   * Members that exited are left out while a majority runs, and so are those that have not
   * responded by the timeout.
   *
   * @throws LaunchException when a majority exited, or there is no leader by the timeout
   */
  MemberClient awaitLeader(long secondsMax) {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsMax);
    while (true) {
      requireMajority();
      Map<MemberClient, StatusResponse> answers = statuses();
      MemberClient leader = leader(answers);
      String missing = missing(answers);
      if (leader != null && missing.isEmpty()) {
        return leader;
      }
      if (System.nanoTime() - deadlineNanos >= 0) {
        if (leader != null) {
          return leader;
        }
        throw new LaunchException(
            "no leader within "
                + secondsMax
                + " s"
                + (missing.isEmpty() ? "" : ": " + missing)
                + "; see "
                + cluster.suggest().apply("logs N"));
      }
      Processes.pause();
    }
  }

  private void requireMajority() {
    List<String> exited =
        clients.stream().filter(member -> !member.isRunning()).map(MemberClient::name).toList();

    if (!isMajority(clients.size() - exited.size())) {
      throw new LaunchException("exited while starting: " + String.join(", ", exited));
    }
  }

  private boolean isMajority(long count) {
    return count * 2 > clients.size();
  }

  /** Says which running member does not follow a leader yet; empty when all do. */
  private String missing(Map<MemberClient, StatusResponse> answers) {
    for (MemberClient client : clients) {
      StatusResponse status = answers.get(client);
      if (status == null && client.isRunning()) {
        return client.name() + " does not answer";
      }
      if (status != null && status.getLeader() == 0) {
        return client.name() + " knows no leader";
      }
    }
    return "";
  }

  /**
   * Waits until one member responds and reaches the applied index that the leader first reported.
   *
   * @return the member's status; nothing if it is running but too few others are to elect a leader
   */
  Optional<StatusResponse> awaitCaughtUp(MemberClient client, long secondsMax) {
    long startNanos = System.nanoTime();
    long targetIndex = -1;
    String missing = "it does not answer";
    while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(secondsMax)) {
      if (!client.isRunning()) {
        throw new LaunchException("member " + client.name() + " exited while starting");
      }
      Map<MemberClient, StatusResponse> answers = statuses();
      StatusResponse status = answers.get(client);
      MemberClient leader = leader(answers);
      StatusResponse leading = leader == null ? null : answers.get(leader);
      if (targetIndex < 0 && status != null && leading != null) {
        targetIndex = leading.getRaftAppliedIndex();
      }
      if (status != null) {
        missing = status.getLeader() == 0 ? "it knows no leader" : "it has not caught up";
        if (status.getLeader() != 0
            && targetIndex >= 0
            && status.getRaftAppliedIndex() >= targetIndex) {
          return Optional.of(status);
        }
      }
      boolean isOver =
          status != null
              || System.nanoTime() - startNanos >= TimeUnit.SECONDS.toNanos(ALONE_SECONDS_MAX);
      if (leading == null && isOver && !canHaveLeader(answers)) {
        return Optional.empty();
      }
      Processes.pause();
    }
    throw new LaunchException(
        "member " + client.name() + ": " + missing + " after " + secondsMax + " s");
  }

  private boolean canHaveLeader(Map<MemberClient, StatusResponse> answers) {
    return isMajority(
        clients.stream().filter(one -> answers.containsKey(one) || canAnswer(one)).count());
  }

  @Override
  public void close() {
    connections.close();
  }
}
