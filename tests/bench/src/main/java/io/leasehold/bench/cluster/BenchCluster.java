package io.leasehold.bench.cluster;

import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.bench.cluster.BenchMember.LoadTls;
import io.leasehold.harness.Cluster;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Directories;
import io.leasehold.harness.FirstUsers;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.Machine;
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

/**
 * Manages the members under test. Members that it started are killed and their data deleted on
 * close or program exit. Main thread only.
 */
public final class BenchCluster extends Cluster<BenchMember> {
  private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

  /** The user that generates the load; an administrator's requests may be cheaper. */
  private static final String LOAD_USER = "bench";

  private final String label;

  private BenchCluster(String label) {
    this.label = label;
  }

  /**
   * Starts members in a directory of their own and waits until they serve.
   *
   * @param heap of each member's JVM, as {@code -Xmx} takes it; etcd has none
   */
  public static BenchCluster start(
      BenchTarget target,
      int size,
      String heap,
      SecurityMode access,
      MemberDisks disks,
      List<String> flags) {
    target.check();
    List<String> all = new ArrayList<>(flags);
    if (target.server() == Server.ETCD) {
      all.addAll(List.of("--logger", "zap", "--log-level", "error"));
    }
    BenchCluster cluster = new BenchCluster(target.label());
    Path home = temporaryHome(cluster);
    SslContext tls = null;
    LoadTls tlsOfLoad = null;
    if (access != SecurityMode.OPEN) {
      TlsFixtures files = new TlsFixtures(home.resolve("tls"));
      all.addAll(List.of(files.flags()));
      tls = files.clientOf(FirstUsers.ROOT);
      tlsOfLoad = new LoadTls(files.clientOf(LOAD_USER), files.http1ClientOf(LOAD_USER));
    }
    for (Machine machine : Machine.onFreePorts("127.0.0.1", size)) {
      BenchMember member = new BenchMember(target, machine, home, tlsOfLoad);
      member.jvmOptions().add("-Xmx" + heap);
      cluster.include(member, tls, all);
    }
    disks.provide(cluster, home);
    cluster.nameInitialMembers(home.getFileName().toString());
    try {
      cluster.startAndAwait(cluster.members());
    } catch (HarnessException e) {
      throw new BenchException(String.valueOf(e.getMessage()), e);
    }
    if (access == SecurityMode.USERS) {
      cluster.addUsers();
    }
    return cluster;
  }

  /** Starts three small members without TLS. */
  public static BenchCluster start(BenchTarget target) {
    return start(target, 3, "384m", SecurityMode.OPEN, MemberDisks.SHARED, List.of());
  }

  /** Creates a directory that is deleted when the cluster closes. */
  public static Path temporaryHome(Cluster<?> cluster) {
    try {
      Path home = Files.createTempDirectory("lease-bench");
      cluster.<AutoCloseable>own(() -> Directories.delete(home));
      return home;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void addUsers() {
    try {
      FirstUsers.add(leader().channel(), LOAD_USER);
    } catch (StatusRuntimeException | AssertionError | HarnessException e) {
      close();
      throw new BenchException(label + ": users cannot be added: " + e.getMessage(), e);
    }
  }

  /** Uses external members, given as {@code host:port}. */
  public static BenchCluster at(List<String> endpoints) {
    BenchCluster cluster = new BenchCluster(String.join(",", endpoints));
    endpoints.forEach(endpoint -> cluster.members().add(new BenchMember(endpoint, 0)));
    return cluster.whenItAnswers();
  }

  /** Takes one process that serves alone. */
  public static BenchCluster of(String label, String endpoint, long pid) {
    BenchCluster cluster = new BenchCluster(label);
    cluster.members().add(new BenchMember(endpoint, pid));
    return cluster.whenItAnswers();
  }

  private BenchCluster whenItAnswers() {
    try {
      Conditions.await(
          "all members answer",
          ANSWER_MAX,
          () -> members().stream().allMatch(member -> member.status().getLeader() != 0));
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

  /** Returns the client URLs of the members that we started. */
  public String[] urls() {
    return members().stream()
        .map(member -> "http://" + member.process().endpoint())
        .toArray(String[]::new);
  }

  /** Members that do not lead; the leader itself where there is no other. */
  public List<BenchMember> followers() {
    BenchMember leader = leader();
    return members().size() == 1 ? List.of(leader) : othersThan(leader);
  }

  /** Transfers leadership to another member and returns that member. */
  public BenchMember moveLeader() {
    BenchMember leader = leader();
    BenchMember next =
        members().stream()
            .filter(member -> member != leader)
            .findFirst()
            .orElseThrow(
                () -> new BenchException("cannot transfer leadership in a single-member cluster"));
    leader.moveLeaderTo(next);
    return next;
  }

  /** Returns the PIDs of the running members that we started, by member. */
  public Map<String, Long> pids() {
    Map<String, Long> pids = new LinkedHashMap<>();
    for (BenchMember member : members()) {
      if (member.pid() != 0) {
        pids.put(member.name(), member.pid());
      }
    }
    return pids;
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
