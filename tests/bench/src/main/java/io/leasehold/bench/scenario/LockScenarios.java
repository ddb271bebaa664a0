package io.leasehold.bench.scenario;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.bench.etcd.LeaseRange;
import io.leasehold.bench.etcd.LockExchangeLane;
import io.leasehold.bench.etcd.LockExchangeLane.Exchange;
import io.leasehold.bench.etcd.LockLane;
import io.leasehold.bench.etcd.LockLane.Contention;
import io.leasehold.bench.etcd.LockRecipeLane;
import io.leasehold.bench.etcd.LockServiceLane;
import io.leasehold.bench.wire.ReconnectingLink;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Measures how fast locks are acquired and released, with and without contention. */
final class LockScenarios {
  private static final int PERMITS = 4;
  private static final int SEMAPHORE_CONNECTIONS = 16;
  private static final long PROBE_SECONDS_MAX = 10;

  /** Creates a lane with some kind of calls. */
  private interface Calls {
    LockLane lane(ReconnectingLink link, Contention lock, long leaseId);
  }

  private LockScenarios() {}

  static List<Scenario> all() {
    return List.of(
        locks("lock-1", "lock and unlock, one client", LockServiceLane::new, 1, 1),
        locks("lock-64", "lock and unlock, 64 clients on 64 locks", LockServiceLane::new, 64, 64),
        locks(
            "lock-hand-over", "lock and unlock, 2 clients on one lock", LockServiceLane::new, 2, 1),
        locks(
            "lock-contended",
            "lock and unlock, 64 clients on one lock",
            LockServiceLane::new,
            64,
            1),
        locks("recipe-64", "etcd's recipe, 64 clients on 64 locks", LockRecipeLane::new, 64, 64),
        locks(
            "recipe-contended",
            "etcd's recipe, 64 clients on one lock",
            LockRecipeLane::new,
            64,
            1),
        ownLeases(1),
        ownLeases(256),
        Scenario.any(
            "acquire-contended",
            "the best calls of each server, 64 clients with sessions on one lock",
            bench -> bench.measure(sessions(bench, bestCalls(bench), 64, 64, 1))),
        semaphore(200),
        semaphore(2000));
  }

  private static Scenario locks(String name, String what, Calls calls, int clients, int locks) {
    return Scenario.any(
        name, what, bench -> bench.measure(sessions(bench, calls, clients, clients, locks)));
  }

  private static Scenario ownLeases(int inFlight) {
    return Scenario.any(
        "acquire-" + inFlight,
        "the best calls of each server, locks with their own leases, "
            + inFlight
            + " in flight from one client",
        bench -> bench.measure(withOwnLeases(bench, inFlight)));
  }

  static List<LockLane> withOwnLeases(Bench bench, int inFlight) throws InterruptedException {
    Calls calls = bestCalls(bench);
    ReconnectingLink link = bench.links(Route.LEADER, 1).get(0);
    return locks(bench, inFlight).stream()
        .map(lock -> calls.lane(link, lock, LockLane.OWN_LEASE))
        .toList();
  }

  private static Scenario semaphore(int waiters) {
    return Scenario.leaseholdOnly(
        "semaphore-" + waiters,
        waiters + " waiters on a semaphore of " + PERMITS + " permits",
        bench ->
            bench.measure(
                sessions(bench, exchanges(PERMITS), waiters + PERMITS, SEMAPHORE_CONNECTIONS, 1)));
  }

  /**
   * Returns the calls of {@code leasehold.v1.Locks}, or those of etcd's Lock where it is missing.
   */
  private static Calls bestCalls(Bench bench) {
    try {
      LocksGrpc.newBlockingStub(bench.cluster().leader().channel())
          .withDeadlineAfter(PROBE_SECONDS_MAX, TimeUnit.SECONDS)
          .release(
              ReleaseRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8("lock/1"))
                  .setToken(1)
                  .build());
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
        return LockServiceLane::new;
      }
    }
    return exchanges(0);
  }

  private static Calls exchanges(int permits) {
    Map<ReconnectingLink, Exchange> exchanges = new HashMap<>();
    return (link, lock, leaseId) ->
        new LockExchangeLane(
            exchanges.computeIfAbsent(link, Exchange::new), lock, leaseId, permits);
  }

  /** Returns lanes of etcd's Lock, each with its own connection and lease. */
  static List<LockLane> lanes(Bench bench, int clients, int locks) throws InterruptedException {
    return sessions(bench, LockServiceLane::new, clients, clients, locks);
  }

  /** Returns lanes of etcd's recipe, each with its own connection, lease and lock. */
  static List<LockLane> withRecipe(Bench bench, int clients) throws InterruptedException {
    return sessions(bench, LockRecipeLane::new, clients, clients, clients);
  }

  private static List<LockLane> sessions(
      Bench bench, Calls calls, int sessions, int connections, int locks)
      throws InterruptedException {
    LeaseRange leases = bench.grant(sessions);
    List<ReconnectingLink> links = bench.links(Route.LEADER, connections);
    List<Contention> all = locks(bench, locks);
    return IntStream.range(0, sessions)
        .mapToObj(i -> calls.lane(links.get(i % connections), all.get(i % locks), leases.id(i)))
        .toList();
  }

  /** Returns locks that no other scenario uses. */
  private static List<Contention> locks(Bench bench, int count) {
    String prefix = "lock/" + bench.newRange(1).firstId() + "/";
    return IntStream.range(0, count).mapToObj(i -> new Contention(prefix + i)).toList();
  }
}
