package io.leasehold.bench.cluster;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.bench.cluster.BenchMember.LoadTls;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.FirstUsers;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Server;
import io.leasehold.harness.TlsFixtures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Manages the members under test. Members that it started are killed and their data deleted on
 * close or program exit. Main thread only.
 */
public final class BenchCluster implements AutoCloseable {
  private static final Duration ANSWER_MAX = Duration.ofSeconds(10);
  private static final long EXIT_SECONDS_MAX = 10;
  private static final Duration LEADER_MAX = Duration.ofSeconds(30);

  /** The user that generates the load; an administrator's requests may be cheaper. */
  private static final String LOAD_USER = "bench";

  private final String label;
  private final List<BenchMember> members = new ArrayList<>();
  private final @Nullable LoopbackCluster own;
  private final @Nullable Path home;
  private final Thread closeAtExit;

  private BenchCluster(
      String label, @Nullable LoopbackCluster own, @Nullable Path home, Thread closeAtExit) {
    this.label = label;
    this.own = own;
    this.home = home;
    this.closeAtExit = closeAtExit;
  }

  private BenchCluster(String label) {
    this(label, null, null, new Thread(() -> {}, "nothing-to-close"));
  }

  /**
   * Starts members in a directory of their own and waits until they serve.
   *
   * @param heap of each member's JVM, as {@code -Xmx} takes it; etcd has none
   */
  public static BenchCluster start(
      BenchTarget target, int size, String heap, SecurityMode access, List<String> flags) {
    target.check();
    Path home;
    try {
      home = Files.createTempDirectory("lease-bench");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> all = new ArrayList<>(flags);
    if (target.server() == Server.ETCD) {
      all.addAll(List.of("--logger", "zap", "--log-level", "error"));
    }
    // From here on, the members are stopped however the program exits.
    Thread closeAtExit = new Thread(() -> endMembers(home), "close-cluster");
    Runtime.getRuntime().addShutdownHook(closeAtExit);
    LoopbackCluster own;

    LoadTls tlsOfLoad = null;
    try {
      if (access == SecurityMode.OPEN) {
        own = LoopbackCluster.start(target.server(), home, heap, size, all.toArray(String[]::new));
      } else {
        TlsFixtures files = new TlsFixtures(home.resolve("tls"));
        all.addAll(List.of(files.flags()));
        SslContext tls = files.clientOf(FirstUsers.ROOT);
        tlsOfLoad = new LoadTls(files.clientOf(LOAD_USER), files.http1ClientOf(LOAD_USER));
        own =
            LoopbackCluster.startSecured(
                target.server(), home, heap, size, tls, all.toArray(String[]::new));
      }
    } catch (RuntimeException | Error e) {
      forget(closeAtExit);
      delete(home);
      throw new BenchException("the cluster did not start: " + e.getMessage(), e);
    }
    BenchCluster cluster = new BenchCluster(target.label(), own, home, closeAtExit);
    for (MemberProcess member : own.members()) {
      cluster.members.add(new BenchMember(member, target, tlsOfLoad));
    }
    if (access == SecurityMode.USERS) {
      cluster.addUsers(own);
    }
    return cluster;
  }

  /** Starts three small members without TLS. */
  public static BenchCluster start(BenchTarget target) {
    return start(target, 3, "384m", SecurityMode.OPEN, List.of());
  }

  private void addUsers(LoopbackCluster members) {
    try {
      FirstUsers.add(members.leader().channel(), LOAD_USER);
    } catch (StatusRuntimeException | AssertionError | HarnessException e) {
      close();
      throw new BenchException(label + ": users cannot be added: " + e.getMessage(), e);
    }
  }

  /** Uses external members, given as {@code host:port}. */
  public static BenchCluster at(List<String> endpoints) {
    BenchCluster cluster = new BenchCluster(String.join(",", endpoints));
    endpoints.forEach(endpoint -> cluster.members.add(new BenchMember(endpoint, 0)));
    return cluster.whenItAnswers();
  }

  /** Takes one process that serves alone. */
  public static BenchCluster of(String label, String endpoint, long pid) {
    BenchCluster cluster = new BenchCluster(label);
    cluster.members.add(new BenchMember(endpoint, pid));
    return cluster.whenItAnswers();
  }

  private BenchCluster whenItAnswers() {
    try {
      Conditions.await("all members answer", ANSWER_MAX, this::allAnswer);
      return this;
    } catch (AssertionError | HarnessException e) {
      close();
      throw new BenchException(label + ": " + e.getMessage() + ", last " + e.getCause(), e);
    }
  }

  /** Names the target: the program's name, or the addresses. */
  public String label() {
    return label;
  }

  public String version() {
    return leader().status().getVersion();
  }

  public List<BenchMember> members() {
    return members;
  }

  /** Returns the client URLs of the members that we started. */
  public String[] urls() {
    return members.stream()
        .map(member -> "http://" + member.process().endpoint())
        .toArray(String[]::new);
  }

  /** Waits for a member that says it leads, in the latest term when several do. */
  public BenchMember leader() {
    return Conditions.awaitValue("a leader", LEADER_MAX, this::leaderNow);
  }

  private @Nullable BenchMember leaderNow() {
    BenchMember leader = null;
    long term = -1;
    for (BenchMember member : members) {
      StatusResponse status = member.statusOrNull();
      if (status != null
          && status.getLeader() != 0
          && status.getLeader() == status.getHeader().getMemberId()
          && status.getRaftTerm() > term) {
        leader = member;
        term = status.getRaftTerm();
      }
    }
    return leader;
  }

  /** Members that do not lead; the leader itself where there is no other. */
  public List<BenchMember> followers() {
    BenchMember leader = leader();
    return members.size() == 1
        ? List.of(leader)
        : members.stream().filter(member -> member != leader).toList();
  }

  /** Waits until all members that run follow one leader. */
  public void awaitReady() {
    if (own != null) {
      own.awaitReady();
    } else {
      Conditions.await("all members answer", ANSWER_MAX, this::allAnswer);
    }
  }

  private boolean allAnswer() {
    return members.stream().map(BenchMember::status).allMatch(status -> status.getLeader() != 0);
  }

  /** Transfers leadership to another member and returns that member. */
  public BenchMember moveLeader() {
    BenchMember leader = leader();
    BenchMember next =
        members.stream()
            .filter(member -> member != leader)
            .findFirst()
            .orElseThrow(
                () -> new BenchException("cannot transfer leadership in a single-member cluster"));
    leader.moveLeaderTo(next.status().getHeader().getMemberId());
    return next;
  }

  /** Returns the PIDs of the running members that we started, by member. */
  public Map<String, Long> pids() {
    Map<String, Long> pids = new LinkedHashMap<>();
    for (BenchMember member : members) {
      if (member.pid() != 0) {
        pids.put(member.name(), member.pid());
      }
    }
    return pids;
  }

  @Override
  public void close() {
    members.forEach(BenchMember::close);
    if (own != null) {
      own.close();
    }
    if (home != null) {
      forget(closeAtExit);
      delete(home);
    }
  }

  private static void forget(Thread closeAtExit) {
    try {
      Runtime.getRuntime().removeShutdownHook(closeAtExit);
    } catch (IllegalStateException e) {
      // The program is exiting: the shutdown hook runs, which is harmless.
    }
  }

  /** Stops the members that this program started, even after a partial start. */
  private static void endMembers(Path home) {
    ProcessHandle.current()
        .children()
        .forEach(
            child -> {
              child.destroyForcibly();
              // Until it exits, it may still write to the directory being deleted.
              ProcessHandle unused =
                  child
                      .onExit()
                      .completeOnTimeout(child, EXIT_SECONDS_MAX, TimeUnit.SECONDS)
                      .join();
            });
    delete(home);
  }

  private static void delete(Path directory) {
    try {
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    } catch (IOException e) {
      System.err.println("cannot delete " + directory + ": " + e.getMessage());
    }
  }

  /** Selects the authentication that benchmarked members require of clients. */
  public enum SecurityMode {
    /** Nothing, in plain text. */
    OPEN(""),
    /** Mutual TLS, for clients as well as between members. */
    TLS("mutual TLS"),
    /** A certificate that names a user with the required permissions. */
    USERS("mutual TLS, users");

    private final String inWords;

    SecurityMode(String inWords) {
      this.inWords = inWords;
    }

    /** Returns the description used in results; empty without security. */
    public String inWords() {
      return inWords;
    }
  }
}
