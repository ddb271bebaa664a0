package io.leasehold.launch;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.StatusResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Holds connections to a cluster's members and queries their status. */
final class Members implements AutoCloseable {
  private static final long POLL_MILLIS = 100;

  /** How long a member may take to open its port when too few others run to make it a voter. */
  private static final long ALONE_SECONDS_MAX = 20;

  private final List<MemberClient> clients = new ArrayList<>();

  Members(List<LaunchedMember> members) {
    LocalTls tls = LocalTls.ofCluster();
    SslContext context = tls == null ? null : tls.forGrpc();
    members.forEach(member -> clients.add(new MemberClient(member, context)));
  }

  List<MemberClient> clients() {
    return clients;
  }

  MemberClient named(String name) throws LaunchException {
    for (MemberClient client : clients) {
      if (client.member().name().equals(name)) {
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
      if (!client.member().isFrozen()) {
        asked.put(client, client.askStatus());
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
  MemberClient currentLeader(long secondsMax) throws LaunchException {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsMax);
    do {
      MemberClient leader = leader(statuses());
      if (leader != null) {
        return leader;
      }
      if (clients.stream().noneMatch(Members::canAnswer)) {
        throw new LaunchException("no member runs; see " + Advice.command("status"));
      }
      pause();
    } while (System.nanoTime() - deadlineNanos < 0);
    throw new LaunchException(
        "no member leads, and none was elected within "
            + secondsMax
            + " s; see "
            + Advice.command("status"));
  }

  private static boolean canAnswer(MemberClient client) {
    return client.member().isRunning() && !client.member().isFrozen();
  }

  /**
   * Waits until every running member answers and follows one leader, and returns the leader.
   * Members that exited are left out while a majority runs, and so are those that have not
   * responded by the timeout.
   *
   * @throws LaunchException when a majority exited, or there is no leader by the timeout
   */
  MemberClient awaitLeader(long secondsMax) throws LaunchException {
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
                + Advice.command("logs N"));
      }
      pause();
    }
  }

  private void requireMajority() throws LaunchException {
    List<String> exited =
        clients.stream()
            .map(MemberClient::member)
            .filter(member -> !member.isRunning())
            .map(LaunchedMember::name)
            .toList();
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
      if (status == null && client.member().isRunning()) {
        return client.member().name() + " does not answer";
      }
      if (status != null && status.getLeader() == 0) {
        return client.member().name() + " knows no leader";
      }
    }
    return "";
  }

  /**
   * Waits until one member responds and reaches the applied index that the leader first reported.
   *
   * @return the member's status; nothing if it is running but too few others are to elect a leader
   */
  Optional<StatusResponse> awaitCaughtUp(MemberClient client, long secondsMax)
      throws LaunchException {
    long startNanos = System.nanoTime();
    long targetIndex = -1;
    String missing = "it does not answer";
    while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(secondsMax)) {
      if (!client.member().isRunning()) {
        throw new LaunchException("member " + client.member().name() + " exited while starting");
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
      pause();
    }
    throw new LaunchException(
        "member " + client.member().name() + ": " + missing + " after " + secondsMax + " s");
  }

  private boolean canHaveLeader(Map<MemberClient, StatusResponse> answers) {
    return isMajority(
        clients.stream().filter(one -> answers.containsKey(one) || canAnswer(one)).count());
  }

  static void pause() throws LaunchException {
    try {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LaunchException("interrupted");
    }
  }

  @Override
  public void close() {
    clients.forEach(MemberClient::close);
  }
}
