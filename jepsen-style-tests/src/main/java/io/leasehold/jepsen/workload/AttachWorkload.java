package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * Attaches zero to many keys to leases, moves or detaches keys, then revokes the leases or lets
 * them expire. Exactly the attached keys must be deleted, atomically; their names may be reused.
 */
final class AttachWorkload implements Workload {
  private static final int OWNERS = 4;
  private static final int REUSERS = 3;
  private static final int LEASES_PER_OWNER = 4;
  private static final int KEYS_MAX = 200;
  private static final int KEYS_OF_A_TRANSACTION = 50;

  /** So many that Leasehold deletes them in the background, and hides them until then. */
  private static final int HOARD_KEYS_MIN = 500;

  private static final int HOARD_KEYS_MAX = 900;

  /** Time by which background deletion has finished. */
  private static final long SETTLED_MILLIS = 100;

  @Override
  public void begin(WorkloadContext context) {
    for (int i = 0; i < OWNERS; i++) {
      context.startClient("owner-" + i, i, new Owner());
    }
    BlockingQueue<String> toReuse = new ArrayBlockingQueue<>(REUSERS);
    context.startClient("hoarder", OWNERS, client -> hoard(client, toReuse));
    context.startClients(REUSERS, "reuser", client -> reuse(client, toReuse.take()));
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 8.0, "leases", 0.3);
  }

  private static void hoard(WorkloadClient client, BlockingQueue<String> toReuse)
      throws InterruptedException {
    Long lease = client.grant(client.between(5, 12));
    if (lease != null) {
      int keys = client.between(HOARD_KEYS_MIN, HOARD_KEYS_MAX);
      attach(client, lease, keys);
      if (client.chance(0.8)) {
        // Background deletion reaches these keys last.
        for (int i = 1; i <= REUSERS; i++) {
          toReuse.offer(key(lease, keys - i));
        }
        client.call(new Request.Revoke(lease));
        client.call(Request.Range.of(RecordedKeyRange.prefix(prefix(lease))));
      }
    }
    client.sleepAbout(300);
  }

  /**
   * Puts a key while its lease is being revoked, and reads it after the background deletion. A put
   * sent after the revoke's answer would usually find that deletion finished.
   */
  private static void reuse(WorkloadClient client, String key) throws InterruptedException {
    client.put(key, 0);
    client.sleep(SETTLED_MILLIS);
    client.call(Request.Range.of(key));
  }

  private static void attach(WorkloadClient client, long lease, int keys) {
    for (int first = 0; first < keys; first += KEYS_OF_A_TRANSACTION) {
      List<Request.OnKeys> puts = new ArrayList<>();
      for (int i = first; i < Math.min(keys, first + KEYS_OF_A_TRANSACTION); i++) {
        puts.add(client.newPut(key(lease, i), lease));
      }
      client.call(Request.Txn.of(puts));
    }
  }

  /** A lease's keys sort in numeric order. */
  private static String key(long lease, int number) {
    return prefix(lease) + String.format(Locale.ROOT, "%03d", number);
  }

  private static String prefix(long lease) {
    return "attach/" + lease + "/";
  }

  /** Moves the keys of its own leases. */
  private static final class Owner implements WorkloadContext.Turn {
    private final List<Held> held = new ArrayList<>();

    private record Held(long leaseId, int keys) {}

    @Override
    public void take(WorkloadClient client) throws InterruptedException {
      if (held.size() < LEASES_PER_OWNER) {
        take(client, keys(client));
      } else {
        int place = client.random().nextInt(held.size());
        Held lease = held.get(place);
        double kind = client.random().nextDouble();
        if (kind < 0.6) {
          move(client, lease);
        } else if (kind < 0.8) {
          client.call(new Request.TimeToLive(lease.leaseId(), true));
        } else {
          held.remove(place);
          // The others are left to expire.
          if (client.chance(0.4)) {
            client.call(new Request.Revoke(lease.leaseId()));
          }
        }
      }
      client.sleepAbout(80);
    }

    private static int keys(WorkloadClient client) {
      double kind = client.random().nextDouble();
      if (kind < 0.25) {
        return 0; // until keys move over from other leases
      }
      return kind < 0.85 ? client.between(1, 10) : client.between(11, KEYS_MAX);
    }

    private void take(WorkloadClient client, int keys) {
      Long lease = client.grant(client.between(5, 12));
      if (lease != null) {
        attach(client, lease, keys);
        held.add(new Held(lease, keys));
      }
    }

    private void move(WorkloadClient client, Held from) {
      if (from.keys() == 0) {
        return;
      }
      String key = key(from.leaseId(), client.random().nextInt(from.keys()));
      double kind = client.random().nextDouble();
      if (kind < 0.5) {
        client.put(key, held.get(client.random().nextInt(held.size())).leaseId());
      } else if (kind < 0.75) {
        client.put(key, 0);
      } else if (kind < 0.9) {
        client.call(new Request.Delete(RecordedKeyRange.one(key), true));
      } else {
        client.call(Request.Range.of(RecordedKeyRange.prefix(prefix(from.leaseId()))));
      }
    }
  }
}
