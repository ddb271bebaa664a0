package io.leasehold.launch.rpc;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.MoveLeaderRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.cli.wire.HttpPage;
import io.leasehold.cli.wire.WireException;
import io.leasehold.launch.ClusterApi;
import io.leasehold.launch.LaunchException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Trains the CDS or AOT cache by sending typical requests to the first member, both as follower and
 * as leader. Its JVM can then record the classes it needs and, where supported, the methods worth
 * compiling.
 */
public final class TrainingWorkload {
  private static final Duration LEADER_MAX = Duration.ofMinutes(2);
  private static final Duration PAGE_MAX = Duration.ofSeconds(5);
  private static final long TTL_SECONDS = 60;
  private static final int RENEWALS = 4;

  /** Enough to keep a two-CPU member busy with requests that share log entries. */
  private static final int CLIENTS = 8;

  private final Members members;

  private TrainingWorkload(Members members) {
    this.members = members;
  }

  /** Takes the seconds of {@link #run}, the first of three ports for each member, and the PIDs. */
  public static void main(String[] args) throws InterruptedException {
    List<ClusterApi.Member> all = new ArrayList<>();
    for (int i = 0; i < args.length - 2; i++) {
      int port = Integer.parseInt(args[1]) + 3 * i;
      all.add(new ClusterApi.Member("n" + (i + 1), port, Long.parseLong(args[i + 2]), false));
    }
    try (Members members =
        new Members(new ClusterApi.Cluster(all, Optional.empty(), words -> "the logs below"))) {
      new TrainingWorkload(members).run(Long.parseLong(args[0]));
    } catch (LaunchException | WireException e) {
      System.err.println("leasehold: " + e.getMessage());
      System.exit(1);
    }
  }

  /**
   * Runs the workload.
   *
   * @param seconds duration for each of the first member's roles
   */
  void run(long seconds) throws InterruptedException {
    MemberClient leader = members.awaitLeader(LEADER_MAX.toSeconds());
    MemberClient first = members.clients().get(0);
    askForHealth(first);
    load(seconds);
    if (members.clients().size() > 1) {
      MemberClient second = members.clients().get(1);
      MemberClient next = leader.equals(first) ? second : first;
      moveLeadership(leader, next);
      load(seconds);
      moveLeadership(next, next.equals(first) ? second : first);
    }
    askForHealth(first);
  }

  /** Sends requests of all kinds to all members. */
  private void load(long seconds) throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    try {
      List<Future<?>> clients = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        int number = i;
        clients.add(
            threads.submit(
                () -> {
                  runClient(number, endNanos);
                  return null;
                }));
      }
      for (Future<?> client : clients) {
        client.get();
      }
    } catch (ExecutionException e) {
      throw new LaunchException("a request failed: " + e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }

  /** Watches a key and uses one lease after another. Each pair of clients contends for one lock. */
  private void runClient(int number, long endNanos) throws InterruptedException {
    MemberClient member = members.clients().get(number % members.clients().size());
    ByteString key = ByteString.copyFromUtf8("exercise/" + number);
    ByteString lock = ByteString.copyFromUtf8("exercise-lock/" + number / 2);
    // The events only have to be sent, so the listener ignores them.
    var watch =
        member
            .client()
            .open(member.endpoint(), WatchGrpc.getWatchMethod(), new ClientCall.Listener<>() {});
    try (TrainingLocks locks = new TrainingLocks(member, lock)) {
      watch.request(Integer.MAX_VALUE);
      watch.sendMessage(
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
              .build());
      while (System.nanoTime() - endNanos < 0) {
        useLease(member, key, locks);
      }
    } finally {
      watch.cancel("finished", null);
    }
  }

  private static void useLease(MemberClient member, ByteString key, TrainingLocks locks)
      throws InterruptedException {
    long leaseId = member.grant(TTL_SECONDS);
    write(member, key, leaseId);
    locks.takeEachWay(leaseId);
    for (int i = 0; i < RENEWALS; i++) {
      if (member.renew(leaseId) != TTL_SECONDS) {
        throw new LaunchException("a lease that was granted cannot be renewed");
      }
    }
    if (member.remainingSeconds(leaseId) < 0) {
      throw new LaunchException("a lease that was renewed is not there");
    }
    member.revoke(leaseId);
  }

  private static void write(MemberClient member, ByteString key, long leaseId) {
    PutRequest put = PutRequest.newBuilder().setKey(key).setValue(key).setLease(leaseId).build();
    RangeRequest range = RangeRequest.newBuilder().setKey(key).build();
    Compare.Builder isAbsent =
        Compare.newBuilder()
            .setKey(key)
            .setTarget(Compare.CompareTarget.CREATE)
            .setCreateRevision(0);
    member.call(KVGrpc.getPutMethod(), put);
    member.call(KVGrpc.getRangeMethod(), range);
    member.call(
        KVGrpc.getTxnMethod(),
        TxnRequest.newBuilder()
            .addCompare(isAbsent)
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .addFailure(RequestOp.newBuilder().setRequestRange(range))
            .build());
    member.call(KVGrpc.getDeleteRangeMethod(), DeleteRangeRequest.newBuilder().setKey(key).build());
  }

  private void moveLeadership(MemberClient from, MemberClient to) {
    StatusResponse status =
        to.status().orElseThrow(() -> new LaunchException(to.name() + " does not answer"));
    MoveLeaderRequest request =
        MoveLeaderRequest.newBuilder().setTargetID(status.getHeader().getMemberId()).build();
    from.call(MaintenanceGrpc.getMoveLeaderMethod(), request, LEADER_MAX);
    MemberClient leader = members.awaitLeader(LEADER_MAX.toSeconds());
    if (!leader.equals(to)) {
      throw new LaunchException(leader.name() + " leads where " + to.name() + " should");
    }
  }

  private static void askForHealth(MemberClient member) {
    for (String path : List.of("/readyz", "/metrics")) {
      HttpPage page = member.page(path, PAGE_MAX);
      if (!page.isOk()) {
        throw new LaunchException(
            path
                + (page.code() == 0
                    ? " did not answer: " + page.body()
                    : " answered " + page.code()));
      }
    }
  }
}
