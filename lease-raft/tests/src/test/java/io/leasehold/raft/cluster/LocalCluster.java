package io.leasehold.raft.cluster;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.lessor.ExpiryMargins;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.member.MemberChange;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.raft.ClusterMembers.Answer;
import io.leasehold.raft.ClusterMembers.ChangeResult;
import io.leasehold.raft.CountingObserver;
import io.leasehold.raft.EngineSettings;
import io.leasehold.raft.Environment;
import io.leasehold.raft.FatalError;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.Replica;
import io.leasehold.raft.jraft.JraftReplica;
import io.leasehold.raft.start.RaftMember;
import io.leasehold.sockets.FreePorts;
import io.leasehold.tls.port.PeerTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.commons.io.FileUtils;
import org.apache.commons.io.file.PathUtils;
import org.jspecify.annotations.Nullable;

/**
 * Runs members n1, n2, ... of one cluster in this JVM, each reached through a {@link FaultyLink}.
 */
public final class LocalCluster implements AutoCloseable {
  public static final Duration PATIENCE = Duration.ofSeconds(60);

  public static final String TOKEN = "test";

  private static final int HEARTBEAT_MILLIS = 50;
  public static final int ELECTION_TIMEOUT_MILLIS = 500;
  private static final long CHECKPOINT_INTERVAL_MILLIS = 60_000;

  /** How long a member is without a leader before it asks whether it was removed. */
  private static final Duration REMOVAL_CHECK_DELAY = Duration.ofSeconds(3);

  private final Path root;
  private final int snapshotEntries;
  private long quotaBytes = 2L << 30;
  private final SortedMap<String, FaultyLink> links = new TreeMap<>();
  private final SortedMap<String, PeerAddress> addresses = new TreeMap<>();

  /** The addresses configured on members whose settings differ from the initial addresses. */
  private final Map<String, SortedMap<String, PeerAddress>> told = new ConcurrentHashMap<>();

  private final Map<String, PeerTls> secured = new ConcurrentHashMap<>();
  private final Map<String, String> twins = new ConcurrentHashMap<>();
  private final Map<String, Integer> ports = new ConcurrentHashMap<>();
  private final Map<String, RaftMember> running = new ConcurrentHashMap<>();
  private final List<String> fatalLines = new CopyOnWriteArrayList<>();
  private final Map<String, FatalError.Kind> fatalKinds = new ConcurrentHashMap<>();
  private final Map<String, AtomicLong> skippedNanos = new ConcurrentHashMap<>();
  private volatile boolean autoReplaces;
  private volatile boolean bootstrapsWithMajority;

  public LocalCluster(Path root, int members, int snapshotEntries) {
    this.root = root;
    this.snapshotEntries = snapshotEntries;
    for (int i = 1; i <= members; i++) {
      giveAddress("n" + i);
    }
  }

  /** Gives a member that does not exist yet an address, and settings that name all. */
  public void giveAddress(String name) {
    int port = FreePorts.run(1);
    FaultyLink link = new FaultyLink(port);
    ports.put(name, port);
    links.put(name, link);
    addresses.put(name, new PeerAddress("localhost", link.port()));
  }

  /**
   * Adds a member to the running cluster, and starts it.
   *
   * @param isLearner whether it stays without a vote
   * @param replaced name of the member that it replaces; null for none
   */
  public void join(String name, boolean isLearner, @Nullable String replaced) {
    giveAddress(name);
    ClusterMembers members = member(awaitLeader()).members();
    ChangeResult result =
        change(
            members.adding(
                addresses.get(name).url(), isLearner, replaced == null ? 0 : memberId(replaced)));
    if (result.answer() != Answer.DONE) {
      throw new AssertionError(name + " is not added: " + result);
    }
    start(name, ClusterState.EXISTING, false);
  }

  /** Returns the ID of a member. */
  public long memberId(String name) {
    return member(awaitLeader()).memberId(name);
  }

  /** Changes the members through a follower, if there is one. */
  public ChangeResult change(MemberChange change) {
    String leader = awaitLeader();
    String asked =
        runningNames().stream().filter(name -> !name.equals(leader)).findFirst().orElse(leader);
    CompletableFuture<ChangeResult> result = new CompletableFuture<>();
    member(asked).members().change(change, ClientIdentity.MEMBER, false, result::complete);
    return resultOf(result);
  }

  /** Waits until all running members report exactly these voters, and the change is over. */
  public void awaitVoters(String... names) {
    await("voters " + List.of(names))
        .until(
            () ->
                runningNames().stream()
                    .map(name -> (JraftReplica) replica(name))
                    .allMatch(
                        replica ->
                            replica.voters().equals(List.of(names))
                                && !replica.voterChanges().isChanging()));
  }

  /** Starts members that take no snapshot during a test, and waits for a leader. */
  public static LocalCluster started(Path root, int members) {
    return started(root, members, 100_000);
  }

  /** Starts all members at once and waits for a leader. */
  public static LocalCluster started(Path root, int members, int snapshotEntries) {
    return started(new LocalCluster(root, members, snapshotEntries));
  }

  /** Starts members that take a snapshot after every 4 MiB of log. */
  public static LocalCluster startedWithSmallQuota(Path root, int members) {
    LocalCluster cluster = new LocalCluster(root, members, Integer.MAX_VALUE);
    cluster.quotaBytes = 64 << 20;
    return started(cluster);
  }

  private static LocalCluster started(LocalCluster cluster) {
    try {
      cluster.startAll();
      cluster.awaitLeader();
      return cluster;
    } catch (AssertionError e) {
      cluster.close();
      throw e;
    }
  }

  public List<String> names() {
    return List.copyOf(addresses.keySet());
  }

  public List<String> runningNames() {
    return running.keySet().stream().sorted().toList();
  }

  public Path dataDirectory(String name) {
    return root.resolve(name);
  }

  /** Returns where members reach each other, by name. */
  public SortedMap<String, PeerAddress> addresses() {
    return addresses;
  }

  public FaultyLink link(String name) {
    FaultyLink link = links.get(name);
    if (link == null) {
      throw new IllegalArgumentException(name);
    }
    return link;
  }

  /** Returns what members said before they would have stopped their process. */
  public List<String> fatalLines() {
    return fatalLines;
  }

  public void startAll() {
    List<CompletableFuture<Void>> starts = new ArrayList<>();
    for (String name : names()) {
      if (!running.containsKey(name)) {
        starts.add(startInBackground(name, ClusterState.NEW, false));
      }
    }
    starts.forEach(LocalCluster::resultOf);
  }

  public void start(String name) {
    start(name, ClusterState.NEW, false);
  }

  public void start(String name, ClusterState state, boolean replace) {
    resultOf(startInBackground(name, state, replace));
  }

  /** Starts a member on another thread, since a member new to a cluster waits for the others. */
  public CompletableFuture<Void> startInBackground(
      String name, ClusterState state, boolean replace) {
    CompletableFuture<Void> started = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                running.put(
                    name,
                    RaftMember.start(
                        config(name, state, replace),
                        environment(name),
                        secured.getOrDefault(name, PeerTls.plainText()),
                        replica -> List.of(),
                        new CountingObserver(),
                        error -> {
                          fatalKinds.put(name, error.kind());
                          fatalLines.add(name + ": " + error.line());
                        }));
                started.complete(null);
              } catch (RaftStartException | RuntimeException e) {
                started.completeExceptionally(e);
              }
            },
            "start-" + name);
    thread.setDaemon(true);
    thread.start();
    return started;
  }

  private Environment environment(String name) {
    Environment real = Environment.ofProcess();
    AtomicLong skipped = skippedNanos(name);
    return new Environment(
        () -> real.clock().nanoTime() + skipped.get(),
        real.leaseClock(),
        real.random(),
        real.routes());
  }

  private AtomicLong skippedNanos(String name) {
    return skippedNanos.computeIfAbsent(name, unused -> new AtomicLong());
  }

  /** Advances the clock of a member's own timeouts. JRaft's timers and leases are not affected. */
  public void skipTime(String name, Duration time) {
    skippedNanos(name).addAndGet(time.toNanos());
  }

  private RaftMemberConfig config(String name, ClusterState state, boolean replace) {
    return new RaftMemberConfig(
        twins.getOrDefault(name, name),
        dataDirectory(name),
        new PeerAddress("127.0.0.1", ports.get(name)),
        told.getOrDefault(name, addresses),
        state,
        TOKEN,
        List.of("http://127.0.0.1:1/" + name),
        new EngineSettings(
            HEARTBEAT_MILLIS,
            ELECTION_TIMEOUT_MILLIS,
            snapshotEntries,
            quotaBytes,
            CHECKPOINT_INTERVAL_MILLIS,
            0,
            ExpiryMargins.DEFAULT,
            true),
        replace,
        autoReplaces,
        bootstrapsWithMajority);
  }

  /** Sets bootstrap-with-majority on every member from its next start on. */
  public void bootstrapWithMajority() {
    bootstrapsWithMajority = true;
  }

  /** Sets auto-replace-member on every member from its next start on. */
  public void autoReplace() {
    autoReplaces = true;
  }

  /** Sets a member's peer TLS settings from its next start on. */
  public void secure(String name, PeerTls tls) {
    secured.put(name, tls);
  }

  /** Stops a member without transferring leadership. */
  public void stop(String name) {
    stop(name, Duration.ZERO);
  }

  public void stop(String name, Duration transferMax) {
    RaftMember member = running.remove(name);
    if (member != null) {
      member.close(transferMax);
    }
  }

  public void stopAll() {
    runningNames().forEach(this::stop);
  }

  /** Removes everything the stopped member had on disk. */
  public void wipe(String name) {
    try {
      PathUtils.delete(dataDirectory(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives the stopped member another port; its advertised address is unchanged. */
  public void move(String name) {
    int port = FreePorts.run(1);
    ports.put(name, port);
    link(name).pointAt(port);
    link(name).cut();
  }

  /**
   * Moves the stopped member to a new address without reconfiguring any member, and returns that
   * address. The old address stops responding.
   */
  public PeerAddress moveAway(String name) {

    link(name).close();
    int port = FreePorts.run(1);
    FaultyLink link = new FaultyLink(port);
    ports.put(name, port);
    links.put(name, link);
    return new PeerAddress("localhost", link.port());
  }

  /** Has the settings of a member name another address of one of the members from now on. */
  public void tell(String name, String moved, PeerAddress address) {
    SortedMap<String, PeerAddress> settings = new TreeMap<>(told.getOrDefault(name, addresses));
    settings.put(moved, address);
    told.put(name, settings);
  }

  /**
   * Prepares a second process for a member, under another label, at another address and with an
   * empty directory.
   */
  public void prepareTwin(String label, String name) {
    SortedMap<String, PeerAddress> settings = new TreeMap<>(told.getOrDefault(name, addresses));
    giveAddress(label);
    settings.put(name, addresses.remove(label));
    told.put(label, settings);
    twins.put(label, name);
  }

  /** As {@link #prepareTwin}, at the member's own address. Only new connections reach the twin. */
  public void prepareTwinAtSameAddress(String label, String name) throws IOException {
    int port = FreePorts.run(1);
    ports.put(label, port);
    twins.put(label, name);
    link(name).pointAt(port);
  }

  /** Copies a data directory to that of another label, whether the member runs or not. */
  public void copy(String from, String to) {
    try {
      FileUtils.deleteDirectory(dataDirectory(to).toFile());
      FileUtils.copyDirectory(dataDirectory(from).toFile(), dataDirectory(to).toFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Copies the directory of an idle, running member while no file comes or goes. */
  public void copyAsIfKilled(String from, String to) {
    await("a consistent copy of " + from)
        .ignoreExceptions()
        .until(
            () -> {
              Map<Path, FileTime> before = modificationTimes(from);
              copy(from, to);
              return modificationTimes(from).equals(before);
            });
  }

  /** Returns when each file in a member's directory was last changed. */
  public Map<Path, FileTime> modificationTimes(String name) throws IOException {
    Map<Path, FileTime> times = new TreeMap<>();
    for (Path file : FileLoss.find(dataDirectory(name), "")) {
      times.put(file, Files.getLastModifiedTime(file));
    }
    return times;
  }

  /** Has the settings of a member omit another member from now on. */
  public void forget(String name, String omitted) {
    SortedMap<String, PeerAddress> settings = new TreeMap<>(told.getOrDefault(name, addresses));
    settings.remove(omitted);
    told.put(name, settings);
  }

  /** Transfers leadership to a member. */
  public void makeLeader(String name) {
    await(name + " leads")
        .pollInterval(Duration.ofMillis(100))
        .until(
            () -> {
              String leader = agreedLeader();
              if (leader != null) {
                boolean unused = replica(leader).log().transferLeadership(name);
              }
              return name.equals(leader);
            });
  }

  /** Starts a member, and returns the line with which it fails or stops. */
  public String startUntilItStops(String name, ClusterState state, boolean replace) {
    try {
      start(name, state, replace);
    } catch (AssertionError e) {
      return e.getMessage();
    }
    return awaitFatalLine(name, "");
  }

  /** Waits until a member reports a fatal error with this text, stops it, and returns the line. */
  public String awaitFatalLine(String name, String text) {
    Predicate<String> fits = line -> line.startsWith(name + ": ") && line.contains(text);
    await(name + " stops with: " + text).until(() -> fatalLines.stream().anyMatch(fits));
    stop(name);
    return fatalLines.stream().filter(fits).findFirst().orElseThrow();
  }

  /** Waits until a member reports that it was removed, and stops it. */
  public void awaitRemoval(String name) {
    await(name + " is removed and has lost its leader")
        .until(() -> fatalKinds.containsKey(name) || isRemovedAndLeaderless(name));
    skipTime(name, REMOVAL_CHECK_DELAY);
    awaitFatalLine(name, " was removed from the cluster for good");
    assertThat(fatalKinds).containsEntry(name, FatalError.Kind.REMOVED);
  }

  private boolean isRemovedAndLeaderless(String name) {
    long id = ((JraftReplica) replica(name)).roster().own().id();
    return replica(name).log().leadership().leader() == null
        && running.values().stream()
            .anyMatch(member -> ((JraftReplica) member.replica()).roster().wasRemoved(id));
  }

  public RaftMember member(String name) {
    RaftMember member = running.get(name);
    if (member == null) {
      throw new IllegalStateException(name + " does not run");
    }
    return member;
  }

  public Replica replica(String name) {
    return member(name).replica();
  }

  /** Waits until one running member leads with a lessor and the others follow it. */
  public String awaitLeader() {
    return await("a leader that all running members follow")
        .until(this::agreedLeader, Objects::nonNull);
  }

  /** Waits until a running member other than {@code former} leads. */
  public String awaitLeaderOtherThan(String former) {
    return await("another leader than " + former)
        .until(
            () -> {
              String leader = agreedLeader();
              return former.equals(leader) ? null : leader;
            },
            Objects::nonNull);
  }

  private String agreedLeader() {
    String agreed = null;
    for (String name : runningNames()) {
      Leadership leadership = replica(name).log().leadership();
      String leader = leadership.leader();
      if (leader == null || (agreed != null && !agreed.equals(leader))) {
        return null;
      }
      agreed = leader;
    }
    return agreed != null && running.containsKey(agreed) && replica(agreed).log().lessor() != null
        ? agreed
        : null;
  }

  public String follower() {
    return followers().get(0);
  }

  /** Waits for a leader, and returns the other running members. */
  public List<String> followers() {
    String leader = awaitLeader();
    return runningNames().stream().filter(name -> !name.equals(leader)).toList();
  }

  /** Returns what one member has on record of another. */
  public MemberRecord recordOf(String name, String at) {
    return replica(at).state().members().stream()
        .filter(member -> member.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** Proposes through the given member for the term it leads now; completes with what came back. */
  public CompletableFuture<ProposalResult> propose(String name, Command command) {
    Replica replica = replica(name);
    CompletableFuture<ProposalResult> result = new CompletableFuture<>();
    replica.log().propose(command, replica.log().leadership().term(), result::complete);
    return result;
  }

  /** Grants a lease through the current leader, retrying while there is none. */
  public Outcome grant(long leaseId) {
    return apply(new Command.Grant(leaseId, 600_000));
  }

  /** Grants a lease as {@link #grant} does, and checks that it is new. */
  public void assertGrants(long leaseId) {
    List<Outcome> right = new ArrayList<>(List.of(new Outcome.Granted(leaseId, 600_000)));
    // An attempt whose result is unknown may have been applied.
    Outcome outcome =
        apply(
            new Command.Grant(leaseId, 600_000), () -> right.add(new Outcome.LeaseExists(leaseId)));
    assertThat(outcome).isIn(right);
  }

  /** Puts a key whose value is its name. */
  public void put(String key) {
    ByteArray bytes = ByteArray.utf8(key);
    TxnOp put = new TxnOp.Put(bytes, bytes, 0, false, false, false);
    assertThat(apply(new Command.Transact(Transaction.of(put))))
        .isInstanceOf(Outcome.Transacted.class);
  }

  public Outcome apply(Command command) {
    return apply(command, () -> {});
  }

  private Outcome apply(Command command, Runnable onUnknown) {
    return await("applied: " + command.type())
        .until(
            () -> {
              String leader = agreedLeader();
              if (leader == null) {
                return null;
              }
              ProposalResult result = resultOf(propose(leader, command));
              if (result instanceof ProposalResult.Unknown) {
                onUnknown.run();
              }
              return result instanceof ProposalResult.Applied applied ? applied.outcome() : null;
            },
            Objects::nonNull);
  }

  /** Grants leases with these IDs, each in an entry of its own. */
  public void grantEach(long firstId, int count) {
    for (int i = 0; i < count; i++) {
      grant(firstId + i);
    }
  }

  /**
   * Waits until all running members hold the same state. Their applied indexes may differ by
   * entries that change no state.
   */
  public void awaitSameState() {
    await("the same state on " + runningNames())
        .until(
            () ->
                runningNames().stream()
                        .map(name -> replica(name).state().stateHash())
                        .distinct()
                        .count()
                    == 1);
    assertSameHashSamples();
  }

  /**
   * Members report a different sample as an error, so no restart, snapshot or restore may cause
   * one.
   */
  private void assertSameHashSamples() {
    Map<Long, Long> seen = new TreeMap<>();
    for (String name : runningNames()) {
      replica(name)
          .state()
          .hashSamples()
          .byIndex()
          .forEach(
              (index, hash) ->
                  assertThat(hash)
                      .as("hash of %s at index %d", name, index)
                      .isEqualTo(seen.computeIfAbsent(index, first -> hash)));
    }
  }

  /** Waits until a member sees that all members have registered, which they do after startup. */
  public void awaitMembersOnRecord(String name) {
    await("all members on record at " + name)
        .until(() -> replica(name).state().members().size() == names().size());
  }

  /** Waits until a member has the membership list, which the first leader records. */
  public void awaitMembershipsOnRecord(String name) {
    await("who the members are, on record at " + name)
        .until(() -> ((JraftReplica) replica(name)).memberships().size() == names().size());
  }

  public static <T> T resultOf(CompletableFuture<T> future) {
    try {
      return future.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError("not within " + PATIENCE, e);
    } catch (ExecutionException e) {
      throw new AssertionError(e.getCause().getMessage(), e.getCause());
    }
  }

  /** Returns the answer of a barrier. */
  public static CompletableFuture<Boolean> readBarrier(Replica replica) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    replica.log().readBarrier(answer::complete);
    return answer;
  }

  public static CompletableFuture<Boolean> leaderBarrier(Replica replica, long term) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    replica.log().leaderBarrier(term, answer::complete);
    return answer;
  }

  @Override
  public void close() {
    stopAll();
    links.values().forEach(FaultyLink::close);
  }
}
