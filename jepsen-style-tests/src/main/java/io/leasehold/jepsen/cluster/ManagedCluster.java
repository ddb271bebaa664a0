package io.leasehold.jepsen.cluster;

import static io.leasehold.jepsen.cluster.ControlChannel.CHANGE_MAX;
import static io.leasehold.jepsen.cluster.ControlChannel.QUERY_MAX;

import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.HashRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import io.leasehold.api.etcdserverpb.MoveLeaderRequest;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.ReplaceRequest;
import io.leasehold.client.LeaseClient;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.FirstUsers;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.LogEnd;
import io.leasehold.harness.ManagedMember;
import io.leasehold.harness.MetricsPage;
import io.leasehold.harness.TlsFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Implements what all cluster backends share: querying members, starting them, awaiting readiness,
 * and shutting down with the run.
 */
abstract class ManagedCluster<M extends ManagedMember> implements FaultCluster {
  /** The user of all clients, who may read and write all keys. */
  private static final String CLIENT_USER = "clients";

  final ClusterPlan plan;
  final Map<String, M> members = new LinkedHashMap<>();
  final Map<String, M> spares = new LinkedHashMap<>();
  final Map<String, ControlChannel> channels = new LinkedHashMap<>();
  final Map<String, String> peerUrls = new LinkedHashMap<>();

  /** Set when members are configured; null without TLS and auth. */
  @Nullable TlsFixtures access;

  private boolean hasUsers;

  private final Duration readyMax;
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final Thread exitHook = new Thread(this::closeAtExit, "close-cluster");

  ManagedCluster(ClusterPlan plan, Duration readyMax) {
    this.plan = plan;
    this.readyMax = readyMax;
  }

  /** Adds all members and their channels; nothing runs yet. */
  abstract void layOut();

  /** Starts a stopped member without waiting. */
  abstract void launch(M member, List<String> furtherFlags);

  abstract HostPort metricsEndpoint(String member);

  /** Clears leftover faults from a member, which is started afterwards. */
  void mend(String member, Cleanup cleanup) {}

  /** Stops a member started while the cluster was closing, which would otherwise leak. */
  void abandon(String member) {
    kill(member);
  }

  /** Stops all members and releases their resources. Called once. */
  abstract void release(Cleanup cleanup);

  /** From here on, the cluster is shut down however the run ends. */
  final FaultCluster open() {
    Runtime.getRuntime().addShutdownHook(exitHook);
    try {
      Files.createDirectories(plan.home());
      layOut();
      return this;
    } catch (IOException e) {
      close();
      throw new HarnessException("cannot make " + plan.home() + ": " + e.getMessage(), e);
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  @Override
  public final List<String> members() {
    return List.copyOf(members.keySet());
  }

  @Override
  public final List<String> spares() {
    return List.copyOf(spares.keySet());
  }

  private M managed(String member) {
    M spare = spares.get(member);
    return spare == null ? of(members, member) : spare;
  }

  @Override
  public final void add(String member) {
    if (find(member) == null) {
      var request = MemberAddRequest.newBuilder().addPeerURLs(of(peerUrls, member)).build();
      other(member).call(ClusterGrpc.getMemberAddMethod(), request, CHANGE_MAX);
    }
  }

  @Override
  public final void remove(String member) {
    Member known = find(member);
    if (known != null) {
      var request = MemberRemoveRequest.newBuilder().setID(known.getID()).build();
      other(member).call(ClusterGrpc.getMemberRemoveMethod(), request, CHANGE_MAX);
    }
  }

  @Override
  public final boolean replace(String former, String successor) {
    Member known = find(former);
    if (known == null) {
      return votes(successor);
    }
    var request =
        ReplaceRequest.newBuilder().setMemberId(known.getID()).setPeerUrl(of(peerUrls, successor));
    return other(former)
        .call(MembersGrpc.getReplaceMethod(), request.build(), CHANGE_MAX)
        .getComplete();
  }

  @Override
  public final boolean votes(String member) {
    Member known = find(member);
    return known != null && !known.getName().isEmpty() && !known.getIsLearner();
  }

  /** Returns the cluster's record of a member; null if it does not belong to the cluster. */
  private @Nullable Member find(String member) {
    var request = MemberListRequest.newBuilder().setLinearizable(true).build();
    var listed = other(member).call(ClusterGrpc.getMemberListMethod(), request, QUERY_MAX);
    return listed.getMembersList().stream()
        .filter(known -> known.getPeerURLsList().contains(of(peerUrls, member)))
        .findFirst()
        .orElse(null);
  }

  /** Returns the channel to any member that can respond, except the one that a change affects. */
  private ControlChannel other(String than) {
    for (String member : peerUrls.keySet()) {
      if (!member.equals(than) && canRespond(member)) {
        return of(channels, member);
      }
    }
    throw new HarnessException("no member but " + than + " can be asked");
  }

  private boolean canRespond(String member) {
    return isRunning(member) && !isPaused(member);
  }

  @Override
  public final void start() {
    refuseIfClosed();
    startAll();
    // A member that exited will never become ready, so do not wait for it.
    Conditions.until(readyMax, () -> isReady() || !members().stream().allMatch(this::isRunning));
    for (String member : members()) {
      if (!isRunning(member)) {
        throw new HarnessException(member + " has ended\n" + LogEnd.of(log(member)));
      }
    }
    awaitReady(Duration.ZERO);
    if (access != null && !hasUsers) {
      Conditions.await("a leader", readyMax, () -> leader().isPresent());
      try {
        FirstUsers.add(of(channels, leader().orElseThrow()).channel(), CLIENT_USER);
        hasUsers = true;
      } catch (StatusRuntimeException e) {
        throw new HarnessException("users cannot be added: " + e.getMessage(), e);
      }
    }
  }

  @Override
  public final @Nullable SslContext tlsOfClients() {
    return access == null ? null : access.clientOf(CLIENT_USER);
  }

  @Override
  public final LeaseClient.Builder secure(LeaseClient.Builder client) {
    TlsFixtures files = access;
    return files == null
        ? client
        : client.tls(
            files.file("ca.pem"),
            files.file(CLIENT_USER + ".pem"),
            files.file(CLIENT_USER + ".key"));
  }

  void startAll() {
    members().forEach(this::start);
  }

  @Override
  public final void start(String member, String... furtherFlags) {
    refuseIfClosed();
    launch(managed(member), List.of(furtherFlags));
    if (isClosed.get()) {
      abandon(member);
    }
  }

  private void refuseIfClosed() {
    if (isClosed.get()) {
      throw new HarnessException("the cluster is closed");
    }
  }

  @Override
  public final int stop(String member) {
    return managed(member).stop();
  }

  @Override
  public final void kill(String member) {
    managed(member).kill();
  }

  @Override
  public final void pause(String member) {
    managed(member).pause();
  }

  @Override
  public final void resume(String member) {
    managed(member).resume();
  }

  @Override
  public final boolean isRunning(String member) {
    return managed(member).isRunning();
  }

  @Override
  public final boolean isPaused(String member) {
    return managed(member).isPaused();
  }

  @Override
  public final StatusResponse status(String member) {
    return of(channels, member)
        .call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), QUERY_MAX);
  }

  @Override
  public final long hash(String member) {
    HashRequest request = HashRequest.getDefaultInstance();
    return Integer.toUnsignedLong(
        of(channels, member).call(MaintenanceGrpc.getHashMethod(), request, QUERY_MAX).getHash());
  }

  @Override
  public final Optional<String> leader() {
    return statuses().entrySet().stream()
        .filter(entry -> entry.getValue().getLeader() != 0)
        .filter(entry -> entry.getValue().getLeader() == entry.getValue().getHeader().getMemberId())
        .max(Comparator.comparingLong(entry -> entry.getValue().getRaftTerm()))
        .map(Map.Entry::getKey);
  }

  /** Queries members concurrently, skipping paused ones, which would only time out. */
  private Map<String, StatusResponse> statuses() {
    Map<String, Future<StatusResponse>> asked = new LinkedHashMap<>();
    for (String member : channels.keySet()) {
      if (canRespond(member)) {
        asked.put(member, of(channels, member).askStatus());
      }
    }
    Map<String, StatusResponse> answers = new LinkedHashMap<>();
    for (var answer : asked.entrySet()) {
      try {
        answers.put(answer.getKey(), answer.getValue().get());
      } catch (ExecutionException e) {
        // A member that does not respond is omitted.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new HarnessException("interrupted", e);
      }
    }
    return answers;
  }

  @Override
  public final boolean moveLeader(String leader, String target) {
    try {
      long targetId = status(target).getHeader().getMemberId();
      var request = MoveLeaderRequest.newBuilder().setTargetID(targetId).build();
      of(channels, leader).call(MaintenanceGrpc.getMoveLeaderMethod(), request, CHANGE_MAX);
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  @Override
  public final boolean isReady() {
    Collection<StatusResponse> statuses = statuses().values();
    List<Long> leaders = statuses.stream().map(StatusResponse::getLeader).distinct().toList();
    return statuses.size() == channels.keySet().stream().filter(this::isRunning).count()
        && leaders.size() == 1
        && statuses.stream().anyMatch(status -> leaders.contains(status.getHeader().getMemberId()));
  }

  @Override
  public final void awaitReady(Duration max) {
    if (!Conditions.until(max, this::isReady)) {
      throw new HarnessException(
          "not within "
              + max.toMillis()
              + " ms: all running members follow one leader\n"
              + members().stream()
                  .map(member -> LogEnd.of(log(member)))
                  .collect(Collectors.joining("\n")));
    }
  }

  @Override
  public final void onUnexpectedEnd(ManagedMember.UnexpectedEnd listener) {
    members.values().forEach(member -> member.onUnexpectedEnd(listener));
  }

  @Override
  public final String metrics(String member) throws IOException {
    return MetricsPage.read(metricsEndpoint(member).url());
  }

  @Override
  public final void restore() {
    Cleanup cleanup = new Cleanup();
    cleanup.attempt(this::heal);
    spares.values().forEach(spare -> cleanup.attempt(spare::kill));
    for (String member : members()) {
      cleanup.attempt(() -> resume(member));
      mend(member, cleanup);
      cleanup.attempt(() -> start(member));
    }
    cleanup.finish("the cluster is not as it was");
  }

  @Override
  public final void close() {
    // Cleanup must work on an interrupted thread.
    boolean wasInterrupted = Thread.interrupted();
    try {
      closeAll();
    } finally {
      forgetExit();
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void forgetExit() {
    try {
      Runtime.getRuntime().removeShutdownHook(exitHook);
    } catch (IllegalStateException e) {
      // The harness is exiting: the shutdown hook runs and finds nothing to do.
    }
  }

  private void closeAtExit() {
    try {
      closeAll();
    } catch (HarnessException e) {
      // A concurrent cleanup may already have removed something.
      System.err.println(e.getMessage());
    }
  }

  private void closeAll() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    Cleanup cleanup = new Cleanup();
    channels.values().forEach(channel -> cleanup.attempt(channel::close));
    release(cleanup);
    cleanup.finish("the cluster left something behind");
  }

  static <T> T of(Map<String, T> all, String member) {
    T found = all.get(member);
    if (found == null) {
      throw new IllegalArgumentException("no member " + member);
    }
    return found;
  }
}
