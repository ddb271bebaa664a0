package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.client.LeaseKeeper;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Runs the recorded clients of a life-cycle run: a light mix of registers, leases and a lock.
 *
 * <p>Each address has a client that never leaves it, so a deposed leader is asked, too.
 */
public final class LifeCycleLoad {
  /** The prefix of keys that are written once and never deleted. */
  public static final String KEPT = "kept/";

  private static final int TENANTS = 2;

  /** Bounds the linearizability search, which runs per key. */
  private static final int WRITES_OF_A_REGISTER = 30;

  private static final long REST_MILLIS = 250;

  private final String incarnation;
  private final BooleanSupplier isIdle;
  private final AtomicInteger writingTurns;
  private final AtomicLong registerWrites = new AtomicLong();

  /**
   * @param incarnation separates the keys from those that a restored cluster has inherited
   * @param isIdle whether clients only read and renew, so that the log stands still
   * @param writingTurns counts the turns under way, which may write although the load is idle
   */
  public LifeCycleLoad(String incarnation, BooleanSupplier isIdle, AtomicInteger writingTurns) {
    this.incarnation = incarnation;
    this.isIdle = isIdle;
    this.writingTurns = writingTurns;
  }

  /** Starts the clients, which run until the context is closed. */
  public void begin(WorkloadContext context) {
    context.startPinnedClients("register", this::useRegister);
    context.startClient(
        "writer",
        0,
        writing(
            client -> {
              client.put(KEPT + incarnation + "/" + context.next(), 0);
              client.sleepAbout(REST_MILLIS / 2);
            }));
    FencedStore store = new FencedStore(context.clock()::nowNanos);
    for (int i = 0; i < TENANTS; i++) {
      LeaseKeeper keeper = context.keeper(i);
      context.startClient(
          "locker-" + i,
          i,
          writing(
              client -> {
                LockFenced.turn(
                    client, keeper, store, "lock/" + incarnation, Request.Mode.EXCLUSIVE);
                client.sleepAbout(6 * REST_MILLIS);
              }));
      context.startClient("tenant-" + i, i, writing(client -> useLease(client, keeper)));
    }
  }

  private WorkloadContext.Turn writing(WorkloadContext.Turn turn) {
    return client -> {
      if (isIdle.getAsBoolean()) {
        client.sleep(REST_MILLIS);
      } else {
        writingTurns.incrementAndGet();
        try {
          turn.take(client);
        } finally {
          writingTurns.decrementAndGet();
        }
      }
    };
  }

  private void useRegister(WorkloadClient client) throws InterruptedException {
    boolean writes = client.chance(0.12) && !isIdle.getAsBoolean();
    String key = "register/" + incarnation + "/" + registerWrites.get() / WRITES_OF_A_REGISTER;
    Op op = writes ? client.put(key, 0) : client.call(Request.Range.of(key));
    if (writes && op.mayHaveHappened()) {
      // A write of unknown outcome overlaps all that follows on its key.
      registerWrites.addAndGet(op.isOk() ? 1 : WRITES_OF_A_REGISTER);
    }
    client.sleepAbout(op.isOk() ? REST_MILLIS / 2 : 2 * REST_MILLIS);
  }

  /** Grants a lease with two keys, renews it for a while or never, and abandons or revokes it. */
  private void useLease(WorkloadClient client, LeaseKeeper keeper) throws InterruptedException {
    int ttlSeconds = client.between(1, 3);
    Long lease = client.grant(ttlSeconds);
    if (lease == null) {
      client.sleepAbout(REST_MILLIS);
      return;
    }
    if (client.chance(0.7)) {
      Duration interval = Duration.ofMillis(ttlSeconds * 100L);
      keeper.keep(lease, ttlSeconds, interval, interval);
    }
    client.put("leased/" + lease + "/a", lease);
    client.put("leased/" + lease + "/b", lease);
    client.sleepAbout(1500);
    client.call(new Request.TimeToLive(lease, true));
    keeper.forget(lease);
    if (client.chance(0.3)) {
      client.call(new Request.Revoke(lease));
    }
  }
}
