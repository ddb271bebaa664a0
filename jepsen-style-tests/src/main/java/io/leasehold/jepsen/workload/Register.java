package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Uses keys as registers: put, get, delete and compare-and-set. */
final class Register implements Workload {
  private static final int CLIENTS = 5;
  private static final int KEYS_AT_A_TIME = 3;

  /** Bounds the linearizability search, which runs per key. */
  private static final int CALLS_OF_A_GENERATION = 450;

  @Override
  public void begin(WorkloadContext context) {
    AtomicLong calls = new AtomicLong();
    for (int i = 0; i < CLIENTS; i++) {
      context.startClient("register-" + i, i, new Writer(calls));
    }
    context.startPinnedClients("register", new Writer(calls));
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 40.0);
  }

  /** Remembers what it saw last. */
  private static final class Writer implements WorkloadContext.Turn {
    private final AtomicLong calls;
    private final Map<String, String> seen = new HashMap<>();

    Writer(AtomicLong calls) {
      this.calls = calls;
    }

    @Override
    public void take(WorkloadClient client) throws InterruptedException {
      long generation = calls.getAndIncrement() / CALLS_OF_A_GENERATION;
      String key = "register/" + generation + "/" + client.random().nextInt(KEYS_AT_A_TIME);
      Op op = client.call(request(client, key));
      if (op.result() == Result.INFO) {
        // It may still happen, and so overlaps all that follows on this key.
        calls.addAndGet(CALLS_OF_A_GENERATION);
      }
      note(key, op);
      client.sleepAbout(30);
    }

    private Request request(WorkloadClient client, String key) {
      double kind = client.random().nextDouble();
      if (kind < 0.4) {
        return Request.Range.of(key);
      } else if (kind < 0.65) {
        return new Request.Put(key, client.context().value(), 0, client.chance(0.3));
      } else if (kind < 0.7) {
        return Request.Delete.of(key);
      }
      String expected = seen.get(key);
      Request.Guard guard =
          expected == null
              ? Request.Guard.created(key, Request.Relation.EQUAL, 0)
              : Request.Guard.value(key, Request.Relation.EQUAL, expected);
      return new Request.Txn(
          List.of(guard), List.of(client.newPut(key, 0)), List.of(Request.Range.of(key)));
    }

    private void note(String key, Op op) {
      if (op.answer() instanceof Answer.Ranged ranged) {
        if (ranged.found().isEmpty()) {
          seen.remove(key);
        } else {
          seen.put(key, ranged.found().get(0).value());
        }
      } else if (op.isOk() && op.request() instanceof Request.Put put) {
        seen.put(key, put.value());
      }
    }
  }
}
