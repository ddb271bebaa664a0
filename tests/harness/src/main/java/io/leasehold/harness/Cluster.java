package io.leasehold.harness;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holds the members of a cluster on any backend, finds their leader, and waits until they serve.
 * Closing it ends them, and so does the exit of this JVM. One thread changes it; any may query it.
 */
public class Cluster<M extends MemberProcess> implements AutoCloseable {
  /** A starting member that has more entries left to apply may refuse calls. */
  private static final long REPLAY_ENTRIES_MAX = 1000;

  protected static final Duration READY_MAX = Duration.ofSeconds(60);

  private final List<M> members = new CopyOnWriteArrayList<>();
  private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();
  private final Thread exitHook = new Thread(this::release, "close-cluster");

  public Cluster() {
    Runtime.getRuntime().addShutdownHook(exitHook);
  }

  /** Has a resource closed with the cluster: after the members, and before earlier resources. */
  public final <R extends AutoCloseable> R own(R resource) {
    resources.push(resource);
    return resource;
  }

  /** Returns the changeable list of all members, running or not. */
  public final List<M> members() {
    return members;
  }

  public M member(int index) {
    return members.get(index);
  }

  public M member(String name) {
    return those(member -> member.name().equals(name)).get(0);
  }

  public List<M> those(Predicate<? super M> test) {
    return members.stream().filter(test).toList();
  }

  public List<M> running() {
    return those(MemberProcess::isRunning);
  }

  public List<M> othersThan(MemberProcess member) {
    return those(other -> !other.equals(member));
  }

  public String endpoints() {
    return members.stream().map(MemberProcess::endpoint).collect(Collectors.joining(","));
  }

  /** Returns the value of {@code initial-cluster} that lists some members. */
  public static String list(List<? extends MemberProcess> some) {
    return some.stream()
        .map(member -> member.name() + "=" + member.peerUrl())
        .collect(Collectors.joining(","));
  }

  /** Adds a member that listens on its machine, with further flags. It is not started. */
  public final void include(M member, @Nullable SslContext tls, List<String> flags) {
    member.add(flags);
    member.speakTls(tls);
    member.listenOn(member.machine());
    members.add(member);
  }

  /** Makes the present members the initial members of a cluster. */
  public final void nameInitialMembers(String token) {
    for (M member : members) {
      member.set("--initial-cluster", list(members));
      member.set("--initial-cluster-token", token);
    }
  }

  /**
   * Starts members and waits until they serve. If they do not, it closes the cluster and throws.
   */
  public final void startAndAwait(List<M> some) {
    try {
      for (M member : some) {
        Files.createDirectories(member.log().toAbsolutePath().getParent());
        member.start();
      }
      // A member that has exited never gets ready.
      if (!Conditions.untilStarted(startMax(), () -> !running().containsAll(some) || isReady())) {
        throw new HarnessException(
            "not within " + startMax().toMillis() + " ms: all members follow one leader");
      }
      requireRunning(some);
    } catch (IOException | RuntimeException e) {
      String logs = lastLines();
      close();
      throw new HarnessException("the cluster did not start: " + e.getMessage() + "\n" + logs, e);
    }
  }

  /** Checks that query only running members would miss a member that exited unexpectedly. */
  public void assertAllRun() {
    requireRunning(members);
  }

  private void requireRunning(List<M> some) {
    for (M member : some) {
      if (!member.isRunning()) {
        throw new HarnessException(member + " has ended\n" + member.lastLines());
      }
    }
  }

  /** Waits until the cluster {@linkplain #isReady is ready}. */
  public void awaitReady() {
    awaitReady(READY_MAX);
  }

  public void awaitReady(Duration max) {
    if (!Conditions.untilStarted(max, this::isReady)) {
      throw new HarnessException(
          "not within %d ms: all running members follow one leader\n%s"
              .formatted(max.toMillis(), lastLines()));
    }
  }

  /** Returns whether all running members follow one of them, and none still replays a long log. */
  public boolean isReady() {
    List<M> running = running();
    Collection<StatusResponse> all = statuses(running).values();
    LongSummaryStatistics applied =
        all.stream().mapToLong(StatusResponse::getRaftAppliedIndex).summaryStatistics();
    return all.size() == running.size()
        && all.stream().anyMatch(Cluster::leads)
        && all.stream().map(StatusResponse::getLeader).distinct().count() == 1
        && applied.getMax() - applied.getMin() < REPLAY_ENTRIES_MAX;
  }

  /** Waits for a member outside {@code notAsked} to report that it leads, and returns it. */
  public M leader(MemberProcess... notAsked) {
    List<M> asked = those(member -> !List.of(notAsked).contains(member));
    return Conditions.awaitValue("a leader", READY_MAX, () -> leaderAmong(asked).orElse(null));
  }

  /** Returns the member that says it leads, in the latest term if several do. */
  public Optional<M> leaderNow() {
    return leaderAmong(members);
  }

  protected final Optional<M> leaderAmong(List<M> asked) {
    return statuses(asked).entrySet().stream()
        .filter(answer -> leads(answer.getValue()))
        .max(Comparator.comparingLong(answer -> answer.getValue().getRaftTerm()))
        .map(Map.Entry::getKey);
  }

  /** Returns whether a status is that of a leader. */
  public static boolean leads(StatusResponse status) {
    return status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId();
  }

  /** Asks members concurrently, and omits those that do not answer. */
  private Map<M, StatusResponse> statuses(List<M> asked) {
    Map<M, Future<StatusResponse>> calls = new HashMap<>();
    for (M member : asked) {
      if (member.isRunning() && !member.isFrozen()) {
        calls.put(
            member,
            member.send(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()));
      }
    }
    Map<M, StatusResponse> answers = new HashMap<>();
    calls.forEach(
        (member, call) ->
            Conditions.answerOf(call).ifPresent(status -> answers.put(member, status)));
    return answers;
  }

  public String lastLines() {
    return members.stream().map(MemberProcess::lastLines).collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(exitHook);
    } catch (IllegalStateException e) {
      // This JVM is exiting.
    }
    release();
  }

  private synchronized void release() {
    Cleanup all = new Cleanup();
    members.forEach(member -> all.attempt(member::close));
    while (!resources.isEmpty()) {
      all.attempt(resources.pop()::close);
    }
    all.finish("the cluster left something behind");
  }

  /** Returns how long members may take from their start until they follow a leader. */
  protected Duration startMax() {
    return READY_MAX;
  }
}
