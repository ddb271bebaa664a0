package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.Campaign;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.Stop;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.protocol.LockSpec;
import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.internal.protocol.WaitQueue.Mode;
import io.leasehold.client.sim.RandomFaults;
import io.leasehold.client.sim.Request;
import io.leasehold.client.sim.SimulatedMember;
import io.leasehold.client.sim.SimulatedNetwork;
import io.leasehold.client.sim.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Uses one client of a {@link ClientSimulationTest} at random, and checks what that client alone
 * can see.
 */
final class SimulatedUser {
  static final List<WaitQueue> QUEUES =
      List.of(
          WaitQueue.of("q/a"),
          WaitQueue.of("q/a/nested"),
          WaitQueue.of("q/a", Mode.READ, 1),
          WaitQueue.of("q/a", Mode.WRITE, 1),
          WaitQueue.of("q/a", Mode.PERMIT, 2),
          WaitQueue.of("q/rw", Mode.READ, 1),
          WaitQueue.of("q/rw", Mode.WRITE, 1),
          WaitQueue.of("q/s", Mode.PERMIT, 2));
  static final WaitQueue ELECTION = WaitQueue.of("e", Mode.CANDIDATE, 1);

  final RandomFaults faults;
  final SimulatedNetwork network;
  final ClientContext client;
  final LockContext context;
  final Session session;

  final Registration registration;
  final KeyCache cache;
  final List<Use> uses = new ArrayList<>();

  /** The queues in which this user waits or holds. */
  final Set<WaitQueue> busy = new HashSet<>();

  int acquired;

  private final Random random;
  private final VirtualTime time;
  private final Thread simulation = Thread.currentThread();

  /** The key of the latest term; null before the first. */
  private HeldKey term;

  /** Until the user has started, responses come at once, since the start of a cache blocks. */
  private boolean hasStarted;

  /** Holds what the checks know of one hold. */
  static final class Use {
    final WaitQueue queue;
    final Hold hold;
    final CompletableFuture<LossReason> lost;

    /** When its key last held the lock in the cluster. */
    long seenNanos;

    Use(WaitQueue queue, Hold hold, long nowNanos) {
      this.queue = queue;
      this.hold = hold;
      lost = hold.lost();
      seenNanos = nowNanos;
    }
  }

  SimulatedUser(
      int number,
      Random random,
      VirtualTime time,
      SimulatedMember member,
      boolean needsLockService) {
    this.random = random;
    this.time = time;
    faults = new RandomFaults(random, time);
    network =
        new SimulatedNetwork(
            time,
            member,
            task -> (hasStarted ? time : (Executor) Runnable::run).execute(task),
            this::sent);
    network.hasLockService = random.nextInt(4) > 0 || needsLockService;
    client =
        network.client(
            new SimulatedNetwork.Threads(time, time, time, time),
            random::nextDouble,
            () -> random.nextLong(1L << 32, Long.MAX_VALUE));
    context = client.locks();
    cache = KeyCache.start(context.observableKeys(), Bytes.of("r/"), entries -> {});
    hasStarted = true;
    session = Session.start(context, ttl());
    registration = Registration.startSoon(context, Bytes.of("r/" + number), Bytes.of("up"), ttl());
    LockSpec candidate = new LockSpec(ELECTION, 0, Bytes.of("me"), 0, 0, true);
    new Campaign(context, candidate, LeaseSource.own(context.leasing(), ttl()), this::lead).start();
  }

  private void sent(Request request) {
    if (!hasStarted) {
      request.serve();
    } else if (Thread.currentThread().equals(simulation)) {
      faults.accept(request);
    } else {
      time.execute(() -> faults.accept(request));
    }
  }

  private Duration ttl() {
    return Duration.ofSeconds(List.of(2, 5, 5, 60).get(random.nextInt(4)));
  }

  /** Serves a term as {@link Leadership} does, but without a thread, which no seed would repeat. */
  private CompletableFuture<Boolean> lead(HeldKey key) {
    term = key;
    time.execute(() -> uses.add(new Use(ELECTION, Hold.of(key, key::release), time.nanoTime())));
    return CompletableFuture.anyOf(key.stops().signal(), key.handOvers().request())
        .thenComposeAsync(stopped -> key.releaseAsync(false), time);
  }

  boolean isLeader() {
    return term != null && term.isHeld();
  }

  void resign() {
    if (term != null) {
      term.stops().request(Stop.RESIGNED);
    }
  }

  /** Takes brief locks at a rate that moves the lock stream, and sometimes changes the leader. */
  void keepBusy() {
    if (random.nextInt(50) == 0) {
      network.elect(1 + random.nextInt(3));
    }
    for (String name : List.of("q/brief-1", "q/brief-2")) {
      WaitQueue queue = WaitQueue.of(name);
      if (busy.add(queue)) {
        var unused =
            new LockedCall(context, name, LockOptions.defaults())
                .runAsync(CompletableFuture::completedFuture)
                .whenComplete((hold, failure) -> busy.remove(queue));
      }
    }
  }

  /** Asks for a lock in one of the ways that the public types do, and releases it later. */
  void acquire() {
    WaitQueue queue = QUEUES.get(random.nextInt(QUEUES.size()));
    if (session.lease().isEmpty() || !busy.add(queue)) {
      return;
    }
    boolean isExclusive = queue.mode() == Mode.EXCLUSIVE;
    LeaseSource leases =
        List.of(
                session.currentLease(),
                session.anyLease(),
                LeaseSource.own(context.leasing(), ttl()))
            .get(random.nextInt(isExclusive ? 3 : 2));
    Duration wait = Duration.ofSeconds(List.of(0, 1, 30).get(random.nextInt(3)));
    long endNanos = time.nanoTime() + wait.toNanos();
    var result =
        Acquisition.start(
                context,
                context.identity().lockSpec(queue, isExclusive ? 0 : session.nextHold()),
                leases,
                WaitTimeout.of(context.clock(), wait))
            .future();
    if (!wait.isZero()) {
      Duration longest = Collections.max(List.of(wait, context.connectAllowance().time()));
      time.after(
          longest.plusSeconds(1).toNanos(),
          () -> assertThat(result).as("a wait ends on time").isDone());
    }
    // A task of its own, since a future would swallow a failed assertion.
    var unused =
        result.whenComplete(
            (key, failure) ->
                time.execute(
                    () -> {
                      if (failure == null && key.isPresent()) {
                        hold(queue, key.get());
                        return;
                      }
                      busy.remove(queue);
                      Throwable cause = failure == null ? null : failure.getCause();
                      if (cause == null) {
                        assertThat(time.nanoTime())
                            .as("no wait ends early")
                            .isGreaterThanOrEqualTo(endNanos);
                      } else if (leases.survivesLoss() || !(cause instanceof LeaseLostException)) {
                        assertThat(cause)
                            .as("no wait ends early")
                            .hasMessage("leasehold: a limit is reached");
                      }
                    }));
  }

  /**
   * Calls {@code withLockAsync} with work that lasts a random time, and sometimes cancels the call.
   */
  void callAsync() {
    WaitQueue queue = QUEUES.get(0);
    if (!busy.add(queue)) {
      return;
    }
    var result =
        new LockedCall(context, queue.name().text(), LockOptions.defaults().ttl(ttl()))
            .runAsync(
                hold -> {
                  uses.add(new Use(queue, hold, time.nanoTime()));
                  CompletableFuture<Void> stop = hold.atRisk();
                  CompletableFuture<Boolean> wasStopped = new CompletableFuture<>();
                  time.after(someNanos(), () -> wasStopped.complete(stop.isDone()));
                  return wasStopped;
                });
    if (random.nextInt(4) == 0) {
      time.after(someNanos(), () -> result.cancel(false));
    }
    var unused =
        result.whenComplete(
            (wasStopped, failure) ->
                time.execute(
                    () -> {
                      busy.remove(queue);
                      if (failure == null) {
                        assertThat(wasStopped).as("stopped work reports success").isFalse();
                      } else {
                        assertThat(failure)
                            .isInstanceOfAny(
                                LeaseLostException.class,
                                RefusedException.class,
                                CancellationException.class);
                      }
                    }));
  }

  private long someNanos() {
    return random.nextLong(Duration.ofSeconds(5).toNanos());
  }

  private void hold(WaitQueue queue, HeldKey key) {
    acquired++;
    uses.add(new Use(queue, Hold.of(key, key::release), time.nanoTime()));
    long mostNanos = Duration.ofSeconds(random.nextInt(4) == 0 ? 30 : 1).toNanos();
    time.after(
        random.nextLong(mostNanos),
        () -> {
          key.releaseInBackground();
          busy.remove(queue);
        });
  }
}
