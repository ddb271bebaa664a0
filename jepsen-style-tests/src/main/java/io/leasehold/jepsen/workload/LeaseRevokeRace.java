package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/** Races renewals, revokes and key attachments on the same leases through different members. */
final class LeaseRevokeRace implements Workload {
  private static final int SLOTS = 6;
  private static final int TTL_SECONDS = 4;
  private static final int KEYS = 3;
  private static final long REST_MILLIS = 25;
  private static final long LIST_MILLIS = 500;

  @Override
  public void begin(WorkloadContext context) {
    AtomicLongArray leases = new AtomicLongArray(SLOTS);
    context.startPinnedClients("racer", client -> race(client, leases));
    context.startClients(3, "rover", client -> race(client, leases));
    context.startClient(
        "lister",
        0,
        client -> {
          // Only lists reveal the state of leases that are no longer queried.
          client.call(context.listOfLeases());
          client.sleep(LIST_MILLIS);
        });
  }

  private static void race(WorkloadClient client, AtomicLongArray leases)
      throws InterruptedException {
    int slot = client.random().nextInt(SLOTS);
    long lease = leases.get(slot);
    if (lease == 0) {
      Long granted = client.grant(TTL_SECONDS);
      if (granted != null) {
        leases.compareAndSet(slot, 0, granted);
      }
    } else {
      Op op = client.call(request(client, lease));
      if (showsItsEnd(op)) {
        leases.compareAndSet(slot, lease, 0);
      }
    }
    client.sleepAbout(REST_MILLIS);
  }

  private static Request request(WorkloadClient client, long lease) {
    String key = "race/" + lease + "/" + client.random().nextInt(KEYS);
    double kind = client.random().nextDouble();
    if (kind < 0.45) {
      return new Request.Renew(lease);
    } else if (kind < 0.55) {
      return new Request.Revoke(lease);
    } else if (kind < 0.8) {
      return new Request.Put(key, client.context().value(), lease, client.chance(0.5));
    } else if (kind < 0.9) {
      return new Request.Txn(
          List.of(Request.Guard.created(key, Request.Relation.EQUAL, 0)),
          List.of(client.newPut(key, lease)),
          List.of(Request.Range.of(key)));
    }
    return new Request.TimeToLive(lease, true);
  }

  private static boolean showsItsEnd(Op op) {
    return op.isLeaseNotFound()
        || op.answer() instanceof Answer.Revoked
        || (op.answer() instanceof Answer.Renewed renewed && !renewed.isAlive())
        || (op.answer() instanceof Answer.TimeLeft left && left.isGone());
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 25.0, "leases", 1.0, "renewals acknowledged", 5.0);
  }
}
