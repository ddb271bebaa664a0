package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.SimulatedUser.Use;
import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.sim.SimulatedMember;
import io.leasehold.client.sim.VirtualTime;
import io.leasehold.core.state.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs three real clients against lease-core's state machine, on one thread and virtual time, with
 * faults drawn from a seed. {@code -Dsim.seed=N -Dsim.runs=M} chooses other seeds.
 */
final class ClientSimulationTest {
  /** Keys of the users' own, under the name of a lock. */
  private static final List<String> PLAIN_KEYS = List.of("q/a/status", "q/a/7", "q/a/write/status");

  private static final Duration STEP = Duration.ofMillis(100);
  private static final int STEPS = 1200;

  /** How soon an undisturbed client learns that its key is gone. */
  private static final long NOTICE_NANOS = Duration.ofSeconds(3).toNanos();

  /** A user begins about one acquisition a second, and has about ten background tasks. */
  private static final int REQUESTS_PER_SECOND_MAX = 100;

  /** After each restore, a client checks its latest leases, of which only a busy one has many. */
  private static final int RECHECKED_LEASES_MAX = 1024;

  /** Three members in turn, at least 160 ms apart. */
  private static final int ATTEMPTS_PER_SECOND_MAX = 20;

  private final VirtualTime time = new VirtualTime();
  private final SimulatedMember member = new SimulatedMember(time);
  private final List<SimulatedUser> users = new ArrayList<>();
  private final List<SimulatedService> services = new ArrayList<>();

  /** The tokens of the keys that an operator has taken from their holders. */
  private final Set<Long> broken = new HashSet<>();

  private MemoryStore backup = member.backup();

  /** The first revision of the current incarnation. */
  private long incarnationBegin;

  private boolean hasBusyClient;
  private int restores;

  static LongStream seeds() {
    long first = Long.getLong("sim.seed", 1);
    return LongStream.range(first, first + Long.getLong("sim.runs", 10));
  }

  static LongStream fewerSeeds() {
    return seeds().limit((seeds().count() + 4) / 5);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void promisesHoldAndAllRecovers(long seed) {
    Random random = new Random(seed);
    for (int number = 0; number < 3; number++) {
      users.add(new SimulatedUser(number, random, time, member, hasBusyClient));
    }
    pass(STEPS, () -> act(random, users.get(random.nextInt(users.size()))));
    users.forEach(user -> user.faults.heal());
    pass(STEPS, () -> {});
    // Without other requests, only a probe reveals a silent stream.
    users.forEach(user -> user.faults.silenceOne(user.network.streams("")));
    member.queue("e/").stream().limit(1).forEach(leader -> breakKey(leader, false));
    pass(STEPS / 6, () -> {});
    // A waiter of etcd's recipe notices the deletion of its own key only at its turn.
    boolean canBeTold = users.stream().allMatch(user -> user.network.hasLockService);
    pass(canBeTold ? 0 : users.size(), () -> users.forEach(SimulatedUser::resign));
    pass(20, () -> {});

    assertThat(member.queue("q/"))
        .as("keys of locks, under live sessions")
        .allMatch(one -> PLAIN_KEYS.contains(one.key().text()));
    assertThat(member.queue("e/")).as("candidates").hasSameSizeAs(users);
    assertThat(member.leaseCount()).as("leases").isEqualTo(3L * users.size());
    assertThat(users).filteredOn(SimulatedUser::isLeader).hasSize(1);
    assertThat(users).anyMatch(user -> user.acquired > 0);
    for (SimulatedUser user : users) {
      assertThat(user.busy).isEmpty();
      assertThat(user.session.state()).isEqualTo(LeaseState.ALIVE);
      assertThat(user.registration.isRegistered()).as("registered").isTrue();
      assertThat(user.cache.entries()).hasSameSizeAs(users).hasSameElementsAs(member.queue("r/"));
    }
    member.handOver("e", "", Duration.ZERO);
    long token = member.queue("e/").get(0).createRevision();
    pass(1, () -> {});
    assertThat(canBeTold && member.queue("e/").get(0).createRevision() == token)
        .as("the leader is not followed again")
        .isFalse();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewerSeeds")
  void promisesHoldWhileABusyClientFollowsTheLeader(long seed) {
    hasBusyClient = true;
    promisesHoldAndAllRecovers(seed);
    assertThat(users.get(0).network.statusCalls).as("searches for the leader").hasPositiveValue();
  }

  /** Here the seed fixes the mix of faults, but not the order in which the threads wake up. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void guardedWorkStopsAndResumes(long seed) {
    Random random = new Random(seed);
    for (int number = 0; number < 2; number++) {
      users.add(new SimulatedUser(number, random, time, member, hasBusyClient));
    }
    users.forEach(user -> services.add(new SimulatedService(user, time, random.nextLong())));
    pass(STEPS, () -> act(random, users.get(random.nextInt(users.size()))));
    users.forEach(user -> user.faults.heal());
    pass(STEPS / 4, () -> {});

    services.forEach(service -> service.leaderSteps.set(0));
    pass(STEPS / 4, () -> {});
    assertThat(services)
        .as("working leaders")
        .filteredOn(service -> service.leaderSteps.get() > 0)
        .hasSize(1);

    services.forEach(SimulatedService::close);
    pass(STEPS / 4, () -> {});
    assertThat(services).allMatch(SimulatedService::hasEnded);
    assertThat(member.queue("g/")).isEmpty();
  }

  @Test
  void aSeedRepeatsItsRun() {
    ClientSimulationTest again = new ClientSimulationTest();
    promisesHoldAndAllRecovers(1);
    again.promisesHoldAndAllRecovers(1);
    assertThat(again.member.queue("")).isEqualTo(member.queue(""));
  }

  private void act(Random random, SimulatedUser user) {
    if (hasBusyClient) {
      users.get(0).keepBusy();
    }
    int lot = random.nextInt(1000);
    List<KeyEntry> keys = member.queue("");
    if (lot < 400) {
      user.acquire();
    } else if (lot < 430) {
      user.faults.change();
    } else if (lot < 450) {
      user.network.breakStreams();
    } else if (lot < 460) {
      user.resign();
    } else if (lot < 490 && !keys.isEmpty()) {
      breakKey(keys.get(random.nextInt(keys.size())), lot < 465);
    } else if (lot < 495) {
      member.compact();
    } else if (lot < 500) {
      backup = member.backup();
    } else if (lot == 500) {
      incarnationBegin += 1_000_000;
      restores++;
      member.restore(backup, incarnationBegin);
      users.forEach(each -> each.context.leasing().incarnations().revisionFell(0, 0));
    } else if (lot < 520) {
      user.faults.silenceOne(user.network.streams(""));
    } else if (lot < 600) {
      user.callAsync();
    } else if (lot < 610) {
      long lease = user.session.leaseId();
      member.put(
          PLAIN_KEYS.get(lot % 3), "data", lot % 2 == 0 && member.hasLease(lease) ? lease : 0);
    }
  }

  private void breakKey(KeyEntry key, boolean withLease) {
    member.queue("").stream()
        .filter(one -> withLease ? one.leaseId() == key.leaseId() : one.equals(key))
        .forEach(one -> broken.add(one.createRevision()));
    if (withLease) {
      member.endLease(key.leaseId());
    } else {
      member.delete(key.key().text());
    }
  }

  private void pass(int steps, Runnable action) {
    for (int step = 1; step <= steps; step++) {
      action.run();
      Runnable settle = () -> services.forEach(SimulatedService::awaitBlocked);
      settle.run();
      time.pass(STEP, settle);
      for (SimulatedUser user : users) {
        user.uses.removeIf(use -> use.lost.isDone() && !use.hold.isHeld());
        user.uses.forEach(use -> check(user, use));
        if (step % 50 == 0) {
          assertThat(user.faults.takeAttempts())
              .as("the attempts of each request in 5 s")
              .hasSizeLessThan(
                  5 * REQUESTS_PER_SECOND_MAX
                      + (hasBusyClient ? restores * RECHECKED_LEASES_MAX : 0))
              .allMatch(attempts -> attempts < 5 * ATTEMPTS_PER_SECOND_MAX);
        }
      }
    }
  }

  /** Judges by the key's text alone, which is enough for the keys that this simulation writes. */
  private static int permitsTaken(WaitQueue queue, String olderKey) {
    String rest = olderKey.substring(queue.name().size());
    if (PLAIN_KEYS.contains(olderKey) || !rest.matches("/((read|write)/)?[^/]+")) {
      return 0;
    } else if (queue.mode() == WaitQueue.Mode.READ) {
      return rest.startsWith("/read/") ? 0 : 1;
    }
    return rest.matches("/[^/]+-[0-9]+") ? 1 : queue.permits();
  }

  private void check(SimulatedUser user, Use use) {
    long token = use.hold.fencingToken();
    List<KeyEntry> keys = member.queue(use.queue.name().text());
    boolean holds =
        keys.stream().anyMatch(one -> one.createRevision() == token)
            && keys.stream()
                    .filter(one -> one.createRevision() < token)
                    .mapToInt(older -> permitsTaken(use.queue, older.key().text()))
                    .sum()
                < use.queue.permits();
    if (holds) {
      use.seenNanos = time.nanoTime();
      return;
    }
    assertThat(!use.hold.isHeld() || broken.contains(token) || token < incarnationBegin)
        .as("one holder: %s", use.hold.key())
        .isTrue();
    long sinceNanos = Math.max(use.seenNanos, user.faults.disturbedUntilNanos());
    assertThat(time.nanoTime() - sinceNanos)
        .as("every loss is told: %s", use.hold.key())
        .isLessThan(NOTICE_NANOS);
  }
}
