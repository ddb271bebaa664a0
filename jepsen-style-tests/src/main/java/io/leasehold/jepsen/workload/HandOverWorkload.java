package io.leasehold.jepsen.workload;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.leasehold.client.Bytes;
import io.leasehold.client.HandOver;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeadOptions;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseState;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.Partitions;
import io.leasehold.client.Priority;
import io.leasehold.client.Session;
import io.leasehold.jepsen.trace.Entry.Counter;
import io.leasehold.jepsen.trace.Entry.Held;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs Java clients that share partitions, campaign with priorities, restart, and are asked to hand
 * over. Every second client knows one member only, so that a fault of that member cuts it off.
 */
final class HandOverWorkload implements Workload {
  private static final String ELECTION = RecordedKeyRange.UNRECORDED.key() + "leader";
  private static final String NAME = RecordedKeyRange.UNRECORDED.key() + "orders";
  private static final int PARTITIONS = 12;
  private static final int INSTANCES = 4;
  private static final List<Integer> PRIORITIES = List.of(0, 0, 1, 1, 2);
  private static final Duration TTL = Duration.ofSeconds(4);
  private static final long LIFE_MILLIS = 20_000;
  private static final long STEP_MILLIS = 10;

  /** How long a slow holder goes on after a request; longer than the deadlines. */
  private static final long SLOW_MILLIS = 3000;

  @Override
  public void begin(WorkloadContext context) {
    for (int i = 0; i < INSTANCES; i++) {
      int number = i;
      context.startClient("instance-" + i, i, client -> share(client, number));
    }
    for (int i = 0; i < PRIORITIES.size(); i++) {
      int number = i;
      context.startClient("candidate-" + i, i, client -> campaign(client, number));
    }
    context.startClient("recipe", 0, HandOverWorkload::contendByRecipe);
    context.startClient("operator", 0, HandOverWorkload::operate);
  }

  private static LeaseClient connect(WorkloadContext context, int number) {
    List<String> all = context.members();
    return context.javaClient(number % 2 == 0 ? all : List.of(all.get(number / 2 % all.size())));
  }

  @SuppressWarnings("try") // the partitions only have to be open
  private static void share(WorkloadClient client, int number) throws InterruptedException {
    WorkloadContext context = client.context();
    // Two of the instances have one name.
    String name = "instance-" + Math.min(number, INSTANCES - 2);
    try (LeaseClient java = connect(context, number);
        Partitions mine =
            java.partitions(
                NAME,
                PARTITIONS,
                TTL,
                name,
                client.chance(0.5) ? TTL : Duration.ZERO,
                (partition, hold) -> own(context, NAME + "/partitions/" + partition, name, hold))) {
      client.sleepAbout(LIFE_MILLIS);
    } catch (LeaseholdException e) {
      // The cluster is unavailable.
    }
    client.sleepAbout(TTL.toMillis());
  }

  private static void campaign(WorkloadClient client, int number) throws InterruptedException {
    WorkloadContext context = client.context();
    String name = "candidate-" + number;
    Priority priority = Priority.of(PRIORITIES.get(number)).after(TTL);
    long endNanos =
        context.clock().nowNanos()
            + MILLISECONDS.toNanos(client.random().nextLong(2 * LIFE_MILLIS));
    LeadOptions options = LeadOptions.defaults().ttl(TTL).value(name).priority(priority);
    try (LeaseClient java = connect(context, number)) {
      Leadership leadership =
          java.lead(ELECTION, options, hold -> own(context, ELECTION, name, hold));
      try (leadership) {
        while (context.clock().nowNanos() < endNanos && !context.isOver()) {
          client.sleepAbout(STEP_MILLIS);
        }
      }
    }
  }

  /** Campaigns for a while as etcd's clients do, which neither step back nor hand over. */
  private static void contendByRecipe(WorkloadClient client) throws InterruptedException {
    WorkloadContext context = client.context();
    client.sleepAbout(LIFE_MILLIS / 2);
    try (LeaseClient java = connect(context, 0);
        Session session = java.openSession(TTL)) {
      Bytes key = Bytes.of(ELECTION + "/" + Long.toHexString(session.leaseId()));
      long token = java.keys().put(key, Bytes.of("recipe"), session.leaseId());
      Read older = Read.of(KeyRange.prefix(Bytes.of(ELECTION + "/"))).createdBefore(token);
      while (!java.keys().read(older).entries().isEmpty()) {
        client.sleepAbout(100);
      }
      long fromNanos = context.clock().nowNanos();
      client.sleepAbout(300);
      long toNanos = context.clock().nowNanos();
      if (session.state() != LeaseState.LOST) {
        context.record(new Held(ELECTION, "recipe", token, fromNanos, toNanos));
      }
    } catch (LeaseholdException e) {
      // The cluster is unavailable.
    }
  }

  /** Works until the hold is lost or asked for, whatever interrupts come, and records that time. */
  private static void own(WorkloadContext context, String lock, String name, Hold hold) {
    long token = hold.fencingToken();
    long delayNanos = token % 3 == 0 ? MILLISECONDS.toNanos(SLOW_MILLIS) : 0;
    long fromNanos = context.clock().nowNanos();
    long heldNanos = -1;
    long unaskedNanos = fromNanos;
    // The time is read first: the lock was held at that time or later.
    for (long now = fromNanos; hold.isHeld(); now = context.clock().nowNanos()) {
      heldNanos = now;
      unaskedNanos = hold.isHandOverRequested() ? unaskedNanos : now;
      if (now - unaskedNanos > delayNanos || context.isOver()) {
        break;
      }
      Thread.interrupted();
      LockSupport.parkNanos(MILLISECONDS.toNanos(STEP_MILLIS));
    }
    if (heldNanos >= 0) {
      context.record(new Held(lock, name, token, fromNanos, heldNanos));
      count(context, hold.isHeld() ? "holds released" : "holds lost", 1);
    }
    hold.release();
  }

  private static void operate(WorkloadClient client) throws InterruptedException {
    try (LeaseClient java = connect(client.context(), 0)) {
      while (true) {
        client.sleepAbout(500);
        // Shows that the cluster serves.
        client.put("operator", 0);
        ask(client, java);
      }
    }
  }

  private static void ask(WorkloadClient client, LeaseClient java) {
    boolean isElection = client.chance(0.5);
    HandOver request =
        java.handOver(
            isElection ? ELECTION : NAME + "/partitions/" + client.random().nextInt(PARTITIONS));
    if (isElection && client.chance(0.6)) {
      request = request.to("candidate-" + client.random().nextInt(PRIORITIES.size()));
    }
    if (client.chance(0.3)) {
      request = request.within(Duration.ofMillis(client.between(1, 2000)));
    }
    try {
      count(client.context(), "waiters stepped back", request.request().steppedBack());
      count(client.context(), "hand-overs", 1);
    } catch (LeaseholdException e) {
      // The name is not held, the candidate is absent, or the cluster is unavailable.
    }
  }

  private static void count(WorkloadContext context, String name, long count) {
    context.record(new Counter(name, "", count));
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 0.3, "counter holds released", 0.5, "counter hand-overs", 0.2);
  }
}
