package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.client.RecordedWatch;
import io.leasehold.jepsen.client.WatchPlan;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.Request;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Opens, cancels and reopens watches of all kinds on every member, at past and future revisions.
 * Meanwhile single writes, transactions and lease ends change keys. On each member, one watch stays
 * unread until the member cannot buffer all its events.
 */
final class WatchAll implements Workload {
  private static final int WRITERS = 4;
  private static final int WATCHERS_PER_MEMBER = 3;
  private static final int KEYS = 12;
  private static final int REVISIONS_AROUND = 100;

  /** Covers the keys written individually and those with large values. */
  private static final String ALL_KEYS = "w";

  private static final int LARGE_CHARS_MAX = 40 << 10;

  /** More than a member, gRPC and the client together buffer for one stream. */
  private static final long UNREAD_BYTES = 400 << 10;

  private static final long READ_MILLIS = 800;
  private static final long POLL_MILLIS = 50;

  /** Long enough that any event not delivered by then is late. */
  private static final long CATCH_UP_MILLIS_MAX = 6500;

  @Override
  public void begin(WorkloadContext context) {
    AtomicLong head = new AtomicLong(1);
    AtomicLong largeBytes = new AtomicLong();
    context.startClients(WRITERS, "writer", client -> write(client, head));
    context.startClient("large-writer", 0, client -> writeLarge(client, head, largeBytes));
    for (String member : context.members()) {
      context.startClient(
          "sleeper-" + member, 0, client -> watchAsleep(client, member, head, largeBytes));
    }
    for (int i = 0; i < WATCHERS_PER_MEMBER; i++) {
      for (String member : context.members()) {
        context.startClient(
            "watcher-" + i + "-" + member, 0, client -> watch(client, member, head));
      }
    }
  }

  private static void write(WorkloadClient client, AtomicLong head) throws InterruptedException {
    double kind = client.random().nextDouble();
    Op op;
    if (kind < 0.6) {
      op = client.put(key(client), 0);
    } else if (kind < 0.75) {
      op = client.call(Request.Delete.of(key(client)));
    } else if (kind < 0.9) {
      int first = client.random().nextInt(KEYS - 3);
      op =
          client.call(
              Request.Txn.of(
                  List.of(
                      client.newPut(key(first), 0),
                      client.newPut(key(first + 1), 0),
                      client.newPut(key(first + 2), 0))));
    } else {
      Long lease = client.grant(2);
      op = client.put(key(client), lease == null ? 0 : lease);
    }
    head.accumulateAndGet(op.revision(), Math::max);
    client.sleepAbout(60);
  }

  private static void writeLarge(WorkloadClient client, AtomicLong head, AtomicLong largeBytes)
      throws InterruptedException {
    String value = client.context().value() + "-".repeat(client.between(1, LARGE_CHARS_MAX));
    String key = "wide/" + client.random().nextInt(KEYS);
    Op op = client.call(new Request.Put(key, value, 0, false));
    head.accumulateAndGet(op.revision(), Math::max);
    if (op.revision() > 0) {
      largeBytes.addAndGet(value.length());
    }
    client.sleepAbout(150);
  }

  private static String key(WorkloadClient client) {
    return key(client.random().nextInt(KEYS));
  }

  private static String key(int number) {
    return "watch/" + (char) ('a' + number);
  }

  private static void watch(WorkloadClient client, String member, AtomicLong head)
      throws InterruptedException {
    WatchPlan plan = plan(client, head.get());
    for (int lives = client.between(1, 4); lives > 0; lives--) {
      RecordedWatch watch = client.context().watch(member, plan);
      try {
        client.sleepAbout(1500);
        if (client.chance(0.5)) {
          watch.askProgress();
          client.sleep(300);
        }
      } finally {
        watch.close();
      }
      if (watch.nextRevision() > 0) {
        plan = plan.from(watch.nextRevision());
      }
    }
  }

  /** Leaves a watch unread until its buffers are full, drains it, and resumes with another. */
  private static void watchAsleep(
      WorkloadClient client, String member, AtomicLong head, AtomicLong largeBytes)
      throws InterruptedException {
    WatchPlan plan = WatchPlan.of(RecordedKeyRange.prefix(ALL_KEYS), Math.max(1, head.get()));
    for (int lives = client.between(1, 4); lives > 0; lives--) {
      RecordedWatch watch = client.context().watch(member, plan, RecordedWatch.Reading.WHEN_TOLD);
      try {
        long fullAtBytes = largeBytes.get() + UNREAD_BYTES;
        while (largeBytes.get() < fullAtBytes && !watch.ended().isDone()) {
          client.sleep(POLL_MILLIS);
        }
        readUpTo(head.get(), watch, client);
        client.sleepAbout(READ_MILLIS);
      } finally {
        watch.close();
      }
      plan = plan.from(Math.max(plan.startRevision(), watch.nextRevision()));
    }
  }

  /** Reads until the watch has delivered the revision, has ended, or is late beyond doubt. */
  private static void readUpTo(long revision, RecordedWatch watch, WorkloadClient client)
      throws InterruptedException {
    watch.read();
    for (long waited = 0; waited < CATCH_UP_MILLIS_MAX; waited += POLL_MILLIS) {
      if (watch.nextRevision() > revision || watch.ended().isDone()) {
        return;
      }
      client.sleep(POLL_MILLIS);
    }
  }

  private static WatchPlan plan(WorkloadClient client, long head) {
    RecordedKeyRange range =
        client.chance(0.5)
            ? RecordedKeyRange.prefix("watch/")
            : client.chance(0.5)
                ? RecordedKeyRange.one(key(client))
                : new RecordedKeyRange(key(2), key(7));
    long start =
        client.chance(0.3)
            ? 0
            : Math.max(1, head + client.between(-REVISIONS_AROUND, REVISIONS_AROUND));
    double filter = client.random().nextDouble();
    return new WatchPlan(range, start, client.chance(0.5), filter < 0.15, filter > 0.85, false);
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 15.0, "watch events", 30.0);
  }
}
