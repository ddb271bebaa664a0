package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.client.LeaseKeeper;
import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Request;
import java.util.List;
import java.util.Map;

/**
 * Runs clients that acquire locks, renew their leases, and write with fencing tokens to the cluster
 * and an external store. Some pause beyond their TTL and then continue unaware.
 */
final class LockFenced implements Workload {
  private static final int CLIENTS = 8;
  private static final int SHARING_CLIENTS = 8;
  private static final int MIXING_CLIENTS = 4;
  private static final String MIXED = "lock/mixed";
  private static final int LOCKS = 3;

  /** Outlasts a lock's TTL, also with the margin for etcd's clients. */
  private static final long STOP_MILLIS = 7500;

  @Override
  public void begin(WorkloadContext context) {
    FencedStore store = new FencedStore(context.clock()::nowNanos);
    for (int i = 0; i < CLIENTS; i++) {
      LeaseKeeper keeper = context.keeper(i);
      context.startClient(
          "locker-" + i,
          i,
          client ->
              turn(
                  client,
                  keeper,
                  store,
                  "lock/" + client.random().nextInt(LOCKS),
                  Request.Mode.EXCLUSIVE));
    }
    for (int i = 0; i < SHARING_CLIENTS; i++) {
      LeaseKeeper keeper = context.keeper(i);
      boolean takesPermits = i % 2 == 0;
      context.startClient(
          "sharer-" + i,
          i,
          client -> {
            if (takesPermits) {
              turn(client, keeper, store, "lock/permits", Request.Mode.PERMIT);
            } else {
              turn(
                  client,
                  keeper,
                  store,
                  "lock/pages",
                  client.chance(0.3) ? Request.Mode.WRITE : Request.Mode.READ);
            }
          });
    }
    for (int i = 0; i < MIXING_CLIENTS; i++) {
      LeaseKeeper keeper = context.keeper(i);
      context.startClient(
          "mixer-" + i,
          i,
          client -> {
            List<Request.Mode> modes = List.of(Request.Mode.values());
            turn(client, keeper, store, MIXED, modes.get(client.random().nextInt(modes.size())));
          });
    }
    context.startClient("neighbour", 0, LockFenced::keepPlainKey);
  }

  /** Keeps a key under a lock's name, but only for a while: etcd's calls wait for every key. */
  private static void keepPlainKey(WorkloadClient client) throws InterruptedException {
    Long leaseId = client.chance(0.5) ? client.grant(2) : null;
    String key = MIXED + (client.chance(0.5) ? "/status" : "/write/status");
    client.put(key, leaseId == null ? 0 : leaseId);
    client.sleepAbout(500);
    client.call(Request.Delete.of(key));
    client.sleepAbout(500);
  }

  /** Takes the lock with a new lease and any of the calls, writes under it, and releases it. */
  static void turn(
      WorkloadClient client, LeaseKeeper keeper, FencedStore store, String lock, Request.Mode mode)
      throws InterruptedException {
    LockTurn turn = new LockTurn(client, keeper, lock, mode);
    Answer.Acquired acquired = turn.acquire();
    if (acquired != null) {
      if (client.chance(0.15)) {
        turn.stopRenewing();
        client.sleep(STOP_MILLIS);
      }
      write(client, lock, acquired, store);
    }
    turn.end(acquired);
  }

  private static void write(
      WorkloadClient client, String lock, Answer.Acquired acquired, FencedStore store)
      throws InterruptedException {
    for (int writes = client.between(1, 4); writes > 0; writes--) {
      client.call(
          new Request.Txn(
              List.of(
                  Request.Guard.created(
                      acquired.lockKey(), Request.Relation.EQUAL, acquired.token())),
              List.of(client.newPut("resource/" + lock, 0)),
              List.of()));
      client.context().record(store.offer("store/" + lock, acquired.token()));
      client.sleepAbout(60);
    }
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 8.0, "locks taken", 0.5);
  }
}
