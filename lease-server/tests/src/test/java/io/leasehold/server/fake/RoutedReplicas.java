package io.leasehold.server.fake;

import static io.leasehold.core.Polling.await;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.time.NanoClock;
import io.leasehold.server.config.SpaceSettings;
import io.leasehold.server.quota.SpaceQuota;
import io.leasehold.server.route.LeaderOperations;
import io.leasehold.server.route.LocalLeader;
import io.leasehold.server.route.PendingCommands;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Runs fake replicas with a router each, without servers. The first member leads. */
public final class RoutedReplicas implements AutoCloseable {
  private final NanoClock clock;
  private final FakeCluster replicas;
  private final AtomicLong aheadNanos = new AtomicLong();
  private final Map<String, RequestRouter> routers = new LinkedHashMap<>();
  private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();

  /** Starts members with these names and waits until the first leads. */
  public RoutedReplicas(String... names) {
    this(System::nanoTime, names);
  }

  /**
   * As the other constructor.
   *
   * @param clock by which deadlines pass
   */
  public RoutedReplicas(NanoClock clock, String... names) {
    this.clock = clock;
    replicas = new FakeCluster(clock, TimeUnit.SECONDS.toNanos(1), names);
    for (String name : names) {
      PendingCommands pending = new PendingCommands(1 + routers.size(), 1);
      startRouter(name, pending, leader -> leader(leader, pending));
    }
    elect(names[0]);
  }

  /** Gives a member a new router, which reaches other leaders as the test decides. */
  public RequestRouter startRouter(
      String name, PendingCommands pending, Function<String, LeaderOperations> remoteLeaders) {
    RequestRouter router =
        new RequestRouter(
            replica(name),
            replica(name),
            new RequestRouter.Leaders(name, leader(name, pending), remoteLeaders),
            pending,
            () -> clock.nanoTime() + aheadNanos.get(),
            () -> 1,
            scheduler);
    router.start();
    routers.put(name, router);
    return router;
  }

  /**
   * Returns a member as the leader of another.
   *
   * @param pending commands of the member that asks
   */
  private LocalLeader leader(String name, PendingCommands pending) {
    return new LocalLeader(
        replicas.replica(name),
        replicas.replica(name),
        clock,
        result -> {},
        (request, why) -> pending.refused(request.number(), why));
  }

  /** Lets a member lead and waits until all know. */
  public void elect(String name) {
    replicas.elect(name);
    for (String member : routers.keySet()) {
      await().until(() -> name.equals(replica(member).leadership().leader()));
    }
    await().until(() -> replica(name).lessor() != null);
  }

  public FakeCluster cluster() {
    return replicas;
  }

  public FakeReplica replica(String name) {
    return replicas.replica(name);
  }

  public RequestRouter router(String name) {
    return routers.get(name);
  }

  /** Returns a member's quota, which measures only when it is asked to. */
  public SpaceQuota quota(String name, long memberId, long quotaBytes, boolean endsAlarm) {
    SpaceSettings settings =
        Flags.parse(
                "--quota-backend-bytes=" + (quotaBytes == Long.MAX_VALUE ? -1 : quotaBytes),
                "--auto-compaction-retention=" + (endsAlarm ? "1h" : "0"))
            .space();
    return new SpaceQuota(
        memberId, settings, replica(name), replica(name), router(name), scheduler);
  }

  public ScheduledExecutorService scheduler() {
    return scheduler;
  }

  /** Moves the routers' clock forward. */
  public void advance(long nanos) {
    aheadNanos.addAndGet(nanos);
  }

  /** Fails all requests that wait now, as their deadline does, and waits until that is done. */
  public void passDeadlines() {
    advance(RequestRouter.DEADLINE_NANOS);
    await().until(() -> routers.values().stream().allMatch(router -> router.waiting() == 0));
    // Failures are reported on this thread.
    CompletableFuture.runAsync(() -> {}, scheduler).join();
  }

  /** Has a command applied and waits until the member that asks has applied it, too. */
  public Outcome apply(String through, Command command) {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    router(through)
        .propose(
            ClientIdentity.NONE,
            command,
            Reply.of(
                answer::complete, why -> answer.completeExceptionally(new AssertionError(why))));
    return answer.join();
  }

  /** Writes a key and returns the revision. */
  public long put(String through, String key, int valueBytes) {
    TxnOp.Put put =
        new TxnOp.Put(
            ByteArray.utf8(key), ByteArray.wrap(new byte[valueBytes]), 0, false, false, false);
    Outcome outcome = apply(through, new Command.Transact(Transaction.of(put)));
    return ((Outcome.Transacted) outcome).revision();
  }

  /** Returns the revision of the last compaction that a member has applied. */
  public long compactedRevision(String name) {
    try (KeyReadTransaction keys = replica(name).openKeys()) {
      return keys.compactedRevision();
    }
  }

  @Override
  public void close() {
    routers.values().forEach(RequestRouter::close);
    scheduler.shutdownNow();
    replicas.close();
  }
}
