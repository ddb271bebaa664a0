package io.leasehold.conformance;

import static io.leasehold.conformance.Adapter.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.conformance.Adapter.Language;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that busy clients take their locks at each new leader, and that other clients stay. */
@Timeout(300)
@Tag("tools")
final class BusyClientsConformanceIT {
  private static final Duration TTL = Duration.ofMinutes(1);

  /** Keeps a client at half the rate that counts as busy. */
  private static final Duration QUIET_PAUSE = Duration.ofMillis(200);

  /** Keeps a client well above that rate, but leaves CPU time to a member that starts. */
  private static final Duration BUSY_PAUSE = Duration.ofMillis(10);

  /** The locks by whose bytes a client's member is recognized. */
  private static final int SAMPLE_LOCKS = 5;

  @AutoClose private static LoopbackCluster cluster;

  private final List<Client> clients = new CopyOnWriteArrayList<>();
  private final AtomicLong lastToken = new AtomicLong();

  @BeforeAll
  static void start(@TempDir Path home) {
    cluster = LoopbackCluster.start(home);
  }

  @AfterEach
  void closeClients() {
    clients.forEach(Client::close);
  }

  @Test
  void busyClientsFollowTheLeaderThroughAKillAndAFreezeAndKeepTheirLocks() throws Exception {
    Parallel.each(Language.own(), language -> startAtFollower(language, "busy", Map.of()));
    Map<Client, Long> tokens =
        clients.stream().collect(Collectors.toMap(it -> it, it -> it.take(it.keptLock())));
    long laterToken;
    try (LeaseClient observer = LeaseClient.connect(cluster.endpoints())) {
      for (Client holder : clients) {
        waiterOf(holder).acquire("lock", holder.keptLock(), TTL);
        ConformanceIT.awaitKeys(observer, holder.keptLock(), 2);
      }
      laterToken = observer.callWithLock("later", Hold::fencingToken);
    }
    clients.forEach(client -> client.repeat(client::contend));
    clients.forEach(Client::awaitAtLeader);

    MemberProcess killed = cluster.leader();
    killed.kill();
    cluster.startAgain(killed);
    clients.forEach(Client::awaitAtLeader);

    MemberProcess frozen = cluster.leader();
    frozen.freeze();
    try {
      clients.forEach(Client::awaitLocks);
    } finally {
      frozen.thaw();
    }
    cluster.awaitReady();
    clients.forEach(Client::awaitAtLeader);

    clients.forEach(Client::stop);
    for (Client holder : clients) {
      String lock = holder.keptLock();
      assertThat(holder.adapter.state(lock)).isEqualTo("alive " + tokens.get(holder));
      assertThat(waiterOf(holder).state(lock)).isEqualTo("waiting");
      holder.adapter.run("release " + lock);
      assertThat(waiterOf(holder).awaitHeld(lock)).as("the waiter's token").isLessThan(laterToken);
    }
  }

  private Adapter waiterOf(Client holder) {
    return clients.get((clients.indexOf(holder) + 1) % clients.size()).adapter;
  }

  @Test
  void aQuietClientAndOneWithoutTheOptionStay() {
    List<Language> languages = Language.own();
    Parallel.each(
        languages,
        language -> {
          Client quiet = startAtFollower(language, "quiet", Map.of());
          quiet.repeat(() -> quiet.takeFreeLockAndPause(QUIET_PAUSE));
          Client fixed = startAtFollower(language, "fixed", Map.of("ADAPTER_IGNORES_LEADER", "1"));
          fixed.repeat(() -> fixed.takeFreeLockAndPause(BUSY_PAUSE));
        });
    List<Client> staying = List.copyOf(clients);

    // The other clients have had more time for a move than this one.
    Client busy = startAtFollower(languages.get(languages.size() - 1), "control", Map.of());
    busy.repeat(() -> busy.takeFreeLockAndPause(BUSY_PAUSE));
    busy.awaitAtLeader();

    Parallel.each(
        staying,
        client -> assertThat(client.memberDuring(client::awaitLocks)).isEqualTo(client.first));
    clients.forEach(Client::stop);
  }

  /** Starts clients until one chooses a follower. */
  private Client startAtFollower(Language language, String role, Map<String, String> variables) {
    MemberProcess leader = cluster.leader();
    List<MemberProcess> members = new ArrayList<>(cluster.members());
    // Python begins with the first endpoint, and Node with the last.
    Collections.swap(members, members.indexOf(leader), 1);
    while (true) {
      Client client = new Client(language, role, members, variables);
      clients.add(client);
      client.findFirstMember();
      if (!leader.equals(client.first)) {
        return client;
      }
      clients.remove(client);
      client.close();
    }
  }

  /** Drives one client through relays that count the bytes to each member. */
  private final class Client implements AutoCloseable {
    final Adapter adapter;
    MemberProcess first;
    private final Tap tap;
    private final AtomicLong locks = new AtomicLong();
    private CompletableFuture<Void> load = CompletableFuture.completedFuture(null);
    private volatile boolean isStopped;

    Client(
        Language language,
        String role,
        List<MemberProcess> members,
        Map<String, String> variables) {
      tap = new Tap(members);
      adapter = new Adapter(language, role, tap.endpoints(), variables);
    }

    void findFirstMember() {
      // The first lock also connects to the other members.
      takeFreeLock();
      first = memberDuring(this::takeFreeLock);
    }

    String keptLock() {
      return "kept-" + adapter.name;
    }

    long take(String lock) {
      return Long.parseLong(adapter.ask("take " + lock + " " + TTL.toSeconds()));
    }

    void takeFreeLock() {
      String lock = "free-" + adapter.name;
      take(lock);
      adapter.run("release " + lock);
      locks.incrementAndGet();
    }

    void takeFreeLockAndPause(Duration pause) {
      takeFreeLock();
      Conditions.letPass(pause);
    }

    /** Takes the lock that all clients share, and enough free locks to be busy. */
    void contend() {
      long token = take("shared");
      assertThat(lastToken.getAndSet(token)).isLessThan(token);
      takeFreeLock();
      assertThat(lastToken).as("the token of the only holder").hasValue(token);
      adapter.run("release shared");
      for (int i = 0; i < SAMPLE_LOCKS; i++) {
        takeFreeLockAndPause(BUSY_PAUSE);
      }
    }

    void repeat(Runnable step) {
      Runnable loop =
          () -> {
            while (!isStopped) {
              step.run();
            }
          };
      load = CompletableFuture.runAsync(loop, task -> new Thread(task).start());
    }

    void awaitLocks() {
      long enough = locks.get() + SAMPLE_LOCKS;
      Conditions.await("more locks of " + this, SOON, () -> load.isDone() || locks.get() >= enough);
      // Throws the failure of a step.
      load.getNow(null);
    }

    /** Returns the member that gets most of the bytes. */
    MemberProcess memberDuring(Runnable work) {
      Map<MemberProcess, Long> before =
          cluster.members().stream().collect(Collectors.toMap(it -> it, tap::bytesMoved));
      work.run();
      return Collections.max(
          cluster.members(), Comparator.comparingLong(it -> tap.bytesMoved(it) - before.get(it)));
    }

    void awaitAtLeader() {
      Conditions.await(
          "the locks of " + this + " go to the leader",
          SOON,
          () -> memberDuring(this::awaitLocks).equals(cluster.leader()));
    }

    void stop() {
      isStopped = true;
      load.join();
    }

    @Override
    public void close() {
      isStopped = true;
      adapter.close();
      tap.close();
    }

    @Override
    public String toString() {
      return adapter.name;
    }
  }
}
