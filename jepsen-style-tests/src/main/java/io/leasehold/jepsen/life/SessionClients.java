package io.leasehold.jepsen.life;

import io.leasehold.client.Bytes;
import io.leasehold.client.DistributedLock;
import io.leasehold.client.KeyCache;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.Session;
import io.leasehold.jepsen.check.Holds;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.check.Verdict;
import io.leasehold.jepsen.client.RepeatingTask;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.trace.Entry.Held;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Runs Java clients that live through all incarnations of a run. Each has a session that takes
 * locks on a thread of its own, and a cache of the key that the operator writes.
 */
final class SessionClients implements AutoCloseable {
  private static final int CLIENTS = 3;
  private static final int LOCKS = 2;
  private static final String LOCK_PREFIX = RecordedKeyRange.UNRECORDED.key() + "lock";

  /** Long enough that a session often survives a restore. */
  private static final Duration TTL = Duration.ofSeconds(6);

  private static final Duration WAIT_MAX = Duration.ofSeconds(1);
  private static final long LOOK_MILLIS = 20;

  private final Fleet fleet;
  private final Expectations expect;
  private final RunClock clock;
  private final List<LeaseClient> clients = new ArrayList<>();
  private final List<KeyCache> caches = new ArrayList<>();
  private final List<RepeatingTask> holders = new ArrayList<>();
  private final List<Held> holds = new CopyOnWriteArrayList<>();
  private final List<Holds.Beginning> beginnings = new ArrayList<>();

  /** The sessions that have not taken a lock since {@link #requireProgress} began. */
  private final Set<String> withoutLock = ConcurrentHashMap.newKeySet();

  private final List<RuntimeException> failures = new CopyOnWriteArrayList<>();
  private volatile boolean isResting;
  private volatile boolean isStill;

  SessionClients(Fleet fleet, Expectations expect, RunClock clock) {
    this.fleet = fleet;
    this.expect = expect;
    this.clock = clock;
  }

  /** Starts the clients, with the addresses of all machines. */
  void start(Journal journal) {
    for (int i = 1; i <= CLIENTS; i++) {
      String name = name(i);
      List<String> endpoints =
          journal.shuffled(fleet.machines).stream().map(one -> one.client().toString()).toList();
      LeaseClient client = LeaseClient.builder(endpoints.toArray(String[]::new)).name(name).build();
      clients.add(client);
      caches.add(expect.answer("a cache's first read", () -> client.cache(Probe.KEY, keys -> {})));
      Session session = client.startSession(TTL);
      Random random = new Random(journal.below(Integer.MAX_VALUE));
      holders.add(new RepeatingTask(name, round -> takeTurn(name, session, random)));
    }
  }

  private static String name(int number) {
    return "session-" + number;
  }

  private void takeTurn(String name, Session session, Random random) throws InterruptedException {
    Thread.sleep(5 * LOOK_MILLIS);
    if (isResting || isStill || expect.isIdle) {
      return;
    }
    String lockName = LOCK_PREFIX + random.nextInt(LOCKS);
    DistributedLock lock = session.lock(lockName);
    try {
      if (lock.tryLock(WAIT_MAX)) {
        withoutLock.remove(name);
        hold(name, lockName, lock, random.nextInt(random.nextInt(5) == 0 ? 5000 : 400));
      }
    } catch (LeaseholdException e) {
      // The cluster is unavailable, or the session has lost its lease and gets another.
    } catch (RuntimeException e) {
      failures.add(e);
    }
  }

  private void hold(String name, String lockName, DistributedLock lock, long millis)
      throws InterruptedException {
    long fromNanos = clock.nowNanos();
    long untilNanos = fromNanos + TimeUnit.MILLISECONDS.toNanos(millis);
    long heldNanos = -1;
    try {
      // The time is read first: the lock was held at that time or later.
      for (long now = fromNanos; lock.isHeld(); now = clock.nowNanos()) {
        heldNanos = now;

        if ((now > untilNanos && !isStill) || isResting) {
          break;
        }
        Thread.sleep(LOOK_MILLIS);
      }
    } finally {
      if (heldNanos >= 0) {
        holds.add(new Held(lockName, name, lock.fencingToken(), fromNanos, heldNanos));
      }
      lock.release();
    }
  }

  /** Notes that the members of another incarnation are about to start. */
  void incarnationBegins(boolean hasPredecessor) {
    long now = clock.nowNanos();
    beginnings.add(new Holds.Beginning(now, now + TTL.toNanos(), hasPredecessor));
  }

  /** Lets the clients release their locks and take no more, or go on. */
  void rest(boolean rests) {
    isResting = rests;
  }

  /**
   * Checks that in a healthy cluster each session takes a lock, and each cache follows the cluster.
   */
  void requireProgress() {
    IntStream.rangeClosed(1, CLIENTS).forEach(i -> withoutLock.add(name(i)));
    expect.await(
        Property.CLIENTS_RECOVER, () -> withoutLock + " get no lock", withoutLock::isEmpty);
    if (!failures.isEmpty()) {
      throw new BrokenPromise(
          Property.CLIENTS_RECOVER, "a session's call has failed with " + failures.get(0));
    }
    requireCachesFollow();
  }

  void requireCachesFollow() {
    Member member = fleet.members().get(0);
    Bytes value = Bytes.of("at " + clock.nowNanos());
    expect.await(
        Property.AVAILABILITY,
        () -> member + " takes no write",
        () -> Probe.succeeds(Probe.write(member, value.text())));
    expect.await(
        Property.CLIENTS_RECOVER,
        () -> "a cache shows an old state: " + caches.stream().map(KeyCache::entries).toList(),
        () ->
            caches.stream()
                .allMatch(
                    cache -> cache.get(Bytes.of(Probe.KEY)).orElseThrow().value().equals(value)));
  }

  /** Checks that, while the clients rest, no lock stays taken, though the sessions live. */
  void requireLocksFree() {
    Member member = fleet.members().get(0);
    expect.await(
        Property.CLIENTS_RECOVER,
        () -> "a lock that no session holds is still taken",
        () -> Probe.keys(member, LOCK_PREFIX).isEmpty());
  }

  /** Returns the verdicts on all holds that have ended. */
  List<Verdict> judge() {
    return Holds.judge(holds, beginnings);
  }

  @Override
  public void close() {
    isResting = true;
    holders.forEach(RepeatingTask::close);
    clients.parallelStream().forEach(LeaseClient::close);
  }

  /** Runs a check that needs a log without new entries. Meanwhile no lock changes hands. */
  void whileStill(Runnable check) {
    isStill = true;
    try {
      check.run();
    } finally {
      isStill = false;
    }
  }
}
