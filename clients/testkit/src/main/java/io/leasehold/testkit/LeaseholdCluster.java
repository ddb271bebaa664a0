package io.leasehold.testkit;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.time.NanoClock;
import io.leasehold.core.time.RandomSource;
import io.leasehold.raft.Replica;
import io.leasehold.raft.time.BootTimeClock;
import io.leasehold.raft.time.SecureRandomSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs a Leasehold cluster in the JVM of a test, and injects faults into its members. The members
 * are real: log, storage, elections and ports are those of the product, and the data is written to
 * a temporary directory with fsync.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final LeaseholdCluster cluster = LeaseholdCluster.of(3);
 * }</pre>
 *
 * <p>In a static field, one cluster serves all tests of the class, including nested tests. In an
 * instance field, each test gets a new cluster. Without JUnit: {@code try (LeaseholdCluster cluster
 * = LeaseholdCluster.of(1).open())}.
 *
 * <p>After each test {@link #restore} undoes the injected faults. It does not reset leases, keys or
 * the time added by {@link #advance}, so give each test its own keys or its own cluster. {@link
 * #close} ends everything: members, threads, connections, and the data.
 *
 * <p>Methods such as {@link #kill} and {@link #expire} return once they have taken effect. After 30
 * seconds, they throw a {@link ClusterException} that describes the cluster's state. Any thread may
 * call them, one at a time. Tests that inject faults into a shared cluster must not run in
 * parallel.
 */
public final class LeaseholdCluster
    implements AutoCloseable,
        BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** No lease has this ID. */
  private static final long NO_LEASE = 0;

  private static final String QUIET_PROTOBUF = "com.google.protobuf.use_unsafe_pre22_gencode";

  private final int size;
  private boolean isSecured;
  private final ClusterUsers users = new ClusterUsers();
  private final NanoClock clock = new BootTimeClock();
  private final RandomSource random = new SecureRandomSource();
  private final ConditionWaiter changes = new ConditionWaiter(clock, PATIENCE);
  private volatile @Nullable RunningCluster assembly;
  private int testClassesDeep;
  private boolean isForOneTest;

  private LeaseholdCluster(int size) {
    this.size = size;
  }

  /**
   * Creates a cluster without starting it. JUnit starts it, or you can call {@link #open}.
   *
   * @param members 1 or 3
   */
  public static LeaseholdCluster of(int members) {
    if (members != 1 && members != 3) {
      throw new IllegalArgumentException("a cluster has 1 or 3 members here, not " + members);
    }
    return new LeaseholdCluster(members);
  }

  /**
   * Enables mutual TLS between members and with clients, which must present a certificate from
   * {@link #clientFiles}. Call it before the cluster starts. Returns this cluster.
   */
  public synchronized LeaseholdCluster withTls() {
    if (assembly != null) {
      throw new IllegalStateException("the cluster is open");
    }
    isSecured = true;
    return this;
  }

  /**
   * Adds a user, and makes members reject unauthenticated clients. Call it before the cluster
   * starts, once for each user. The user {@code root} may do everything. Returns this cluster.
   *
   * @param name the user's name. After {@link #withTls}, the certificates of {@link #clientFiles}
   *     with this name also authenticate the user
   * @param prefixes the prefixes of the keys that the user may read and write; the empty prefix
   *     covers all keys
   */
  public synchronized LeaseholdCluster withUser(String name, String password, String... prefixes) {
    if (assembly != null) {
      throw new IllegalStateException("the cluster is open");
    }
    users.add(name, password, List.of(prefixes));
    return this;
  }

  // ---------------------------------------------------------------- life

  /** Starts all members and waits until they have a leader. Returns this cluster. */
  @CanIgnoreReturnValue
  public synchronized LeaseholdCluster open() {
    if (assembly != null) {
      throw new IllegalStateException("the cluster is open");
    }
    if (System.getProperty("os.name", "").startsWith("Windows")) {
      throw new ClusterException(
          "the test kit cannot start a member on Windows; run the members with Testcontainers"
              + " (docs/use/testcontainers.md), or run the tests in WSL");
    }
    // Otherwise protobuf warns about each Raft library message, which an older protobuf generated.
    if (System.getProperty(QUIET_PROTOBUF) == null) {
      System.setProperty(QUIET_PROTOBUF, "true");
    }
    RunningCluster opened = RunningCluster.lay(size, clock, random, changes, isSecured);
    assembly = opened;
    try {
      opened.start(opened.members());
      leader();
      users.changes(random).forEach(this::apply);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    return this;
  }

  /** Stops all members and deletes their data. Does nothing when the cluster is not open. */
  @Override
  public synchronized void close() {
    RunningCluster closing = assembly;
    if (closing != null) {
      assembly = null;
      closing.close();
    }
  }

  /**
   * Undoes all injected faults: restarts killed members, resumes paused ones, reconnects isolated
   * ones, and waits until all follow one leader. Leases and keys stay as they are.
   */
  public synchronized void restore() {
    for (LocalMember member : all()) {
      if (member.isPaused()) {
        member.resume();
      }
      member.isolate(false);
    }
    assembly().start(all().stream().filter(member -> !member.isRunning()).toList());
    leader();
  }

  // ---------------------------------------------------------------- members

  /** Returns each member's client endpoint as host and port; stable while the cluster runs. */
  public List<String> endpoints() {
    return members().stream().map(Member::endpoint).toList();
  }

  /**
   * Returns the endpoints as one comma-separated string, as clients and configuration take them.
   * For properties that are set while a test starts, such as those of Spring's
   * {@code @DynamicPropertySource}.
   */
  public String connectString() {
    return String.join(",", endpoints());
  }

  /**
   * Issues a certificate to a client, and returns a directory with the three PEM files that it
   * needs: {@code ca.pem}, {@code client.pem} and {@code client.key}. They are gone when the
   * cluster is closed.
   *
   * @param user the common name of the certificate, by which members identify the client
   * @throws IllegalStateException if the cluster was not created {@link #withTls}
   */
  public Path clientFiles(String user) {
    ClusterCertificates certificates = assembly().certificates();
    if (certificates == null) {
      throw new IllegalStateException("the members speak plain text; call withTls() first");
    }
    return certificates.client(user);
  }

  /** Returns all members, dead or alive, in order of their numbers. */
  public List<Member> members() {
    return all().stream().map(LocalMember::name).toList();
  }

  /** Returns the member with that number, from 1. */
  public Member member(int number) {
    if (number < 1 || number > size) {
      throw new IllegalArgumentException("members are 1 to " + size + ", not " + number);
    }
    return members().get(number - 1);
  }

  /**
   * Waits until one reachable member leads and all other reachable members follow it, and returns
   * it. Ignores killed, paused and isolated members.
   */
  @CanIgnoreReturnValue
  public Member leader() {
    return leading().name();
  }

  /** Returns the reachable followers, once a reachable member leads. */
  public List<Member> followers() {
    Member leader = leader();
    return all().stream()
        .filter(LocalMember::isReachable)
        .map(LocalMember::name)
        .filter(member -> !member.equals(leader))
        .toList();
  }

  private LocalMember leading() {
    if (!hasMajority()) {
      throw new ClusterException(
          "too few members can be reached to have a leader: " + conditions());
    }
    return changes.await(
        this::agreedLeader, () -> "a leader that all follow who can be reached: " + conditions());
  }

  private boolean hasMajority() {
    return all().stream().filter(LocalMember::isReachable).count() > size / 2;
  }

  private @Nullable LocalMember agreedLeader() {
    LocalMember leading = null;
    String followed = null;
    for (LocalMember member : all()) {
      Replica replica = member.isReachable() ? member.replica() : null;
      if (replica == null) {
        continue;
      }
      String leader = replica.log().leadership().leader();
      if (leader == null || (followed != null && !followed.equals(leader))) {
        return null;
      }
      followed = leader;
      if (leader.equals(member.name().name()) && replica.log().lessor() != null) {
        leading = member;
      }
    }
    return leading;
  }

  private String conditions() {
    return assembly().conditions();
  }

  // ---------------------------------------------------------------- buttons for members

  /**
   * Kills a member, as {@code kill -9} does: its ports close and its connections break without
   * notice. It keeps its data. Also works on a paused member.
   *
   * <p>Differences from a real process: unsynced writes are not lost, because the system that
   * buffers them keeps running. A write that was about to start may still reach the member's disk,
   * but no other member or client.
   */
  public synchronized void kill(Member member) {
    LocalMember killed = local(member);
    require(killed.isRunning(), killed, "cannot be killed");
    assembly().unplug(killed);
    killed.halt();
  }

  /**
   * Restarts a killed member with the same endpoint and data. If a majority is reachable, waits
   * until those members agree on a leader.
   */
  public synchronized void start(Member member) {
    LocalMember dead = local(member);
    require(!dead.isRunning(), dead, "cannot be started");
    assembly().start(List.of(dead));
    awaitLeaderIfPossible();
  }

  /**
   * Pauses a member, as SIGSTOP does: it sends nothing to clients or members, but its connections
   * stay open and accept data. No time passes for the leases that it manages as leader.
   *
   * <p>Differences from a real process: the member's threads continue work in progress, and a
   * leader detects that it has lost contact. None of this is visible before {@link #resume}, when
   * it appears to have happened just before the pause.
   */
  public synchronized void pause(Member member) {
    LocalMember paused = local(member);
    require(paused.isRunning() && !paused.isPaused(), paused, "cannot be paused");
    paused.pause();
    assembly().wire();
  }

  /**
   * Resumes a paused member, as SIGCONT does. The member receives what was sent during the pause,
   * and sees that time has passed. If a majority is reachable, waits until those members agree on a
   * leader.
   */
  public synchronized void resume(Member member) {
    LocalMember paused = local(member);
    require(paused.isPaused(), paused, "cannot be resumed");
    paused.resume();
    assembly().wire();
    awaitLeaderIfPossible();
  }

  /**
   * Partitions a member from all other members: traffic stops silently in both directions. Its
   * clients still reach it.
   */
  public synchronized void isolate(Member member) {
    LocalMember isolated = local(member);
    require(isolated.isRunning() && !isolated.isIsolated(), isolated, "cannot be isolated");
    isolated.isolate(true);
    assembly().wire();
  }

  /**
   * Reconnects all isolated members. If a majority is reachable, waits until those members agree on
   * a leader.
   */
  public synchronized void heal() {
    all().forEach(member -> member.isolate(false));
    assembly().wire();
    awaitLeaderIfPossible();
  }

  private void awaitLeaderIfPossible() {
    if (hasMajority()) {
      leader();
    }
  }

  // ---------------------------------------------------------------- buttons for leases

  /**
   * Ends a lease as if its time had run out, and waits until it is gone, with its keys, on all
   * members that can be reached. Metrics count it as revoked.
   *
   * @throws IllegalArgumentException when there is no such lease
   */
  public synchronized void expire(long leaseId) {
    boolean[] isAsked = {false};
    AtomicReference<@Nullable ProposalResult> last = new AtomicReference<>();
    long index =
        changes.await(
            () -> {
              Replica replica = leading().replica();
              Lessor lessor = replica == null ? null : replica.log().lessor();
              if (replica == null || lessor == null) {
                return null;
              }
              if (!isAsked[0] && replica.state().leases().get(leaseId) == null) {
                throw new IllegalArgumentException("there is no lease " + hex(leaseId));
              }
              isAsked[0] = true;
              ProposalResult result = revoke(lessor, leaseId);
              last.set(result);
              return result instanceof ProposalResult.Applied applied
                      && applied.outcome() instanceof Outcome.Revoked
                  ? applied.index()
                  : null;
            },
            () -> "the end of lease " + hex(leaseId) + ", last " + last + ": " + conditions());
    awaitApplied(index);
  }

  private ProposalResult revoke(Lessor lessor, long leaseId) {
    CompletableFuture<ProposalResult> result = new CompletableFuture<>();
    lessor.revoke(
        ofMember(
            new Command.Revoke(LeaseIds.of(leaseId), RevokeCause.REQUESTED, Command.NOT_FENCED)),
        result::complete);
    return await(result, "the answer to a revoke");
  }

  /** Returns a command that needs no user's permissions. */
  private static LoggedCommand ofMember(Command command) {
    return new LoggedCommand(RequestId.NONE, ClientIdentity.MEMBER, command);
  }

  /** Applies a user change on all reachable members. */
  private void apply(AuthChange change) {
    LoggedCommand command = ofMember(new Command.ChangeAuth(change));
    long index =
        changes.await(
            () -> {
              Replica replica = leading().replica();
              if (replica == null) {
                return null;
              }
              CompletableFuture<ProposalResult> result = new CompletableFuture<>();
              replica.log().propose(command, replica.log().leadership().term(), result::complete);
              return await(result, "the answer to a change of users")
                      instanceof ProposalResult.Applied applied
                  ? applied.index()
                  : null;
            },
            () -> "a change of users: " + conditions());
    awaitApplied(index);
  }

  private void awaitApplied(long index) {
    for (LocalMember member : all()) {
      Replica replica = member.isReachable() ? member.replica() : null;
      if (replica != null) {
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        replica.log().whenApplied(index, () -> applied.complete(true));
        await(applied, "entry " + index + " on " + member.name());
      }
    }
  }

  /**
   * Advances time for all leases. On return, leases whose time ran out are gone, with their keys,
   * on all reachable members. An hour passes in a moment, too fast for clients to renew. Only lease
   * time on the members advances: elections, request timeouts and clients use the system clock.
   */
  public synchronized void advance(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("time does not go back by " + time);
    }
    LeaseTime leaseTime = assembly().leaseTime();
    Lessor lessor = lessor();
    leaseTime.advance(time.toNanos());
    wakeUp(lessor);
    long nowNanos =
        changes.await(
            () -> leaseTime.isThere() ? leaseTime.nanoTime() : null,
            () -> "lease time to pass: " + conditions());
    awaitEnds(nowNanos);
  }

  private Lessor lessor() {
    return changes.await(
        () -> {
          Replica replica = leading().replica();
          return replica == null ? null : replica.log().lessor();
        },
        () -> "a leader with a lessor: " + conditions());
  }

  /** Wakes the lessor, which keeps reading the clock while it advances. */
  private static void wakeUp(Lessor lessor) {
    lessor.whenRevokeDecided(NO_LEASE, () -> {});
  }

  /** Waits until all leases due by that time are gone on every member. */
  private void awaitEnds(long byNanos) {
    List<Long> due = new ArrayList<>();
    LocalMember settled =
        changes.await(
            () -> {
              due.clear();
              LocalMember leader = leading();
              Replica replica = leader.replica();
              Lessor lessor = replica == null ? null : replica.log().lessor();
              if (replica == null || lessor == null) {
                return null;
              }
              replica
                  .state()
                  .leases()
                  .forEach(
                      lease -> {
                        long left = lessor.remainingMillis(lease.id(), byNanos);
                        if (left == 0 || left == Lessor.WAITS_FOR_LOG) {
                          due.add(lease.id());
                        }
                      });
              return due.isEmpty() ? leader : null;
            },
            () -> "the end of " + due.size() + " leases whose time is over: " + conditions());
    Replica ahead = settled.replica();
    if (ahead != null) {
      awaitApplied(ahead.maintenance().status().appliedIndex());
    }
  }

  @CanIgnoreReturnValue
  private <T> T await(CompletableFuture<T> future, String what) {
    return changes.await(future, () -> what + ": " + conditions());
  }

  private static String hex(long leaseId) {
    return Long.toHexString(leaseId);
  }

  // ---------------------------------------------------------------- parts

  private RunningCluster assembly() {
    RunningCluster open = assembly;
    if (open == null) {
      throw new IllegalStateException("the cluster is not open");
    }
    return open;
  }

  private List<LocalMember> all() {
    return assembly().members();
  }

  private LocalMember local(Member member) {
    return all().stream()
        .filter(local -> local.name().equals(member))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException(member + " is not a member of this cluster"));
  }

  private static void require(boolean possible, LocalMember member, String what) {
    if (!possible) {
      throw new IllegalStateException(what(member) + " " + what);
    }
  }

  private static String what(LocalMember member) {
    return member.condition() + ": it";
  }

  // ---------------------------------------------------------------- JUnit

  /** Starts the cluster for a test class. Called by JUnit. */
  @Override
  public synchronized void beforeAll(ExtensionContext context) {
    if (testClassesDeep++ == 0) {
      open();
    }
  }

  /** Starts the cluster unless it is already running. Called by JUnit. */
  @Override
  public synchronized void beforeEach(ExtensionContext context) {
    if (assembly == null) {
      isForOneTest = true;
      open();
    }
  }

  /** Restores a shared cluster, or closes a cluster that served one test. Called by JUnit. */
  @Override
  public synchronized void afterEach(ExtensionContext context) {
    if (isForOneTest) {
      isForOneTest = false;
      close();
    } else {
      restore();
    }
  }

  /** Stops the cluster after the outermost test class. Called by JUnit. */
  @Override
  public synchronized void afterAll(ExtensionContext context) {
    if (--testClassesDeep == 0) {
      close();
    }
  }
}
